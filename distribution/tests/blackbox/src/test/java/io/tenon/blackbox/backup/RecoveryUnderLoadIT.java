package io.tenon.blackbox.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.BackupUrl;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.Catalog;
import io.tenon.backup.archive.Progress;
import io.tenon.backup.archive.RecoveredState;
import io.tenon.backup.archive.Recovery;
import io.tenon.backup.archive.RecoveryPoint;
import io.tenon.backup.archive.Timeline;
import io.tenon.backup.s3.S3Provider;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.testkit.backup.FaultyProxy;
import io.tenon.testkit.backup.S3Server;
import io.tenon.wire.etcdserverpb.LeaseLeasesRequest;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import io.tenon.wire.etcdserverpb.LeaseStatus;
import io.tenon.wire.etcdserverpb.MoveLeaderRequest;
import io.tenon.wire.etcdserverpb.StatusRequest;
import io.tenon.wire.etcdserverpb.StatusResponse;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A random load with faults of members and of S3. The backup has no gap, and gives the keyspaces that the cluster had. */
class RecoveryUnderLoadIT {
    private static final long SEED = Long.getLong("tenon.backup.seed", 1);
    private static final int ROUNDS = Integer.getInteger("tenon.backup.rounds", 1);
    private static final int RECOVERIES = 100;

    private final Random random = new Random(SEED);
    private final List<TenonServer> members = new ArrayList<>();
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;
    private S3Server s3;
    private FaultyProxy proxy;

    @BeforeEach
    void startS3() throws IOException {
        s3 = new S3Server(folder.resolve("s3"));
        proxy = new FaultyProxy(s3.port());
    }

    @AfterEach
    void stop() throws IOException {
        members.forEach(TenonServer::kill);
        if (proxy != null) {
            proxy.close();
            s3.close();
        }
    }

    private void start(String... names) {
        InitialCluster cluster = InitialCluster.of(names);
        for (String name : names) {
            members.add(TenonServer.launchWith(S3Server.ENVIRONMENT, folder.resolve(name), cluster.flags(name,
                    "--tenon-backup-url=" + S3Server.url("prod", proxy.port()), "--tenon-backup-base-every=8s")));
        }
        members.forEach(TenonServer::awaitReady);
        members.forEach(member -> BackupView.await(member, 1));
    }

    private static void restartAfterKill(TenonServer member, RandomLoad load, int revisions) {
        member.kill();
        load.awaitRevisions(revisions);
        member.start();
    }

    @Test
    @Timeout(1_800)
    void threeMembersLeaveNoGap() throws Exception {
        start("m1", "m2", "m3");
        // Without reports the backup works, too, but with three times the requests.
        URI metrics = URI.create("http://" + members.getLast().endpoint() + "/metrics");
        Await.until("a report of a peer", () -> {
            try (InputStream page = metrics.toURL().openStream()) {
                return new String(page.readAllBytes(), StandardCharsets.UTF_8).lines().anyMatch(line -> line.matches("tenon_backup_peer_reports_total [1-9].*"));
            }
        });
        try (RandomLoad load = new RandomLoad(members.stream().map(TenonServer::endpoint).toList(), SEED)) {
            for (int round = 0; round < ROUNDS; round++) {
                for (FaultyProxy.Fault fault : FaultyProxy.Fault.values()) {
                    proxy.set(fault);
                    load.awaitRevisions(60);
                }
                proxy.set(FaultyProxy.Fault.NONE);
                restartAfterKill(memberWithId(Long.parseUnsignedLong(BackupView.of(members.getFirst()).json().get("uploader").getAsString(), 16)), load, 100);
                moveLeader();
                load.awaitRevisions(30);
                restartAfterKill(memberWithId(status(members.getFirst()).getLeader()), load, 50);
                load.awaitRevisions(30);
            }
            assertRecoverable(load.stop());
        }
    }

    /** No other member has the changes, so each of these events tests the handover within one member. */
    @Test
    @Timeout(1_800)
    void soleMemberLeavesNoGap() throws Exception {
        start("m1");
        TenonServer member = members.getFirst();
        try (RandomLoad load = new RandomLoad(List.of(member.endpoint()), SEED)) {
            for (int round = 0; round < ROUNDS; round++) {
                for (String command : List.of("update backup", "update backup-s3", "storage swap " + (round % 2 == 0 ? "bolt" : "mvstore") + " --wait")) {
                    load.awaitRevisions(20 + random.nextInt(40));
                    Await.until(command, () -> member.shell().run(command).exitCode() == 0);
                }
                load.awaitRevisions(60);
                restartAfterKill(member, load, 0);
                load.awaitRevisions(200);
                member.stop();
                member.start();
                load.awaitRevisions(60);
            }
            assertRecoverable(load.stop());
        }
    }

    private static StatusResponse status(TenonServer member) throws IOException {
        try (EtcdClient client = new EtcdClient(member)) {
            return StatusResponse.parseFrom(client.ok("Maintenance/Status", StatusRequest.getDefaultInstance()));
        }
    }

    private TenonServer memberWithId(long id) throws IOException {
        for (TenonServer member : members) {
            if (status(member).getHeader().getMemberId() == id) {
                return member;
            }
        }
        return members.getFirst();
    }

    private void moveLeader() throws IOException {
        TenonServer leader = memberWithId(status(members.getFirst()).getLeader());
        TenonServer next = members.get((members.indexOf(leader) + 1) % members.size());
        try (EtcdClient client = new EtcdClient(leader)) {
            client.call("Maintenance/MoveLeader", MoveLeaderRequest.newBuilder().setTargetID(status(next).getHeader().getMemberId()).build());
        }
    }

    private void assertRecoverable(NavigableMap<Long, List<KeyValue>> seen) throws Exception {
        BackupView view = BackupView.await(members.getLast(), seen.lastKey());
        members.getLast().shell().run("backup verify").ok();
        members.forEach(TenonServer::kill);
        List<Long> revisions = new ArrayList<>(seen.tailMap(view.firstRevision()).keySet());
        Collections.shuffle(revisions, random);
        try (BackupTarget target = new S3Provider().open(BackupUrl.parse(s3.url("prod"))); BackupStore store = new BackupStore(() -> target,
                Optional.empty())) {
            assertEquals(List.of(view.timeline()), store.timelines().stream().map(Object::toString).toList());
            Timeline timeline = store.open(store.timelines().getFirst());
            assertEquals(List.of(), Catalog.of(timeline).gaps());
            for (long revision : revisions.subList(0, RECOVERIES)) {
                assertEquals(seen.get(revision), recoveredKeys(timeline, revision), "revision " + revision + " with the seed " + SEED);
            }
        }
        assertEtcdStartsAt(revisions.getFirst(), seen.get(revisions.getFirst()));
    }

    private List<KeyValue> recoveredKeys(Timeline timeline, long revision) throws IOException {
        List<KeyValue> keys = new ArrayList<>();
        try (RecoveredState state = new Recovery(timeline, folder, new Progress(_ -> { })).stateAt(new RecoveryPoint.Revision(revision), ByteString.EMPTY);
                RecoveredState.Keys all = state.keys()) {
            for (Optional<RecoveredState.Key> key = all.next(); key.isPresent(); key = all.next()) {
                keys.add(KeyValue.parseFrom(key.get().kv()));
            }
        }
        keys.sort(Comparator.comparing(KeyValue::getKey, ByteString.unsignedLexicographicalComparator()));
        return keys;
    }

    private void assertEtcdStartsAt(long revision, List<KeyValue> expected) throws Exception {
        Path snapshot = folder.resolve("snapshot.db");
        CommandResult.of(List.of(ServerKind.image().resolve("bin/tenon").toString(), "util", "backup", "restore", s3.url("prod"), "--revision=" + revision,
                "--output=" + snapshot), S3Server.ENVIRONMENT, "").ok();
        EtcdPrograms.etcdutl("snapshot", "restore", snapshot.toString(), "--data-dir", folder.resolve("go.etcd").toString());
        try (EtcdServer etcd = EtcdServer.start(folder.resolve("go.etcd")); EtcdClient client = new EtcdClient(etcd.endpoint())) {
            assertEquals(expected, client.all().getKvsList());
            assertEquals(revision, client.all().getHeader().getRevision());
            Set<Long> leases = LeaseLeasesResponse.parseFrom(client.ok("Lease/LeaseLeases", LeaseLeasesRequest.getDefaultInstance())).getLeasesList().stream()
                    .map(LeaseStatus::getID).collect(Collectors.toSet());
            assertTrue(expected.stream().allMatch(kv -> kv.getLease() == 0 || leases.contains(kv.getLease())), leases.toString());
        }
    }
}
