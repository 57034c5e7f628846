package io.tenon.chaos;

import static io.tenon.chaos.MixedCluster.ETCD;
import static io.tenon.chaos.MixedCluster.JOINING_TENON;
import static io.tenon.chaos.MixedCluster.TENON;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.harness.EtcdVersion;
import io.tenon.harness.FileSearch;
import io.tenon.harness.KeyFile;
import io.tenon.harness.OperatorShell;
import io.tenon.harness.ServerKind;
import io.tenon.testkit.TestEffort;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tenon and stock etcd in one cluster. {@code -Dtenon.chaos.tenon=etcd} replaces Tenon by etcd, to check the tests themselves;
 * {@code -Dtenon.chaos.tenon.joining} is the same for the tests in which members join, or state goes from one kind to the other
 * as a snapshot.
 */
class MixedClusterIT {
    private static final long OPERATIONS = TestEffort.of(1_500, 10_000);
    /** More than the flags keep of the log. */
    private static final long BEHIND_THE_LOG = TestEffort.of(1_000, 2_000);
    private static final List<String> SHORT_LOG = List.of("--snapshot-count", "100", EtcdVersion.tested().catchUpFlag(), "20", MixedCluster.RARE_ELECTIONS);
    private static final List<String> SHORTEST_LOG = Stream.concat(
            Stream.of("--snapshot-count", "20", EtcdVersion.tested().catchUpFlag(), "5", "--max-wals", "1", MixedCluster.RARE_ELECTIONS),
            EtcdVersion.tested().atLeast(EtcdVersion.V3_8) ? Stream.empty() : Stream.of("--max-snapshots", "1")).toList();
    /** More than two segments: the log keeps one that it does not need, and removes the one before. */
    private static final int SEGMENTS_MIB = 135;
    private static final List<String> LONG_LOG = List.of("--snapshot-count", "100000", MixedCluster.RARE_ELECTIONS);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    /** The first two are members of etcd. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    @Tag("long")
    void bothKindsLeadMembersOfOtherKind(int leader) throws Exception {
        try (MixedCluster mixed = MixedCluster.start(folder, LONG_LOG, ETCD, ETCD, TENON)) {
            mixed.cluster().lead(mixed.member(leader));
            mixed.work(OPERATIONS);
            mixed.assertNoFailures();
            assertEquals(mixed.member(leader), mixed.cluster().leader().orElseThrow());
            mixed.assertNothingWrong();
        }
    }

    @Test
    void leadershipRotatesInMixedCluster() throws Exception {
        try (MixedCluster mixed = MixedCluster.start(folder, LONG_LOG, ETCD, TENON, TENON)) {
            for (int round = 0; round < 2; round++) {
                for (int leader = 0; leader < 3; leader++) {
                    mixed.cluster().lead(mixed.member(leader));
                    mixed.work(OPERATIONS / 6);
                }
            }
            mixed.assertNoFailures();
            mixed.assertNothingWrong();
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "2, 0"})
    @Tag("long")
    void bothKindsCatchUpFromLogOfOtherKind(int leader, int behind) throws Exception {
        try (MixedCluster mixed = MixedCluster.start(folder, LONG_LOG, ETCD, ETCD, TENON)) {
            catchUpIn(mixed, leader, behind, cluster -> { });
            mixed.assertNothingWrong();
        }
    }

    @Test
    void tenonCatchesUpFromEtcdSnapshotAndLearnersJoin() throws Exception {
        try (MixedCluster mixed = MixedCluster.start(folder, SHORT_LOG, ETCD, ETCD, JOINING_TENON)) {
            catchUpIn(mixed, 0, 2, cluster -> { });
            MixedCluster.assertLogged(mixed.member(0), "sent database snapshot", 0);
            promoteLearner(mixed, 0, JOINING_TENON);
            promoteLearner(mixed, 2, ETCD);
            mixed.assertNothingWrong();
        }
    }

    /** A learner joins under a leader of the other kind, and becomes a voter. */
    private static void promoteLearner(MixedCluster mixed, int leader, ServerKind kind) throws InterruptedException {
        mixed.cluster().lead(mixed.member(leader));
        mixed.cluster().promote(mixed.cluster().add(kind, ProcessCluster.Role.LEARNER));
        mixed.work(OPERATIONS / 10);
    }

    @Test
    void etcdCatchesUpFromTenonSnapshot() throws Exception {
        // Tenon sends entries as long as its files have them, which is longer than etcd keeps them in memory.
        try (MixedCluster mixed = MixedCluster.start(folder, SHORTEST_LOG, ETCD, ETCD, JOINING_TENON)) {
            catchUpIn(mixed, 2, 0, cluster -> fillLog(cluster, SEGMENTS_MIB));
            MixedCluster.assertLogged(mixed.member(0), "received and saved database snapshot", 0);
            mixed.assertNothingWrong();
        }
    }

    /** etcd ignores the variable. A rotation removes the older entries of the leader's log. */
    @Test
    void etcdAndEncryptedMembersExchangeSnapshots() throws Exception {
        KeyFile first = KeyFile.create(folder.resolve("first.key"));
        KeyFile second = KeyFile.create(folder.resolve("second.key"));
        try (MixedCluster mixed = MixedCluster.start(folder, SHORT_LOG, Map.of("ETCD_TENON_ENCRYPTION_KEY_FILE", first.path().toString()), ETCD,
                ServerKind.TENON, ServerKind.TENON)) {
            ByteString secret = ByteString.copyFromUtf8("Vb4nRt9c");
            mixed.member(0).client().call(EtcdMethod.TXN, TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder()
                    .setRequestPut(PutRequest.newBuilder().setKey(secret).setValue(secret))).build(), 20_000);
            catchUpIn(mixed, 0, 2, cluster -> { });
            MixedCluster.assertLogged(mixed.member(0), "sent database snapshot", 0);
            catchUpIn(mixed, 2, 0, cluster -> {
                // More than a follower keeps in memory. The present leader keeps all that a member lacks, so a follower takes over.
                fillLog(cluster, 3);
                cluster.cluster().lead(cluster.member(1));
                OperatorShell leader = new OperatorShell(cluster.member(1).data());
                leader.run("config set", KeyFile.FLAG, second.path().toString(), "--keep").ok();
                second.awaitComplete(leader);
            });
            MixedCluster.assertLogged(mixed.member(0), "received and saved database snapshot", 0);
            mixed.assertNothingWrong();
            for (MemberProcess member : mixed.cluster().members()) {
                Map<String, List<String>> found = FileSearch.find(member.data(), List.of(secret.toStringUtf8()));
                assertEquals(member.kind() == ETCD, !found.isEmpty(), member.name() + " " + found);
            }
        }
    }

    /** Fills the log with transactions that change nothing, so that they add no revisions. */
    private static void fillLog(MixedCluster mixed, int mebibytes) {
        ByteString key = ByteString.copyFromUtf8("nobody writes it");
        PutRequest large = PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[1 << 20])).build();
        TxnRequest never = TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.VERSION).setVersion(1))
                .addSuccess(RequestOp.newBuilder().setRequestPut(large)).build();
        for (int i = 0; i < mebibytes; i++) {
            mixed.member(2).client().call(EtcdMethod.TXN, never, 20_000);
        }
    }

    /** One member is down during many writes under another leader, and comes back. */
    private static void catchUpIn(MixedCluster mixed, int leader, int behind, Consumer<MixedCluster> meanwhile) throws InterruptedException {
        mixed.cluster().lead(mixed.member(leader));
        mixed.work(OPERATIONS / 20);
        MemberProcess missing = mixed.member(behind);
        missing.kill();
        meanwhile.accept(mixed);
        mixed.work(BEHIND_THE_LOG);
        missing.launch();
        mixed.cluster().awaitServing();
        mixed.work(OPERATIONS / 20);
    }
}
