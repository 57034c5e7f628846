package io.tenon.backup.scenario;

import io.tenon.api.backup.BackupStatus;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.Timeline;
import io.tenon.backup.rules.Action;
import io.tenon.backup.rules.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The words of the scenarios. */
final class Transcript {

    private Transcript() {
    }

    /** Empty for routine: listings, uploads of changes, and the ages. */
    static Optional<String> event(Action action, Outcome outcome) {
        if (outcome instanceof Outcome.Failed failed) {
            return Optional.of(action.getClass().getSimpleName() + " fails: " + shorten(failed.reason()));
        }
        return Optional.of(switch (action) {
            case Action.Begin begin when outcome instanceof Outcome.Joined -> "begins timeline " + text(begin.timeline());
            case Action.Continue chosen -> "continues timeline " + text(chosen.timeline()) + " at " + chosen.head().index();
            case Action.Withdraw withdraw -> "withdraws " + texts(withdraw.files()) + " from timeline " + text(withdraw.timeline());
            case Action.MakeRoom _ -> "makes room: " + outcome;
            case Action.CheckBase check -> "reads " + text(check.base()) + (((Outcome.BaseChecked) outcome).isIntact() ? "" : ", which is damaged");
            case Action.Remove remove -> "removes " + texts(remove.bases()) + " and the changes before " + text(remove.kept());
            case Action.SaveBase _ -> "saves " + text(((Outcome.BaseSaved) outcome).base());
            case Action.Verify verify -> "verifies " + (verify.scope() instanceof Action.Scope.ChangesAfter after ? "the changes after " + after.index() : "all")
                    + ((Outcome.Verified) outcome).result().failure().map(_ -> ", and finds a fault").orElse("");
            case Action.Upload _ when outcome instanceof Outcome.Uploaded(BackupFile file) && file.kind() != BackupFile.Kind.CHANGES -> "uploads " + text(file);
            default -> "";
        }).filter(text -> !text.isEmpty());
    }

    /** Empty for routine that is no request to the target. */
    static Optional<String> detail(Action action, Outcome outcome) {
        return event(action, outcome).or(() -> Optional.of(switch (outcome) {
            case Outcome.Uploaded(BackupFile file) -> "uploads " + text(file);
            case Outcome.Looked _ -> "lists the newest changes";
            case Outcome.Surveyed _ -> "lists the timeline";
            default -> "";
        }).filter(text -> !text.isEmpty()));
    }

    static String text(BackupFile file) {
        return file.kind().name().toLowerCase(Locale.ROOT) + " " + (file.fromIndex() == file.index() ? "" : file.fromIndex() + "..") + file.index();
    }

    private static String texts(List<BackupFile> files) {
        return files.stream().map(Transcript::text).collect(Collectors.joining(", ", "[", "]"));
    }

    static String text(Timeline.Name name) {
        return shorten(name.toString());
    }

    /** Leaves out the ids of clusters and keys, times, and the details in the names of files. */
    static String shorten(String text) {
        return text.replaceAll("changes/\\d+/\\d+/0*(\\d+)-\\S+", "changes/$1").replaceAll("bases/0*(\\d+)-\\S+", "bases/$1")
                .replaceAll("0{15}(\\d-\\d+)", "$1").replaceAll("-key\\p{XDigit}{8}", "-key").replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+(Z|[+-]\\d\\d:\\d\\d)", "TIME");
    }

    static List<String> status(BackupStatus.Continuous status) {
        List<String> lines = new ArrayList<>();
        lines.add("timeline " + shorten(status.timeline().orElse("none")) + ", recoverable " + status.ranges().stream().map(range -> range.first().revision()
                + (range.first().equals(range.last()) ? "" : ".." + range.last().revision())).toList() + (status.lag().isZero() ? "" : ", lags"));
        status.gaps().forEach(gap -> lines.add("gap after " + gap.after().revision() + gap.until().map(until -> " until " + until.revision()).orElse("") + ": "
                + shorten(gap.reason())));
        status.problems().forEach(problem -> lines.add("PROBLEM " + shorten(problem)));
        return lines;
    }
}
