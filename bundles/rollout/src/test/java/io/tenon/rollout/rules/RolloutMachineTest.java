package io.tenon.rollout.rules;

import static io.tenon.rollout.rules.SimulatedRolloutCluster.record;
import static io.tenon.rollout.rules.SimulatedRolloutMember.PLUGIN;
import static io.tenon.rollout.rules.SimulatedRolloutMember.Program.ETCD;
import static io.tenon.rollout.rules.SimulatedRolloutMember.Program.TENON;
import static io.tenon.rollout.rules.SimulatedRolloutMember.QUOTA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.record.ChoiceEdit;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.MemberReport;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.record.SavedState;
import io.tenon.rollout.rules.SimulatedRolloutMember.Program;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Single stories of a cluster whose leader is m1. */
class RolloutMachineTest {
    private SimulatedRolloutCluster cluster = start(TENON, TENON, TENON);

    private static SimulatedRolloutCluster start(Program... programs) {
        var started = new SimulatedRolloutCluster(1, List.of(programs));
        started.elect(started.member(1));
        started.runFor(2_000);
        return started;
    }

    private SimulatedRolloutMember m(long id) {
        return cluster.member(id);
    }

    private Rollout end(ChangeRequest request) {
        cluster.runUntil(() -> cluster.ended(request).isPresent());
        cluster.runFor(3_000);
        return cluster.ended(request).orElseThrow();
    }

    private List<String> values(ChoiceSubject subject) {
        return cluster.members.stream().map(member -> member.values().get(subject)).toList();
    }

    private List<String> refusals(ChangeRequest request, SimulatedRolloutMember shell) {
        cluster.runFor(5_000);
        assertEquals(List.of(), cluster.tried);
        return RolloutPlan.of(request, shell.machine.orElseThrow().view()).refusals();
    }

    private void runUntilPassed(long member) {
        cluster.runUntil(() -> record(m(1)).running().filter(rollout -> rollout.steps().passed().contains(member)).isPresent());
    }

    @Test
    void clusterWithoutRolloutsStoresNothing() {
        cluster.elect(m(2));
        cluster.runFor(5_000);
        cluster.members.forEach(member -> assertEquals(SavedState.NONE, member.disk));
        assertTrue(cluster.members.stream().allMatch(member -> member.serves && !member.machine.orElseThrow().isActive()));
    }

    @Test
    void followersComeFirstAndTheLeaderLast() {
        assertEquals(Optional.empty(), end(cluster.set(m(3), PLUGIN, "new")).failure());
        assertEquals(List.of("m2", "m3", "m1"), cluster.tried);
        cluster.members.forEach(SimulatedRolloutMember::crash);
        assertEquals(List.of("new", "new", "new"), values(PLUGIN));
    }

    @Test
    void memberKeepsItsTurnWhileItsReportIsLate() {
        ChangeRequest request = cluster.set(m(1), PLUGIN, "new");
        cluster.runUntil(() -> m(1).disk.record().running().isPresent());
        m(2).losesAnswers = true;
        cluster.runFor(3_000);
        assertEquals(0, m(1).disk.record().running().orElseThrow().steps().attempt());
        m(2).losesAnswers = false;
        end(request);
        assertEquals(List.of("m2", "m3", "m1"), cluster.tried);
    }

    @Test
    void invalidValueChangesNoMember() {
        assertEquals(3, refusals(cluster.set(m(2), QUOTA, SimulatedRolloutMember.INVALID), m(2)).size());
    }

    @ParameterizedTest
    @CsvSource({"bad-fails, m2: a call fails", "bad-hangs, m2: no answer", "bad-crashes, m2 has stopped answering during its trial",
        "bad-corrupts, m2: the data differs: another hash"})
    void badValueEndsAtTheFirstMember(String value, String failure) {
        assertEquals(failure, end(cluster.set(m(1), PLUGIN, value)).failure().orElseThrow().split(";", 2)[0]);
        assertEquals(List.of("m2"), cluster.tried);
        assertEquals(List.of("default", "default", "default"), values(PLUGIN));
    }

    @Test
    void memberWithWrongDataStopsUntilItIsRepaired() {
        end(cluster.set(m(1), PLUGIN, SimulatedRolloutMember.CORRUPTS));
        m(2).start();
        cluster.runUntil(() -> !m(2).isUp);
        assertTrue(m(2).stopMessage.orElseThrow().contains("data is wrong"));
        m(2).hasWrongData = false;
        m(2).start();
        cluster.runUntil(() -> m(2).serves);
    }

    @Test
    void olderDifferenceIsNotBlamedOnTheChange() {
        m(2).hasWrongData = true;
        assertEquals(Optional.of("m2: the data differed before the change: another hash"), end(cluster.set(m(1), PLUGIN, "new")).failure());
        assertTrue(m(2).isUp && cluster.tried.isEmpty());
    }

    @Test
    void crashInTheTrialOfAnEngineIsTakenBackAtTheStart() {
        end(cluster.set(m(1), ChoiceSubject.ENGINE, SimulatedRolloutMember.CRASHES));
        m(2).start();
        cluster.runUntil(() -> m(2).serves);
        assertEquals("mvstore", m(2).engine);
    }

    @Test
    void undoOfTheFirstSwapNamesTheFormerEngine() {
        List<ChoiceEdit> edits = end(cluster.set(m(1), ChoiceSubject.ENGINE, "rocksdb")).request().edits();
        end(cluster.request(m(1), edits.stream().map(edit -> new ChoiceEdit(edit.subject(), edit.member(), edit.after(), edit.before())).toList(), List.of()));
        assertEquals(List.of("mvstore", "mvstore", "mvstore"), values(ChoiceSubject.ENGINE));
    }

    @Test
    void memberThatIsCutOffGoesBackByItself() {
        cluster.set(m(1), PLUGIN, "new");
        cluster.runUntil(() -> !cluster.tried.isEmpty());
        cluster.isolated.add(2L);
        cluster.runFor(10_000);
        assertEquals("default", m(2).values().get(PLUGIN));
    }

    @Test
    void failureOfALaterMemberTakesTheEarlierOnesBack() {
        ChangeRequest request = cluster.set(m(1), PLUGIN, "new");
        cluster.runUntil(() -> cluster.tried.size() == 2);
        m(3).crash();
        m(3).start();
        assertEquals(Optional.of("m3 has ended during its trial"), end(request).failure());
        assertEquals(List.of("default", "default", "default"), values(PLUGIN));
    }

    @Test
    void rolloutSurvivesTheLossOfItsLeaderAndShell() {
        ChangeRequest request = cluster.set(m(1), PLUGIN, "new");
        runUntilPassed(2);
        m(1).crash();
        cluster.runFor(20_000);
        m(1).start();
        assertEquals(Optional.empty(), end(request).failure());
        assertEquals(List.of("new", "new", "new"), values(PLUGIN));
    }

    @Test
    void memberThatRestartsAfterItsTrialGetsASecondOne() {
        ChangeRequest request = cluster.set(m(1), PLUGIN, "new");
        runUntilPassed(2);
        m(2).crash();
        m(2).start();
        assertEquals(Optional.empty(), end(request).failure());
        assertEquals(2, cluster.tried.stream().filter("m2"::equals).count());
    }

    @Test
    void riskyChangeTakesNoMemberThatTheQuorumNeeds() {
        m(3).crash();
        List<String> refusals = refusals(cluster.set(m(1), PLUGIN, "new"), m(1));
        assertEquals("m3 is ABSENT", refusals.getFirst());
        assertTrue(refusals.getLast().startsWith("skipping m3 would not help: the quorum needs m2"));
        assertEquals(List.of("m3 is ABSENT; to go on without it, add --without m3"), refusals(cluster.set(m(1), QUOTA, "new"), m(1)));
        assertTrue(refusals(cluster.set(m(1), PLUGIN, "new", "m3"), m(1)).getFirst().startsWith("the quorum needs m2"));
    }

    @Test
    void runningRolloutWaitsForTheQuorumAndThenGoesBack() {
        ChangeRequest request = cluster.set(m(1), PLUGIN, "new");
        cluster.runUntil(() -> !cluster.tried.isEmpty());
        m(3).crash();
        assertEquals(Optional.of("the quorum needs m1, because another voter is not ready"), end(request).failure());
        assertEquals(List.of("m2"), cluster.tried);
    }

    @Test
    void memberWaitsIfAnotherVoterFailsBeforeItsChange() {
        cluster.set(m(1), PLUGIN, "new");
        cluster.runUntil(() -> m(2).task.filter(MemberTask.Compare.class::isInstance).isPresent());
        m(3).crash();
        cluster.runFor(60_000);
        assertEquals(List.of(), cluster.tried);
        m(3).start();
        cluster.runUntil(() -> cluster.tried.size() == 3);
    }

    @Test
    void wayBackTakesNoMemberThatTheQuorumNeeds() {
        ChangeRequest request = cluster.set(m(1), PLUGIN, "new");
        cluster.runUntil(() -> cluster.tried.size() == 2);
        m(3).crash();
        cluster.runFor(RolloutLeader.ANSWER_TIMEOUT_MILLIS + 60_000);
        assertEquals(List.of("default", "new", "default"), values(PLUGIN));
        m(3).start();
        assertTrue(end(request).failure().isPresent());
        assertEquals(List.of("default", "default", "default"), values(PLUGIN));
    }

    @Test
    void withoutCannotAvoidTheTrialOrTheQuorum() {
        assertTrue(refusals(cluster.set(m(1), PLUGIN, "new", "m1", "m2", "m3"), m(1)).getFirst().startsWith("no member would try"));
        assertTrue(refusals(cluster.set(m(1), PLUGIN, "new", "m2", "m3"), m(1)).getFirst().endsWith("the quorum needs them"));
    }

    @Test
    void taskThatBlocksTheWayBackEndsTheProcess() {
        ChangeRequest request = cluster.set(m(1), PLUGIN, "new");
        cluster.runUntil(() -> m(2).task.filter(MemberTask.Apply.class::isInstance).isPresent());
        m(2).isTaskBlocked = true;
        m(1).machine.orElseThrow().request(Optional.of(new MemberReport.Request(request, MemberReport.Intent.CANCEL)));
        cluster.runFor(MemberTrial.BLOCKED_TIMEOUT_MILLIS - 1_000);
        assertEquals(Optional.empty(), m(2).machine.orElseThrow().fatalError());
        cluster.runFor(10_000);
        assertTrue(m(2).machine.orElseThrow().fatalError().isPresent());
    }

    @Test
    void memberThatCannotCatchUpStillTakesItsTrialBack() {
        cluster.set(m(1), ChoiceSubject.ENGINE, "rocksdb");
        cluster.runUntil(() -> !cluster.tried.isEmpty());
        m(2).crash();
        cluster.isolated.add(2L);
        m(2).start();
        cluster.runFor(RolloutMachine.START_TIMEOUT_MILLIS + 2_000);
        assertEquals("mvstore", m(2).engine);
    }

    @ParameterizedTest
    @CsvSource({"TENON", "ETCD"})
    void newMemberAsksAgainAfterLostAnswers(Program third) {
        cluster = start(TENON, TENON, third);
        end(cluster.set(m(1), QUOTA, "8GiB"));
        SimulatedRolloutMember added = cluster.add(TENON);
        added.losesAnswers = true;
        added.start();
        cluster.runFor(10 * RolloutMachine.START_TIMEOUT_MILLIS);
        assertTrue(added.machine.orElseThrow().startObstacle().orElseThrow().contains("; m1 is ABSENT"));
        added.losesAnswers = false;
        cluster.runUntil(() -> added.serves);
        assertEquals("8GiB", added.values().get(QUOTA));
    }

    private SimulatedRolloutMember addRefusing() {
        SimulatedRolloutMember added = cluster.add(TENON);
        added.refusesPeers = true;
        added.start();
        return added;
    }

    @Test
    void newMemberWaitsForChoicesThatItRefuses() {
        end(cluster.set(m(1), QUOTA, "8GiB"));
        SimulatedRolloutMember added = addRefusing();
        cluster.runFor(10 * RolloutMachine.START_TIMEOUT_MILLIS);
        assertTrue(added.machine.orElseThrow().startObstacle().orElseThrow().contains("--tenon-rollout=off"));
        added.refusesPeers = false;
        cluster.runUntil(() -> added.serves);
        assertEquals("8GiB", added.values().get(QUOTA));
    }

    @Test
    void refusingMemberServesIfThereIsNoChoice() {
        end(cluster.set(m(1), PLUGIN, "bad-fails"));
        SimulatedRolloutMember added = addRefusing();
        cluster.runFor(2_000);
        assertTrue(added.serves);
    }

    @Test
    void refusingMemberServesWithItsKeptChoices() {
        end(cluster.set(m(1), QUOTA, "8GiB"));
        m(2).crash();
        m(2).refusesPeers = true;
        m(2).start();
        cluster.runFor(2_000);
        assertTrue(m(2).serves);
    }

    @Test
    void silentMemberOfEtcdDoesNotHoldAStartForEver() {
        cluster = start(TENON, ETCD, ETCD);
        m(3).crash();
        m(1).crash();
        m(1).start();
        cluster.elect(m(1));
        cluster.runFor(RolloutMachine.START_TIMEOUT_MILLIS + 2_000);
        assertTrue(m(1).serves && m(1).machine.orElseThrow().hasGivenUpAsking());
    }

    @Test
    void memberThatWasOnlyAddedCannotChangeTheChoices() {
        SimulatedRolloutMember added = cluster.add(TENON);
        added.hasStarted = false;
        added.isLearner = true;
        added.term = m(1).term;
        ClusterChoices forged = ClusterChoices.NONE.with(List.of(ClusterChoices.NONE.edit(QUOTA, ClusterChoices.ALL_MEMBERS, Optional.of("forged"))));
        added.disk = new SavedState(new ClusterRecord(new ClusterRecord.Version(added.term, 9), forged, Optional.empty(), List.of()), true, Optional.empty(),
                Set.of(), Map.of());
        added.start();
        cluster.runFor(10_000);
        assertEquals(List.of("default", "default", "default"), values(QUOTA).subList(0, 3));
    }

    @Test
    void returningAndNewMembersAdoptBeforeTheyServe() {
        m(3).crash();
        assertEquals(List.of(3L), end(cluster.set(m(2), QUOTA, "8GiB", "m3")).steps().skipped());
        for (SimulatedRolloutMember member : List.of(m(3), cluster.add(TENON))) {
            member.start();
            cluster.runUntil(() -> member.serves);
            assertEquals("8GiB", member.values().get(QUOTA));
        }
    }

    @Test
    void outdatedLeaderReadsAQuorumBeforeItWrites() {
        end(cluster.set(m(1), QUOTA, "old"));
        m(3).losesAnswers = true;
        cluster.isolated.add(3L);
        end(cluster.set(m(1), QUOTA, "new", "m3"));
        cluster.isolated.clear();
        cluster.elect(m(3));
        cluster.runFor(3_000);
        m(3).losesAnswers = false;
        cluster.runFor(5_000);
        assertEquals(List.of("new", "new", "new"), values(QUOTA));
    }

    @Test
    void plainSettingDoesNotWaitBehindALostMember() {
        ChangeRequest request = cluster.set(m(1), QUOTA, "8GiB");
        cluster.runUntil(() -> !cluster.tried.isEmpty());
        m(3).crash();
        cluster.runFor(RolloutLeader.ANSWER_TIMEOUT_MILLIS - 5_000);
        assertEquals(List.of("8GiB", "8GiB", "default"), values(QUOTA));
        assertEquals(List.of(3L), end(request).steps().skipped());
    }

    @Test
    void onlyOneOfTwoCompetingCommandsBegins() {
        ChangeRequest first = cluster.set(m(2), QUOTA, "one");
        ChangeRequest second = cluster.set(m(3), QUOTA, "two");
        cluster.runFor(60_000);
        assertEquals(1, cluster.ended().size());
        assertTrue(cluster.ended(first).isPresent() != cluster.ended(second).isPresent());
    }

    @Test
    void exceptionOutlastsAChoiceForAllMembers() {
        end(cluster.request(m(1), List.of(ClusterChoices.NONE.edit(QUOTA, "m3", Optional.of("own"))), List.of()));
        end(cluster.set(m(1), QUOTA, "all"));
        assertEquals(List.of("all", "all", "own"), values(QUOTA));
        assertEquals(List.of("m3", "m2", "m1"), cluster.tried);
    }

    @Test
    void memberOfEtcdIsLeftAlone() {
        cluster = start(TENON, ETCD, TENON);
        Rollout rollout = end(cluster.set(m(3), PLUGIN, "new"));
        assertEquals(List.of("new", "default", "new"), values(PLUGIN));
        assertEquals(List.of(), rollout.steps().skipped());
    }

    @Test
    void membersGoBackWhenEtcdTakesTheLead() {
        cluster = start(TENON, TENON, ETCD);
        cluster.set(m(1), PLUGIN, "new");
        runUntilPassed(2);
        cluster.elect(m(3));
        cluster.runFor(RolloutMachine.LEADER_TIMEOUT_MILLIS + 5_000);
        assertEquals(List.of("default", "default", "default"), values(PLUGIN));
    }

    private ChangeRequest pauseAfterFirst(ChoiceSubject subject) {
        cluster.pauses = true;
        ChangeRequest request = cluster.set(m(1), subject, "new");
        cluster.runUntil(() -> record(m(3)).running().flatMap(Rollout::pausedAfter).isPresent());
        return request;
    }

    @Test
    void pauseOutlastsItsLeaderAndEndsFromAnyShell() {
        ChangeRequest request = pauseAfterFirst(PLUGIN);
        m(1).crash();
        m(1).start();
        cluster.elect(m(3));
        cluster.runFor(3 * RolloutLeader.WAIT_TIMEOUT_MILLIS);
        assertEquals(List.of("default", "new", "default"), values(PLUGIN));
        cluster.endPause(m(2));
        assertEquals(Optional.empty(), end(request).failure());
        assertEquals(List.of("new", "new", "new"), values(PLUGIN));
    }

    @Test
    void memberThatHadTheValueBeginsNoPause() {
        m(2).kept.put(PLUGIN, "new");
        pauseAfterFirst(PLUGIN);
        assertEquals(Optional.of(3L), record(m(3)).running().orElseThrow().pausedAfter());
    }

    @Test
    void failureDuringAPauseTakesTheChangeBack() {
        ChangeRequest request = pauseAfterFirst(PLUGIN);
        cluster.runFor(60_000);
        m(2).temporary.put(QUOTA, SimulatedRolloutMember.FAILS);
        assertEquals(Optional.of("m2: a call fails"), end(request).failure());
        assertEquals(List.of("default", "default", "default"), values(PLUGIN));
    }

    @Test
    void restartDuringAPauseRepeatsOnlyThatTrial() {
        ChangeRequest request = pauseAfterFirst(QUOTA);
        m(2).crash();
        m(2).start();
        cluster.runFor(60_000);
        assertEquals(List.of("m2", "m2"), cluster.tried);
        m(2).crash();
        m(2).start();
        assertEquals(Optional.of("m2 has ended twice with the change"), end(request).failure());
    }

    @Test
    void lossOfTheChangedMemberDoesNotEndAPause() {
        pauseAfterFirst(QUOTA);
        m(2).crash();
        cluster.runFor(3 * RolloutLeader.WAIT_TIMEOUT_MILLIS);
        assertEquals(List.of("m2"), cluster.tried);
        assertEquals(Optional.of(2L), record(m(1)).running().orElseThrow().pausedAfter());
    }

    @Test
    void olderReleaseRefusesAPauseAlsoIfItIsSkipped() {
        m(3).isOldRelease = true;
        cluster.pauses = true;
        assertEquals(List.of("m3 runs a release that would ignore --pause; upgrade it first"), refusals(cluster.set(m(1), QUOTA, "new", "m3"), m(1)));
    }

    @Test
    void olderReleaseThatAppearsTakesAPausedChangeBack() {
        ChangeRequest request = pauseAfterFirst(QUOTA);
        m(3).isOldRelease = true;
        assertTrue(end(request).failure().orElseThrow().startsWith("m3 runs a release"));
    }

    @Test
    void recordOfARecoveredLogYieldsToLaterLeaders() {
        List.of(2L, 3L, 1L).forEach(id -> cluster.elect(m(id)));
        cluster.runFor(2_000);
        end(cluster.set(m(1), QUOTA, "old"));
        SavedState saved = m(1).disk;
        var recovered = new RolloutMachine(1, "m1", saved, 1).saved();
        assertEquals(saved.record().accepted(), recovered.record().accepted());
        assertEquals(0, recovered.record().version().term());
        assertFalse(recovered.isCommitted());
    }

    @Test
    void copyThatTheRecordLacksEndsOnceThereIsARecord() {
        m(2).kept.put(QUOTA, "stale");
        m(2).machine.orElseThrow().onCopies(List.of(QUOTA));
        cluster.runFor(5_000);
        assertEquals("stale", m(2).values().get(QUOTA));
        end(cluster.set(m(1), PLUGIN, "new"));
        assertEquals(List.of("default", "default", "default"), values(QUOTA));
    }
}
