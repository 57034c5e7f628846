package io.tenon.shell.command;

import io.tenon.api.history.KeyRecovery;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreRequest.Leaseless;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.history.RestoreResult;
import io.tenon.shell.text.AmountFormat;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** What {@code undelete} and {@code restore} have in common: their options, the progress and the answer. */
record RestoreRun(CommandArguments arguments, Mode mode, Leaseless leaseless) {
    static final String YES = "--yes";
    static final String WITHOUT_LEASE = "--without-lease";

    static RestoreRun of(CommandArguments arguments) {
        return new RestoreRun(arguments, arguments.flag(YES) ? Mode.WRITE : Mode.DRY_RUN,
                arguments.flag(WITHOUT_LEASE) ? Leaseless.RESTORE_WITHOUT_LEASE : Leaseless.LEAVE_OUT);
    }

    /** @param command what the operator typed, without these options */
    String run(KeyRecovery recovery, RestoreRequest.Source source, String command) throws InterruptedException {
        long startNanos = System.nanoTime();
        RestoreResult result = recovery.restore(new RestoreRequest(source, mode, leaseless), now -> arguments.progress(
                AmountFormat.count(now.total()) + " keys read, " + AmountFormat.count(now.restored()) + (mode == Mode.WRITE ? " restored" : " to restore")));
        Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
        if (arguments.wantsJson()) {
            return arguments.answer(report(result).fact("took", "tookMillis", Cell.number(took.toMillis())));
        }
        List<String> lines = new ArrayList<>();
        lines.add(result.restored() == 0 ? "there is nothing to restore" : keys(result.restored()) + ", " + AmountFormat.bytes(result.bytes())
                + (mode == Mode.WRITE ? ": restored in " + AmountFormat.seconds(took) : " will be restored"));
        lines.addAll(others(result));
        if (mode == Mode.DRY_RUN && result.restored() > 0) {
            lines.add("");
            lines.add("nothing was changed yet; run:  " + command + (leaseless == Leaseless.RESTORE_WITHOUT_LEASE ? " " + WITHOUT_LEASE : "") + " " + YES);
        }
        return String.join("\n", lines);
    }

    private List<String> others(RestoreResult result) {
        List<String> lines = new ArrayList<>();
        add(lines, result.withLease(), "of these with their lease");
        add(lines, result.same(), "not changed, because they exist with this value");
        add(lines, result.changed(), "not changed, because they exist with another value");
        add(lines, result.deletedAgain(), "left out, because they were written and deleted again since; 'deleted' lists the later deletion");
        add(lines, result.leaseEnded(), leaseless == Leaseless.LEAVE_OUT ? "left out, because their lease has ended; " + WITHOUT_LEASE + " restores them, too"
                : "of these without their lease, which has ended");
        add(lines, result.gone(), "have no value on this member any more; try the same on another one");
        add(lines, result.tooLarge(), "left out, because they do not fit into a transaction; a larger --max-request-bytes helps");
        result.warnings().forEach(warning -> lines.add("warning: " + warning));
        return lines;
    }

    private static void add(List<String> lines, long count, String text) {
        if (count > 0) {
            lines.add("  " + AmountFormat.count(count) + " " + text);
        }
    }

    private static String keys(long count) {
        return AmountFormat.count(count) + (count == 1 ? " key" : " keys");
    }

    private Report report(RestoreResult result) {
        return new Report().fact("mode", Cell.of(mode)).fact("restored", Cell.count(result.restored()))
                .fact("bytes", Cell.bytes(result.bytes())).fact("with lease", Cell.count(result.withLease())).fact("same", Cell.count(result.same()))
                .fact("changed", Cell.count(result.changed())).fact("lease ended", Cell.count(result.leaseEnded())).fact("gone", Cell.count(result.gone()))
                .fact("too large", Cell.count(result.tooLarge())).fact("deleted again", Cell.count(result.deletedAgain()))
                .fact("warnings", Cell.list(result.warnings()));
    }
}
