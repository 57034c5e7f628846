package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.spi.storage.StorageEngine;
import io.tenon.storage.bolt.BoltEngine;
import io.tenon.storage.memory.MemoryEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Members without requests. An hour takes them a moment. */
@Tag("full")
class IdleMembersTest {
    @TempDir
    Path folder;

    static Stream<StorageEngine> engines() {
        return Stream.of(new MemoryEngine(), new BoltEngine());
    }

    @ParameterizedTest
    @MethodSource("engines")
    void idleMembersWriteNothing(StorageEngine engine) throws Exception {
        ManualCluster cluster = new ManualCluster(folder, engine);
        for (int round = 0; round < 3; round++) {
            cluster.fill("key", 50);
        }
        cluster.converge();
        // An engine frees the space of overwritten data only gradually.
        cluster.rest(Duration.ofMinutes(10));
        Map<String, String> before = files();
        cluster.rest(Duration.ofHours(1));
        assertEquals(before, files());
        cluster.stop();
    }

    private Map<String, String> files() throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(folder.relativize(file).toString(), Files.size(file) + " bytes, written " + Files.getLastModifiedTime(file));
            }
        }
        return files;
    }
}
