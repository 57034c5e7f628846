package io.tenon.rollout.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.record.ChoiceEdit;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.MemberReport;
import io.tenon.rollout.record.PeerView.Presence;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.rules.SimulatedRolloutMember.Program;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Members with the real {@link RolloutMachine} in virtual time. Raft is reduced to its promises: a term has one leader, whom a majority has elected, and a
 * leader that is cut off does not know that it was replaced. Each tick checks the rules of safety.
 */
final class SimulatedRolloutCluster {
    static final long TICK_MILLIS = 500;

    final List<SimulatedRolloutMember> members = new ArrayList<>();
    /** The members on the other side of a partition. */
    final Set<Long> isolated = new HashSet<>();
    /** The names of the members in the order in which they have applied a change. */
    final List<String> tried = new ArrayList<>();
    long nowMillis;
    /** The share of answers and tasks that are a tick late. */
    double delays;
    /** Whether the next requests have {@code --pause}. */
    boolean pauses;

    private final SplittableRandom random;
    private final Map<ClusterRecord.Version, ClusterRecord> versions = new HashMap<>();
    /** By number, the rollouts whose end a member has known to be committed. */
    private final Map<Long, Rollout> ended = new TreeMap<>();
    private final Map<String, Long> harmed = new HashMap<>();
    /** The ids of the rollouts that an operator has asked to go on. */
    private final Set<String> continued = new HashSet<>();
    /** By rollout, the member after which a committed record has paused it. */
    private final Map<String, Long> paused = new HashMap<>();
    private long lastId;
    private long requests;

    SimulatedRolloutCluster(long seed, List<Program> programs) {
        random = new SplittableRandom(seed);
        programs.forEach(program -> add(program).start());
    }

    SimulatedRolloutMember add(Program program) {
        members.add(new SimulatedRolloutMember(++lastId, program));
        return members.getLast();
    }

    SimulatedRolloutMember member(long id) {
        return members.stream().filter(member -> member.id == id).findFirst().orElseThrow();
    }

    boolean reaches(SimulatedRolloutMember one, SimulatedRolloutMember other) {
        return one.isUp && other.isUp && isolated.contains(one.id) == isolated.contains(other.id);
    }

    private boolean hasMajority(SimulatedRolloutMember member, Predicate<SimulatedRolloutMember> agrees) {
        List<SimulatedRolloutMember> voters = members.stream().filter(other -> !other.isLearner).toList();
        return 2 * voters.stream().filter(other -> reaches(member, other) && agrees.test(other)).count() > voters.size();
    }

    /** The leader that can commit. */
    Optional<SimulatedRolloutMember> leader() {
        return members.stream().filter(member -> member.leader == member.id && hasMajority(member, other -> other.term == member.term)).findFirst();
    }

    void elect(SimulatedRolloutMember candidate) {
        if (!candidate.isLearner && hasMajority(candidate, _ -> true)) {
            long term = members.stream().mapToLong(member -> member.term).max().orElseThrow() + 1;
            members.stream().filter(member -> reaches(candidate, member)).forEach(member -> {
                member.term = term;
                member.leader = candidate.id;
            });
        }
    }

    /** Publishes a request in the shell of a member. */
    ChangeRequest request(SimulatedRolloutMember shell, List<ChoiceEdit> edits, List<String> without) {
        var request = new ChangeRequest("r" + ++requests, "operator", "change", record(shell).nextNumber(), edits, Optional.of(2_000L), without, 0, pauses);
        shell.machine.orElseThrow().request(Optional.of(new MemberReport.Request(request, MemberReport.Intent.BEGIN)));
        return request;
    }

    ChangeRequest set(SimulatedRolloutMember shell, ChoiceSubject subject, String value, String... without) {
        return request(shell, List.of(record(shell).accepted().edit(subject, ClusterChoices.ALL_MEMBERS, Optional.of(value))), List.of(without));
    }

    /** Publishes {@code rollout continue}. */
    void endPause(SimulatedRolloutMember shell) {
        ChangeRequest request = record(shell).running().orElseThrow().request();
        continued.add(request.id());
        shell.machine.orElseThrow().request(Optional.of(new MemberReport.Request(request, MemberReport.Intent.CONTINUE)));
    }

    static ClusterRecord record(SimulatedRolloutMember member) {
        return member.machine.orElseThrow().view().record();
    }

    Optional<Rollout> ended(ChangeRequest request) {
        return Optional.ofNullable(ended.get(request.number())).filter(rollout -> rollout.id().equals(request.id()));
    }

    List<Rollout> ended() {
        return List.copyOf(ended.values());
    }

    void runUntil(BooleanSupplier condition) {
        for (int ticks = 0; !condition.getAsBoolean(); ticks++) {
            assertTrue(ticks < 2_000, () -> "no end: " + members.stream().map(member -> member.name + " " + member.published).toList());
            tick(TICK_MILLIS);
        }
    }

    void runFor(long millis) {
        long endMillis = nowMillis + millis;
        runUntil(() -> nowMillis >= endMillis);
    }

    void tick(long millis) {
        nowMillis += millis;
        stepRaft();
        List<ClusterMember> list = members.stream()
                .map(member -> new ClusterMember(member.id, List.of(), member.isLearner, member.hasStarted ? member.name : "", List.of())).toList();
        int first = random.nextInt(members.size());
        for (int index = 0; index < members.size(); index++) {
            SimulatedRolloutMember member = members.get((first + index) % members.size());
            if (member.machine.isPresent()) {
                step(member, member.machine.get(), list);
            }
        }
    }

    private void stepRaft() {
        for (SimulatedRolloutMember member : members) {
            members.stream().filter(other -> other.leader == other.id && reaches(member, other) && other.term >= member.term).forEach(other -> {
                member.term = other.term;
                member.leader = other.id;
            });
            if (member.leader != member.id && members.stream().noneMatch(other -> other.id == member.leader && other.leader == other.id && reaches(member, other))) {
                member.leader = 0;
            }
        }
        if (leader().isEmpty()) {
            elect(members.get(random.nextInt(members.size())));
        }
    }

    private boolean hasQuorum(SimulatedRolloutMember member) {
        return leader().filter(leader -> leader.id == member.leader && reaches(member, leader)).isPresent();
    }

    private void step(SimulatedRolloutMember member, RolloutMachine machine, List<ClusterMember> list) {
        boolean hasQuorum = hasQuorum(member);
        member.isCaughtUp |= hasQuorum;
        members.stream().filter(peer -> peer != member).forEach(peer -> ask(member, machine, peer));
        if (member.task.isPresent() && !member.isTaskBlocked && random.nextDouble() >= delays && !finish(member, machine, hasQuorum)) {
            return;
        }
        Optional<String> obstacle = Optional.of("it does not serve").filter(_ -> !member.serves || member.leader == 0);
        Optional<MemberTask> task = machine.step(new LocalCondition(member.term, member.leader, list, member.isCaughtUp, member.values(), obstacle, nowMillis),
                nowMillis, nowMillis);
        member.disk = machine.saved();
        member.published = Optional.of(machine.report());
        member.task = task.isPresent() ? task : member.task;
        if (!member.serves && machine.startObstacle().isEmpty()) {
            member.serves = true;
            assertFalse(member.hasWrongData, member.name + " serves wrong data after a start");
        }
        checkRecord(member);
        checkPause(member);
    }

    /** The report is read when the question is sent, and may arrive ticks later. */
    private void ask(SimulatedRolloutMember member, RolloutMachine machine, SimulatedRolloutMember peer) {
        Optional<MemberReport> report = peer.published.filter(_ -> reaches(member, peer) && !member.losesAnswers);
        Presence presence = report.isPresent() ? Presence.PRESENT : peer.isForeign && reaches(member, peer) ? Presence.FOREIGN : Presence.ABSENT;
        if (presence == Presence.PRESENT && (member.refusesPeers || peer.refusesPeers)) {
            presence = Presence.REFUSING;
            // Both the sender and the receiver remove the content.
            report = report.map(MemberReport::statusOnly).map(MemberReport::statusOnly);
        }
        if (peer.isOldRelease) {
            report = report.map(all -> new MemberReport(all.term(), all.record(), all.isCommitted(), all.status(), all.request(), all.checks(), all.trial(), false));
        }
        member.inFlight.putIfAbsent(peer.id, new RolloutMachine.Answer(nowMillis, presence, presence == Presence.PRESENT ? "" : "is " + presence, report));
        if (random.nextDouble() >= delays) {
            machine.onAnswer(peer.id, member.inFlight.remove(peer.id));
        }
    }

    /** False if the task has ended the process. */
    private boolean finish(SimulatedRolloutMember member, RolloutMachine machine, boolean hasQuorum) {
        MemberTask task = member.task.orElseThrow();
        member.task = Optional.empty();
        Optional<MemberTask.Result> result = member.run(task, hasQuorum);
        if (task instanceof MemberTask.Apply) {
            tried.add(member.name);
        }
        member.values().values().stream().filter(value -> value.startsWith(SimulatedRolloutMember.BAD)).forEach(value ->
                assertEquals(member.id, harmed.computeIfAbsent(value, _ -> member.id), value + " has reached a second member"));
        result.ifPresentOrElse(done -> machine.onResult(done, nowMillis), member::crash);
        return result.isPresent();
    }

    private void checkRecord(SimulatedRolloutMember member) {
        ClusterRecord record = member.disk.record();
        assertEquals(versions.computeIfAbsent(record.version(), _ -> record), record, "a version has two contents");
        if (member.disk.isCommitted() && !record.history().isEmpty()) {
            Rollout last = record.history().getLast();
            assertEquals(ended.computeIfAbsent(last.request().number(), _ -> last), last, "a committed end of a rollout was replaced");
        }
        assertTrue(record.accepted().entries().stream().noneMatch(entry -> entry.value().startsWith(SimulatedRolloutMember.BAD)), "a bad value is accepted");
    }

    /** The first member that passes with a change begins the pause. Until an operator continues, no other member changes. */
    private void checkPause(SimulatedRolloutMember member) {
        ClusterRecord record = member.disk.record();
        record.running().filter(rollout -> member.disk.isCommitted()).ifPresent(rollout -> rollout.pausedAfter()
                .ifPresent(first -> assertEquals(paused.computeIfAbsent(rollout.id(), _ -> first), first, "a pause has moved to another member")));
        member.disk.trial().filter(trial -> !trial.applied().isEmpty() && !continued.contains(trial.rollout())).ifPresent(trial -> {
            assertEquals(paused.getOrDefault(trial.rollout(), member.id), member.id, "a second member has the change during a pause");
            Optional<Rollout> rollout = record.running().filter(running -> running.id().equals(trial.rollout())).or(() -> record.ended(trial.rollout()));
            assertTrue(rollout.filter(its -> its.request().pauses() && its.steps().passed().contains(member.id) && its.pause().isEmpty()).isEmpty(),
                    member.name + " has passed with a change, and no pause has begun");
        });
        assertTrue(record.history().stream().noneMatch(rollout -> rollout.failure().isEmpty() && paused.containsKey(rollout.id())
                && !continued.contains(rollout.id())), "a paused rollout is accepted");
    }
}
