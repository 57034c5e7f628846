package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.TenonServer;
import io.tenon.harness.OperatorShell;
import io.tenon.servers.CommandResult;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator removes Raft options from a running server and restores them, while clients work. */
class ElectionOptionsIT {
    private static final String ALL = "POLL_BEFORE_CAMPAIGN, PROTECT_LIVE_LEADER, ANSWER_STALE_LEADER, RESIGN_WITHOUT_QUORUM";
    private static final String WITHOUT_PREVOTE = "PROTECT_LIVE_LEADER, ANSWER_STALE_LEADER, RESIGN_WITHOUT_QUORUM";
    private static final String WITHOUT_CHECKQUORUM = "POLL_BEFORE_CAMPAIGN, ANSWER_STALE_LEADER";
    private static final String IN_FORCE = "rules in force";

    @TempDir
    private Path directory;

    private static String inForce(OperatorShell shell, String rules) {
        return shell.awaitStatus(status -> OperatorShell.line(status, IN_FORCE).equals(rules));
    }

    /** The log lines of the Raft driver about rules, in order. */
    private static List<String> recorded(TenonServer server) {
        return server.log().lines().filter(line -> line.contains("election rules in force"))
                .map(line -> line.replaceFirst(".*\"rules\":\"\\[(.*)\\]\".*", "$1")).toList();
    }

    @Test
    void optionsAreRemovedAndRestoredUnderLoad() throws Exception {
        try (TenonServer server = TenonServer.start(directory.resolve("node.etcd")); UpdateLoad load = new UpdateLoad(server.endpoint())) {
            OperatorShell shell = server.shell();
            String status = inForce(shell, ALL);
            assertEquals("leader", OperatorShell.line(status, "role"), status);
            assertEquals("mvstore", OperatorShell.line(status, "storage"), status);
            assertEquals("http", OperatorShell.line(status, "transports"), status);
            assertEquals(WITHOUT_CHECKQUORUM, OperatorShell.line(status, "option prevote"), status);
            stopAndStart(shell, load, "prevote", WITHOUT_PREVOTE);
            stopAndStart(shell, load, "checkquorum", WITHOUT_CHECKQUORUM);
            load.findings.during(() -> {
                shell.run("stop", "io.tenon.raft.prevote");
                // The driver takes two changes that follow each other closely as one.
                inForce(shell, WITHOUT_PREVOTE);
                shell.run("stop", "io.tenon.raft.checkquorum");
                inForce(shell, "none");
            });
            load.finish();
            assertEquals(List.of(), load.findings.wrong());
            List<String> lines = recorded(server);
            assertEquals(List.of(ALL, WITHOUT_PREVOTE, ALL, WITHOUT_CHECKQUORUM, ALL, WITHOUT_PREVOTE, ""), lines);
        }
    }

    private static void stopAndStart(OperatorShell shell, UpdateLoad load, String option, String rest) throws Exception {
        String bundle = "raft-" + option;
        load.findings.during(() -> {
            assertEquals(bundle + " stopped", shell.run("stop", bundle).ok().lines().findFirst().orElseThrow());
            String without = inForce(shell, rest);
            assertEquals("", OperatorShell.line(without, "option " + option), without);
        });
        load.findings.during(() -> {
            assertEquals(new CommandResult(0, bundle + " active\n", ""), shell.run("start", bundle));
            String with = inForce(shell, ALL);
            assertNotEquals("", OperatorShell.line(with, "option " + option), with);
        });
    }

    @Test
    void preVoteFlagDisablesPreVote() {
        try (TenonServer server = TenonServer.start(directory.resolve("node.etcd"), "--pre-vote=false")) {
            String status = inForce(server.shell(), WITHOUT_PREVOTE);
            assertFalse(status.contains("option prevote"), status);
            server.shell().run("start", "raft-prevote").ok();
            assertTrue(server.shell().run("config", "pre-vote", "--json").ok().contains("\"value\":\"true\""));
        }
    }
}
