package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.OperatorShell;
import io.tenon.servers.Await;
import io.tenon.wire.etcdserverpb.StatusRequest;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member of Tenon with a priority, beside two members of etcd. The simulator has the cases with more members of Tenon. */
@Tag("system")
class LeaderPriorityIT {
    private static final String MOVES = "moving leadership to a member with a higher priority";
    /** The hold-down time is 30 election timeouts, so these are short. A sync that is slow for a moment would start that time again. */
    private static final String[] FLAGS = {"--heartbeat-interval=60", "--election-timeout=600", "--unsafe-no-fsync"};

    @TempDir
    private Path folder;
    private final InitialCluster cluster = InitialCluster.of("e1", "e2", "tenon");

    private EtcdServer startEtcd(String name) {
        return EtcdServer.start(folder.resolve(name), cluster.flags(name, FLAGS));
    }

    private static StatusResponse status(EtcdClient client) throws IOException {
        return StatusResponse.parseFrom(client.ok("Maintenance/Status", StatusRequest.getDefaultInstance()));
    }

    private static boolean leads(EtcdClient client) throws IOException {
        StatusResponse status = status(client);
        return status.getLeader() == status.getHeader().getMemberId();
    }

    @ParameterizedTest
    @CsvSource({"200, true", "0, false"})
    void leadershipMovesBetweenTenonAndEtcdByPriority(int priority, boolean leadsInTheEnd) throws Exception {
        CompletableFuture<EtcdServer> starting = CompletableFuture.supplyAsync(() -> startEtcd("e1"), Thread::startVirtualThread);
        try (EtcdServer second = startEtcd("e2"); EtcdServer first = starting.join();
                TenonServer member = TenonServer.startWith(Map.of("ETCD_TENON_LEADER_PRIORITY", Integer.toString(priority)), folder.resolve("tenon"),
                        cluster.flags("tenon", FLAGS));
                EtcdClient client = new EtcdClient(member)) {
            if (!leadsInTheEnd) {
                String id = Long.toHexString(status(client).getHeader().getMemberId());
                new Etcdctl(first.endpoint() + "," + second.endpoint() + "," + member.endpoint()).run("move-leader", id).ok();
            }
            member.awaitPrinted(MOVES);
            Await.until("the transfer", () -> leads(client) == leadsInTheEnd && status(client).getLeader() != 0);
            client.assertServed();
            String status = member.shell().awaitStatus(shown -> !OperatorShell.line(shown, "option priority").isEmpty());
            assertTrue(status.contains("has the priority " + priority), status);
        }
    }
}
