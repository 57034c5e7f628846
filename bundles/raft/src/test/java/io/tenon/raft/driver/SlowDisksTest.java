package io.tenon.raft.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.spi.election.ElectionRule;
import io.tenon.spi.log.LogAppend;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members of a cluster of three whose syncs take about an election timeout, which is ten ticks, or longer. */
class SlowDisksTest {
    private static final int SEEDS = 20;
    private static final Set<ElectionRule> ALL_RULES = Set.of(ElectionRule.values());

    private final List<DiskMember> members = new ArrayList<>();

    /** A sync covers the appends that waited when it began. */
    private static final class DiskMember {
        private final DriverHarness harness = new DriverHarness();
        private final RaftDriver driver;
        private IntSupplier syncTicks = () -> 0;
        private int syncing;
        private int ticksLeft;

        DiskMember(long id, Random random) {
            driver = harness.start(id, DriverHarness.THREE, LogMark.ZERO, random);
        }

        void work() {
            harness.steps();
            if (syncing == 0 && !harness.log.waiting.isEmpty()) {
                syncing = harness.log.waiting.size();
                ticksLeft = harness.log.waiting.stream().anyMatch(LogAppend::mustSync) ? syncTicks.getAsInt() : 0;
            }
            for (; ticksLeft <= 0 && syncing > 0; syncing--) {
                harness.log.sync();
            }
            harness.steps();
        }
    }

    private Random start(int running, Set<ElectionRule> rules, int seed) {
        Random random = new Random(seed);
        members.clear();
        IntStream.rangeClosed(1, running).forEach(id -> members.add(new DiskMember(id, random)));
        members.forEach(member -> member.driver.changeRules(rules));
        return random;
    }

    private void tick() {
        for (DiskMember member : members) {
            member.ticksLeft--;
            member.harness.tick();
        }
        for (int hop = 0; hop < 4; hop++) {
            for (DiskMember member : members) {
                member.work();
                member.harness.sent.stream().filter(message -> message.to() <= members.size())
                        .forEach(message -> members.get((int) message.to() - 1).driver.receive(message));
                member.harness.sent.clear();
            }
        }
    }

    private DiskMember awaitLeader(long minTerm, int maxTicks) {
        for (int ticks = 0; ticks < maxTicks; ticks++) {
            tick();
            for (DiskMember member : members) {
                if (member.driver.status().isLeader() && member.driver.status().term() >= minTerm) {
                    return member;
                }
            }
        }
        throw new AssertionError("no leader after " + maxTicks + " ticks: " + members.stream().map(member -> member.driver.status()).toList());
    }

    @ParameterizedTest
    @CsvSource({"3,12", "3,30", "3,100", "2,12", "2,30", "2,100"})
    void electionNeedsOnlyAFewSyncs(int running, int syncTicks) {
        for (int seed = 0; seed < SEEDS; seed++) {
            start(running, ALL_RULES, seed);
            members.forEach(member -> member.syncTicks = () -> syncTicks);
            awaitLeader(1, 50 + 12 * syncTicks);
        }
    }

    @Test
    void electionWithoutPreVoteOvercomesSplitVotes() {
        for (int seed = 0; seed < SEEDS; seed++) {
            start(3, Set.of(), seed);
            members.forEach(member -> member.syncTicks = () -> 25);
            awaitLeader(1, 1_500);
        }
    }

    @Test
    void fastCandidateWaitsForASlowVoter() {
        for (int seed = 0; seed < SEEDS; seed++) {
            start(2, ALL_RULES, seed);
            members.getLast().syncTicks = () -> 40;
            awaitLeader(1, 400);
        }
    }

    @Test
    void singleFreezeDelaysTheNextCampaignLittle() {
        start(1, Set.of(), 1);
        DiskMember alone = members.getFirst();
        alone.syncTicks = () -> 60;
        while (alone.harness.log.durableState.term() == 0) {
            tick();
        }
        IntStream.range(0, 60).forEach(_ -> tick());
        assertEquals(2, alone.driver.status().term());
    }

    @Test
    void leaderStaysWhileAllDisksAreSlow() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = start(3, ALL_RULES, seed);
            DiskMember leader = awaitLeader(1, 100);
            members.forEach(member -> member.syncTicks = () -> random.nextInt(6, 17));
            for (int ticks = 0; ticks < 600; ticks++) {
                if (ticks % 40 == 0) {
                    leader.driver.propose(new DriverHarness.RecordedProposal("put"));
                }
                tick();
                assertTrue(leader.driver.status().isLeader(), "seed " + seed + ", tick " + ticks);
            }
            assertEquals(15, leader.harness.committedText().size());
        }
    }

    @Test
    void hungFollowerGetsBoundedBytesAndThenCatchesUp() {
        start(3, ALL_RULES, 1);
        DiskMember leader = awaitLeader(1, 100);
        tick();
        DiskMember hung = members.get((members.indexOf(leader) + 1) % members.size());
        hung.syncTicks = () -> Integer.MAX_VALUE;
        ByteString megabyte = ByteString.copyFrom(new byte[1 << 20]);
        long window = Math.ceilDiv(RaftDriver.INFLIGHT_BYTES, megabyte.size());
        for (int count = 0; count < window + 8; count++) {
            leader.driver.propose(new DriverHarness.RecordedProposal(EntryType.NORMAL, megabyte));
            tick();
        }
        assertEquals(window, hung.harness.log.waiting.stream().mapToLong(append -> append.entries().size()).sum());

        hung.syncTicks = () -> 0;
        hung.ticksLeft = 0;
        IntStream.range(0, 20).forEach(_ -> tick());
        assertEquals(leader.harness.log.lastIndex(), hung.harness.log.lastIndex());
    }

    @ParameterizedTest
    @CsvSource({"0,15", "8,60", "30,180"})
    void hungLeaderHandsOverAlsoToSlowFollowers(int syncTicks, int maxTicks) {
        start(3, ALL_RULES, 1);
        DiskMember leader = awaitLeader(1, 100);
        tick();
        members.forEach(member -> member.syncTicks = () -> syncTicks);
        leader.syncTicks = () -> Integer.MAX_VALUE;
        leader.driver.propose(new DriverHarness.RecordedProposal("put"));
        assertNotSame(leader, awaitLeader(leader.driver.status().term() + 1, maxTicks));
    }
}
