package io.tenon.mvcc.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.CodedOutputStream;
import io.tenon.mvcc.index.IndexView;
import io.tenon.mvcc.index.RevisionRow;
import io.tenon.mvcc.index.RowSummaries;
import io.tenon.spi.storage.RowKeys;
import io.tenon.testkit.state.FakeAnswerMemory;
import java.util.List;
import org.junit.jupiter.api.Test;

class RowPiecesTest {

    @Test
    void listTooLongToHoldIsMeasuredWithoutReading() {
        RowSummaries summaries = new RowSummaries();
        RevisionList revisions = new RevisionList();
        long expectedBytes = 0;
        for (int main = 2; main < 1_000; main++) {
            byte[] row = new byte[16_000 + main];
            summaries.add(new RevisionRow(main, 0, false), RowSummaries.summarize(RowKeys.put(main, 0), row));
            revisions.add(main, 0);
            expectedBytes += CodedOutputStream.computeByteArraySize(2, row);
        }
        RowPieces pieces = new RowPieces(revisions, 2, Projection.WHOLE);
        RowCacheBudget budget = new RowCacheBudget(new FakeAnswerMemory(64 << 20), List.of(pieces));
        // The rows of a keyspace that has published nothing fail at every read.
        MvccView unreadable = new Reads(_ -> false, _ -> { }).newest();
        assertEquals(expectedBytes, pieces.measure(new MvccView(IndexView.empty(), unreadable.rows(), 1_000, -1, summaries.freeze()), budget));
        assertFalse(budget.holdsAll());
    }
}
