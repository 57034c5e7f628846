package io.tenon.rollout.command;

import io.tenon.rollout.record.ChoiceEdit;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.report.RolloutRow;
import java.util.List;
import java.util.Optional;

/** Finds the rollout that {@code rollout undo} reverses. Its methods throw {@link IllegalStateException} with the reason why there is none. */
final class UndoTarget {
    private static final String RESET = "; 'rollout reset' removes a choice";

    private UndoTarget() {
    }

    /** @param number empty for the newest rollout that is still in effect */
    static Rollout find(ClusterRecord record, Optional<Long> number) {
        List<Rollout> inEffect = record.history().reversed().stream().filter(rollout -> refusal(rollout, record).isEmpty()).toList();
        Rollout target = number.map(wanted -> named(record, wanted)).or(() -> inEffect.stream().findFirst())
                .orElseThrow(() -> new IllegalStateException("the history has no rollout to undo" + RESET));
        long found = target.request().number();
        if (target.request().edits().isEmpty()) {
            throw new IllegalStateException("the history no longer has the changes of rollout " + found + RESET);
        }
        for (Rollout later : inEffect.subList(0, inEffect.indexOf(target))) {
            changes(later).stream().filter(edit -> changes(target).stream().anyMatch(own -> isSameChoice(own, edit))).findFirst().ifPresent(edit -> {
                throw new IllegalStateException("rollout " + later.request().number() + " has changed " + edit.subject() + " after rollout " + found
                        + "; undo that one first, or roll out the value that you want");
            });
        }
        return target;
    }

    /** The edits of a rollout that have given a choice another value, or have let it override a changed flag. */
    static List<ChoiceEdit> changes(Rollout rollout) {
        return rollout.request().edits().stream().filter(ChoiceEdit::hasEffect).toList();
    }

    private static boolean isSameChoice(ChoiceEdit one, ChoiceEdit other) {
        return one.subject().equals(other.subject()) && one.member().equals(other.member());
    }

    private static Rollout named(ClusterRecord record, long number) {
        Rollout rollout = record.history().stream().filter(ended -> ended.request().number() == number).findFirst()
                .orElseThrow(() -> new IllegalStateException("the history has no rollout " + number + "; 'rollout history' lists the last ones"));
        refusal(rollout, record).ifPresent(reason -> {
            throw new IllegalStateException(RolloutAnswers.row("rollout " + number + " " + reason));
        });
        return rollout;
    }

    /** The rest of a sentence that begins with the rollout's number. */
    private static Optional<String> refusal(Rollout rollout, ClusterRecord record) {
        if (rollout.failure().isPresent()) {
            return Optional.of("has failed, and has left nothing to undo: " + rollout.failure().get());
        } else if (rollout.request().undoes() != 0) {
            return Optional.of("is the undo of rollout " + rollout.request().undoes() + "; repeat the command of that one instead");
        }
        return Optional.of("is already undone").filter(_ -> RolloutRow.isUndone(rollout, record));
    }
}
