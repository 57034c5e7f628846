package io.tenon.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.membership.rules.Notice.Advice;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The notices of real rounds, in virtual time and without consensus. The process with the number N is called mN, and runs at http://mN:1. */
class DiagnosisTest {
    private static final long CLUSTER = 99;
    private static final Duration SOME_ROUNDS = Duration.ofSeconds(11);

    private final Map<String, BiConsumer<PeerRequest, Reply<PeerAnswer>>> ports = new TreeMap<>();
    private final PriorityQueue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::order));
    private long nowNanos;
    private long order;
    private PeerList list = listOf(1, 2, 3);

    private record Task(long dueNanos, long order, Runnable work) {
    }

    private static String url(long number) {
        return "http://m" + number + ":1";
    }

    private static PeerList listOf(long... numbers) {
        return new PeerList(LongStream.of(numbers).mapToObj(DiagnosisTest::url).toList(), "");
    }

    private static List<ClusterMember> voters(long... ids) {
        return LongStream.of(ids).mapToObj(id -> new ClusterMember(id, List.of(url(id)), false, "m" + id, List.of("http://client:1"))).toList();
    }

    private static List<ClusterMember> withLearner(List<ClusterMember> voters, long id) {
        List<ClusterMember> members = new ArrayList<>(voters);
        members.add(new ClusterMember(id, List.of(url(id)), true, "m" + id, List.of("http://client:1")));
        return members;
    }

    private void answers(long number, PeerState.Managed state) {
        ports.put(url(number), (_, reply) -> reply.accept(PeerState.write(state)));
    }

    private PeerState.Peer peer(long id, long number) {
        return new PeerState.Peer(id, "m" + number, List.of(url(number)), "token", list, 0);
    }

    private void haveEmptyDisks(long... numbers) {
        LongStream.of(numbers).forEach(number -> answers(number, new PeerState.Waiting(peer(100 + number, number), 0, true,
                "", PeerState.Witness.UNKNOWN)));
    }

    private void pass(Duration time) {
        long endNanos = nowNanos + time.toNanos();
        while (!tasks.isEmpty() && tasks.peek().dueNanos() <= endNanos) {
            Task task = tasks.remove();
            nowNanos = task.dueNanos();
            task.work().run();
        }
        nowNanos = endNanos;
    }

    private void assertAdvice(Advice expected, Node... speakers) {
        pass(SOME_ROUNDS);
        for (Node speaker : speakers) {
            assertEquals(Optional.of(expected), speaker.rounds.notice().advice(), speaker.rounds.notice().text());
        }
    }

    private void assertManual(String words, Node... speakers) {
        pass(SOME_ROUNDS);
        for (Node speaker : speakers) {
            assertInstanceOf(Advice.Manual.class, speaker.rounds.notice().advice().orElse(null), speaker.rounds.notice().text());
            assertTrue(speaker.rounds.notice().text().contains(words), speaker.rounds.notice().text());
        }
    }

    private void assertNoAdvice(Node... speakers) {
        pass(SOME_ROUNDS);
        for (Node speaker : speakers) {
            assertFalse(speaker.rounds.notice().needsOperator(), speaker.rounds.notice().text());
        }
    }

    @Test
    void memberThatMissedScaleUpIsNotNamed() {
        list = listOf(1, 2, 3, 4);
        haveEmptyDisks(2, 3);
        Node stale = new Node(1, voters(1, 2, 3), 2, 10);
        assertAdvice(new Advice.StartOrExclude(List.of(url(4)), "m1"), stale);
        Node newer = new Node(4, voters(1, 2, 3, 4), 2, 20);
        assertAdvice(new Advice.Force("m4"), stale, newer);
        assertEquals(MemberRounds.Standing.BEHIND, stale.rounds.standing());
        assertEquals(MemberRounds.Standing.UNDECIDED, newer.rounds.standing());
    }

    @Test
    void peerInAnotherProcessesListIsAsked() {
        list = listOf(1, 2, 3, 4);
        haveEmptyDisks(2, 3);
        list = listOf(1, 2, 3);
        Node stale = new Node(1, voters(1, 2, 3), 2, 10);
        assertAdvice(new Advice.StartOrExclude(List.of(url(4)), "m1"), stale);
        assertAdvice(new Advice.Force("m4"), stale, new Node(4, voters(1, 2, 3, 4), 2, 20));
    }

    @Test
    void unlistedMemberOfAnotherAnswerMustAnswer() {
        list = listOf(1, 2, 3, 4);
        haveEmptyDisks(2, 3);
        Node[] both = {new Node(1, voters(1, 2, 3), 2, 10), new Node(4, withLearner(voters(1, 2, 3, 4), 5), 2, 20)};
        assertAdvice(new Advice.StartOrExclude(List.of("m5"), "m4"), both);
        new Node(5, withLearner(voters(1, 2, 3, 4), 5), 2, 21);
        assertAdvice(new Advice.Force("m5"), both);
    }

    @Test
    void laterTermWinsOverLongerLogAndNameBreaksTies() {
        list = listOf(1, 2, 3, 4, 5, 6);
        haveEmptyDisks(4, 5, 6);
        List<ClusterMember> six = voters(1, 2, 3, 4, 5, 6);
        assertAdvice(new Advice.Force("m2"), new Node(3, six, 3, 20), new Node(2, six, 3, 20), new Node(1, six, 2, 50));
    }

    @Test
    void staleMemberAdvisesNothingWhileOthersCanElect() {
        list = listOf(1, 2, 3, 4, 5);
        haveEmptyDisks(2, 3);
        assertNoAdvice(new Node(1, voters(1, 2, 3), 2, 10), new Node(4, voters(1, 2, 3, 4, 5), 2, 20), new Node(5, voters(1, 2, 3, 4, 5), 2, 20));
    }

    @Test
    void silentMajorityNeedsOperatorAfterOneMinute() {
        Node alone = new Node(1, voters(1, 2, 3), 2, 10);
        assertNoAdvice(alone);
        pass(Diagnosis.NO_LEADER_TIMEOUT);
        assertAdvice(new Advice.StartOrExclude(List.of("m2", "m3"), "m1"), alone);
        alone.rounds.exclude(List.of("m2"));
        assertAdvice(new Advice.StartOrExclude(List.of("m3"), "m1"), alone);
        alone.rounds.exclude(List.of("m2", "HTTP://M3:1"));
        assertAdvice(new Advice.Force("m1"), alone);
    }

    @Test
    void exclusionAtOneMemberCountsForAll() {
        list = listOf(1, 2, 3, 4, 5);
        haveEmptyDisks(3, 4);
        Node first = new Node(1, voters(1, 2, 3, 4, 5), 2, 10);
        Node second = new Node(2, voters(1, 2, 3, 4, 5), 2, 11);
        first.rounds.exclude(List.of("m5"));
        assertAdvice(new Advice.Force("m2"), first, second);
    }

    @Test
    void exclusionEndsWhenThePeerAnswers() {
        list = listOf(1, 2, 3, 4);
        haveEmptyDisks(2, 3);
        Node stale = new Node(1, voters(1, 2, 3, 4), 2, 10);
        stale.rounds.exclude(List.of("m4"));
        assertAdvice(new Advice.Force("m1"), stale);
        new Node(4, voters(1, 2, 3, 4), 2, 20);
        assertAdvice(new Advice.Force("m4"), stale);
        ports.remove(url(4));
        assertAdvice(new Advice.StartOrExclude(List.of("m4"), "m1"), stale);
    }

    @Test
    void newProcessListensBeforeItNamesSurvivor() {
        haveEmptyDisks(2, 3);
        Node stale = new Node(1, voters(1, 2, 3), 2, 10);
        pass(Duration.ofSeconds(5));
        assertEquals(Optional.empty(), stale.rounds.notice().advice());
        assertAdvice(new Advice.Force("m1"), stale);
    }

    /** The peer port opens only when the log has been read. */
    @Test
    void slowStartDoesNotCountAsListening() {
        haveEmptyDisks(2, 3);
        Node stale = new Node(1, voters(1, 2, 3), 2, 10);
        stale.runs = false;
        pass(Duration.ofMinutes(1));
        stale.runs = true;
        pass(Duration.ofSeconds(5));
        assertEquals(Optional.empty(), stale.rounds.notice().advice());
        assertAdvice(new Advice.Force("m1"), stale);
    }

    @Test
    void unlistedMemberThatAsksIsCompared() {
        haveEmptyDisks(2, 3);
        Node stale = new Node(1, voters(1, 2, 3), 2, 10);
        assertAdvice(new Advice.Force("m4"), stale, new Node(4, voters(1, 2, 3, 4), 2, 20));
    }

    @Test
    void unreachableMemberThatAsksPreventsAnotherChoice() {
        haveEmptyDisks(2, 3);
        Node stale = new Node(1, voters(1, 2, 3), 2, 10);
        assertAdvice(new Advice.Force("m1"), stale);
        Node unlisted = new Node(4, voters(1, 2, 3, 4), 2, 20);
        ports.remove(url(4));
        assertManual("may have later writes: 4.", stale);
        assertAdvice(new Advice.Force("m4"), unlisted);
    }

    /** The standing deletes a request for a forced start. */
    @Test
    void memberStaysBehindWhileAnUnlistedOneAsks() {
        list = listOf(1, 2, 3, 4, 5);
        haveEmptyDisks(3, 4, 5);
        Node stale = new Node(1, voters(1, 2, 3, 4, 5), 2, 10);
        new Node(2, voters(1, 2, 3, 4, 5), 2, 20);
        assertAdvice(new Advice.Force("m2"), stale);
        new Node(6, voters(1, 2, 3, 4, 5, 6), 2, 30);
        ports.remove(url(6));
        assertManual("may have later writes: 6.", stale);
        assertEquals(MemberRounds.Standing.BEHIND, stale.rounds.standing());
    }

    @Test
    void incompleteListNamesNoMemberUntilExcluded() {
        list = new PeerList(list.urls(), "DNS has 3 of 4 peers");
        haveEmptyDisks(2, 3);
        Node alone = new Node(1, voters(1, 2, 3), 2, 10);
        assertAdvice(new Advice.StartOrExclude(List.of(Survivors.UNRESOLVED), "m1"), alone);
        alone.rounds.exclude(List.of(Survivors.UNRESOLVED));
        assertAdvice(new Advice.Force("m1"), alone);
    }

    @Test
    void memberThatTellsNoLogPreventsTheChoice() {
        list = listOf(1, 2, 3, 4);
        haveEmptyDisks(2, 3);
        String members = voters(1, 2, 3, 4).stream().map(MemberJson::write).collect(Collectors.joining(",", "[", "]"));
        ports.put(url(4), (request, reply) -> reply.accept(new PeerAnswer(request.path().equals("/members") ? 200 : 404,
                Map.of("X-Etcd-Cluster-ID", Long.toHexString(CLUSTER)), ByteString.copyFromUtf8(members))));
        assertManual("etcd or Tenon without --tenon-peers runs at " + url(4), new Node(1, voters(1, 2, 3, 4), 2, 10));
    }

    @Test
    void learnerDoesNotTrustItsLostLeader() {
        list = listOf(1, 2);
        haveEmptyDisks(1);
        Node learner = new Node(2, withLearner(voters(1), 2), 2, 10).follows(1);
        assertAdvice(new Advice.Force("m2"), learner);
        assertEquals(MemberRounds.Standing.UNDECIDED, learner.rounds.standing());
    }

    @Test
    void processThatIsNoMemberIsReportedOnBothSides() {
        list = listOf(1, 2, 3, 4);
        haveEmptyDisks(2, 3);
        Node[] both = {new Node(1, voters(1), 3, 15).follows(1), new Node(4, voters(1, 2, 3, 4), 2, 20)};
        assertNoAdvice(both);
        assertAdvice(new Advice.EmptyDisks(List.of("m4")), both);
    }

    @Test
    void secondGroupIsReportedOnBothSides() {
        Node[] all = {new Node(1, voters(1), 3, 15).follows(1), new Node(2, voters(2, 3), 4, 20).follows(2), new Node(3, voters(2, 3), 4, 20).follows(2)};
        pass(Diagnosis.NON_MEMBER_TIMEOUT);
        assertManual("is split into two groups", all);
    }

    @Test
    void followerWithOldMembersReportsNoProcess() {
        Node[] all = {new Node(1, voters(1, 2), 2, 10).follows(2), new Node(2, voters(1, 2, 3), 2, 20).follows(2), new Node(3, List.of(), 0, 0)};
        pass(Diagnosis.NON_MEMBER_TIMEOUT);
        assertNoAdvice(all);
        pass(Diagnosis.NO_LEADER_TIMEOUT);
        assertNoAdvice(all[0], all[1]);
        assertManual("Check that the leader can connect", all[2]);
    }

    @Test
    void anyWaitNeedsOperatorAfterFiveMinutes() {
        list = new PeerList(listOf(1).urls(), "DNS has 1 of 3 peers");
        Node leader = new Node(1, voters(1), 2, 10).follows(1);
        assertNoAdvice(leader);
        pass(Notice.Board.WAIT_TIMEOUT);
        assertManual("DNS has 1 of 3 peers", leader);
        list = listOf(1);
        assertNoAdvice(leader);
    }

    @Test
    void soleVoterNeedsOperatorIfNoListedPeerJoins() {
        Node recovered = new Node(1, voters(1), 2, 10).follows(1);
        assertNoAdvice(recovered);
        pass(Notice.Board.WAIT_TIMEOUT);
        assertManual("the only voter until another listed peer joins; peers without an answer: [http://m2:1, http://m3:1]", recovered);
    }

    /** A member whose log and members never change. Its linearizable reads fail, so it coordinates nothing. */
    private final class Node implements MemberRounds.Member, Surroundings.Scheduler, PeerCalls {
        private final long id;
        private final List<ClusterMember> members;
        private final PeerState.LogEnd end;
        private final MemberRounds rounds;
        private long leader;
        private boolean runs = true;

        Node(long id, List<ClusterMember> members, long lastTerm, long lastIndex) {
            this.id = id;
            this.members = members;
            end = new PeerState.LogEnd(lastTerm, lastIndex);
            rounds = new MemberRounds(new Surroundings(new Surroundings.Settings("m" + id, List.of(url(id)), "token", true, 1), () -> list, this, this, id),
                    this, new MemoryRecords());
            ports.put(url(id), rounds::answer);
            rounds.start();
        }

        Node follows(long leaderId) {
            leader = leaderId;
            return this;
        }

        /** The applied indexes are in the opposite order of the logs. */
        @Override
        public Optional<MemberRounds.Progress> progress() {
            ConsensusStatus.Role role = leader == id ? ConsensusStatus.Role.LEADER : ConsensusStatus.Role.FOLLOWER;
            return Optional.of(new MemberRounds.Progress(CLUSTER, new ConsensusStatus(id, role, leader, end.term(), 0, end.index(), false, Set.of(),
                    end.term()), 9 - id)).filter(_ -> runs);
        }

        @Override
        public void members(Reply<List<ClusterMember>> reply) {
            reply.accept(members);
        }

        @Override
        public void currentMembers(Reply<List<ClusterMember>> reply) {
            reply.refuse(Refusals.SERVER_STOPPED);
        }

        @Override
        public boolean isRemoved(long other) {
            return false;
        }

        @Override
        public void carryOut(MemberChange change, Reply<Object> reply) {
            throw new AssertionError(change);
        }

        @Override
        public void hint(List<PeerAddress> addresses) {
            // There is no transport.
        }

        @Override
        public void hint(List<PeerAddress> addresses, Set<Long> admitted) {
            throw new AssertionError("a running member is isolated");
        }

        @Override
        public boolean admitsAll() {
            return true;
        }

        @Override
        public long nowNanos() {
            return nowNanos;
        }

        @Override
        public void schedule(Duration delay, Runnable work) {
            tasks.add(new Task(nowNanos + delay.toNanos(), order++, work));
        }

        @Override
        public void call(URI address, PeerRequest request, Duration timeout, Reply<PeerAnswer> reply) {
            ports.getOrDefault(address.toString(), (_, silent) -> silent.refuse(Refusals.SERVER_STOPPED)).accept(request, reply);
        }
    }
}
