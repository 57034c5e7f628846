package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Members are lost or removed: one that is left continues as a cluster of one, and the others say what is wrong. */
final class ForcedClusterIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void survivorKeepsCommittedDataAsSingleMember() {
        InitialCluster cluster = InitialCluster.of("m0", "m1", "m2");
        TenonServer last = TenonServer.launch(folder.resolve("m2"), cluster.flags("m2"));
        // The members that get lost are etcd's, which start much faster.
        try (last; EtcdServer first = EtcdServer.start(folder.resolve("m0"), cluster.flags("m0"));
                EtcdServer second = EtcdServer.start(folder.resolve("m1"), cluster.flags("m1"))) {
            last.awaitReady();
            List<String> endpoints = List.of(first.endpoint(), second.endpoint(), last.endpoint());
            for (int i = 0; i < 20; i++) {
                Etcdctl writer = new Etcdctl(endpoints.get(i % 3));
                String[] put = {"put", "key" + i, "value" + i};
                // Members of etcd lose requests in an election, which a busy machine may cause (ADR 46).
                Await.value("the put of key" + i, () -> writer.run(put), result -> result.exitCode() == 0);
            }
            assertEquals("key19\nvalue19", new Etcdctl(last).run("get", "key19").ok());
            Stream.of(first, second, last).forEach(ServerProcess::kill);
        }
        try (TenonServer alone = last.withFlags("--name=m2", "--listen-peer-urls=" + cluster.urls().get("m2"), "--force-new-cluster")) {
            alone.start();
            String members = new Etcdctl(alone).run("member", "list").ok();
            assertEquals(1, members.lines().count(), members);
            assertTrue(members.contains("m2"), members);
            assertEquals(20, new Etcdctl(alone).run("get", "--prefix", "key", "--keys-only").ok().lines().filter(line -> !line.isEmpty()).count());
            assertEquals("OK", new Etcdctl(alone).run("put", "one", "more").ok());
            alone.stop();
            alone.start();
            assertFalse(alone.log().contains("making a cluster of this member alone"), "once is enough");
            assertEquals("one\nmore", new Etcdctl(alone).run("get", "one").ok());
        }
    }

    /** A learner has all the data but no vote. */
    @Test
    void learnerBecomesSingleMember() {
        InitialCluster first = InitialCluster.of("m0");
        InitialCluster both = first.with("m1");
        EtcdServer voter = EtcdServer.start(folder.resolve("m0"), first.flags("m0"));
        new Etcdctl(voter.endpoint()).run("member", "add", "m1", "--learner", "--peer-urls=" + both.urls().get("m1")).ok();
        TenonServer learner = TenonServer.start(folder.resolve("m1"), both.flags("m1", "--initial-cluster-state=existing"));
        new Etcdctl(voter.endpoint()).run("put", "key", "value").ok();
        Await.until("the key on the learner", () -> new Etcdctl(learner).run("get", "--consistency=s", "key").ok().equals("key\nvalue"));
        voter.kill();
        learner.kill();
        try (TenonServer alone = learner.withFlags("--name=m1", "--listen-peer-urls=" + both.urls().get("m1"), "--force-new-cluster")) {
            alone.start();
            assertEquals("key\nvalue", new Etcdctl(alone).run("get", "key").ok());
            assertEquals("OK", new Etcdctl(alone).run("put", "one", "more").ok());
            assertEquals(1, new Etcdctl(alone).run("member", "list").ok().lines().count());
        }
    }

    /** The steps follow one another, because each needs the cluster that the one before leaves. */
    @Test
    void memberWithWrongMembershipNamesTheRemedy() {
        InitialCluster first = InitialCluster.of("m0");
        InitialCluster both = first.with("m1");
        String[] joining = both.flags("m1", "--initial-cluster-state=existing");
        try (TenonServer voter = TenonServer.start(folder.resolve("m0"), first.flags("m0", "--force-new-cluster"))) {
            assertTrue(voter.log().contains("--force-new-cluster has no effect on this start"), voter.log());
            String id = new Etcdctl(voter).run("member", "add", "m1", "--learner", "--peer-urls=" + both.urls().get("m1")).ok().split("\\s+")[1];
            try (TenonServer learner = TenonServer.start(folder.resolve("m1"), joining)) {
                assertFalse(learner.log().contains("peer URLs of this member have changed"), learner.log());
                String wiped = TenonServer.logOfFailedStart(folder.resolve("empty"), joining);
                assertTrue(wiped.contains("has already been bootstrapped") && wiped.contains("etcdctl member remove " + id), wiped);
                assertFalse(Files.exists(folder.resolve("empty/member/wal")));
                new Etcdctl(voter).run("member", "remove", id).ok();
                assertEquals(0, learner.awaitExit(), learner::log);
            }
            String removed = TenonServer.logOfFailedStart(folder.resolve("m1"), joining);
            assertTrue(removed.contains("permanently removed from the cluster; data-dir used by this member must be removed"), removed);
            voter.stop();
        }
        try (TenonServer moved = TenonServer.start(folder.resolve("m0"), InitialCluster.of("m0").flags("m0"))) {
            assertTrue(moved.log().contains("the cluster has the peer URLs " + first.urls().get("m0")), moved.log());
        }
    }
}
