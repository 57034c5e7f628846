package io.tenon.blackbox.rollout;

import static io.tenon.blackbox.rollout.RolloutCluster.NOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.OperatorShell;
import io.tenon.servers.Await;
import io.tenon.servers.ChildProcess;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Rollouts that lose their shell, a member or their leader, or that meet another command. */
@Timeout(600)
class RolloutInterruptionIT {
    private static final String FLAG = "snapshot-count";
    /** Leaves a test the time to act during the first trial. */
    private static final String SLOWLY = " --yes --observe 5s";

    @TempDir
    private static Path folder;
    private static RolloutCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = RolloutCluster.start(folder);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void awaitCluster() throws IOException {
        cluster.lead("m3");
        cluster.awaitReady();
    }

    private static void assertOnAll(String value) {
        assertEquals(Collections.nCopies(3, value), cluster.settings(FLAG));
    }

    private static void restart(String name) {
        cluster.server(name).kill();
        cluster.server(name).start();
    }

    @Test
    void rolloutOutlivesItsShellAndTheShellsMember() throws Exception {
        Process shell = ChildProcess.builder(OperatorShell.command(cluster.server("m2").dataDirectory(), "-c", "rollout set " + FLAG + "=1001" + SLOWLY))
                .redirectErrorStream(true).redirectOutput(folder.resolve("shell.log").toFile()).start();
        try {
            cluster.awaitTried("m1", "1001");
        } finally {
            shell.destroyForcibly().waitFor();
        }
        restart("m2");
        cluster.ok("m1", "wait");
        assertOnAll("1001");
    }

    @Test
    void rolloutOutlivesItsLeader() {
        String before = cluster.setting("m2", FLAG);
        assertTrue(cluster.ok("m2", "set " + FLAG + "=1002 --pause" + NOW).contains("is paused. 'rollout continue'"));
        restart("m3");
        assertEquals(List.of("1002", before, before), cluster.settings(FLAG));
        cluster.ok("m3", "continue");
        assertOnAll("1002");
    }

    @Test
    void onlyOneOfTwoCompetingCommandsRuns() {
        List<CommandResult> results = Stream.of(cluster.begin("m1", "set " + FLAG + "=1003" + SLOWLY), cluster.begin("m2", "set " + FLAG + "=1004" + SLOWLY))
                .map(CompletableFuture::join).toList();
        assertEquals(List.of(0, 1), results.stream().map(CommandResult::exitCode).sorted().toList(), results::toString);
        assertOnAll(results.getFirst().exitCode() == 0 ? "1003" : "1004");
    }

    @Test
    void cancelledChangeIsTakenBack() {
        List<String> before = cluster.settings(FLAG);
        CompletableFuture<CommandResult> command = cluster.begin("m2", "set " + FLAG + "=1005 --yes --observe 1h");
        cluster.awaitObserved("m1");
        assertEquals("1005", cluster.setting("m1", FLAG));
        cluster.ok("m3", "cancel --yes");
        cluster.assertFailed(command.join(), "was taken back: cancelled by ");
        assertEquals(before, cluster.settings(FLAG));
    }

    @Test
    void skippedMemberAdoptsWhenItReturns() {
        cluster.server("m1").kill();
        RolloutCluster.awaitStatus(cluster.server("m2"), status -> status.toString().contains("absent"));
        cluster.assertFailed(cluster.run("m2", "set " + FLAG + "=1006" + NOW), "--without m1", "Nothing was changed");
        cluster.assertFailed(cluster.run("m2", "stop raft-prevote --without m1" + NOW), "the quorum needs m2", "Nothing was changed");
        cluster.assertFailed(cluster.run("m2", "set " + FLAG + "=1006 --without m1" + NOW), "m1 was skipped");
        cluster.server("m1").start();
        assertOnAll("1006");
    }

    @Test
    void resetReturnsAMemberToTheClustersChoice() {
        String before = cluster.setting("m1", FLAG);
        cluster.ok("m2", "set " + FLAG + "=1007 --member m1" + NOW);
        assertEquals(List.of("1007", before, before), cluster.settings(FLAG));
        cluster.ok("m2", "reset " + FLAG + " --member m1" + NOW);
        assertOnAll(before);
    }

    /** The member hears none of its peers while they are paused. */
    @Test
    @Tag("long")
    void memberThatIsCutOffGoesBackByItself() {
        String before = cluster.setting("m1", FLAG);
        CompletableFuture<CommandResult> command = cluster.begin("m2", "set " + FLAG + "=1008 --yes --observe 1h");
        cluster.awaitObserved("m1");
        try {
            Stream.of("m2", "m3").forEach(name -> cluster.server(name).pause());
            Await.value(RolloutCluster.TIMEOUT, "the former value", () -> cluster.setting("m1", FLAG), before::equals);
        } finally {
            Stream.of("m2", "m3").forEach(name -> cluster.server(name).resume());
        }
        assertTrue(command.join().output().contains("was taken back: m1"), command.join()::output);
        assertOnAll(before);
    }
}
