package io.tenon.runtime.member.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SplitCommitTest {
    private static final LogMark BEFORE = new LogMark(1, 5);
    private static final LogMark AFTER = new LogMark(1, 7);
    private static final byte[] GUARD_KEY = RowKeys.put(4, 9);
    private static final long PIECE_BYTES = 4 * NumberedRows.ROW_BYTES;

    private final FakeEngineSession session = new FakeEngineSession();
    private final MemTable batch = new MemTable();
    private Map<String, Integer> rowsBefore = Map.of();

    @BeforeEach
    void fill() throws EngineException {
        MemTable earlier = new MemTable();
        earlier.put(Bucket.KEY, RowKeys.put(2, 0), new byte[] {1});
        earlier.put(Bucket.LEASE, new byte[] {1}, new byte[] {1});
        session.commit(earlier, BEFORE);
        rowsBefore = session.rows();
        batch.put(Bucket.KEY, RowKeys.put(3, 0), new byte[] {1, 2});
        batch.putAll(new NumberedRows(4, 0, 6));
        batch.putAll(new NumberedRows(4, 6, 3));
        batch.delete(Bucket.KEY, RowKeys.put(2, 0));
        batch.delete(Bucket.LEASE, new byte[] {1});
        batch.seal(AFTER);
    }

    private void crashAfter(int commits) {
        int last = session.marks.size() + commits;
        assertThrows(EngineException.class, () -> SplitCommit.save(batch, session, PIECE_BYTES, (piece, mark) -> {
            session.commit(piece, mark);
            if (session.marks.size() == last) {
                throw new EngineException("crash");
            }
        }));
    }

    private Map<String, Integer> rowsAfter() throws EngineException {
        FakeEngineSession whole = new FakeEngineSession();
        whole.commit(batch, AFTER);
        return whole.rows();
    }

    /** A line has a bucket, a key and a value. */
    private static List<String> golden() throws IOException {
        try (InputStream file = SplitCommitTest.class.getResourceAsStream("/golden/split-commit-1")) {
            return new String(file.readAllBytes(), StandardCharsets.US_ASCII).lines().toList();
        }
    }

    private static FakeEngineSession storeOf(List<String> lines) throws EngineException {
        ImportBatch rows = new ImportBatch();
        lines.stream().map(line -> line.split(" "))
                .forEach(row -> rows.add(Bucket.of(row[0]).orElseThrow(), HexFormat.of().parseHex(row[1]), HexFormat.of().parseHex(row[2])));
        FakeEngineSession store = new FakeEngineSession();
        store.commit(rows, BEFORE);
        return store;
    }

    private static FakeEngineSession withMarker(String hex) throws IOException {
        FakeEngineSession store = storeOf(golden());
        ImportBatch marker = new ImportBatch();
        marker.add(Bucket.META, SplitCommit.MARKER_NAME.getBytes(StandardCharsets.US_ASCII), HexFormat.of().parseHex(hex));
        store.commit(marker, BEFORE);
        return store;
    }

    @Test
    void firstCommitWritesTheGoldenRows() throws IOException {
        crashAfter(1);
        assertEquals(storeOf(golden()).rows(), session.rows());
    }

    @Test
    void goldenRowsAreRolledBack() throws IOException {
        FakeEngineSession store = storeOf(golden());
        SplitCommit.rollBack(store, BEFORE.index());
        assertEquals(rowsBefore, store.rows());
    }

    @ParameterizedTest
    @ValueSource(strings = {"02", "02000000000000000500000000000000035f0000000000000000", "ff00"})
    void laterFormatIsRefusedAndNothingIsWritten(String marker) throws IOException {
        FakeEngineSession store = withMarker(marker);
        Map<String, Integer> rows = store.rows();
        String message = assertThrows(EngineException.class, () -> SplitCommit.rollBack(store, BEFORE.index())).getMessage();
        assertTrue(message.contains("has format " + HexFormat.fromHexDigits(marker, 0, 2) + ", and this version reads format 1"), message);
        assertEquals(rows, store.rows());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "01", "010000000000000005", "00000000000000000500000000000000035f0000000000000000"})
    void malformedMarkerIsDamage(String marker) throws IOException {
        FakeEngineSession store = withMarker(marker);
        assertThrows(EngineCorruptException.class, () -> SplitCommit.rollBack(store, BEFORE.index()));
    }

    @Test
    void onlyTheLastCommitAdvancesTheMark() throws EngineException {
        SplitCommit.save(batch, session, PIECE_BYTES, session::commit);
        assertEquals(List.of(BEFORE, BEFORE, BEFORE, BEFORE, AFTER), session.marks);
        assertEquals(List.of(2, 6, 6, 4, 4), session.batches);
        assertEquals(rowsAfter(), session.rows());
    }

    @Test
    void rollbackRestoresTheRowsBefore() throws EngineException {
        for (int commits = 1; commits <= 3; commits++) {
            crashAfter(commits);
            SplitCommit.rollBack(session, BEFORE.index());
            assertEquals(rowsBefore, session.rows());
        }
    }

    @Test
    void partialStoreHasARowThatCannotBeParsed() {
        for (int commits = 1; commits <= 3; commits++) {
            crashAfter(commits);
            try (EngineView view = session.view()) {
                byte[] guard = view.get(Bucket.KEY, GUARD_KEY).orElseThrow();
                assertThrows(InvalidProtocolBufferException.class, () -> Empty.parseFrom(guard));
            }
        }
    }

    @Test
    void guardedStoreIsRolledBackAtAnyPlaceInTheLog() throws EngineException {
        crashAfter(2);
        SplitCommit.rollBack(session, 1);
        assertEquals(rowsBefore, session.rows());
    }

    @Test
    void storeWithoutMarkerIsNotWritten() throws EngineException {
        SplitCommit.rollBack(session, BEFORE.index());
        assertEquals(List.of(BEFORE), session.marks);
    }

    @Test
    void storeThatAnotherProgramContinuedKeepsItsRows() throws EngineException {
        crashAfter(1);
        batch.delete(Bucket.KEY, GUARD_KEY);
        session.commit(batch, AFTER);
        SplitCommit.rollBack(session, AFTER.index());
        assertEquals(rowsAfter(), session.rows());
    }

    @Test
    void batchThatIsSavedAgainIsNeverRolledBack() throws EngineException {
        session.commit(batch, AFTER);
        crashAfter(1);
        SplitCommit.rollBack(session, AFTER.index());
        assertEquals(rowsAfter(), session.rows());
    }
}
