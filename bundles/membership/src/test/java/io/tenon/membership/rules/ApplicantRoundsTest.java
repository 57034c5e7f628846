package io.tenon.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.membership.rules.ClusterEvidence.Finding;
import io.tenon.membership.rules.ClusterEvidence.Sighting;
import io.tenon.membership.rules.Notice.Advice;
import io.tenon.membership.rules.PeerState.Generation;
import io.tenon.membership.rules.PeerState.LogEnd;
import io.tenon.membership.rules.PeerState.StopPhase;
import io.tenon.spi.discovery.Applicant;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When applicants found a cluster, in virtual time. A member is a fixed answer. */
class ApplicantRoundsTest {
    private static final long CLUSTER = 0xc1;
    private static final long ID_STEP = 0x1000;

    private final PriorityQueue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::order));
    private final Map<String, BiConsumer<PeerRequest, Reply<PeerAnswer>>> ports = new HashMap<>();
    /** The time that a call to an address needs. */
    private final Map<String, Duration> handshakes = new HashMap<>();
    private Duration lastLimit = Duration.ZERO;
    private long nowNanos;
    private long scheduled;
    private PeerList list = listOf(1, 2, 3);
    private Finding foundedFile = Finding.NONE;

    private record Task(long dueNanos, long order, Runnable work) {
    }

    private record ForbiddenRecovery(String source) implements FoundingRecovery.Recovery {
        @Override
        public void begin(FoundingRecovery.Outcome outcome) {
            throw new AssertionError("a recovery has begun");
        }

        @Override
        public void startMember() {
            throw new AssertionError("a member was started");
        }
    }

    private static String url(int number) {
        return "http://m" + number + ":2380";
    }

    private static PeerList listOf(int... numbers) {
        return new PeerList(IntStream.of(numbers).mapToObj(ApplicantRoundsTest::url).toList(), "");
    }

    private void pass(int seconds) {
        long endNanos = nowNanos + Duration.ofSeconds(seconds).toNanos();
        while (!tasks.isEmpty() && tasks.peek().dueNanos() <= endNanos) {
            Task task = tasks.remove();
            nowNanos = task.dueNanos();
            task.work().run();
        }
        nowNanos = endNanos;
    }

    private void runMember(int number, long clusterId, List<ClusterMember> members) {
        PeerState.Peer peer = new PeerState.Peer(100 + number, "m" + number, List.of(url(number)), "token", list, 0);
        ports.put(url(number), (_, reply) -> reply.accept(PeerState.write(new PeerState.Running(peer, clusterId, peer.id(), 1, members, false,
                new LogEnd(0, 0), StopPhase.STAYING, List.of(), new Generation(0, 0)))));
    }

    /** An applicant that has seen the member m3, which is then gone. */
    private Disk witness(int number) {
        runMember(3, CLUSTER, List.of());
        Disk disk = new Disk(number).start();
        pass(1);
        ports.remove(url(3));
        return disk;
    }

    @Test
    void peersWithoutOutsideEvidenceWaitForTheOperator() {
        List<Disk> disks = List.of(new Disk(1).start(), new Disk(2).start(), new Disk(3).start());
        disks.forEach(disk -> disk.isConclusive = false);
        pass(10);
        assertFalse(disks.getFirst().hasFounded);
        assertTrue(disks.getFirst().rounds.notice().advice().orElseThrow().text().contains("first-bootstrap in the data directory of m1"));
        assertTrue(disks.getLast().rounds.notice().text().endsWith("m1 cannot tell a first start from the loss of all disks"));
        disks.getFirst().isConclusive = true;
        pass(3);
        assertTrue(disks.getFirst().hasFounded);
    }

    @Test
    void recoveryNeedsNoOutsideEvidence() {
        list = listOf(1);
        Disk first = new Disk(1);
        first.isConclusive = false;
        first.startWithSource("saved.db");
        assertEquals("a recovery has begun", assertThrows(AssertionError.class, () -> pass(3)).getMessage());
    }

    @Test
    void timeoutGrowsUntilASlowPeerAnswers() {
        runMember(3, CLUSTER, List.of(new ClusterMember(1, List.of(url(1)), true, "", List.of()),
                new ClusterMember(103, List.of(url(3)), false, "m3", List.of("http://m3:2379"))));
        handshakes.put(url(3), Duration.ofSeconds(12));
        Disk first = new Disk(1).start();
        pass(20);
        assertEquals(CLUSTER, first.joined);
    }

    @Test
    void timeoutIsLimitedAndShortWhileAnotherPeerAnswers() {
        handshakes.put(url(3), Duration.ofDays(1));
        new Disk(1).start();
        pass(600);
        assertEquals(Surveyor.MAX_CALL_TIMEOUT, lastLimit);
        runMember(2, CLUSTER, List.of());
        pass(100);
        assertEquals(Survey.CALL_TIMEOUT, lastLimit);
    }

    @Test
    void memberWithHungPeersStillAsksOften() {
        handshakes.put(url(3), Duration.ofDays(1));
        Surveyor surveyor = new Surveyor(new Disk(1).surroundings());
        List<Long> askedNanos = new ArrayList<>();
        ports.put(url(2), (_, reply) -> {
            askedNanos.add(nowNanos);
            reply.refuse(Refusals.SERVER_STOPPED);
        });
        for (int seconds : List.of(5, 10, 20, 40)) {
            surveyor.take(List.of(url(2), url(3)), new Survey.Question(101, Survey.Question.Role.MEMBER), _ -> { });
            pass(seconds + 1);
        }
        askedNanos.add(nowNanos);
        assertTrue(IntStream.range(1, askedNanos.size()).allMatch(at -> askedNanos.get(at) - askedNanos.get(at - 1) < Askers.LISTEN_TIMEOUT.toNanos()),
                askedNanos::toString);
        pass(60);
        assertTrue(tasks.isEmpty());
    }

    @Test
    void emptyPeersFoundCluster() {
        List<Disk> disks = List.of(new Disk(1).start(), new Disk(2).start(), new Disk(3).start());
        pass(1);
        assertTrue(disks.getFirst().hasFounded);
    }

    @Test
    void idIsOfferedToOneListOnly() {
        Disk second = new Disk(2).start();
        List<Disk> founders = List.of(new Disk(1).start(), second, new Disk(3).start());
        pass(1);
        assertTrue(founders.getFirst().hasFounded);
        long founderId = second.id;
        list = listOf(1, 2);
        Disk replaced = new Disk(1).start();
        pass(5);
        assertTrue(replaced.hasFounded);
        assertNotEquals(founderId, second.id);
    }

    @Test
    void restartKeepsIdWhileFounderIsSilent() {
        Disk first = new Disk(1).start();
        Disk second = new Disk(2).start();
        new Disk(3).start();
        pass(1);
        assertTrue(first.hasFounded);
        long founderId = second.id;
        second.start();
        pass(10);
        assertEquals(founderId, second.id);
    }

    @Test
    void witnessNeverFoundsAloneAfterRestart() {
        Disk first = witness(1);
        list = listOf(1);
        first.start();
        pass(10);
        assertFalse(first.hasFounded);
        assertEquals(Optional.of(new Advice.FoundAgain(List.of("m1"), "", "", "")), first.rounds.notice().advice());
    }

    @Test
    void removedMemberOfAnotherClusterNamesTheFolderThatKeepsItOut() {
        runMember(3, CLUSTER, List.of());
        Disk removed = new Disk(1);
        removed.formerCluster = 0xc0;
        removed.start();
        pass(5);
        assertEquals(Optional.of(new Advice.DeleteRecord(List.of("m1"), "member.removed-c0")), removed.rounds.notice().advice());
        assertTrue(removed.rounds.notice().text().contains("does not join cluster c1 at " + url(3)), removed.rounds.notice().text());
    }

    @Test
    void peerRemembersWitnessThatLeavesTheList() {
        witness(2);
        list = listOf(1, 2);
        Disk first = new Disk(1).start();
        pass(10);
        assertEquals(Optional.of(new Advice.FoundAgain(List.of("m1", "m2"), "", "", "")), first.rounds.notice().advice());
        list = listOf(1);
        pass(10);
        assertFalse(first.hasFounded);
    }

    @Test
    void restartOfWitnessWithdrawsNothing() {
        Disk second = witness(2);
        list = listOf(1, 2);
        Disk first = new Disk(1).start();
        pass(10);
        second.stop();
        ports.put(url(2), new ApplicantRounds(second.surroundings(), second, second)::answer);
        pass(10);
        assertEquals(Optional.of(new Sighting.Heard(2)), first.sighting);
    }

    @Test
    void recordsCanBeDeletedOneAfterTheOther() {
        Disk second = witness(2);
        List<Disk> disks = List.of(new Disk(1).start(), new Disk(3).start(), second);
        for (Disk disk : disks) {
            pass(10);
            assertFalse(disks.getFirst().hasFounded);
            disk.forget();
        }
        pass(10);
        assertTrue(disks.getFirst().hasFounded);
    }

    @Test
    void witnessJoinsRecoveredClusterWithAnotherId() {
        Disk first = witness(1);
        runMember(2, CLUSTER + 1, List.of(new ClusterMember(102, List.of(url(2)), false, "m2", List.of("http://m2:2379")),
                new ClusterMember(1, List.of(url(1)), true, "", List.of())));
        pass(2);
        assertEquals(CLUSTER + 1, first.joined);
    }

    @Test
    void sightingThatDiskRefusesIsWrittenLater() {
        runMember(3, CLUSTER, List.of());
        Disk first = new Disk(1);
        first.isFull = true;
        first.start();
        pass(1);
        list = listOf(1);
        pass(10);
        assertTrue(first.rounds.notice().needsOperator());
        first.isFull = false;
        pass(10);
        assertEquals(Optional.of(new Sighting.Seen(CLUSTER)), first.sighting);
        assertFalse(first.hasFounded);
    }

    @Test
    void peerAgreesOnlyAfterRoundWithItsNewList() {
        ports.put(url(3), (_, _) -> { });
        list = listOf(2, 4);
        new Disk(2).start();
        pass(1);
        // The round of m2 with this list does not end, and may still find a member.
        list = listOf(2, 3);
        pass(1);
        list = listOf(1, 2);
        Disk first = new Disk(1).start();
        pass(2);
        assertFalse(first.hasFounded);
    }

    @Test
    void foundedFileForbidsFoundingUntilDeleted() {
        list = listOf(1);
        foundedFile = new Finding.Cluster("/state/founded");
        Disk first = new Disk(1).start();
        pass(10);
        assertEquals(Optional.of(new Advice.FoundAgain(List.of(), "/state/founded", "", "")), first.rounds.notice().advice());
        foundedFile = Finding.NONE;
        pass(2);
        assertTrue(first.hasFounded);
    }

    @Test
    void adviceNamesSourceThatDeletionWouldRestore() {
        list = listOf(1);
        foundedFile = new Finding.Cluster("/state/founded");
        ApplicantRounds rounds = new Disk(1).startWithSource("/backups/prod");
        pass(10);
        String text = rounds.notice().text();
        assertTrue(text.contains("To restore /backups/prod, check that all peers have this --tenon-found-from, and then delete /state/founded"), text);
        assertTrue(text.contains("To begin empty and lose all keys, restart all peers without that flag, and follow their logs"), text);
    }

    @Test
    void backupOfAnyPeerForbidsFounding() {
        list = listOf(1, 2);
        Disk first = new Disk(1).start();
        Disk second = new Disk(2).start();
        second.backup = new Finding.Cluster("s3://bucket");
        pass(10);
        assertFalse(first.hasFounded);
        assertTrue(first.rounds.notice().text().endsWith("m2 finds a cluster in its backup s3://bucket"), first.rounds.notice().text());
        assertEquals(Optional.of(new Advice.FoundAgain(List.of(), "", "s3://bucket", "")), second.rounds.notice().advice());
    }

    @Test
    void silentBackupDelaysFoundingAndThenNeedsOperator() {
        list = listOf(1);
        Disk first = new Disk(1).start();
        first.backup = new Finding.Unknown("no answer");
        pass(50);
        assertFalse(first.rounds.notice().needsOperator());
        pass(20);
        assertTrue(first.rounds.notice().needsOperator());
        assertFalse(first.hasFounded);
        first.backup = Finding.NONE;
        pass(2);
        assertTrue(first.hasFounded);
    }

    @Test
    void witnessAsksForSilentPeersBeforeAnyDeletion() {
        Disk first = witness(1);
        pass(70);
        assertEquals(Optional.of(new Advice.Start(List.of(url(2), url(3)))), first.rounds.notice().advice());
    }

    /** A disk, on which one process after the other runs. */
    private final class Disk implements Applicant, ClusterEvidence {
        private final int number;
        private Optional<Sighting> sighting = Optional.empty();
        private Finding backup = Finding.NONE;
        private boolean isConclusive = true;
        private boolean isFull;
        private boolean hasFounded;
        private long joined;
        private long formerCluster;
        private long id;
        private int life;
        private ApplicantRounds rounds;

        Disk(int number) {
            this.number = number;
            id = number;
        }

        void stop() {
            life++;
            ports.remove(url(number));
        }

        Disk start() {
            stop();
            rounds = new ApplicantRounds(surroundings(), this, this);
            ports.put(url(number), rounds::answer);
            rounds.start();
            return this;
        }

        ApplicantRounds startWithSource(String source) {
            rounds = new ApplicantRounds(surroundings(), this, this, Optional.of(new ForbiddenRecovery(source)));
            ports.put(url(number), rounds::answer);
            rounds.start();
            return rounds;
        }

        Surroundings surroundings() {
            int own = life;
            return new Surroundings(new Surroundings.Settings("m" + number, List.of(url(number)), "token", true, 1), () -> list, this::call,
                    new Surroundings.Scheduler() {
                        @Override
                        public long nowNanos() {
                            return nowNanos;
                        }

                        @Override
                        public void schedule(Duration delay, Runnable work) {
                            tasks.add(new Task(nowNanos + delay.toNanos(), scheduled++, () -> {
                                if (life == own) {
                                    work.run();
                                }
                            }));
                        }
                    }, number);
        }

        private void call(URI base, PeerRequest request, Duration limit, Reply<PeerAnswer> reply) {
            lastLimit = limit;
            if (limit.compareTo(handshakes.getOrDefault(base.toString(), Duration.ZERO)) < 0) {
                surroundings().thread().schedule(limit, () -> reply.refuse(Refusals.SERVER_STOPPED));
            } else {
                ports.getOrDefault(base.toString(), (_, refused) -> refused.refuse(Refusals.SERVER_STOPPED)).accept(request, reply);
            }
        }

        @Override
        public long memberId() {
            return id;
        }

        @Override
        public void renewMemberId() {
            id += ID_STEP;
        }

        @Override
        public long formerClusterId() {
            return formerCluster;
        }

        @Override
        public void waitsFor(String reason) {
            // The tests read the notice of the rounds.
        }

        @Override
        public void found(NodeIdentity self, List<ClusterMember> founders) {
            hasFounded = true;
        }

        @Override
        public void join(NodeIdentity self, List<ClusterMember> members) {
            joined = self.clusterId();
        }

        @Override
        public Optional<Sighting> sighting() {
            return sighting;
        }

        @Override
        public void remember(Sighting next) throws IOException {
            if (isFull) {
                throw new IOException("No space left on device");
            }
            sighting = Optional.of(next);
        }

        @Override
        public void forget() {
            sighting = Optional.empty();
        }

        @Override
        public Finding foundedFile() {
            return foundedFile;
        }

        @Override
        public Finding backup() {
            return backup;
        }

        @Override
        public boolean isConclusive() {
            return isConclusive;
        }
    }
}
