package io.tenon.rollout.rules;

import io.tenon.rollout.record.ChangeImpact;
import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.record.ChoiceEdit;
import io.tenon.rollout.record.ChoiceOrigin;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.MemberReport;
import io.tenon.rollout.record.PeerView;
import io.tenon.rollout.record.PeerView.Presence;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.record.Rollout.Pause;
import io.tenon.rollout.record.Rollout.Steps;
import io.tenon.rollout.record.RolloutView;
import io.tenon.rollout.record.TrialReport;
import io.tenon.rollout.record.TrialReport.Phase;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/**
 * The leader's next version of a committed record. It depends only on that record and on the members' reports, so a new leader goes on where the last one has
 * ended. The first row that fits counts:
 *
 * <pre>
 * state          condition                                          next
 * no rollout     a request's plan can begin                         forward
 * forward        a trial has failed, or an operator cancels         back
 * forward        a member cannot keep a pause that is not over      back
 * forward        the member on trial has passed                     it counts as passed; the first with a change begins the pause
 * forward        the member on trial has restarted, or is silent    back
 * forward        a member has restarted after it had passed         it gets a second trial; after that one, back
 * forward        a member that has passed is silent                 it is skipped, or back if the change is risky
 * forward        an operator continues                              the pause ends
 * forward        a ready member that the quorum can spare is left   it is on trial; the leader only as the last one
 * forward        members are left, and the wait is over             those that are not ready are skipped; otherwise back
 * forward        no member is left                                  the choices are accepted
 * back           no member is going back                            a member that the quorum can spare goes back, or the rollout ends
 * </pre>
 *
 * During a pause, only the member that has begun it counts as left, and the choices are not accepted.
 */
final class RolloutLeader {
    /** For the member on trial, whose change may have ended or blocked it. */
    static final long ANSWER_TIMEOUT_MILLIS = 30_000;
    /** For any other member, which may be restarting. */
    static final long WAIT_TIMEOUT_MILLIS = 180_000;
    static final long TURN_TIMEOUT_MILLIS = 10_000;
    static final int MAX_HISTORY = 20;
    static final int MAX_HISTORY_CHARS = 256 << 10;

    private final RolloutView view;
    private final ClusterRecord record;
    private final long waitedMillis;
    private final LongUnaryOperator silentMillis;

    /**
     * @param view         in which a member counts as present only if it has the view's record. An older report says nothing about the present step
     * @param waitedMillis since that record was written
     * @param silentMillis for how long a member has not been present
     */
    RolloutLeader(RolloutView view, long waitedMillis, LongUnaryOperator silentMillis) {
        this.view = view;
        this.record = view.record();
        this.waitedMillis = waitedMillis;
        this.silentMillis = silentMillis;
    }

    /** @param wallMillis since the epoch */
    Optional<ClusterRecord> next(long wallMillis) {
        if (record.running().isEmpty()) {
            return requests(MemberReport.Intent.BEGIN).map(request -> RolloutPlan.of(request, view)).filter(RolloutPlan::canBegin).findFirst()
                    .map(plan -> record.with(begin(plan, wallMillis)));
        }
        Rollout rollout = record.running().get();
        if (rollout.failure().isPresent()) {
            return goBack(rollout);
        }
        return failure(rollout).map(reason -> fail(rollout, reason)).or(() -> judge(rollout)).or(() -> endPause(rollout)).map(record::with)
                .or(() -> goOn(rollout));
    }

    private Stream<ChangeRequest> requests(MemberReport.Intent intent) {
        return view.members().stream().flatMap(member -> member.presentReport().flatMap(MemberReport::request).stream())
                .filter(request -> request.intent() == intent).map(MemberReport.Request::change);
    }

    private Rollout begin(RolloutPlan plan, long wallMillis) {
        List<Long> skipped = plan.leftOut().stream().filter(member -> member.presence() != Presence.FOREIGN).map(PeerView::id).toList();
        ChangeRequest request = plan.request().withEdits(plan.request().edits().stream().map(edit -> withFormerEngine(edit, plan).from(origin(edit, plan)))
                .toList());
        return new Rollout(request, plan.impact(), plan.observeMillis(), wallMillis, new Steps(0, 0, List.of(), skipped, List.of()), Optional.empty(),
                Optional.empty());
    }

    private static ChoiceOrigin origin(ChoiceEdit edit, RolloutPlan plan) {
        Map<String, String> replaced = new TreeMap<>();
        plan.order().stream().filter(step -> edit.member().equals(ClusterChoices.ALL_MEMBERS) || edit.member().equals(step.member().name()))
                .forEach(step -> Optional.ofNullable(step.check().replaced().get(edit.subject())).ifPresent(flag -> replaced.put(step.member().name(), flag)));
        return edit.after().isEmpty() ? ChoiceOrigin.UNKNOWN : new ChoiceOrigin(plan.request().author() + " in rollout " + plan.request().number(),
                edit.origin().replaced().isEmpty() ? replaced : edit.origin().replaced());
    }

    /** A member keeps its engine when the choice is removed. So the undo of a first choice has to name the engine that most members had. */
    private static ChoiceEdit withFormerEngine(ChoiceEdit edit, RolloutPlan plan) {
        if (!edit.subject().equals(ChoiceSubject.ENGINE) || edit.before().isPresent() || edit.after().isEmpty()) {
            return edit;
        }
        List<String> engines = plan.order().stream().map(RolloutPlan.Step::member)
                .filter(member -> edit.member().equals(ClusterChoices.ALL_MEMBERS) || edit.member().equals(member.name()))
                .flatMap(member -> member.report().map(report -> report.status().values().get(ChoiceSubject.ENGINE)).stream()).toList();
        return new ChoiceEdit(edit.subject(), edit.member(), engines.stream().max(Comparator.comparingInt(engine -> Collections.frequency(engines, engine))),
                edit.after());
    }

    private Optional<TrialReport> trial(long member, Rollout rollout) {
        return view.member(member).flatMap(PeerView::presentReport).flatMap(MemberReport::trial).filter(trial -> trial.rollout().equals(rollout.id()));
    }

    private boolean isPresent(long member) {
        return view.member(member).flatMap(PeerView::presentReport).isPresent();
    }

    private Optional<String> failure(Rollout rollout) {
        return view.members().stream().flatMap(member -> trial(member.id(), rollout).filter(trial -> trial.phase() == Phase.FAILED)
                        .map(trial -> member.name() + ": " + trial.text()).stream()).findFirst()
                .or(() -> author(MemberReport.Intent.CANCEL, rollout).map(author -> "cancelled by " + author))
                .or(() -> RolloutPlan.refusalOfPause(rollout.request(), view).filter(_ -> rollout.pause().flatMap(Pause::continuedBy).isEmpty()));
    }

    private Optional<String> author(MemberReport.Intent intent, Rollout rollout) {
        return requests(intent).filter(request -> request.id().equals(rollout.id())).findFirst().map(ChangeRequest::author);
    }

    private Optional<Rollout> endPause(Rollout rollout) {
        return rollout.pausedAfter()
                .flatMap(member -> author(MemberReport.Intent.CONTINUE, rollout).map(author -> rollout.with(new Pause(member, Optional.of(author)))));
    }

    private Rollout pass(Rollout rollout) {
        long member = rollout.steps().current();
        Rollout passed = rollout.with(rollout.steps().passing());
        boolean beginsPause = rollout.request().pauses() && rollout.pause().isEmpty() && trial(member, rollout).orElseThrow().isApplied();
        return beginsPause ? passed.with(new Pause(member, Optional.empty())) : passed;
    }

    private static Rollout fail(Rollout rollout, String reason) {
        return rollout.failing(reason).with(rollout.steps().without(rollout.steps().current()));
    }

    /** Looks at the members that have the change. */
    private Optional<Rollout> judge(Rollout rollout) {
        Steps steps = rollout.steps();
        long current = steps.current();
        if (current != 0) {
            Optional<Phase> phase = trial(current, rollout).filter(trial -> trial.attempt() == steps.attempt()).map(TrialReport::phase);
            if (view.member(current).isEmpty()) {
                return Optional.of(fail(rollout, view.name(current) + " was removed during its trial"));
            } else if (phase.equals(Optional.of(Phase.LOST))) {
                return Optional.of(fail(rollout, view.name(current) + " has ended during its trial"));
            } else if (silentMillis.applyAsLong(current) >= ANSWER_TIMEOUT_MILLIS || (phase.isEmpty() && waitedMillis >= WAIT_TIMEOUT_MILLIS)) {
                return Optional.of(fail(rollout, view.name(current) + " has stopped answering during its trial"));
            }
            return phase.filter(Phase.PASSED::equals).map(_ -> pass(rollout));
        }
        return steps.passed().stream().flatMap(member -> judgePassed(rollout, member).stream()).findFirst();
    }

    private Optional<Rollout> judgePassed(Rollout rollout, long member) {
        Steps steps = rollout.steps();
        if (view.member(member).isEmpty()) {
            return Optional.of(rollout.with(steps.without(member)));
        } else if (isPresent(member) && trial(member, rollout).filter(trial -> trial.phase() == Phase.PASSED && trial.isInUse()).isEmpty()) {
            return Optional.of(steps.repeated().contains(member) ? fail(rollout, view.name(member) + " has ended twice with the change")
                    : rollout.with(steps.repeating(member)));
        } else if (silentMillis.applyAsLong(member) >= WAIT_TIMEOUT_MILLIS) {
            return Optional.of(rollout.impact().isRisky() ? fail(rollout, view.name(member) + " has stopped answering after its trial")
                    : rollout.with(steps.skipping(member)));
        }
        return Optional.empty();
    }

    private Optional<ClusterRecord> goOn(Rollout rollout) {
        Steps steps = rollout.steps();
        if (steps.current() != 0 || !steps.passed().stream().allMatch(this::isPresent)) {
            return Optional.empty();
        }
        List<PeerView> left = RolloutPlan.concerned(rollout.request(), view).stream()
                .filter(member -> member.presence() != Presence.FOREIGN && !steps.includes(member.id()) && !steps.skipped().contains(member.id()))
                .filter(member -> rollout.pausedAfter().filter(first -> first != member.id()).isEmpty()).toList();
        if (left.isEmpty() && rollout.pausedAfter().isPresent()) {
            return Optional.empty();
        } else if (left.isEmpty()) {
            // The skipped members will adopt the change without a trial, so another member must have had one.
            return Optional.of(steps.passed().isEmpty() && !steps.skipped().isEmpty() && rollout.impact() != ChangeImpact.NONE
                    ? record.with(fail(rollout, "no member was ready to try the change")) : end(rollout));
        }
        List<PeerView> candidates = left.size() == 1 ? left : left.stream().filter(member -> member.id() != view.leader()).toList();
        // The plan has promised an order, so a member keeps its turn while its report is only on the way.
        if (candidates.stream().takeWhile(member -> !isPresent(member.id())).anyMatch(member -> silentMillis.applyAsLong(member.id()) < TURN_TIMEOUT_MILLIS)) {
            return Optional.empty();
        }
        // A plain setting may be urgent, so the leader does not wait behind a follower that is down.
        Optional<PeerView> next = (rollout.impact().isRisky() || candidates.stream().anyMatch(member -> isPresent(member.id())) ? candidates : left).stream()
                .filter(member -> isPresent(member.id()) && Quorums.isReady(member))
                .filter(member -> !rollout.impact().isRisky() || Quorums.canSpare(view.members(), member)).findFirst();
        if (next.isPresent() || waitedMillis < WAIT_TIMEOUT_MILLIS) {
            return next.map(member -> record.with(rollout.with(steps.trying(member.id()))));
        }
        return Optional.of(record.with(giveUpWaiting(rollout, candidates)));
    }

    private Rollout giveUpWaiting(Rollout rollout, List<PeerView> candidates) {
        PeerView member = candidates.getFirst();
        boolean isUnready = !isPresent(member.id()) || !Quorums.isReady(member);
        // A member that has ended with the change may not be ready because of it.
        if (isUnready && !(rollout.impact().isRisky() && rollout.steps().repeated().contains(member.id()))) {
            return rollout.with(rollout.steps().skipping(member.id()));
        }
        return fail(rollout, isUnready ? member.name() + " " + RolloutPlan.obstacle(member)
                : "the quorum needs " + member.name() + ", because another voter is not ready");
    }

    /** One member at a time goes back, as it has gone forward. A member that does not answer goes back by itself. */
    private Optional<ClusterRecord> goBack(Rollout rollout) {
        Steps steps = rollout.steps();
        boolean isGoingBack = view.members().stream().filter(member -> !steps.includes(member.id()) && member.presence() != Presence.FOREIGN)
                .anyMatch(member -> isPresent(member.id()) ? trial(member.id(), rollout).filter(TrialReport::isInUse).isPresent()
                        : silentMillis.applyAsLong(member.id()) < RolloutMachine.CALL_TIMEOUT_MILLIS);
        boolean hasWaited = waitedMillis >= WAIT_TIMEOUT_MILLIS;
        if (isGoingBack && !hasWaited) {
            return Optional.empty();
        } else if (steps.passed().isEmpty()) {
            return Optional.of(end(rollout));
        }
        // The members that are left have passed their trials, so they can wait for the one that has failed.
        return steps.passed().reversed().stream().filter(member -> hasWaited || !rollout.impact().isRisky() || !isPresent(member)
                        || Quorums.canSpare(view.members(), view.member(member).orElseThrow()))
                .findFirst().map(member -> record.with(rollout.with(steps.without(member))));
    }

    private ClusterRecord end(Rollout rollout) {
        List<Rollout> history = new ArrayList<>(record.history());
        history.add(rollout);
        while (history.size() > MAX_HISTORY || (history.size() > 1 && history.stream().mapToLong(old -> old.request().sizeChars()).sum() > MAX_HISTORY_CHARS)) {
            history.removeFirst();
        }
        return new ClusterRecord(record.version(), rollout.failure().isPresent() ? record.accepted() : record.accepted().with(rollout.request().edits()),
                Optional.empty(), history);
    }
}
