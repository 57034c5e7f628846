package io.tenon.rollout.report;

import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.MemberReport;
import io.tenon.rollout.record.PeerView;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.record.Rollout.Pause;
import io.tenon.rollout.record.RolloutView;
import io.tenon.rollout.record.TrialReport;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A rollout as operators and their scripts see it. The names of the components are the fields of its JSON.
 *
 * @param started  in UTC
 * @param state    "running", "paused", "taking back", "accepted", "undone" or "failed"
 * @param undoes   the number of the rollout that this one reverses
 * @param trials   the last trial of each member, if it belongs to this rollout
 * @param pause    empty without {@code --pause}
 */
public record RolloutRow(long number, String command, String author, String started, String state, Optional<String> failure, Optional<Long> undoes,
                         long observeMillis, List<EditRow> edits, Optional<String> current, List<String> passed, List<String> skipped, List<TrialRow> trials,
                         Optional<PauseRow> pause) {

    /** @param after the first member that has changed; empty until the pause begins */
    public record PauseRow(Optional<String> after, Optional<String> continuedBy) {
    }

    /** @param member has this exception; empty for the choice of all members */
    public record EditRow(String subject, Optional<String> member, Optional<String> before, Optional<String> after) {
    }

    /** @param phase a {@link TrialReport.Phase} in lower case */
    public record TrialRow(String member, String phase, String text) {
    }

    public static RolloutRow of(Rollout rollout, RolloutView view) {
        ChangeRequest request = rollout.request();
        Rollout.Steps steps = rollout.steps();
        List<TrialRow> trials = view.members().stream().flatMap(member -> trial(member, rollout).stream()
                .map(trial -> new TrialRow(member.name(), trial.phase().name().toLowerCase(Locale.ROOT), trial.text()))).toList();
        return new RolloutRow(request.number(), request.command(), request.author(), Instant.ofEpochMilli(rollout.startedMillis()).toString(),
                state(rollout, view.record()), rollout.failure(), Optional.of(request.undoes()).filter(number -> number != 0), rollout.observeMillis(),
                edits(request), Optional.of(steps.current()).filter(id -> id != 0).map(view::name), steps.passed().stream().map(view::name).toList(),
                steps.skipped().stream().map(view::name).toList(), trials, pause(rollout, view));
    }

    private static Optional<PauseRow> pause(Rollout rollout, RolloutView view) {
        return Optional.of(new PauseRow(rollout.pause().map(Pause::member).map(view::name), rollout.pause().flatMap(Pause::continuedBy)))
                .filter(_ -> rollout.request().pauses());
    }

    /** Oldest first, with the running rollout at the end. */
    public static List<RolloutRow> history(RolloutView view) {
        return Stream.concat(view.record().history().stream(), view.record().running().stream()).map(rollout -> of(rollout, view)).toList();
    }

    public static List<EditRow> edits(ChangeRequest request) {
        return request.edits().stream().map(edit -> new EditRow(edit.subject().key(), ClusterOverview.exceptionOf(edit.member()), edit.before(), edit.after()))
                .toList();
    }

    public static Optional<TrialReport> trial(PeerView member, Rollout rollout) {
        return member.presentReport().flatMap(MemberReport::trial).filter(trial -> trial.rollout().equals(rollout.id()));
    }

    private static String state(Rollout rollout, ClusterRecord record) {
        if (record.running().filter(running -> running.id().equals(rollout.id())).isPresent()) {
            return rollout.failure().isPresent() ? "taking back" : rollout.pausedAfter().isPresent() ? "paused" : "running";
        }
        return rollout.failure().isPresent() ? "failed" : isUndone(rollout, record) ? "undone" : "accepted";
    }

    public static boolean isUndone(Rollout rollout, ClusterRecord record) {
        return record.history().stream().anyMatch(later -> later.failure().isEmpty() && later.request().undoes() == rollout.request().number());
    }
}
