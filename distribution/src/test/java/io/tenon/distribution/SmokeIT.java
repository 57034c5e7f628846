package io.tenon.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.OperatorShell;
import io.tenon.harness.ServerKind;
import io.tenon.servers.CommandResult;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts the image, puts it under load, and stops it: the only integration test of the quick profile. */
@Tag("smoke")
class SmokeIT {
    @TempDir
    private Path folder;

    @Test
    void imageStartsServesAndStops() {
        Path programs = ServerKind.image().resolve("bin");
        Path data = folder.resolve("data");
        ServerAddresses addresses = ServerAddresses.loopback();
        try (var node = new ServerProcess(List.of(programs.resolve("tenon").toString()), Map.of(), folder.resolve("log"))) {
            node.launch(addresses.soleMemberFlags(data));
            node.awaitReady();
            String load = CommandResult.of(List.of(programs.resolve("tenon-bench").toString(), "txn-mixed", "--endpoints", addresses.endpoint(),
                    "--total", "100", "--key-space", "50", "--warmup", "0")).ok();
            assertTrue(load.contains("txn-mixed"), load);
            String status = new OperatorShell(data).runProgram("status").ok();
            assertTrue(status.contains("leader"), status);
            assertEquals(143, node.stop(), node.log());
        }
    }
}
