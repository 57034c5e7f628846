package io.tenon.blackbox.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.rollout.TroubleBundle.Mistake;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Jars that pass their self-check, and harm their member at a client's write. {@link RolloutIT} has one that throws. */
@Tag("long")
@Timeout(600)
class FaultyJarRolloutIT {
    @TempDir
    private Path folder;
    private RolloutCluster cluster;
    private TenonServer first;

    @BeforeEach
    void start() throws IOException {
        cluster = RolloutCluster.start(folder);
        first = cluster.server("m1");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CompletableFuture<CommandResult> deploy(Mistake mistake) throws IOException {
        return cluster.begin("m2", "deploy " + cluster.jars().trouble("1.0.0", mistake) + " --yes");
    }

    private void assertOnlyFirstHad(Mistake mistake) throws Exception {
        assertEquals(List.of("m1"), cluster.thatPrinted(TroubleBundle.STARTED + mistake));
        cluster.awaitReady();
        assertEquals(List.of("", "", ""), cluster.versions("trouble"));
        try (EtcdClient client = new EtcdClient(first)) {
            client.putOk(TroubleBundle.KEY, EtcdClient.bytes("served again"));
        }
        cluster.assertEqualHashes();
    }

    @Test
    void jarThatNeverAnswersIsTakenBack() throws Exception {
        try (TroubleWriter _ = new TroubleWriter(cluster.servers())) {
            cluster.assertFailed(deploy(Mistake.NEVER_ANSWERS).join(), "was taken back: m1: ");
        }
        assertOnlyFirstHad(Mistake.NEVER_ANSWERS);
    }

    /** Only a restart frees the thread. */
    @Test
    void jarThatBlocksAThreadIsTakenBack() throws Exception {
        try (TroubleWriter _ = new TroubleWriter(cluster.servers())) {
            cluster.assertFailed(deploy(Mistake.BLOCKS_THREAD).join(), "was taken back: m1");
        }
        first.kill();
        first.start();
        assertOnlyFirstHad(Mistake.BLOCKS_THREAD);
    }

    @Test
    void jarThatEndsTheProcessIsGoneAtTheNextStart() throws Exception {
        try (TroubleWriter _ = new TroubleWriter(cluster.servers())) {
            CompletableFuture<CommandResult> command = deploy(Mistake.ENDS_PROCESS);
            Await.value(RolloutCluster.TIMEOUT, "the end of m1", first::isAlive, alive -> !alive);
            first.start();
            assertFalse(first.log().contains(TroubleBundle.STARTED), first::log);
            cluster.assertFailed(command.join(), "was taken back: m1 has ", "during its trial");
        }
        assertOnlyFirstHad(Mistake.ENDS_PROCESS);
    }

    @Test
    void memberWithWrongDataStopsUntilItIsReplaced() throws Exception {
        List<String> shipped = cluster.versions("mvcc");
        long id = RolloutCluster.status(first.endpoint()).getHeader().getMemberId();
        try (TroubleWriter _ = new TroubleWriter(List.of(cluster.server("m3")))) {
            cluster.assertFailed(cluster.run("m2", "deploy " + cluster.jars().mvccWithWrongPuts("99.0.0") + " --yes --observe 3s"),
                    "was taken back: m1: the data differs");
        }
        assertEquals(List.of("m1"), cluster.thatPrinted(WrongPuts.PRINTED));
        assertEquals(1, first.awaitExit());

        first.launch();
        assertEquals(1, first.awaitExit());
        assertTrue(first.log().contains("replace the member") && !first.log().contains("ready to serve client requests"), first::log);

        cluster.replace("m1", id).awaitReady();
        cluster.assertEqualHashes();
        assertEquals(shipped, cluster.versions("mvcc"));
    }
}
