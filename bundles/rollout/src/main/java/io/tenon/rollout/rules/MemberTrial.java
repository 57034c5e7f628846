package io.tenon.rollout.rules;

import io.tenon.rollout.record.ChangeImpact;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.MemberCheck;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.record.SavedState.TrialNote;
import io.tenon.rollout.record.TrialReport;
import io.tenon.rollout.record.TrialReport.Phase;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One trial of a change on this member.
 *
 * <pre>
 * step       task     next
 * CHECK      Check    HOLD if nothing would change; BASELINE if the change is risky; otherwise APPLY
 * BASELINE   Compare  APPLY. Without it, an older difference would be blamed on the change
 * APPLY      Apply    OBSERVE
 * OBSERVE    Probe    when it is healthy after the observation time: COMPARE if there was a baseline; otherwise HOLD
 * COMPARE    Compare  HOLD
 * HOLD       Probe    ENDED when the cluster has accepted the change
 * REVERT     Revert   RECHECK if there was a baseline; otherwise ENDED. STOP if it fails
 * RECHECK    Compare  ENDED, or STOP if the data differs
 * STOP       Stop
 * </pre>
 *
 * A failure, a restart or the leader's decision leads from each of the first six steps to REVERT, or to ENDED if nothing was applied.
 */
final class MemberTrial {
    static final long PROBE_INTERVAL_MILLIS = 1_000;
    /** An election costs one or two answers. */
    static final int MAX_UNANSWERED = 3;
    /** Clients may be refused meanwhile, so this only excuses a single probe. */
    static final long REFUSAL_TIMEOUT_MILLIS = 2_000;
    /** A problem that passes within this time is taken for a part of the change, such as a new connection. */
    static final long PROBLEM_TIMEOUT_MILLIS = 10_000;
    /** A longer time of observation extends it. */
    static final long PENDING_TIMEOUT_MILLIS = 120_000;
    static final long RECHECK_INTERVAL_MILLIS = 5_000;
    /** How long a member that has to stop waits for the leader to read the reason. */
    static final long STOP_TIMEOUT_MILLIS = 5_000;
    /** How long the way back waits for a task that the change has blocked. */
    static final long BLOCKED_TIMEOUT_MILLIS = 120_000;
    private static final String OBSERVED = "runs with the change";
    private static final String NOT_COMPARED = "its data could not be compared";
    private static final String WILL_STOP = "; if it still differs without the change, the member stops and has to be replaced";
    private static final String MAY_BE_MAJORITY = "; members that had the change may be wrong in the same way, so remove no member that never had it, and "
            + "save a snapshot of that one";
    private static final String NO_WRITES = "no key changed during its trial, so wrongly stored data could not be seen";

    private enum Step { CHECK, BASELINE, APPLY, OBSERVE, COMPARE, HOLD, REVERT, RECHECK, STOP, ENDED }

    private final String rollout;
    private final int attempt;
    private final SortedMap<ChoiceSubject, Optional<String>> change;
    private final long observeMillis;
    /** When each kind of finding was first seen, since the last probe that was better or had no answer. */
    private final Map<ProbeResult.Kind, Long> foundSinceMillis = new EnumMap<>(ProbeResult.Kind.class);
    private Step step;
    /** The step whose task runs. The result of a task counts only if the step has not changed meanwhile. */
    private Step working = Step.ENDED;
    private Phase phase;
    private String text;
    private ChangeImpact impact = ChangeImpact.NONE;
    private ChangeImpact unverified = ChangeImpact.NONE;
    private Set<ChoiceSubject> applied = Set.of();
    private String formerEngine = "";
    private long formerRevision;
    private boolean hasBaseline;
    private boolean hadWrites;
    private String stopMessage = "";
    private long dueMillis;
    private long waitsSinceMillis = Long.MAX_VALUE;
    private long observedSinceMillis;
    private int unanswered;

    /** Begins the trial for which the leader has named this member. */
    MemberTrial(Rollout of, SortedMap<ChoiceSubject, Optional<String>> change) {
        rollout = of.id();
        attempt = of.steps().attempt();
        this.change = change;
        observeMillis = of.observeMillis();
        step = Step.CHECK;
        phase = Phase.APPLYING;
        text = "checks the change";
    }

    /** Cleans up after a trial that the last process has begun. */
    MemberTrial(TrialNote note) {
        rollout = note.rollout();
        attempt = note.attempt();
        change = new TreeMap<>();
        observeMillis = 0;
        applied = note.applied();
        formerEngine = note.formerEngine();
        unverified = note.unverified();
        step = !applied.isEmpty() ? Step.REVERT : unverified != ChangeImpact.NONE ? Step.RECHECK : Step.ENDED;
        phase = Phase.LOST;
        text = "has restarted";
    }

    String rollout() {
        return rollout;
    }

    boolean isFor(Rollout other) {
        return rollout.equals(other.id()) && attempt == other.steps().attempt();
    }

    boolean hasEnded() {
        return step == Step.ENDED;
    }

    /** True while the member is on its way to the change, or has it. */
    boolean goesForward() {
        return step.compareTo(Step.HOLD) <= 0;
    }

    /** True from the moment before the change until it is accepted or has to go back. */
    boolean isObserved() {
        return goesForward() && !applied.isEmpty();
    }

    /** The subjects of the change. None of them is known to have its accepted value any more. */
    Set<ChoiceSubject> subjects() {
        return change.keySet();
    }

    TrialNote note() {
        return new TrialNote(rollout, attempt, applied, formerEngine, unverified);
    }

    TrialReport report() {
        return new TrialReport(rollout, attempt, phase, !hasEnded(), !applied.isEmpty(), text);
    }

    /** Why the member cannot begin another trial or serve its first client. */
    Optional<String> cleanup() {
        return goesForward() || hasEnded() ? Optional.empty()
                : Optional.of(step == Step.REVERT ? "it takes the change of a rollout back"
                        : "it compares its data after the change of a rollout, and needs another member that runs the bundle corruption");
    }

    boolean hasToRevert() {
        return step == Step.REVERT;
    }

    /** True if the next task is a change that may take the member from the quorum. */
    boolean isAboutToTakeRisk() {
        return step == Step.APPLY && impact.isRisky();
    }

    /** Another voter has failed since the leader named this member. */
    void awaitQuorum(long nowMillis) {
        waitsSinceMillis = Math.min(waitsSinceMillis, nowMillis);
        text = "waits, because the quorum needs it";
        if (nowMillis - waitsSinceMillis >= RolloutLeader.WAIT_TIMEOUT_MILLIS) {
            fail("the quorum needs it, because another voter is not ready");
        }
    }

    /** True if the task that runs belongs to a step that has ended. */
    boolean hasObsoleteTask() {
        return working != Step.ENDED && working != step;
    }

    /** Called at each step. Returns why the process has to end, if an obsolete task keeps the member from going back. */
    Optional<String> superviseTask(long nowMillis) {
        if (step != Step.REVERT || !hasObsoleteTask()) {
            return Optional.empty();
        }
        waitsSinceMillis = Math.min(waitsSinceMillis, nowMillis);
        return Optional.of("the change of a rollout blocks this member, so it cannot be taken back; the next start is without it")
                .filter(_ -> nowMillis - waitsSinceMillis >= BLOCKED_TIMEOUT_MILLIS);
    }

    /** The cluster has accepted the change. A member that has already begun to go back finishes that first. */
    void accept() {
        if (phase == Phase.PASSED && step == Step.HOLD) {
            applied = Set.of();
            unverified = ChangeImpact.NONE;
            step = Step.ENDED;
        } else if (phase == Phase.LOST && step == Step.REVERT && working != Step.REVERT) {
            applied = Set.of();
            step = unverified == ChangeImpact.NONE ? Step.ENDED : Step.RECHECK;
        } else {
            abort();
        }
    }

    /** The leader takes the change back. */
    void abort() {
        if (goesForward()) {
            step = applied.isEmpty() ? Step.ENDED : Step.REVERT;
            dueMillis = 0;
        }
    }

    void fail(String reason) {
        if (goesForward()) {
            phase = Phase.FAILED;
            text = reason;
            abort();
        }
    }

    /** The leader knows of the failure, so a member that has to stop need not wait. */
    void onFailureKnown() {
        dueMillis = step == Step.STOP ? 0 : dueMillis;
    }

    /** The task that is due. The caller saves the {@link #note} before it runs the task. */
    Optional<MemberTask> nextTask(long nowMillis, LocalCondition member) {
        if (nowMillis < dueMillis || hasEnded()) {
            return Optional.empty();
        }
        working = step;
        if (step == Step.APPLY) {
            applied = Set.copyOf(change.keySet());
            text = "applies the change";
            waitsSinceMillis = Long.MAX_VALUE;
            formerEngine = member.values().getOrDefault(ChoiceSubject.ENGINE, "");
            formerRevision = member.revision();
            unverified = hasBaseline ? impact : ChangeImpact.NONE;
        } else if (step == Step.COMPARE) {
            hadWrites = member.revision() > formerRevision;
        }
        return Optional.of(switch (step) {
            case CHECK -> new MemberTask.Check(rollout, change);
            case BASELINE -> new MemberTask.Compare(MemberTask.Depth.HASHES);
            case APPLY -> new MemberTask.Apply(change);
            case OBSERVE, HOLD -> new MemberTask.Probe();
            case COMPARE, RECHECK -> new MemberTask.Compare(unverified == ChangeImpact.CODE ? MemberTask.Depth.ROWS : MemberTask.Depth.HASHES);
            case REVERT -> new MemberTask.Revert(applied, formerEngine);
            case STOP, ENDED -> new MemberTask.Stop(stopMessage);
        });
    }

    void onResult(MemberTask.Result result, long nowMillis) {
        boolean isCurrent = working == step;
        working = Step.ENDED;
        if (!isCurrent) {
            return;
        }
        switch (result) {
            case MemberTask.Checked(MemberCheck check) -> onChecked(check);
            case MemberTask.Done(Optional<String> failure) when step == Step.APPLY -> failure.ifPresentOrElse(this::fail, () -> observe(nowMillis));
            case MemberTask.Done(Optional<String> failure) -> onReverted(failure, nowMillis);
            case MemberTask.Probed(ProbeResult probe) -> onProbed(probe, nowMillis);
            case MemberTask.Compared(DataComparison comparison) when step == Step.RECHECK -> onRechecked(comparison, nowMillis);
            case MemberTask.Compared(DataComparison comparison) -> onCompared(comparison, nowMillis);
            case MemberTask.Kept kept -> throw new IllegalStateException("a trial in step " + step + " got " + kept);
        }
    }

    private void onChecked(MemberCheck check) {
        impact = check.impact();
        if (!check.problems().isEmpty()) {
            fail("refuses: " + String.join("; ", check.problems()));
        } else if (impact == ChangeImpact.NONE) {
            pass(String.join("; ", check.steps()));
        } else {
            step = impact.isRisky() ? Step.BASELINE : Step.APPLY;
            text = impact.isRisky() ? "compares its data before the change" : text;
        }
    }

    private void observe(long nowMillis) {
        step = Step.OBSERVE;
        phase = Phase.OBSERVING;
        text = OBSERVED;
        observedSinceMillis = nowMillis;
        unanswered = 0;
    }

    private void onProbed(ProbeResult probe, long nowMillis) {
        dueMillis = nowMillis + PROBE_INTERVAL_MILLIS;
        foundSinceMillis.keySet().removeIf(kind -> kind.compareTo(probe.kind()) > 0);
        long lastedMillis = nowMillis - foundSinceMillis.computeIfAbsent(probe.kind(), _ -> nowMillis);
        switch (probe.kind()) {
            case HEALTHY -> onHealthy(nowMillis);
            case PENDING -> onPending(probe.text(), nowMillis);
            case PROBLEM, REFUSED -> {
                if (lastedMillis >= (probe.kind() == ProbeResult.Kind.REFUSED ? REFUSAL_TIMEOUT_MILLIS : PROBLEM_TIMEOUT_MILLIS)) {
                    fail(probe.text());
                }
            }
            case UNANSWERED -> {
                foundSinceMillis.clear();
                observedSinceMillis = nowMillis;
                if (++unanswered >= MAX_UNANSWERED) {
                    fail(probe.text());
                }
            }
            case FAILED -> fail(probe.text());
        }
    }

    private void onPending(String attempt, long nowMillis) {
        long timeoutMillis = Math.max(observeMillis, PENDING_TIMEOUT_MILLIS);
        if (step == Step.HOLD) {
            onHealthy(nowMillis);
        } else if (nowMillis - observedSinceMillis >= timeoutMillis) {
            fail(attempt + " has not ended within " + timeoutMillis / 1000 + " s; a longer --observe gives it more time");
        } else {
            text = "waits for " + attempt;
        }
    }

    private void onHealthy(long nowMillis) {
        foundSinceMillis.clear();
        if (step == Step.HOLD) {
            unanswered = 0;
        } else if (nowMillis - observedSinceMillis >= observeMillis && hasBaseline) {
            step = Step.COMPARE;
            text = "compares its data";
            dueMillis = 0;
            unanswered = 0;
        } else if (nowMillis - observedSinceMillis >= observeMillis) {
            pass(impact.isRisky() ? NOT_COMPARED : "");
        } else {
            text = OBSERVED;
        }
    }

    private void onCompared(DataComparison comparison, long nowMillis) {
        boolean isBaseline = step == Step.BASELINE;
        DataComparison.Kind kind = comparison.kind();
        if (kind == DataComparison.Kind.UNKNOWN && ++unanswered < MAX_UNANSWERED) {
            dueMillis = nowMillis + PROBE_INTERVAL_MILLIS;
        } else if (kind == DataComparison.Kind.DIFFERS || kind == DataComparison.Kind.OTHER_DIFFERS) {
            fail(isBaseline ? "the data differed before the change: " + comparison.text()
                    : "the data differs: " + comparison.text() + (kind == DataComparison.Kind.DIFFERS ? WILL_STOP : MAY_BE_MAJORITY));
        } else if (kind != DataComparison.Kind.SAME && impact == ChangeImpact.CODE) {
            fail("its data cannot be compared: " + comparison.text());
        } else if (isBaseline) {
            hasBaseline = kind == DataComparison.Kind.SAME;
            step = Step.APPLY;
        } else {
            pass(kind != DataComparison.Kind.SAME ? NOT_COMPARED : impact == ChangeImpact.CODE && !hadWrites ? NO_WRITES : "");
        }
    }

    private void pass(String reservation) {
        step = Step.HOLD;
        phase = Phase.PASSED;
        text = reservation;
        unanswered = 0;
        // A member that has changed nothing has nothing to observe.
        dueMillis = applied.isEmpty() ? Long.MAX_VALUE : dueMillis;
    }

    private void onReverted(Optional<String> failure, long nowMillis) {
        if (failure.isPresent() && phase != Phase.LOST) {
            stop("the change of a rollout cannot be taken back while the member runs: " + failure.get() + "; the next start is without it", nowMillis);
            return;
        }
        // After a restart, only an engine can be left. Another restart would not help, so the member serves with it, and the difference is reported.
        text = failure.map(reason -> "has restarted, and cannot go back: " + reason).orElse(text);
        applied = Set.of();
        step = unverified == ChangeImpact.NONE ? Step.ENDED : Step.RECHECK;
    }

    private void onRechecked(DataComparison comparison, long nowMillis) {
        switch (comparison.kind()) {
            case DIFFERS -> stop("this member's data is wrong after the change of a rollout: " + comparison.text() + "; replace the member", nowMillis);
            case UNKNOWN -> dueMillis = nowMillis + RECHECK_INTERVAL_MILLIS;
            case SAME, OTHER_DIFFERS, UNAVAILABLE -> {
                unverified = ChangeImpact.NONE;
                step = Step.ENDED;
            }
        }
    }

    private void stop(String message, long nowMillis) {
        step = Step.STOP;
        stopMessage = message;
        dueMillis = nowMillis + STOP_TIMEOUT_MILLIS;
    }
}
