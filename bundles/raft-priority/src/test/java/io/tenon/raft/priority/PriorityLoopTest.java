package io.tenon.raft.priority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.Reconfiguration;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.ConsensusStatus.Role;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerBook;
import io.tenon.testkit.state.ImmediateProposals;
import io.tenon.testkit.state.StateNode;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Member 1 has the priority 200, and follows member 2, which runs etcd. An election timeout is a second. */
class PriorityLoopTest {
    private static final long STEP_NANOS = 250_000_000;

    @TempDir
    private Path folder;
    private boolean alarm;
    private CompletableFuture<Boolean> differs = CompletableFuture.completedFuture(false);

    /** One process of the member. */
    private final class FollowerProcess implements PriorityLoop.Node, PeerBook, Reconfiguration {
        private final TakeoverFile file = new TakeoverFile(folder.resolve("TAKEOVERS"));
        private final PriorityLoop loop = new PriorityLoop(200, Duration.ofSeconds(1), this, new PriorityLoop.Peers(this, _ -> OptionalLong.of(Long.MAX_VALUE),
                (_, _, _, reply) -> reply.accept(PeerAnswer.text(404, "")), new ImmediateProposals() {
                    @Override
                    protected Object apply(StateNode to, InternalRaftRequest request) {
                        return request;
                    }
                }, this));
        private long leader = 2;
        private long nowNanos;

        /** Returns whether the member leads after this time. */
        boolean run(Duration time) {
            for (long endNanos = nowNanos + time.toNanos(); nowNanos < endNanos; nowNanos += STEP_NANOS) {
                loop.step(nowNanos);
            }
            return leader == 1;
        }

        @Override
        public Optional<ConsensusStatus> consensus() {
            return Optional.of(new ConsensusStatus(1, leader == 1 ? Role.LEADER : Role.FOLLOWER, leader, 1, 1, 1, false, Set.of(), 0));
        }

        @Override
        public void voters(Reply<List<Long>> reply) {
            reply.accept(List.of(1L, 2L));
        }

        @Override
        public boolean isWarmingUp() {
            return false;
        }

        @Override
        public boolean isHealthy() {
            return true;
        }

        @Override
        public boolean hasCorruptAlarm() {
            return alarm;
        }

        @Override
        public CompletableFuture<Boolean> differs() {
            return differs;
        }

        @Override
        public int savedTakeovers() {
            return file.read();
        }

        @Override
        public void saveTakeovers(int takeovers) {
            file.write(takeovers);
        }

        @Override
        public Page page() {
            return new Page(List.of(new PeerAddress(2, List.of(URI.create("http://127.0.0.1:1")))), Set.of());
        }

        @Override
        public void transferLeadership(long target) {
            leader = target;
        }

        @Override
        public Registration onChange(Runnable changed) {
            throw new AssertionError("the loop reads the book in each survey");
        }

        @Override
        public void change(ConfChange.Step step, String context, Reply<List<ClusterMember>> reply) {
            throw new AssertionError("priorities change no members");
        }

        @Override
        public void progress(Reply<LeaderProgress> reply) {
            throw new AssertionError("a follower knows no progress");
        }
    }

    private int minutesUntilLeading(FollowerProcess process) {
        return IntStream.range(0, 1_000).filter(_ -> process.run(Duration.ofMinutes(1))).findFirst().orElseThrow();
    }

    @Test
    void memberThatEndsWheneverItLeadsAsksLessOften() {
        assertEquals(List.of(0, 0, 0, 5, 30, 180, 180), Stream.generate(FollowerProcess::new).limit(7).map(this::minutesUntilLeading).toList());
    }

    @Test
    void processThatSurvivesItsTakeoverEndsTheBackoff() throws IOException {
        Files.writeString(folder.resolve("TAKEOVERS"), "4\n");
        FollowerProcess stable = new FollowerProcess();
        assertEquals(30, minutesUntilLeading(stable));
        stable.run(TakeoverBackoff.PROBATION);
        assertEquals(0, minutesUntilLeading(new FollowerProcess()));
    }

    @Test
    void leadingAfterMoveLeaderEndsTheBackoff() throws IOException {
        Files.writeString(folder.resolve("TAKEOVERS"), "5\n");
        FollowerProcess moved = new FollowerProcess();
        moved.transferLeadership(1);
        moved.run(TakeoverBackoff.PROBATION.plusMinutes(1));
        moved.transferLeadership(2);
        assertEquals(0, minutesUntilLeading(moved));
        assertEquals(0, minutesUntilLeading(new FollowerProcess()));
    }

    @Test
    void leadershipStaysDuringACorruptAlarm() {
        alarm = true;
        assertFalse(new FollowerProcess().run(Duration.ofMinutes(2)));
    }

    @Test
    void damagedFileMeansNoBackoff() throws IOException {
        Files.write(folder.resolve("TAKEOVERS"), new byte[100]);
        assertEquals(0, minutesUntilLeading(new FollowerProcess()));
    }

    @Test
    void memberAsksOnlyWhenItsDataAgree() {
        FollowerProcess process = new FollowerProcess();
        differs = new CompletableFuture<>();
        assertFalse(process.run(Duration.ofMinutes(2)), "the comparison has not ended");
        differs.complete(true);
        assertFalse(process.run(Duration.ofMinutes(2)));
        differs = CompletableFuture.completedFuture(false);
        assertTrue(process.run(Duration.ofMinutes(1)));
    }
}
