package io.tenon.rollout.command;

import io.tenon.rollout.Rollouts;
import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.record.ChoiceEdit;
import io.tenon.rollout.record.MemberReport;
import io.tenon.rollout.record.MemberReport.Status;
import io.tenon.rollout.record.PeerView;
import io.tenon.rollout.record.PeerView.Presence;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.record.RolloutView;
import io.tenon.rollout.record.TrialReport;
import io.tenon.rollout.report.RolloutRow;
import io.tenon.rollout.report.RolloutRow.TrialRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows the progress of one rollout, and decides by the members' own reports whether each of them has the result. Used by one thread. */
final class RolloutFollower {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final Rollouts rollouts;
    private final Consumer<String> progress;
    private final Duration timeout;
    private final BooleanSupplier isStopped;
    /** Each event is shown once. */
    private final Set<List<Object>> shown = new HashSet<>();
    /** A member reports only its last trial, and may drop it when the rollout ends. */
    private final Map<String, TrialRow> trials = new TreeMap<>();

    /**
     * The end or the pause of a rollout. The names of the components are the fields of its JSON.
     *
     * @param outcome  {@code done}, {@code incomplete} if a member lacks the accepted change, {@code paused}, {@code taken back}, or {@code unknown}
     * @param problems one sentence for each member that lacks the result, or for the reason why the outcome is unknown
     * @param warnings the limits of the result, and the problems that this member has afterwards. They do not make the command fail
     */
    record RolloutOutcome(long number, String outcome, Optional<String> failure, List<String> problems, List<String> leftAlone, List<TrialRow> trials,
                          List<String> warnings) {
        static final String DONE = "done";
        static final String INCOMPLETE = "incomplete";
        static final String PAUSED = "paused";
        static final String TAKEN_BACK = "taken back";
        static final String UNKNOWN = "unknown";

        /** True if the members have all that the rollout's author has asked for. */
        boolean isSuccess() {
            return (outcome.equals(DONE) || outcome.equals(PAUSED)) && problems.isEmpty();
        }

        String text() {
            List<String> lines = new ArrayList<>();
            lines.add("Rollout " + number + switch (outcome) {
                case DONE -> " is done.";
                case INCOMPLETE -> " is accepted, but not every member has it:";
                case PAUSED -> " is paused. " + RolloutAnswers.AFTER_PAUSE;
                case TAKEN_BACK -> " was taken back: " + failure.orElseThrow();
                default -> " cannot be followed any longer. It may go on; 'rollout wait' and 'rollout history' tell more:";
            });
            problems.forEach(problem -> lines.add("  " + problem));
            leftAlone.forEach(member -> lines.add("Left alone: " + member));
            warnings.forEach(warning -> lines.add(RolloutAnswers.WARNING + warning));
            return lines.stream().map(RolloutAnswers::row).collect(Collectors.joining("\n"));
        }
    }

    /**
     * @param timeout   how long to wait without a leader, and for members to confirm the end. The leader limits the time of the trials
     * @param isStopped true when {@code rollouts} no longer learns anything
     */
    RolloutFollower(Rollouts rollouts, Consumer<String> progress, Duration timeout, BooleanSupplier isStopped) {
        this.rollouts = rollouts;
        this.progress = progress;
        this.timeout = timeout;
        this.isStopped = isStopped;
    }

    /** Blocks until the rollout of this request is paused, or has ended and its members have kept the change or taken it back. */
    RolloutOutcome follow(ChangeRequest request) throws InterruptedException {
        long ledNanos = System.nanoTime();
        while (!isStopped.getAsBoolean()) {
            RolloutView view = rollouts.view();
            Optional<Rollout> ended = view.record().ended(request.id());
            if (ended.isPresent()) {
                return settle(ended.get(), view);
            }
            Optional<Rollout> running = view.record().running().filter(rollout -> rollout.id().equals(request.id()));
            running.ifPresent(rollout -> show(rollout, view));
            if (running.flatMap(Rollout::pausedAfter).isPresent()) {
                return paused(running.get(), view);
            }
            Optional<PeerView> leader = view.member(view.leader());
            if (running.isPresent() && leader.flatMap(PeerView::presentReport).filter(MemberReport::isCommitted).isPresent()) {
                ledNanos = System.nanoTime();
            } else if (hasPassed(ledNanos)) {
                return unknown(request, leader.map(known -> running.isEmpty() ? "the cluster's record does not have it" : "the leader " + known.name() + " "
                        + (known.presence() == Presence.PRESENT ? "reaches too few members" : known.reason() + "; 'etcdctl move-leader' lets the rollout end"))
                        .orElse("this member knows no leader"));
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return unknown(request, "the bundle rollout has stopped on this member");
    }

    private boolean hasPassed(long sinceNanos) {
        return System.nanoTime() - sinceNanos >= timeout.toNanos();
    }

    private RolloutOutcome paused(Rollout rollout, RolloutView view) {
        long first = rollout.pausedAfter().orElseThrow();
        boolean hasChange = rollout.steps().passed().contains(first) && view.member(first).flatMap(PeerView::presentReport).isPresent();
        if (hasChange) {
            progress.accept(RolloutAnswers.row(view.name(first) + " has the change, and is observed during the pause."));
        }
        List<String> problems = hasChange ? List.of() : List.of(view.name(first) + " has restarted, left or stopped answering since its trial");
        return new RolloutOutcome(rollout.request().number(), RolloutOutcome.PAUSED, Optional.empty(), problems, List.of(), List.copyOf(trials.values()),
                remainingProblems(view).toList());
    }

    private RolloutOutcome unknown(ChangeRequest request, String reason) {
        return new RolloutOutcome(request.number(), RolloutOutcome.UNKNOWN, Optional.empty(), List.of(reason), List.of(), List.copyOf(trials.values()),
                List.of());
    }

    private void show(Rollout rollout, RolloutView view) {
        List<PeerView> byAttempt = view.members().stream().filter(member -> RolloutRow.trial(member, rollout).isPresent())
                .sorted(Comparator.comparingInt(member -> RolloutRow.trial(member, rollout).orElseThrow().attempt())).toList();
        for (PeerView member : byAttempt) {
            TrialReport trial = RolloutRow.trial(member, rollout).orElseThrow();
            var row = new TrialRow(member.name(), trial.phase().name().toLowerCase(Locale.ROOT), trial.text());
            trials.put(member.name(), row);
            showOnce(List.of(member.id(), trial.attempt(), trial.phase()), RolloutAnswers.trialLine(row));
        }
        rollout.steps().skipped().forEach(id -> showOnce(List.of(id), view.name(id) + ": skipped"));
        if (view.record().running().filter(rollout::equals).isPresent()) {
            concerned(rollout, view).filter(member -> member.presence() == Presence.ABSENT && !rollout.steps().skipped().contains(member.id()))
                    .forEach(member -> showOnce(List.of(member.id(), Presence.ABSENT), member.name() + ": " + member.reason() + "; "
                            + (rollout.steps().current() == member.id() ? "its trial fails after 30 s" : "the rollout waits up to three minutes for it")));
            rollout.failure().ifPresent(failure -> showOnce(List.of(), "Taking the change back: " + failure));
        }
    }

    private void showOnce(List<Object> event, String line) {
        if (shown.add(event)) {
            progress.accept(RolloutAnswers.row(line));
        }
    }

    private RolloutOutcome settle(Rollout rollout, RolloutView first) throws InterruptedException {
        long endedNanos = System.nanoTime();
        RolloutView view = first;
        show(rollout, view);
        while (concerned(rollout, view).anyMatch(member -> isAwaited(member, rollout)) && !hasPassed(endedNanos) && !isStopped.getAsBoolean()) {
            Thread.sleep(POLL_INTERVAL);
            view = rollouts.refresh();
            show(rollout, view);
        }
        List<String> problems = concerned(rollout, view).filter(member -> member.presence() != Presence.FOREIGN)
                .flatMap(member -> problems(member, rollout).map(problem -> member.name() + " " + problem)).toList();
        List<String> leftAlone = concerned(rollout, view).filter(member -> member.presence() == Presence.FOREIGN).map(PeerView::name).toList();
        String outcome = rollout.failure().isPresent() ? RolloutOutcome.TAKEN_BACK : problems.isEmpty() ? RolloutOutcome.DONE : RolloutOutcome.INCOMPLETE;
        Optional<String> unprotected = RolloutAnswers.unprotected(rollout.request(), concerned(rollout, view).toList()).filter(_ -> rollout.failure().isEmpty());
        return new RolloutOutcome(rollout.request().number(), outcome, rollout.failure(), problems, leftAlone, List.copyOf(trials.values()),
                Stream.concat(unprotected.stream(), remainingProblems(view)).toList());
    }

    /** A change may be only half of a remedy, such as a higher quota while the alarm stays. */
    private Stream<String> remainingProblems(RolloutView view) {
        return rollouts.problems().stream().map(problem -> view.name(view.self()) + " has a problem: " + problem.text());
    }

    private static Stream<PeerView> concerned(Rollout rollout, RolloutView view) {
        return view.members().stream().filter(member -> !view.record().accepted().changeOf(member.name(), rollout.request().edits()).isEmpty());
    }

    private static boolean isAwaited(PeerView member, Rollout rollout) {
        if (rollout.failure().isPresent()) {
            return RolloutRow.trial(member, rollout).filter(TrialReport::isInUse).isPresent();
        }
        return member.presence() != Presence.FOREIGN && !rollout.steps().skipped().contains(member.id())
                && member.presentReport().filter(report -> report.status().nextNumber() > rollout.request().number()).isEmpty();
    }

    /** Each is the rest of a sentence that begins with the member's name. */
    private static Stream<String> problems(PeerView member, Rollout rollout) {
        Optional<Status> status = member.presentReport().map(MemberReport::status);
        if (rollout.failure().isPresent()) {
            return isAwaited(member, rollout) ? Stream.of("has not taken the change back yet") : status.isEmpty()
                    ? Stream.of(member.reason() + "; a member goes back by itself, at the latest when it restarts")
                    : status.flatMap(Status::obstacle).map(obstacle -> "is not ready: " + obstacle).stream();
        } else if (rollout.steps().skipped().contains(member.id())) {
            return Stream.of("was skipped, and adopts the change when it can");
        } else if (isAwaited(member, rollout)) {
            return Stream.of(status.isEmpty() ? member.reason() : "has not confirmed that it keeps the change");
        }
        return rollout.request().edits().stream().map(ChoiceEdit::subject).distinct().filter(status.orElseThrow().problems()::containsKey)
                .map(subject -> "has not adopted " + subject + ": " + status.orElseThrow().problems().get(subject));
    }
}
