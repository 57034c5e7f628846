package io.tenon.mvcc.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RowSummariesTest {
    private RowSummaries summaries = new RowSummaries();
    private final Map<RevisionRow, Long> model = new LinkedHashMap<>();
    private long main = 1;

    private void addRevision(SplittableRandom random) {
        // A restore can raise the revision by more than fits into a chunk.
        main += random.nextInt(500) == 0 ? random.nextLong(1L << 33) + 1 : 1;
        int rows = random.nextInt(300) == 0 ? 600 : 1 + random.nextInt(2);
        for (int sub = 0; sub < rows; sub++) {
            RevisionRow row = new RevisionRow(main, sub, random.nextInt(5) == 0);
            model.put(row, random.nextLong() >>> 1);
            summaries.add(row, model.get(row));
        }
    }

    private static void assertHas(Map<RevisionRow, Long> rows, SummaryView view) {
        int before = -1;
        for (Map.Entry<RevisionRow, Long> row : rows.entrySet()) {
            int place = view.placeOf(row.getKey());
            assertTrue(place > before, row.getKey().toString());
            assertEquals(row.getValue(), (long) view.valueBytes(place) << 32 | Integer.toUnsignedLong(view.checksum(place)));
            assertEquals(row.getKey().tombstone(), view.isTombstone(place));
            before = place;
        }
    }

    private static int count(SummaryView view) {
        int[] rows = {0};
        view.scan(Long.MAX_VALUE, (_, _) -> rows[0]++);
        return rows[0];
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void viewsKeepTheirRowsAndGarbageIsBounded(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int round = 0; round < 30; round++) {
            for (int revisions = random.nextInt(1_500); revisions > 0; revisions--) {
                addRevision(random);
            }
            SummaryView old = summaries.freeze();
            Map<RevisionRow, Long> oldRows = new LinkedHashMap<>(model);
            int percent = List.of(2, 30, 95, 100).get(random.nextInt(4));
            List<RevisionRow> removed = new ArrayList<>(model.keySet().stream().filter(_ -> random.nextInt(100) < percent).toList());
            removed.forEach(model::remove);
            summaries.remove(removed);
            addRevision(random);
            assertHas(oldRows, old);
            assertEquals(-1, old.placeOf(new RevisionRow(main, 0, false)));
            assertHas(model, summaries.freeze());
            assertTrue(count(summaries.freeze()) <= model.size() * 4 / 3 + SummaryView.CHUNK_ROWS, count(summaries.freeze()) + " for " + model.size());
            summaries = RowSummaries.unpark(summaries.park());
        }
    }

    @Test
    void tooManyGapsMakeSummariesUnknown() {
        for (long row = 1; row < 2_000; row++) {
            summaries.add(new RevisionRow(row << 32, 0, false), 7);
        }
        assertFalse(summaries.freeze().isKnown());
    }

    @Test
    void subRevisionBeyondTheLimitMakesSummariesUnknown() {
        summaries.add(new RevisionRow(2, 0, false), 7);
        summaries.add(new RevisionRow(2, 1L << 31, false), 7);
        summaries.add(new RevisionRow(3, 0, false), 7);
        summaries.remove(List.of(new RevisionRow(2, 0, false)));
        assertFalse(RowSummaries.unpark(summaries.park()).freeze().isKnown());
    }
}
