package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.encryption.Keyring;
import io.tenon.testkit.TestKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ValueSpoolTest {
    @TempDir
    private Path folder;

    private static ByteString value(int number) {
        return ByteString.copyFromUtf8(Integer.toString(number).repeat(ValueSpool.MAX_HEAP_BYTES / 4 + number));
    }

    @Test
    void valuesBeyondTheHeapAreReadBackAndLeaveNoFile() throws IOException {
        try (ValueSpool spool = new ValueSpool(folder, new Keyring())) {
            List<Supplier<ByteString>> values = IntStream.range(0, 8).mapToObj(number -> spool.add(value(number))).toList();
            for (int number = values.size() - 1; number >= 0; number--) {
                assertEquals(value(number), values.get(number).get());
            }
        }
        try (Stream<Path> left = Files.list(folder)) {
            assertEquals(0, left.count());
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void fileIsSealedAndDelaysAChangeOfTheKey() throws IOException {
        Keyring keyring = Keyring.of(new TestKey(1));
        ByteString value = ByteString.copyFromUtf8("secret".repeat(ValueSpool.MAX_HEAP_BYTES / 4));
        try (ValueSpool spool = new ValueSpool(folder, keyring)) {
            Supplier<ByteString> kept = spool.add(value);
            assertFalse(Files.readString(openFile(), StandardCharsets.ISO_8859_1).contains("secret"));
            keyring.set(Optional.of(new TestKey(2)), List.of());
            assertTrue(keyring.hasFormerUse());
            assertEquals(value, kept.get());
        }
        assertFalse(keyring.hasFormerUse());
    }

    /** The file has no name, so it is found among the descriptors of this process. */
    private Path openFile() throws IOException {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors.toList()) {
                try {
                    if (Files.readSymbolicLink(descriptor).startsWith(folder.toRealPath())) {
                        return descriptor;
                    }
                } catch (NoSuchFileException closed) {
                    // Another thread has closed its own file.
                }
            }
        }
        throw new AssertionError("the spool has no file");
    }
}
