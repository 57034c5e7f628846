package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.ServerKind;
import io.tenon.servers.CommandResult;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code tenon-bench rolling}, with one round of each procedure on the leader. */
class RollingBenchIT {

    @Test
    void noRequestFailsInARollingProcedure() {
        Path image = ServerKind.image().resolve("bin");
        CommandResult result = CommandResult.of(image.resolve("tenon-bench").toString(), "rolling", "--server", "tenon=" + image.resolve("tenon"),
                "--procedure", "transfer,update,restart,kill", "--bundles", "raft,transport-http", "--together", "--leader", "--rounds", "1",
                "--puts", "30", "--reads", "30", "--warmup", "1", "--pause", "200");
        String said = result.ok();
        for (String procedure : List.of("transfer", "update raft", "update transport-http", "restart", "kill")) {
            assertTrue(said.lines().anyMatch(line -> line.matches("\\| tenon \\| " + procedure + " \\| 1 \\| 0 \\| [1-9][0-9,]* \\| 0 \\|.*")),
                    result.output());
        }
        assertTrue(said.lines().anyMatch(line -> line.matches("tenon: [1-9][0-9,]* puts acknowledged, 0 lost, 0 applied more than once")), said);
    }
}
