package io.tenon.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Real rounds in virtual time, without consensus. The log has the members 1 to 3 at the hosts m1 to m3, and their copies run at c1 to c3. */
class CopyCheckTest {
    private static final long CLUSTER = 99;
    private static final Duration SOME_ROUNDS = Duration.ofSeconds(6);
    private static final Optional<Set<Long>> NO_MEMBER = Optional.of(Set.of());
    private static final Optional<Set<Long>> ALL_MEMBERS = Optional.empty();

    private final Map<String, BiConsumer<PeerRequest, Reply<PeerAnswer>>> ports = new TreeMap<>();
    private final PriorityQueue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::order));
    private long nowNanos;
    private long order;
    // The flags and the state of the processes that start next.
    private PeerList list = listOf("m1", "m2", "m3");
    private String token = "token";
    private List<ClusterMember> members = voters("m1", "m2", "m3");
    private long leader;

    private record Task(long dueNanos, long order, Runnable work) {
    }

    private static String url(String host) {
        return (host.contains("://") ? host : "http://" + host) + ":1";
    }

    private static long id(String host) {
        return Long.parseLong(host.substring(host.length() - 1));
    }

    private static PeerList listOf(String... hosts) {
        return new PeerList(Stream.of(hosts).map(CopyCheckTest::url).toList(), "");
    }

    private static List<ClusterMember> voters(String... hosts) {
        return Stream.of(hosts).map(host -> new ClusterMember(id(host), List.of(url(host)), false, "m" + id(host), List.of("http://client:1"))).toList();
    }

    private static Optional<Set<Long>> only(long... ids) {
        return Optional.of(Set.copyOf(LongStream.of(ids).boxed().toList()));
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

    private Node start(String host, MemoryRecords disk) {
        Node node = new Node(host, disk);
        pass(SOME_ROUNDS);
        return node;
    }

    private Node start(String host) {
        return start(host, new MemoryRecords());
    }

    /** The three members, which follow m2 and have stored one another's generations. */
    private List<Node> startCluster() {
        leader = 2;
        List<Node> nodes = Stream.of("m1", "m2", "m3").map(this::start).toList();
        pass(GenerationKeeper.MIN_STORE_PAUSE.multipliedBy(2));
        leader = 0;
        return nodes;
    }

    private void write(List<Node> nodes) {
        nodes.forEach(node -> node.lastIndex++);
        pass(GenerationKeeper.MIN_STORE_PAUSE.multipliedBy(3));
    }

    /** Stops the cluster's first member, and returns a snapshot of its disk that lacks a write. */
    private MemoryRecords rollBackFirst(List<Node> cluster) {
        MemoryRecords snapshot = cluster.getFirst().disk.copy();
        write(cluster);
        cluster.getFirst().stop();
        return snapshot;
    }

    private static void assertRefused(Class<? extends Advice> advice, Node node) {
        assertEquals(NO_MEMBER, node.admitted);
        assertInstanceOf(advice, node.rounds.notice().advice().orElse(null), node.rounds.notice().text());
    }

    @Test
    void peerIsAdmittedAfterItsAnswerAndAllWithLeader() {
        Node first = start("m1");
        assertEquals(only(1), first.admitted);
        start("m2");
        assertEquals(only(1, 2), first.admitted);
        first.follows = 2;
        pass(SOME_ROUNDS);
        assertEquals(ALL_MEMBERS, first.admitted);
        assertEquals(List.of(), first.hints);
        assertEquals(Optional.of("token"), first.disk.token);
    }

    @Test
    void tokenIsStoredWhileTheFirstRoundWaitsForAPeer() {
        ports.put(url("m2"), (_, _) -> { });
        assertEquals(Optional.of("token"), start("m1").disk.token);
    }

    @Test
    void anotherTokenIsRefusedWithCommand() {
        MemoryRecords disk = start("m1").disk.copy();
        token = "it's new";
        leader = 1;
        list = listOf("c1");
        Node copy = start("c1", disk);
        assertRefused(Advice.SeparateCopies.class, copy);
        String text = copy.rounds.refusal().orElseThrow().text();
        assertTrue(text.endsWith("tenon util recover '/my data/member.copy' --data-dir '/my data' --alone --copy --name m1 "
                + "--initial-advertise-peer-urls http://c1:1 --initial-cluster-token 'it'\\''s new'"), text);
        assertEquals(Optional.of("token"), disk.token);
    }

    @Test
    void tokenChangesOnPurposeOneMemberAfterTheOther() {
        Node first = startCluster().getFirst();
        first.stop();
        first.disk.token = Optional.empty();
        token = "new";
        assertEquals(only(1, 2, 3), start("m1", first.disk).admitted);
        assertEquals(Optional.of("new"), first.disk.token);
    }

    @Test
    void copyStaysRefusedAfterItsOriginalHasStopped() {
        List<Node> cluster = startCluster();
        list = listOf("c1", "c2", "c3");
        Node copy = start("c1");
        assertRefused(Advice.SeparateCopies.class, copy);
        cluster.forEach(Node::stop);
        pass(SOME_ROUNDS);
        assertRefused(Advice.SeparateCopies.class, copy);
        assertEquals(Optional.empty(), copy.disk.token);
        assertEquals(only(2), start("c2").admitted, "a refused copy gives no answer");
    }

    @Test
    void originalStartsBesideItsListedCopy() {
        list = listOf("m1", "m2", "m3", "c1");
        Node copy = start("c1");
        Node original = start("m1");
        assertEquals(only(1), original.admitted);
        assertRefused(Advice.SeparateCopies.class, copy);
    }

    @Test
    void movedMemberWaitsWhileClusterRunsWithOtherList() {
        Node other = start("m2");
        list = listOf("c1", "c2", "c3");
        Node moved = start("c1");
        assertRefused(Advice.SeparateCopies.class, moved);
        other.stop();
        pass(SOME_ROUNDS);
        assertEquals(only(1), moved.admitted);
    }

    @Test
    void hostsGetOtherNamesOneMemberAfterTheOther() {
        Node first = startCluster().getFirst();
        first.stop();
        ports.put(url("c2"), ports.get(url("m2")));
        ports.put(url("c3"), ports.get(url("m3")));
        list = listOf("c1", "c2", "c3");
        Node renamed = start("c1", first.disk);
        assertEquals(only(1, 2, 3), renamed.admitted, renamed.rounds.notice().text());
        assertEquals(List.of(), renamed.hints);
    }

    @Test
    void schemeChangesOneMemberAfterTheOther() {
        Node first = startCluster().getFirst();
        first.stop();
        list = listOf("https://m1", "https://m2", "https://m3");
        Node secured = start("https://m1", first.disk);
        assertEquals(only(1, 2, 3), secured.admitted, secured.rounds.notice().text());
        assertEquals(List.of(), secured.hints);
    }

    @Test
    void listedCopyDoesNotStandForItsOriginal() {
        list = listOf("c1", "c2", "c3");
        start("c2");
        list = listOf("m1", "m2", "m3");
        start("m2");
        list = listOf("c1", "c2", "c3");
        assertRefused(Advice.SeparateCopies.class, start("c1"));
    }

    @Test
    void incompleteListIsNoProofOfCopy() {
        start("m2");
        list = new PeerList(List.of(url("c1")), "DNS has 1 of 3 peers");
        Node moved = start("c1");
        assertEquals(NO_MEMBER, moved.admitted);
        assertFalse(moved.rounds.notice().needsOperator());
    }

    @Test
    void movedMembersNeverDialOldAddresses() {
        list = listOf("c1", "c2", "c3");
        leader = 2;
        Node second = start("c2");
        Node first = start("c1");
        PeerAddress third = new PeerAddress(3, List.of());
        assertEquals(List.of(new PeerAddress(2, List.of(URI.create(url("c2")))), third), first.hints);
        second.stop();
        list = listOf("m1", "m2", "m3");
        Stream.of("m1", "m2", "m3").forEach(this::start);
        assertEquals(List.of(new PeerAddress(2, List.of()), third), first.hints);
    }

    @Test
    void unlistedMemberThatKnowsThisOneStaysReachable() {
        list = listOf("m3");
        Node leaving = start("m3");
        list = listOf("m1", "m2");
        Node first = start("m1");
        leaving.stop();
        pass(SOME_ROUNDS);
        assertEquals(only(1, 3), first.admitted);
        assertEquals(List.of(), first.hints);
    }

    @Test
    void memberWithEmptyLogAndNoListedPeerFindsThoseThatAskIt() {
        list = listOf("m1");
        leader = 2;
        start("m2");
        leader = 0;
        members = List.of();
        Node joined = start("m1");
        pass(SOME_ROUNDS);
        assertEquals(only(1, 2), joined.admitted);
        assertTrue(joined.hints.contains(new PeerAddress(2, List.of(URI.create(url("m2"))))), joined.hints::toString);
    }

    @Test
    void memberThatMissedAScaleUpAdmitsTheUnlistedVoterThatAsksIt() {
        Node stale = start("m1");
        members = voters("m1", "m2", "m3", "m4");
        start("m4");
        assertEquals(only(1, 4), stale.admitted);
    }

    @Test
    void memberWithOldAddressesAndNoListedPeerFindsThoseThatAskIt() {
        list = listOf("m1");
        leader = 2;
        start("m2");
        members = voters("old2", "old3");
        Node joined = start("m1");
        pass(SOME_ROUNDS);
        assertTrue(joined.hints.contains(new PeerAddress(2, List.of(URI.create(url("m2"))))), joined.hints::toString);
    }

    @Test
    void newMemberOfTheCopiesIsNoPeerOfAnOriginal() {
        list = listOf("c1", "c2", "c3", "c4");
        members = voters("m1", "c2", "c3", "c4");
        start("c2");
        start("c4");
        list = listOf("m1", "m2", "m3");
        members = voters("m1", "m2", "m3");
        Node original = start("m1");
        assertEquals(only(1), original.admitted);
        original.stop();
        members = voters("old1", "m2", "m3");
        assertEquals(only(1), start("m1").admitted, "an original that has moved");
    }

    @Test
    void rolledBackVolumeIsRefusedBeforeAnyMessage() {
        List<Node> cluster = startCluster();
        Node first = start("m1", rollBackFirst(cluster));
        cluster.subList(1, 3).forEach(Node::stop);
        pass(SOME_ROUNDS);
        assertRefused(Advice.EmptyDisks.class, first);
        assertEquals(Set.of(), first.everAdmitted);
    }

    @Test
    void peerThatStartsLaterRemembersTheGeneration() {
        List<Node> cluster = startCluster();
        MemoryRecords snapshot = rollBackFirst(cluster);
        cluster.forEach(Node::stop);
        Node first = start("m1", snapshot);
        Node third = start("m3", cluster.getLast().disk);
        assertRefused(Advice.EmptyDisks.class, first);
        assertEquals(Set.of(1L), first.everAdmitted);
        assertEquals(Set.of(3L), third.everAdmitted);
    }

    @Test
    void soleVoterOfAnEarlierTimeDoesNotServe() {
        MemoryRecords snapshot = rollBackFirst(startCluster());
        members = voters("m1");
        leader = 1;
        PeerList complete = list;
        list = new PeerList(List.of(), "it has not been read yet");
        Node first = start("m1", snapshot);
        first.peers = complete;
        pass(SOME_ROUNDS);
        assertRefused(Advice.EmptyDisks.class, first);
        assertEquals(Set.of(), first.everAdmitted);
    }

    @Test
    void forcedStartOverrulesTheWitnesses() {
        Node first = start("m1", rollBackFirst(startCluster()));
        first.removed.addAll(List.of(2L, 3L));
        first.follows = 1;
        pass(SOME_ROUNDS);
        assertEquals(ALL_MEMBERS, first.admitted);
    }

    @Test
    void generationThatIsNotDurableIsNotTold() {
        List<Node> cluster = startCluster();
        Node first = cluster.getFirst();
        first.disk.stalled = true;
        write(cluster);
        first.stop();
        assertEquals(only(1, 2, 3), start("m1", first.disk).admitted);
    }

    @Test
    void damagedRecordContinuesAboveThePeersMemory() {
        List<Node> cluster = startCluster();
        MemoryRecords disk = rollBackFirst(cluster);
        disk.generations = Optional.empty();
        leader = 2;
        start("m1", disk).stop();
        assertEquals(ALL_MEMBERS, start("m1", disk).admitted);
    }

    @Test
    void idleClusterWritesNothing() {
        Node first = startCluster().getFirst();
        Optional<Generations> before = first.disk.generations;
        pass(Duration.ofMinutes(5));
        assertEquals(before, first.disk.generations);
    }

    @Test
    void peerWhoseBundleIsStoppedIsAdmittedLater() {
        ports.put(url("m2"), (_, reply) -> reply.accept(PeerAnswer.of(503, "text/plain", ByteString.EMPTY)));
        Node first = start("m1");
        assertEquals(only(1), first.admitted);
        pass(CopyCheck.ANSWER_TIMEOUT);
        assertEquals(only(1, 2), first.admitted);
    }

    /** One process. Its linearizable reads fail, so it coordinates nothing. */
    private final class Node implements MemberRounds.Member, Surroundings.Scheduler, PeerCalls {
        private final String host;
        private final MemoryRecords disk;
        private final MemberRounds rounds;
        private final List<ClusterMember> applied = members;
        private final List<Long> removed = new ArrayList<>();
        private final Set<Long> everAdmitted = new HashSet<>();
        private PeerList peers = list;
        private long follows = leader;
        private long lastIndex = 10;
        private Optional<Set<Long>> admitted = NO_MEMBER;
        private List<PeerAddress> hints = List.of();
        private boolean stopped;

        Node(String host, MemoryRecords disk) {
            this.host = host;
            this.disk = disk;
            Surroundings.Settings settings = new Surroundings.Settings("m" + id(host), List.of(url(host)), token, true, 1);
            rounds = new MemberRounds(new Surroundings(settings, () -> peers, this, this, ++order), this, disk);
            ports.put(url(host), rounds::answer);
            rounds.start();
        }

        void stop() {
            if (!stopped) {
                stopped = true;
                ports.remove(url(host));
            }
        }

        @Override
        public Optional<MemberRounds.Progress> progress() {
            ConsensusStatus.Role role = follows == id(host) ? ConsensusStatus.Role.LEADER : ConsensusStatus.Role.FOLLOWER;
            return Optional.of(new MemberRounds.Progress(CLUSTER, new ConsensusStatus(id(host), role, follows, 2, 0, lastIndex, false, Set.of(), 2), 10));
        }

        @Override
        public void members(Reply<List<ClusterMember>> reply) {
            reply.accept(applied);
        }

        @Override
        public void currentMembers(Reply<List<ClusterMember>> reply) {
            reply.refuse(Refusals.SERVER_STOPPED);
        }

        @Override
        public boolean isRemoved(long other) {
            return removed.contains(other);
        }

        @Override
        public void carryOut(MemberChange change, Reply<Object> reply) {
            throw new AssertionError(change);
        }

        @Override
        public void hint(List<PeerAddress> addresses) {
            hints = addresses;
            admitted = ALL_MEMBERS;
            everAdmitted.addAll(List.of(1L, 2L, 3L));
        }

        @Override
        public void hint(List<PeerAddress> addresses, Set<Long> only) {
            hints = addresses;
            admitted = Optional.of(only);
            everAdmitted.addAll(only);
        }

        @Override
        public boolean admitsAll() {
            return admitted.isEmpty();
        }

        @Override
        public long nowNanos() {
            return nowNanos;
        }

        @Override
        public void schedule(Duration delay, Runnable work) {
            tasks.add(new Task(nowNanos + delay.toNanos(), order++, () -> {
                if (!stopped) {
                    work.run();
                }
            }));
        }

        @Override
        public void call(URI address, PeerRequest request, Duration timeout, Reply<PeerAnswer> reply) {
            ports.getOrDefault(address.toString(), (_, silent) -> silent.refuse(Refusals.SERVER_STOPPED)).accept(request, reply);
        }
    }
}
