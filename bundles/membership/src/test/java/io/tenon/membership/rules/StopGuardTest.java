package io.tenon.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.membership.rules.StopGuard.Release.Cause;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Guards that ask each other in virtual time, over a network with random delays. The member with the id N is called mN. */
class StopGuardTest {
    private static final long COMMIT = 5_000;
    private static final Duration SOON = Duration.ofSeconds(2);
    private static final Duration LONG = Duration.ofMinutes(3);
    private static final Duration LIMIT = Duration.ofMinutes(12);

    private final Clock clock = new Clock();
    private final Random random = new Random(1);
    private final List<ClusterMember> members = new ArrayList<>();
    private final Map<Long, Node> nodes = new TreeMap<>();
    private long leader = 1;
    private boolean namesAreGone;

    private static final class Clock implements Surroundings.Scheduler {
        private final PriorityQueue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::number));
        private long nowNanos;
        private long count;

        private record Task(long atNanos, long number, Runnable work) {
        }

        @Override
        public long nowNanos() {
            return nowNanos;
        }

        @Override
        public void schedule(Duration delay, Runnable work) {
            tasks.add(new Task(nowNanos + delay.toNanos(), count++, work));
        }

        void run(Duration time) {
            long endNanos = nowNanos + time.toNanos();
            while (!tasks.isEmpty() && tasks.peek().atNanos() <= endNanos) {
                Task task = tasks.remove();
                nowNanos = task.atNanos();
                task.work().run();
            }
            nowNanos = endNanos;
        }
    }

    private final class Node implements MemberRounds.Member {
        private final long id;
        private final MemberRounds rounds;
        private final StopGuard guard;
        private PeerList list = listOf(members.stream().mapToLong(ClusterMember::id).toArray());
        private Optional<Cause> released = Optional.empty();
        private long applied = COMMIT;
        private boolean down;
        private boolean hangs;
        private boolean cutOff;
        private boolean applicant;
        private boolean replaying;

        Node(long id) {
            this.id = id;
            Surroundings process = new Surroundings(new Surroundings.Settings("m" + id, List.of(url(id)), "token", true, 1), () -> list,
                    StopGuardTest.this::call, clock, id);
            rounds = new MemberRounds(process, this, new MemoryRecords());
            guard = new StopGuard(process, this, rounds);
        }

        void ask(Duration limit) {
            guard.request(limit, release -> {
                released = Optional.of(release.cause());
                down = true;
                if (leader == id) {
                    leader = nodes.values().stream().filter(node -> !node.down).mapToLong(node -> node.id).findFirst().orElse(0);
                }
            });
        }

        @Override
        public Optional<MemberRounds.Progress> progress() {
            ConsensusStatus.Role role = leader == id ? ConsensusStatus.Role.LEADER : ConsensusStatus.Role.FOLLOWER;
            ConsensusStatus status = new ConsensusStatus(id, role, cutOff ? 0 : leader, 2, COMMIT, COMMIT, false, Set.of(), 0);
            return applicant ? Optional.empty() : Optional.of(new MemberRounds.Progress(9, status, applied));
        }

        @Override
        public void members(Reply<List<ClusterMember>> reply) {
            if (!hangs) {
                reply.accept(replaying ? List.of() : List.copyOf(members));
            }
        }

        @Override
        public void currentMembers(Reply<List<ClusterMember>> reply) {
            members(reply);
        }

        @Override
        public boolean isRemoved(long other) {
            return members.stream().noneMatch(member -> member.id() == other);
        }

        @Override
        public void carryOut(MemberChange change, Reply<Object> reply) {
            assertEquals(MemberChange.Kind.HAND_OVER, change.kind());
            leader = change.member().id();
            reply.accept(change);
        }

        @Override
        public void hint(List<PeerAddress> addresses) {
            throw new AssertionError("a guard gives no hints");
        }

        @Override
        public void hint(List<PeerAddress> addresses, Set<Long> admitted) {
            hint(addresses);
        }

        @Override
        public boolean admitsAll() {
            return true;
        }
    }

    private void call(URI base, PeerRequest request, Duration limit, Reply<PeerAnswer> reply) {
        Survey.Question question = Survey.Question.of(request);
        assertEquals(Optional.of(url(question.id())), question.address());
        clock.schedule(latency(limit), () -> {
            Node asked = node(Long.parseLong(base.getHost().substring(1)));
            if (asked.down || namesAreGone) {
                reply.refuse(Refusals.SERVER_STOPPED);
            } else {
                asked.rounds.answer(request, Reply.of(answer -> clock.schedule(latency(limit), () -> reply.accept(answer)), reply::refuse));
            }
        });
    }

    private Duration latency(Duration limit) {
        return Duration.ofMillis(random.nextLong(limit.toMillis() / 100));
    }

    private static String url(long id) {
        return "http://m" + id + ":1";
    }

    private static PeerList listOf(long... ids) {
        return new PeerList(LongStream.of(ids).mapToObj(StopGuardTest::url).toList(), "");
    }

    private void cluster(int voters, int learners) {
        members.clear();
        nodes.clear();
        clock.tasks.clear();
        leader = 1;
        LongStream.rangeClosed(1, voters + learners).forEach(id -> members.add(new ClusterMember(id, List.of(url(id)), id > voters, "m" + id, List.of())));
        members.forEach(member -> restart(member.id()));
    }

    private void restart(long id) {
        nodes.put(id, new Node(id));
    }

    private Node node(long id) {
        return nodes.get(id);
    }

    private void ask(long... ids) {
        LongStream.of(ids).forEach(id -> node(id).ask(LIMIT));
    }

    private void assertWaits(long id, Duration time) {
        clock.run(time);
        assertEquals(Optional.empty(), node(id).released);
    }

    private void assertStops(long id, Cause cause, Duration time) {
        clock.run(time);
        assertEquals(Optional.of(cause), node(id).released);
    }

    /** Member 2 waits, because member 3 is down. */
    private void blocked() {
        cluster(3, 0);
        node(3).down = true;
        ask(2);
        assertWaits(2, SOON);
    }

    @Test
    void spareVoterStopsAfterOneRound() {
        cluster(3, 0);
        ask(2);
        assertStops(2, Cause.SAFE, Duration.ofMillis(100));
    }

    @Test
    void voterWaitsUntilTheOtherHasLeaderAndLog() {
        blocked();
        restart(3);
        node(3).cutOff = true;
        assertWaits(2, LONG);
        node(3).cutOff = false;
        node(3).applied = COMMIT - Coordinator.MAX_LAG_ENTRIES - 1;
        assertWaits(2, LONG);
        node(3).applied++;
        assertStops(2, Cause.SAFE, SOON);
        assertEquals(Notice.NONE, node(2).guard.notice());
    }

    @Test
    void longWaitAsksTheOperatorToStartThePeer() {
        blocked();
        assertFalse(node(2).guard.notice().needsOperator());
        assertWaits(2, StopRules.OPERATOR_TIMEOUT);
        assertEquals(Optional.of(new Notice.Advice.Start(List.of("m3"))), node(2).guard.notice().advice());
    }

    @Test
    void operatorIsNotToldToStartAnUnlistedPeer() {
        blocked();
        node(1).list = listOf(1);
        assertWaits(2, StopRules.OPERATOR_TIMEOUT);
        assertFalse(node(2).guard.notice().needsOperator());
    }

    @Test
    void simultaneousStopsLeaveExactlyAMajority() {
        for (int trial = 0; trial < 100; trial++) {
            int size = 3 + trial % 5;
            cluster(size, 0);
            LongStream.rangeClosed(2, size).mapToObj(this::node)
                    .forEach(node -> clock.schedule(Duration.ofMillis(random.nextInt(80)), () -> node.ask(LIMIT)));
            clock.run(Duration.ofSeconds(5));
            assertEquals(size / 2 + 1, nodes.values().stream().filter(node -> !node.down).count(), "trial " + trial);
        }
    }

    @Test
    void wholeClusterStopsWithinSeconds() {
        for (int trial = 0; trial < 100; trial++) {
            cluster(2 + trial % 4, 0);
            int spreadMillis = trial % 3 == 0 ? 1_000 : 80;
            nodes.values().forEach(node -> clock.schedule(Duration.ofMillis(random.nextInt(spreadMillis)), () -> node.ask(LIMIT)));
            clock.run(Duration.ofSeconds(6));
            assertTrue(nodes.values().stream().allMatch(node -> node.down), "trial " + trial);
        }
    }

    @Test
    void briefSilenceOfAStayingVoterIsNoShutdown() {
        cluster(5, 0);
        node(4).down = true;
        node(5).down = true;
        leader = 2;
        ask(2, 3);
        assertWaits(2, Duration.ofSeconds(10));
        leader = 0;
        node(1).down = true;
        assertWaits(2, Duration.ofSeconds(20));
        assertWaits(3, Duration.ZERO);
    }

    @Test
    void memberWithoutQuorumStopsAtOnce() {
        cluster(3, 0);
        node(1).down = true;
        node(3).down = true;
        leader = 0;
        ask(2);
        assertStops(2, Cause.NO_QUORUM, SOON);
    }

    @Test
    void quorumLostDuringTheWaitEndsItLater() {
        blocked();
        assertWaits(2, LONG);
        node(1).down = true;
        leader = 0;
        assertWaits(2, StopRules.NO_QUORUM_TIMEOUT.minus(SOON));
        assertStops(2, Cause.NO_QUORUM, SOON.multipliedBy(2));
    }

    /** An uninstall deletes the Service with the names before the pods, and the open connections of consensus keep the leader. */
    @Test
    void clusterStopsAlthoughItsNamesAreGone() {
        cluster(3, 0);
        namesAreGone = true;
        ask(1, 2, 3);
        assertWaits(1, StopRules.NO_ANSWER_TIMEOUT.minus(SOON));
        clock.run(SOON.multipliedBy(2));
        assertTrue(nodes.values().stream().allMatch(node -> node.down));
    }

    /** The drain that evicts a member may evict the name server too. */
    @Test
    void waitOutlastsARestartOfTheNameServer() {
        cluster(3, 0);
        node(3).down = true;
        namesAreGone = true;
        ask(2);
        assertWaits(2, Duration.ofSeconds(90));
        namesAreGone = false;
        assertWaits(2, LONG);
        restart(3);
        assertStops(2, Cause.SAFE, SOON);
    }

    @Test
    void voterThatWasSeenToStayProlongsAWaitWithoutNames() {
        blocked();
        namesAreGone = true;
        assertWaits(2, StopRules.STAYING_TIMEOUT.minus(SOON));
        assertStops(2, Cause.NO_QUORUM, SOON.multipliedBy(2));
    }

    @Test
    void uninstallEndsTheWaitOfAHaltedRollout() {
        blocked();
        namesAreGone = true;
        ask(1);
        assertStops(1, Cause.NO_QUORUM, StopRules.NO_ANSWER_TIMEOUT.plus(SOON));
        leader = 0;
        assertStops(2, Cause.NO_QUORUM, StopRules.NO_QUORUM_TIMEOUT.plus(SOON));
    }

    @Test
    void memberThatHangsStops() {
        cluster(3, 0);
        node(2).hangs = true;
        ask(2);
        assertStops(2, Cause.NO_QUORUM, StopRules.NO_QUORUM_TIMEOUT.plus(SOON));
    }

    @Test
    void soleVoterAndApplicantStopAtOnce() {
        cluster(1, 1);
        node(2).applicant = true;
        ask(1, 2);
        assertStops(1, Cause.NO_QUORUM, Duration.ZERO);
        assertStops(2, Cause.SAFE, Duration.ZERO);
    }

    @Test
    void voterThatHasNotAppliedItsAdditionWaits() {
        cluster(3, 0);
        node(3).down = true;
        node(2).replaying = true;
        ask(2);
        assertWaits(2, SOON);
        node(2).replaying = false;
        assertWaits(2, LONG);
        restart(3);
        assertStops(2, Cause.SAFE, SOON);
    }

    @Test
    void limitEndsTheWait() {
        blocked();
        node(1).ask(Duration.ZERO);
        assertStops(1, Cause.LIMIT, Duration.ZERO);
        blocked();
        assertWaits(2, LIMIT.minus(SOON.multipliedBy(2)));
        assertStops(2, Cause.LIMIT, SOON.multipliedBy(2));
    }

    @Test
    void oneOfTwoListedVotersWaitsTwoMinutes() {
        cluster(2, 0);
        ask(2);
        assertWaits(2, StopRules.TWO_VOTERS_TIMEOUT.minus(SOON));
        assertStops(2, Cause.TWO_VOTERS, SOON.multipliedBy(2));
    }

    @Test
    void oneOfTwoVotersWaitsForAListedThird() {
        cluster(2, 1);
        ask(2);
        assertWaits(2, LONG);
        members.set(2, members.get(2).promoted());
        assertStops(2, Cause.SAFE, SOON);
    }

    @Test
    void unlistedLeaderHandsOverAndAwaitsItsRemoval() {
        cluster(2, 0);
        node(2).list = listOf(2);
        ask(1);
        assertWaits(1, LONG);
        assertEquals(2, leader);
        members.removeFirst();
        assertStops(1, Cause.SAFE, SOON);
    }

    @Test
    void learnerWaitsOnlyIfItsPromotionWouldHarm() {
        cluster(3, 1);
        ask(4);
        assertStops(4, Cause.SAFE, SOON);
        cluster(1, 1);
        ask(2);
        assertWaits(2, StopRules.CHANGE_TIMEOUT.minus(SOON));
        assertStops(2, Cause.SAFE, SOON.multipliedBy(2));
    }

    @Test
    void voterDoesNotCountOnAVoterThatIsBeingRemoved() {
        cluster(3, 0);
        node(1).list = listOf(1, 2);
        ask(2);
        assertWaits(2, SOON);
        members.removeLast();
        assertWaits(2, StopRules.CHANGE_TIMEOUT);
    }
}
