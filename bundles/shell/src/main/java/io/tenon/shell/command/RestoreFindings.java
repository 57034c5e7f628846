package io.tenon.shell.command;

import io.tenon.api.history.RestoreItem;
import io.tenon.shell.text.AmountFormat;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The risks and diffs of a preview, and the differences that remain after an undo. Used by one thread. */
final class RestoreFindings {
    private static final int MAX_RISKS = 100;

    private final int maxDiffs;
    private final List<String> risks = new ArrayList<>();
    private final Map<RestoreItem, List<String>> diffs = new LinkedHashMap<>();
    private long overwrites;
    private long differences;
    private boolean hasPlainDifference;
    private long deletions;
    private long otherValues;

    /** @param maxDiffs each has at most 10,000 characters */
    RestoreFindings(int maxDiffs) {
        this.maxDiffs = maxDiffs;
    }

    void addRisk(String sentence) {
        if (risks.size() < MAX_RISKS) {
            risks.add(sentence);
        }
    }

    void addDiff(RestoreItem item, Supplier<List<String>> diff) {
        if (overwrites++ < maxDiffs) {
            diffs.put(item, diff.get());
        }
    }

    void count(RestoreItem item) {
        deletions += item.isDeletion() ? 1 : 0;
        otherValues += item.detail() == RestoreItem.Detail.OTHER_VALUE ? 1 : 0;
    }

    /** The conflicts that exist with another value. */
    long otherValues() {
        return otherValues;
    }

    long deletions() {
        return deletions;
    }

    void countDifference(RestoreItem item) {
        differences++;
        hasPlainDifference |= item.kind().isEmpty();
    }

    boolean hasPlainDifference() {
        return hasPlainDifference;
    }

    long differences() {
        return differences;
    }

    List<String> risks() {
        return List.copyOf(risks);
    }

    Report diffReport() {
        Report report = new Report();
        diffs.forEach((item, lines) -> {
            report.remark("diff " + Cell.typedKey(item.key()).text() + "   (- now, + afterwards)");
            lines.forEach(report::remark);
        });
        return overwrites == diffs.size() ? report
                : report.remark("and " + AmountFormat.count(overwrites - diffs.size()) + " more diffs; --show overwrite shows more, and --key KEY any one");
    }

    Table diffTable() {
        Table table = Table.of("key", "lines");
        diffs.forEach((item, lines) -> table.row(Cell.typedKey(item.key()), Cell.list(lines)));
        return table;
    }
}
