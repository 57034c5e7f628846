package io.tenon.rollout.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.rollout.command.RolloutFollower.RolloutOutcome;
import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.PeerView.Presence;
import io.tenon.rollout.record.TrialReport.Phase;
import io.tenon.rollout.report.FakeRollouts;
import io.tenon.rollout.report.RolloutRow.TrialRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RolloutFollowerTest {
    private static final ChoiceSubject LEVEL = ChoiceSubject.setting("log-level");
    private static final Duration LONG = Duration.ofMinutes(5);

    private final FakeRollouts cluster = new FakeRollouts();
    private final List<String> progress = new ArrayList<>();
    private boolean isStopped;

    private RolloutOutcome follow(Duration timeout, Runnable... steps) throws InterruptedException {
        var request = new ChangeRequest("id", "me", "rollout set", 1, List.of(ClusterChoices.NONE.edit(LEVEL, "", Optional.of("debug"))), Optional.empty(),
                List.of(), 0, false);
        cluster.plan(request);
        cluster.steps.addAll(List.of(steps));
        cluster.begin(request);
        return new RolloutFollower(cluster, progress::add, timeout, () -> isStopped).follow(request);
    }

    @Test
    void successWaitsUntilEachMemberHasKeptTheChange() throws InterruptedException {
        RolloutOutcome outcome = follow(LONG, () -> cluster.trial("m1", Phase.OBSERVING, "1 s"), () -> cluster.trial("m1", Phase.OBSERVING, "2 s"),
                () -> cluster.trial("m1", Phase.PASSED, "no client wrote"), cluster::end, () -> cluster.confirm("m1"), () -> cluster.confirm("m2"),
                () -> cluster.confirm("m3"));
        assertEquals("Rollout 1 is done.", outcome.text());
        assertTrue(cluster.steps.isEmpty());
        assertEquals(List.of("m1: observing: 1 s", "m1: passed: no client wrote"), progress);
        assertEquals(List.of(new TrialRow("m1", "passed", "no client wrote")), outcome.trials());
    }

    @Test
    void failureWaitsUntilTheChangeIsTakenBack() throws InterruptedException {
        RolloutOutcome outcome = follow(LONG, () -> cluster.trial("m2", Phase.FAILED, "a put failed"),
                () -> cluster.editRunning(rollout -> rollout.failing("m2: a put failed")), cluster::end, () -> cluster.confirm("m2"));
        assertEquals("Rollout 1 was taken back: m2: a put failed", outcome.text());
        assertTrue(cluster.steps.isEmpty());
        assertEquals(List.of("m2: failed: a put failed", "Taking the change back: m2: a put failed"), progress);
    }

    @Test
    void eachMemberWithoutTheChangeIsNamed() throws InterruptedException {
        RolloutOutcome outcome = follow(Duration.ZERO, () -> {
            cluster.editRunning(rollout -> rollout.with(rollout.steps().skipping(2)));
            cluster.end();
            cluster.confirm("m1");
            cluster.setProblem("m1", LEVEL, "the disk is full");
        });
        assertEquals(RolloutOutcome.INCOMPLETE, outcome.outcome());
        assertEquals(List.of("m1 has not adopted --log-level: the disk is full", "m2 was skipped, and adopts the change when it can",
                "m3 has not confirmed that it keeps the change"), outcome.problems());
    }

    @Test
    void absentMemberIsShownWithItsCause() throws InterruptedException {
        String cause = "has no report: 503 it cannot follow the cluster's choices: No space left on device";
        follow(LONG, () -> {
            cluster.editRunning(rollout -> rollout.with(rollout.steps().trying(2)));
            cluster.setPresence("m2", Presence.ABSENT, cause);
        }, () -> isStopped = true);
        assertEquals(List.of("m2: " + cause + "; its trial fails after 30 s"), progress);
    }

    @Test
    void silentMemberOnTrialIsNotAwaitedForMinutes() throws InterruptedException {
        follow(LONG, () -> {
            cluster.editRunning(rollout -> rollout.with(rollout.steps().trying(2)));
            cluster.setPresence("m2", Presence.ABSENT, "does not answer");
        }, () -> isStopped = true);
        assertEquals(List.of("m2: does not answer; its trial fails after 30 s"), progress);
    }

    @Test
    void memberOfEtcdIsOnlyNamed() throws InterruptedException {
        cluster.setPresence("m2", Presence.FOREIGN, "runs etcd");
        RolloutOutcome outcome = follow(LONG, () -> cluster.editRunning(rollout -> rollout.with(rollout.steps().skipping(2))), cluster::finish);
        assertEquals("Rollout 1 is done.\nLeft alone: m2", outcome.text());
    }

    @Test
    void outcomeIsUnknownWhileEtcdLeads() throws InterruptedException {
        RolloutOutcome outcome = follow(Duration.ZERO, () -> cluster.setPresence("m3", Presence.FOREIGN, "runs etcd"));
        assertEquals(List.of("the leader m3 runs etcd; 'etcdctl move-leader' lets the rollout end"), outcome.problems());
    }

    @Test
    void outcomeIsUnknownWithoutALeader() throws InterruptedException {
        assertEquals(List.of("this member knows no leader"), follow(Duration.ZERO, () -> cluster.leader = 0).problems());
    }

    @Test
    void outcomeIsUnknownWhenTheBundleStops() throws InterruptedException {
        assertEquals(RolloutOutcome.UNKNOWN, follow(LONG, () -> isStopped = true).outcome());
    }
}
