package io.tenon.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.harness.OperatorShell;
import io.tenon.harness.ServerKind;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The Raft options do what they promise: each is stopped and started on running members, and network faults show the difference. */
class ElectionOptionsUnderPartitionIT {
    private static final int ELECTION_MILLIS = 1_000;
    /** Long enough for a member that is cut off to campaign several times, or for a leader to notice that it is alone. */
    private static final int ELECTIONS = 3;
    /** A machine that pauses for an election timeout causes an election with any options. */
    private static final int MOST_ATTEMPTS = 5;
    private static final String POLL = "POLL_BEFORE_CAMPAIGN";
    private static final String RESIGN = "RESIGN_WITHOUT_QUORUM";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path folder;
    /** Each test leaves all options started and all connections healed. */
    private static ProcessCluster cluster;

    @BeforeAll
    static void startThree() {
        cluster = new ProcessCluster(folder, List.of("--election-timeout", String.valueOf(ELECTION_MILLIS), "--heartbeat-interval", "100"));
        cluster.start(List.of(ServerKind.TENON, ServerKind.TENON, ServerKind.TENON));
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    @Test
    void preVotePreventsElectionByReturningMember() throws Exception {
        assertTrue(aFollowerReturnsWithoutAnElection(), "with the option");
        cluster.members().forEach(member -> MemberCommands.of(member).stop("prevote", POLL));
        assertNotEquals(0, termsAfterTheReturnOfAFollower(), "without the option");
        cluster.members().forEach(member -> MemberCommands.of(member).start("prevote", POLL));
        assertTrue(aFollowerReturnsWithoutAnElection(), "with the option again");
    }

    private boolean aFollowerReturnsWithoutAnElection() throws InterruptedException {
        for (int attempt = 0; attempt < MOST_ATTEMPTS; attempt++) {
            if (termsAfterTheReturnOfAFollower() == 0) {
                return true;
            }
        }
        return false;
    }

    /** Cuts a follower off and lets it back in; returns by how many terms the cluster has advanced. */
    private long termsAfterTheReturnOfAFollower() throws InterruptedException {
        MemberProcess leader = agreedLeader();
        long before = status(leader).getRaftTerm();
        MemberProcess follower = cluster.members().stream().filter(member -> member != leader).findFirst().orElseThrow();
        isolate(follower);
        ProcessCluster.await(follower.name() + " to know no leader", () -> status(follower).getLeader() == 0);
        TimeUnit.MILLISECONDS.sleep(ELECTIONS * ELECTION_MILLIS);
        cluster.network().heal();
        cluster.awaitServing();
        return status(agreedLeader()).getRaftTerm() - before;
    }

    @Test
    void checkQuorumMakesIsolatedLeaderStepDown() throws Exception {
        assertEquals(0, leaderAsACutOffLeaderSeesIt(), "with the option");
        cluster.members().forEach(member -> MemberCommands.of(member).stop("checkquorum", RESIGN));
        long itself = cluster.id(agreedLeader());
        assertEquals(itself, leaderAsACutOffLeaderSeesIt(), "without the option");
        cluster.members().forEach(member -> MemberCommands.of(member).start("checkquorum", RESIGN));
        assertEquals(0, leaderAsACutOffLeaderSeesIt(), "with the option again");
    }

    /** Cuts the leader off until the others have another one, and until it steps down or has had time for that; returns the leader that it then reports. */
    private long leaderAsACutOffLeaderSeesIt() throws InterruptedException {
        MemberProcess leader = agreedLeader();
        long id = status(leader).getLeader();
        isolate(leader);
        ProcessCluster.await("another leader", () -> cluster.members().stream().filter(member -> member != leader)
                .allMatch(member -> status(member).getLeader() != 0 && status(member).getLeader() != id));
        long untilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ELECTIONS * ELECTION_MILLIS);
        ProcessCluster.await("the leader to step down", () -> status(leader).getLeader() != id || System.nanoTime() - untilNanos > 0);
        long seen = status(leader).getLeader();
        cluster.network().heal();
        cluster.awaitServing();
        return seen;
    }

    private void isolate(MemberProcess alone) {
        for (MemberProcess other : cluster.members()) {
            if (other != alone) {
                cluster.network().cut(alone.name(), other.name());
                cluster.network().cut(other.name(), alone.name());
            }
        }
    }

    /** Asks again when there is no answer soon. */
    private StatusResponse status(MemberProcess member) {
        AtomicReference<Optional<StatusResponse>> answer = new AtomicReference<>(Optional.empty());
        ProcessCluster.await(member.name() + " to answer", () -> {
            answer.set(cluster.status(member));
            return answer.get().isPresent();
        });
        return answer.get().orElseThrow();
    }

    /** Waits until all members name the same leader in the same term. */
    private MemberProcess agreedLeader() {
        ProcessCluster.await("one leader", () -> status(cluster.members().getFirst()).getLeader() != 0 && cluster.members().stream()
                .map(this::status).map(status -> List.of(status.getLeader(), status.getRaftTerm())).distinct().count() == 1);
        long id = status(cluster.members().getFirst()).getLeader();
        return cluster.members().stream().filter(member -> cluster.id(member) == id).findFirst().orElseThrow();
    }

    /** The operator's commands that change the election options of one member of Tenon. */
    private record MemberCommands(OperatorShell shell) {

        static MemberCommands of(MemberProcess member) {
            return new MemberCommands(new OperatorShell(member.data()));
        }

        private String rules() {
            return OperatorShell.line(shell.run("tenon:status").ok(), "rules in force");
        }

        /** Stops the bundle of an election option, and waits until consensus follows the change. */
        void stop(String option, String rule) {
            shell.run("stop", "io.tenon.raft." + option).ok();
            ProcessCluster.await("consensus to do without " + rule, () -> !rules().contains(rule));
        }

        /** Starts the bundle again, and waits likewise. */
        void start(String option, String rule) {
            shell.run("start", "io.tenon.raft." + option).ok();
            ProcessCluster.await("consensus to obey " + rule, () -> rules().contains(rule));
        }
    }
}
