package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.spi.state.RowComparison;
import io.tenon.spi.state.RowComparison.Agreement;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.RowKeys;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class IndexComparisonTest {
    private final MvccNode node = MvccNode.start();

    private record Row(byte[] key, byte[] value) {
    }

    private List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        node.state.saved().scan(Bucket.KEY, new byte[0], new byte[0], (key, value) -> rows.add(new Row(key, value)));
        return rows;
    }

    private RowComparison begin() {
        return node.mvcc.comparison().orElseThrow();
    }

    private static Agreement compare(RowComparison comparison, List<Row> rows) {
        rows.forEach(row -> comparison.row(row.key(), row.value()));
        return comparison.end();
    }

    /** Two keys, one of which has more revisions than stay in its leaf; a deletion. */
    private void history() {
        for (int change = 0; change < 100; change++) {
            node.put("often", "v" + change);
        }
        node.put("once", "v");
        node.put("gone", "v");
        node.delete("gone");
    }

    @Test
    void rowsAndIndexAgree() {
        assertEquals(new Agreement(0, 0), compare(begin(), rows()));
        history();
        assertEquals(new Agreement(2, 103), compare(begin(), rows()));
        node.compactNow(50);
        assertEquals(new Agreement(2, 55), compare(begin(), rows()));
        node.compactNow(104);
        assertEquals(new Agreement(2, rows().size()), compare(begin(), rows()));
    }

    @Test
    void rowsAndIndexAgreeDuringCompaction() {
        history();
        node.compact(CompactionRequest.newBuilder().setRevision(50).build()).answer();
        node.workers.runAll();
        node.state.tick(MvccNode.TICK_NANOS);
        assertEquals(103, rows().size());
        assertEquals(new Agreement(2, 55), compare(begin(), rows()));
    }

    @Test
    void writesDuringComparisonAreIgnored() {
        history();
        RowComparison comparison = begin();
        List<Row> rows = rows();
        node.put("later", "v");
        node.compactNow(90);
        assertEquals(new Agreement(2, 103), compare(comparison, rows));
    }

    @Test
    void lostRowIsReported() {
        history();
        List<Row> rows = rows();
        rows.remove(40);
        assertEquals("the index has 103 revisions, and there are rows of 102",
                assertThrows(EngineCorruptException.class, () -> compare(begin(), rows)).getMessage());
    }

    @Test
    void rowWithoutIndexEntryIsReported() {
        history();
        List<Row> rows = rows();
        rows.add(new Row(RowKeys.put(7_000, 0), rows.getFirst().value()));
        assertEquals("the row of revision 7000/0 is not in the index",
                assertThrows(EngineCorruptException.class, () -> compare(begin(), rows)).getMessage());
        List<Row> another = rows();
        another.set(3, new Row(another.get(3).key(), another.get(100).value()));
        assertEquals("the row of revision 5/0 is not in the index",
                assertThrows(EngineCorruptException.class, () -> compare(begin(), another)).getMessage(), "it is the row of another key");
    }
}
