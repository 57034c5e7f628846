package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.OperatorShell;
import io.tenon.servers.Await;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.StatusRequest;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member of Tenon with a priority, beside two members of etcd. The simulator has the cases with more members of Tenon. */
class LeaderPriorityIT {
    private static final String MOVES = "moving leadership to a member with a higher priority";
    /** A sync that is slow for a moment would start the hold-down time again. */
    private static final String[] FLAGS = {"--unsafe-no-fsync"};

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

    private static String read(String url) throws IOException {
        try (InputStream body = URI.create(url).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @ParameterizedTest
    @CsvSource({"200, true", "0, false"})
    void leadershipMovesBetweenTenonAndEtcdByPriority(int priority, boolean leadsInTheEnd) throws Exception {
        CompletableFuture<EtcdServer> starting = CompletableFuture.supplyAsync(() -> startEtcd("e1"), Thread::startVirtualThread);
        try (EtcdServer second = startEtcd("e2"); EtcdServer first = starting.join();
                TenonServer member = TenonServer.startWith(Map.of("ETCD_TENON_LEADER_PRIORITY", Integer.toString(priority)), folder.resolve("tenon"),
                        cluster.flags("tenon", FLAGS));
                EtcdClient client = new EtcdClient(member)) {
            String id;
            try (EtcdClient from = new EtcdClient(leadsInTheEnd ? first.endpoint() : member.endpoint())) {
                id = Long.toHexString(status(from).getHeader().getMemberId());
            }
            Etcdctl all = new Etcdctl(first.endpoint() + "," + second.endpoint() + "," + member.endpoint());
            Await.value(Duration.ofMinutes(5), "a move by priority", () -> {
                // An election may give the same result. A move is logged before it is made.
                if (leads(client) == leadsInTheEnd && !member.log().contains(MOVES)) {
                    all.run("move-leader", id);
                }
                return member.log();
            }, log -> log.contains(MOVES));
            Await.until("the transfer", () -> leads(client) == leadsInTheEnd && status(client).getLeader() != 0);
            client.assertServed();
            String status = member.shell().awaitStatus(shown -> !OperatorShell.line(shown, "option priority").isEmpty());
            assertTrue(status.contains("has the priority " + priority), status);
            Await.until("the record of a takeover", () -> Files.exists(member.dataDirectory().resolve("member/tenon/TAKEOVERS")) == leadsInTheEnd);
            String report = cluster.urls().get("tenon") + "/tenon/priority";
            Await.until("a healthy member", () -> read(report).contains("healthy=true"));
            client.ok("Maintenance/Alarm", AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.ACTIVATE).setAlarm(AlarmType.CORRUPT).build());
            Await.until("an alarm that names no member counts", () -> read(report).contains("healthy=false"));
        }
    }
}
