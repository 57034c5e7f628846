package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The first commands of the README do what it says. */
class FirstRequestIT {
    @RegisterExtension
    private static final SharedServer SHARED = new SharedServer();

    /** The only line of the README that begins with these words. */
    private static String command(String words) throws IOException {
        List<String> lines = Files.readAllLines(Path.of("../../../README.md")).stream().filter(line -> line.startsWith(words)).toList();
        assertEquals(1, lines.size(), "lines that begin with " + words);
        return lines.getFirst();
    }

    private static String run(String command) {
        String endpoint = SHARED.server().endpoint();
        return CommandResult.of(List.of("sh", "-c", command.replace("127.0.0.1:2379", endpoint)), Map.of("ETCDCTL_ENDPOINTS", endpoint), "").ok();
    }

    @Test
    void etcdctlReadsKeyPutByCurl() throws Exception {
        String put = run(command("curl 127.0.0.1:2379/v3/kv/put"));
        assertTrue(put.contains("\"revision\":\"2\""), put);
        String get = command("ETCDCTL_API=3 etcdctl get").replace("etcdctl", EtcdPrograms.program("etcdctl").toString());
        assertEquals("greeting\nhello", run(get));
    }
}
