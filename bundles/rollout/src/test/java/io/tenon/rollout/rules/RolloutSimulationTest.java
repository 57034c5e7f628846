package io.tenon.rollout.rules;

import static io.tenon.rollout.rules.SimulatedRolloutCluster.TICK_MILLIS;
import static io.tenon.rollout.rules.SimulatedRolloutCluster.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.rollout.record.ChoiceEdit;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.MemberReport;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.rules.SimulatedRolloutMember.Program;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Generated histories of commands, pauses, crashes, partitions, elections and changes of membership. {@link SimulatedRolloutCluster} checks safety in each tick. After
 * the faults have ended, all members must have the accepted choices. {@code -Drollout.seed=N} runs one seed.
 */
class RolloutSimulationTest {
    private static final int SEEDS = Boolean.getBoolean("tenon.test.long") ? 10_000 : 400;
    private static final int TICKS = 160;
    private static final List<String> HARMS = List.of(SimulatedRolloutMember.FAILS, SimulatedRolloutMember.HANGS, SimulatedRolloutMember.CRASHES,
            SimulatedRolloutMember.CORRUPTS);

    @Test
    void membersEndEqualAfterAnyHistory() {
        Optional<Long> only = Optional.ofNullable(Long.getLong("rollout.seed"));
        List<Rollout> ended = new ArrayList<>();
        for (long seed = only.orElse(1L); seed <= only.orElse((long) SEEDS); seed++) {
            try {
                ended.addAll(new History(seed).play());
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
            }
        }
        long accepted = ended.stream().filter(rollout -> rollout.failure().isEmpty()).count();
        assertTrue(only.isPresent() || (accepted > SEEDS / 2 && ended.size() - accepted > SEEDS / 4), accepted + " of " + ended.size() + " were accepted");
        long continued = ended.stream().filter(rollout -> rollout.pause().flatMap(Rollout.Pause::continuedBy).isPresent()).count();
        assertTrue(only.isPresent() || continued > SEEDS / 10, continued + " pauses were ended");
    }

    private static final class History {
        private final SplittableRandom random;
        private final SimulatedRolloutCluster cluster;
        private int values;

        History(long seed) {
            random = new SplittableRandom(seed);
            int size = List.of(1, 2, 3, 3, 3, 3, 4, 5).get(random.nextInt(8));
            boolean hasEtcd = size > 2 && random.nextInt(5) == 0;
            cluster = new SimulatedRolloutCluster(random.nextLong(),
                    IntStream.range(0, size).mapToObj(index -> hasEtcd && index == 0 ? Program.ETCD : Program.TENON).toList());
            cluster.delays = random.nextDouble(0.4);
        }

        List<Rollout> play() {
            int faultOdds = 6 + random.nextInt(40);
            for (int tick = 0; tick < TICKS; tick++) {
                if (random.nextInt(6) == 0) {
                    command(any());
                }
                if (random.nextInt(faultOdds) == 0) {
                    fault(any());
                }
                if (random.nextInt(10) == 0) {
                    repair(any());
                }
                // Long ticks let the timeouts pass.
                cluster.tick(random.nextInt(40) == 0 ? random.nextLong(200_000) : TICK_MILLIS);
            }
            settle();
            return cluster.ended();
        }

        private SimulatedRolloutMember any() {
            return cluster.members.get(random.nextInt(cluster.members.size()));
        }

        private void command(SimulatedRolloutMember shell) {
            if (!shell.serves) {
                return;
            }
            ClusterRecord record = record(shell);
            List<String> without = cluster.members.stream().filter(member -> !cluster.reaches(shell, member) && random.nextBoolean())
                    .map(member -> member.name).toList();
            cluster.pauses = random.nextInt(3) == 0;
            if (isPaused(shell) && random.nextInt(3) == 0) {
                cluster.endPause(shell);
            } else if (record.running().isPresent() && random.nextInt(12) == 0) {
                shell.machine.orElseThrow().request(Optional.of(new MemberReport.Request(record.running().get().request(), MemberReport.Intent.CANCEL)));
            } else if (!record.history().isEmpty() && record.history().getLast().failure().isEmpty() && random.nextInt(5) == 0) {
                cluster.request(shell, record.history().getLast().request().edits().stream()
                        .map(edit -> new ChoiceEdit(edit.subject(), edit.member(), edit.after(), edit.before())).toList(), without);
            } else {
                cluster.request(shell, List.of(edit(record.accepted())), without);
            }
        }

        private static boolean isPaused(SimulatedRolloutMember shell) {
            return shell.serves && record(shell).running().flatMap(Rollout::pausedAfter).isPresent();
        }

        private ChoiceEdit edit(ClusterChoices accepted) {
            ChoiceSubject subject = List.of(SimulatedRolloutMember.QUOTA, SimulatedRolloutMember.PLUGIN, ChoiceSubject.ENGINE).get(random.nextInt(3));
            int kind = random.nextInt(12);
            // A change that concerns no member has no trial, so only a choice without exceptions gets a bad value.
            boolean isBad = kind < 4 && !subject.equals(SimulatedRolloutMember.QUOTA);
            String value = (isBad ? HARMS.get(kind) : "good") + ++values;
            String member = subject.equals(SimulatedRolloutMember.QUOTA) && random.nextInt(4) == 0 ? any().name : ClusterChoices.ALL_MEMBERS;
            return accepted.edit(subject, member, kind == 4 && !subject.equals(ChoiceSubject.ENGINE) ? Optional.empty()
                    : Optional.of(kind == 5 ? SimulatedRolloutMember.INVALID : value));
        }

        private void fault(SimulatedRolloutMember member) {
            switch (random.nextInt(7)) {
                case 0, 1 -> member.crash();
                case 2, 3 -> cluster.isolated.add(member.id);
                case 4 -> cluster.elect(member);
                default -> changeMembership(member);
            }
        }

        /** As in etcd, a change needs a leader, and leaves a quorum that runs. */
        private void changeMembership(SimulatedRolloutMember member) {
            Optional<SimulatedRolloutMember> leader = cluster.leader();
            if (leader.isEmpty()) {
                return;
            }
            List<SimulatedRolloutMember> others = cluster.members.stream().filter(other -> other != member && !other.isLearner).toList();
            if (member.isLearner && cluster.reaches(leader.get(), member) && member.isCaughtUp) {
                member.isLearner = false;
            } else if (cluster.members.size() < 5 && random.nextBoolean() && cluster.members.stream().allMatch(other -> cluster.reaches(leader.get(), other))) {
                cluster.add(Program.TENON).isLearner = random.nextBoolean();
            } else if (2 * others.stream().filter(other -> cluster.reaches(leader.get(), other)).count() > others.size() && others.size() >= 2) {
                cluster.members.remove(member);
            }
        }

        private void repair(SimulatedRolloutMember member) {
            member.start();
            cluster.isolated.remove(member.id);
        }

        private void settle() {
            cluster.isolated.clear();
            cluster.delays = 0;
            cluster.runUntil(() -> {
                // The operator replaces the data of a member that has stopped, and gives leadership to Tenon.
                cluster.members.stream().filter(member -> !member.isUp && member.stopMessage.isPresent()).forEach(member -> member.hasWrongData = false);
                cluster.members.forEach(SimulatedRolloutMember::start);
                cluster.leader().filter(leader -> leader.isForeign).ifPresent(_ -> cluster.elect(any()));
                cluster.members.forEach(member -> member.machine.ifPresent(machine -> machine.request(Optional.empty())));
                cluster.members.stream().filter(History::isPaused).forEach(cluster::endPause);
                return isQuiet();
            });
            ClusterRecord record = record(cluster.leader().orElseThrow());
            cluster.ended().forEach(rollout -> assertTrue(rollout.request().number() < record.nextNumber(), "a committed rollout was lost"));
            List<SimulatedRolloutMember> members = cluster.members.stream().filter(member -> !member.isForeign).toList();
            for (SimulatedRolloutMember member : members) {
                Map<ChoiceSubject, String> expected = new TreeMap<>(new SimulatedRolloutMember(0, Program.TENON).values());
                expected.putAll(record.accepted().of(member.name));
                assertEquals(expected, member.values(), member.name);
                assertEquals(Map.of(), member.temporary, member.name);
                assertEquals(false, member.hasWrongData, member.name + " serves wrong data");
            }
        }

        private boolean isQuiet() {
            Optional<ClusterRecord> newest = cluster.leader().flatMap(leader -> leader.published).map(MemberReport::record);
            return newest.isPresent() && cluster.members.stream().filter(member -> !member.isForeign).allMatch(member -> member.serves && member.task.isEmpty()
                    && !member.machine.orElseThrow().isActive() && member.published.orElseThrow().record().equals(newest.get())
                    && member.published.orElseThrow().status().nextNumber() == newest.get().nextNumber());
        }
    }
}
