package io.tenon.shell.command;

import io.tenon.api.history.RestoreCounts;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.RestoreOrigin;
import io.tenon.api.history.RestoreRequest.Leaseless;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.history.RestoreResult;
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

    record Kind(Mode mode, Leaseless leaseless) {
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
        Report end = new Report().table("problems", table(page.isPresent() && !isWritten() ? List.of() : result.differences()), "");
        result.unknown().forEach(sentence -> end.remark("INCOMPLETE: " + sentence));
        // A relative time would mean a later span by now.
        boolean isWrittenSpan = isWritten() && result.revisions().isPresent();
        if (isWrittenSpan && result.differences().stream().anyMatch(problem -> problem.detail() == RestoreItem.Detail.NEEDS_LONGER_SPAN)) {
            end.remark("a change after the span needs a longer one, which takes all later changes too; this is its preview:  "
                    + command.replaceFirst("(\\d+)-\\d+", "$1-now").replace(" --delete-created", ""));
        } else if (isWrittenSpan && !result.isComplete()) {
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
        if (result.counts().restored() == 0) {
            return result.isComplete() ? "there is nothing to restore" : "nothing can be restored";
        }
        return restored() + ", " + AmountFormat.bytes(result.counts().bytes())
                + (isWritten() ? ": " + done() + " in " + AmountFormat.seconds(times.took) : " will be " + done());
    }

    private String done() {
        return findings.deletions() == 0 ? "restored" : findings.deletions() == result.counts().restored() ? "deleted" : "restored or deleted";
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
        long count = result.counts().restored();
        return amount(count, listing.kinds().values().stream().mapToLong(Long::longValue).sum() == count ? "object" : "key");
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
            return result.counts().restored() == 0 ? Optional.empty() : Optional.of("nothing was changed yet; run:  " + command
                    + inexactRevision().map(revision -> " " + RestoreRun.INEXACT + " " + revision).orElse("") + " " + RestoreRun.YES);
        }
        long lacking = leftOut() + result.counts().gone();
        String written = restored() + " " + done() + (lacking == 0 ? "" : ", but NOT " + AmountFormat.count(lacking) + (lacking == 1 ? " other" : " others"));
        return times.watched.map(watched -> written + "; " + watched.toSeconds() + " s later " + afterWatch())
                .or(() -> Optional.of(written).filter(_ -> lacking > 0 && result.counts().restored() > 0));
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
            return leftOut() + result.counts().gone() + findings.deletions() == 0 ? "all of them are still there" : "the restored ones are still there";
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
        add(lines, result.counts().withLease(), "of these with their lease");
        add(lines, leftOut(), "left out because of a conflict");
        add(lines, result.counts().same(), "not changed, because they exist with this value");
        add(lines, result.counts().changed() - findings.otherValues(), "left as they are on purpose; --show skip says why");
        if (request.leaseless() == Leaseless.RESTORE_WITHOUT_LEASE) {
            add(lines, result.counts().leaseEnded(), "restored without their lease, which has ended");
        }
        result.counts().warnings().forEach(warning -> lines.add("warning: " + warning));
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
        RestoreCounts counts = result.counts();
        return new Report().fact("complete", result.isComplete() ? Cell.yes() : Cell.no()).fact("unknown", Cell.list(result.unknown()))
                .fact("first revision", result.revisions().map(span -> Cell.number(span.first())).orElseGet(Cell::none))
                .fact("last revision", result.revisions().map(span -> Cell.number(span.last())).orElseGet(Cell::none))
                .fact("mode", Cell.of(request.mode())).fact("restored", Cell.count(counts.restored()))
                .fact("bytes", Cell.bytes(counts.bytes())).fact("with lease", Cell.count(counts.withLease())).fact("same", Cell.count(counts.same()))
                .fact("changed", Cell.count(counts.changed())).fact("lease ended", Cell.count(counts.leaseEnded())).fact("gone", Cell.count(counts.gone()))
                .fact("too large", Cell.count(counts.tooLarge())).fact("deleted again", Cell.count(counts.deletedAgain()))
                .fact("warnings", Cell.list(counts.warnings())).fact("took", "tookMillis", Cell.number(times.took.toMillis()))
                .fact("overwritten", Cell.count(listing.count(Outcome.OVERWRITE))).fact("conflicts", Cell.count(listing.count(Outcome.CONFLICT)))
                .fact("changed again", Cell.count(changedAgain())).fact("differences", Cell.count(findings.differences()))
                .fact("risks", Cell.list(findings.risks())).table("diffs", findings.diffTable(), "")
                .fact("watched seconds", Cell.number(times.watched.map(Duration::toSeconds).orElse(0L))).fact("notes", Cell.list(listing.notes()))
                .fact("source", origin.map(found -> Cell.of(found.kind())).orElseGet(Cell::none))
                .fact("inexact revision", inexactRevision().map(Cell::number).orElseGet(Cell::none))
                .table("kinds", kinds, "").fact("listed", Cell.count(listing.matching())).table("items", table(listing.page()), "")
                .table("problems", table(result.differences()), "").json();
    }
}
