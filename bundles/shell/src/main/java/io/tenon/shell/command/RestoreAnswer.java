package io.tenon.shell.command;

import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.RestoreOrigin;
import io.tenon.api.history.RestoreRequest.Leaseless;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.history.RestoreResult;
import io.tenon.api.history.UndoResult;
import io.tenon.commands.RestoreListing;
import io.tenon.shell.text.AmountFormat;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import io.tenon.shell.text.Table.Column;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The answer of {@code undo}, {@code undelete} and {@code restore}. */
record RestoreAnswer(Kind request, RestoreResult result, RestoreListing listing, Times times, Optional<RestoreOrigin> origin, RestoreFindings findings) {

    /** @param undo present for the command {@code undo} */
    record Kind(Mode mode, Leaseless leaseless, Optional<UndoResult> undo) {

        List<String> unknown() {
            return undo.map(UndoResult::unknown).orElse(List.of());
        }
    }

    /** @param watched how long the written objects were watched afterwards */
    record Times(Duration took, Optional<Duration> watched) {
    }

    /** A page of the list, and the number of keys before it. */
    record Page(long number, long offset) {
    }

    private boolean isWritten() {
        return request.mode() == Mode.WRITE;
    }

    /**
     * @param page    empty if the operator has not asked for the list
     * @param command repeats this restore
     */
    String text(Optional<Page> page, String command) {
        Report summary = new Report().remark(headline());
        if (!listing.kinds().isEmpty()) {
            summary.remark("  " + listing.kinds().entrySet().stream().map(kind -> amount(kind.getValue(), kind.getKey())).collect(Collectors.joining(", ")));
        }
        findings.risks().forEach(risk -> summary.remark("CHECK: " + risk));
        others().forEach(summary::remark);
        listing.notes().forEach(summary::remark);
        Report lists = new Report();
        if (page.isPresent() || !isWritten()) {
            // A preview has the conflicts in a table of their own, so that none is missed.
            lists.table("items", table(listing.page().stream().filter(item -> page.isPresent() || item.outcome() != Outcome.CONFLICT).toList()), "");
            more(page).ifPresent(lists::remark);
        }
        Report end = new Report().table("problems", table(page.isPresent() && !isWritten() ? List.of() : listing.problems()), "");
        request.unknown().forEach(sentence -> end.remark("INCOMPLETE: " + sentence));
        // A relative time would mean a later span by now.
        boolean isWrittenSpan = isWritten() && request.undo.flatMap(UndoResult::revisions).isPresent();
        if (isWrittenSpan && listing.problems().stream().anyMatch(problem -> problem.detail() == RestoreItem.Detail.NEEDS_LONGER_SPAN)) {
            end.remark("a change after the span needs a longer one, which takes all later changes too; this is its preview:  "
                    + command.replaceFirst("(\\d+)-\\d+", "$1-now").replace(" --delete-created", ""));
        } else if (isWrittenSpan && !(listing.problems().isEmpty() && request.unknown().isEmpty())) {
            end.remark("after you have removed the causes, this repeats the same span:  " + command + " " + RestoreRun.YES);
        }
        lastLine(command).ifPresent(end::remark);
        if (findings.differences() > 0) {
            end.remark("NOT as at the start of the span" + (leftOut() > 0 ? ", besides those left out: " : ": ")
                    + amount(findings.differences(), findings.hasPlainDifference() ? "key" : "object"));
        }
        return Stream.of(summary, findings.diffReport(), lists, end).map(Report::text).filter(part -> !part.isEmpty()).collect(Collectors.joining("\n\n"));
    }

    private String headline() {
        if (result.restored() == 0) {
            return leftOut() + result.gone() + findings.differences() == 0 && request.unknown().isEmpty()
                    ? "there is nothing to restore" : "nothing can be restored";
        }
        return restored() + ", " + AmountFormat.bytes(result.bytes())
                + (isWritten() ? ": " + done() + " in " + AmountFormat.seconds(times.took) : " will be " + done());
    }

    private String done() {
        return findings.deletions() == 0 ? "restored" : findings.deletions() == result.restored() ? "deleted" : "restored or deleted";
    }

    /** The conflicts that were not written. */
    private long leftOut() {
        return listing.count(Outcome.CONFLICT) - changedAgain() - findings.differences();
    }

    /** The listing counts all conflicts after the beginning of the watch. */
    private long changedAgain() {
        return listing.changedAgain() - (times.watched.isPresent() ? findings.differences() : 0);
    }

    private String restored() {
        return amount(result.restored(), listing.kinds().values().stream().mapToLong(Long::longValue).sum() == result.restored() ? "object" : "key");
    }

    private static String amount(long count, String noun) {
        boolean isPlural = noun.endsWith("s") && !noun.endsWith("ss");
        String plural = noun.matches(".*[^aeiou]y") ? noun.substring(0, noun.length() - 1) + "ies" : noun + (noun.endsWith("ss") ? "es" : "s");
        return AmountFormat.count(count) + " " + (count == 1 || isPlural ? noun : plural);
    }

    private Optional<String> more(Optional<Page> page) {
        long end = page.map(Page::offset).orElse(0L) + listing.page().size();
        if (page.isEmpty()) {
            return end < listing.matching() ? Optional.of("and " + AmountFormat.count(listing.matching() - end) + " more; " + RestoreRun.LIST
                    + " shows every key")
                    : Optional.empty();
        }
        if (listing.page().isEmpty()) {
            return Optional.of("this page is empty; the list has " + amount(listing.matching(), "key"));
        }
        return Optional.of(AmountFormat.count(page.get().offset + 1) + " to " + AmountFormat.count(end) + " of " + AmountFormat.count(listing.matching())
                + (end < listing.matching() && !isWritten() ? "; " + RestoreRun.PAGE + " " + (page.get().number + 1) + " shows the next ones" : ""));
    }

    private Optional<String> lastLine(String command) {
        if (!isWritten()) {
            return result.restored() == 0 ? Optional.empty() : Optional.of("nothing was changed yet; run:  " + command
                    + inexactRevision().map(revision -> " " + RestoreRun.INEXACT + " " + revision).orElse("") + " " + RestoreRun.YES);
        }
        long lacking = leftOut() + result.gone();
        String written = restored() + " " + done() + (lacking == 0 ? "" : ", but NOT " + AmountFormat.count(lacking) + (lacking == 1 ? " other" : " others"));
        return times.watched.map(watched -> written + "; " + watched.toSeconds() + " s later " + afterWatch())
                .or(() -> Optional.of(written).filter(_ -> lacking > 0 && result.restored() > 0));
    }

    private String afterWatch() {
        long deleted = listing.count(Outcome.DELETED_AGAIN);
        long changed = changedAgain();
        List<String> parts = new ArrayList<>();
        if (deleted > 0) {
            parts.add("Kubernetes has deleted " + AmountFormat.count(deleted) + " of them again");
        }
        if (changed > 0) {
            parts.add(AmountFormat.count(changed) + " of them " + (changed == 1 ? "was" : "were") + " changed again");
        }
        if (parts.isEmpty()) {
            return leftOut() + result.gone() + findings.deletions() == 0 ? "all of them are still there" : "the restored ones are still there";
        }
        return String.join(", and ", parts);
    }

    private Optional<Long> inexactRevision() {
        return origin.flatMap(found -> found.inexactRevision().stream().boxed().findFirst());
    }

    private static Table table(List<RestoreItem> items) {
        boolean hasKinds = items.stream().anyMatch(item -> !item.kind().isEmpty());
        boolean hasReasons = items.stream().anyMatch(item -> !item.reason().isEmpty());
        Table table = new Table(Column.of("outcome"), hasKinds ? Column.of("kind") : Column.forPrograms("kind"), Column.of("key"),
                hasReasons ? Column.of("reason") : Column.forPrograms("reason"));
        items.forEach(item -> table.row(item.isDeletion() ? Cell.of(item.outcome()).reads("delete") : Cell.of(item.outcome()),
                Cell.of(item.kind()), Cell.typedKey(item.key()), Cell.of(item.reason())));
        return table;
    }

    private List<String> others() {
        List<String> lines = new ArrayList<>();
        add(lines, listing.count(Outcome.OVERWRITE) - findings.deletions(), "of these replace another value");
        add(lines, findings.deletions(), "of these are deleted");
        add(lines, result.withLease(), "of these with their lease");
        add(lines, leftOut(), "left out because of a conflict");
        add(lines, result.same(), "not changed, because they exist with this value");
        add(lines, result.changed(), request.undo.isPresent() ? "left as they are on purpose; --show skip says why"
                : "not changed, because they exist with another value");
        add(lines, result.deletedAgain(), "left out, because they were written and deleted again since; 'deleted' lists the later deletion");
        add(lines, result.leaseEnded(), request.leaseless() == Leaseless.LEAVE_OUT
                ? "left out, because their lease has ended; " + RestoreRun.WITHOUT_LEASE + " restores them, too"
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

    String json() {
        Table kinds = Table.of("kind", "count");
        listing.kinds().forEach((kind, count) -> kinds.row(Cell.of(kind), Cell.count(count)));
        Report report = new Report();
        request.undo.ifPresent(undo -> report.fact("unknown", Cell.list(undo.unknown()))
                .fact("first revision", undo.revisions().map(span -> Cell.number(span.first())).orElseGet(Cell::none))
                .fact("last revision", undo.revisions().map(span -> Cell.number(span.last())).orElseGet(Cell::none)));
        return report.fact("mode", Cell.of(request.mode())).fact("restored", Cell.count(result.restored()))
                .fact("bytes", Cell.bytes(result.bytes())).fact("with lease", Cell.count(result.withLease())).fact("same", Cell.count(result.same()))
                .fact("changed", Cell.count(result.changed())).fact("lease ended", Cell.count(result.leaseEnded())).fact("gone", Cell.count(result.gone()))
                .fact("too large", Cell.count(result.tooLarge())).fact("deleted again", Cell.count(result.deletedAgain()))
                .fact("warnings", Cell.list(result.warnings())).fact("took", "tookMillis", Cell.number(times.took.toMillis()))
                .fact("overwritten", Cell.count(listing.count(Outcome.OVERWRITE))).fact("conflicts", Cell.count(listing.count(Outcome.CONFLICT)))
                .fact("changed again", Cell.count(changedAgain())).fact("differences", Cell.count(findings.differences()))
                .fact("risks", Cell.list(findings.risks())).table("diffs", findings.diffTable(), "")
                .fact("watched seconds", Cell.number(times.watched.map(Duration::toSeconds).orElse(0L))).fact("notes", Cell.list(listing.notes()))
                .fact("source", origin.map(found -> Cell.of(found.kind())).orElseGet(Cell::none))
                .fact("inexact revision", inexactRevision().map(Cell::number).orElseGet(Cell::none))
                .table("kinds", kinds, "").fact("listed", Cell.count(listing.matching())).table("items", table(listing.page()), "")
                .table("problems", table(listing.problems()), "").json();
    }
}
