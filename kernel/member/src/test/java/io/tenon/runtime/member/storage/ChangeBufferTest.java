package io.tenon.runtime.member.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.ChangeFeed;
import io.tenon.api.backup.ChangeFeed.Backlog;
import io.tenon.api.backup.ChangeFeed.Position;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ChangeBufferTest {
    private static final int VALUE_BYTES = 1_000;

    private final ChangeBuffer buffer = new ChangeBuffer(new NodeIdentity(1, 2), 10_000, () -> 5);
    private final AtomicInteger closedViews = new AtomicInteger();

    @BeforeEach
    void begin() {
        buffer.begin(new LogMark(1, 10), 100, view(), 0);
    }

    /** Only its end is of interest. */
    private EngineView view() {
        return (EngineView) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {EngineView.class}, (_, _, _) -> closedViews.incrementAndGet());
    }

    private static byte[] rowKey(long revision) {
        return ByteBuffer.allocate(17).putLong(revision).put((byte) '_').array();
    }

    private void put(long index, long revision) {
        buffer.put(Bucket.KEY, rowKey(revision), new byte[VALUE_BYTES]);
        buffer.applied(new LogMark(1, index), ByteString.EMPTY);
    }

    private Optional<List<Long>> indexesAfter(long index) {
        return buffer.read(index, Long.MAX_VALUE).map(entries -> entries.stream().map(ChangeFeed.Entry::index).toList());
    }

    /** A view of the engine would lack the rows that are not saved yet. */
    @Test
    void recordingThatBeginsLaterHasNoOrigin() {
        buffer.resize(0, new LogMark(1, 10), () -> 100);
        put(11, 101);
        assertEquals(Optional.empty(), buffer.backlog());
        buffer.resize(10_000, new LogMark(1, 11), () -> 101);
        put(12, 102);
        assertEquals(List.of(Optional.empty(), Optional.of(List.of(12L))), List.of(indexesAfter(10), indexesAfter(11)));
        assertEquals(List.of(false, Optional.empty()), List.of(buffer.needsOrigin(), buffer.takeOrigin()));
    }

    @Test
    void entriesWithoutReplicatedRowsAreNotRecorded() {
        put(11, 101);
        buffer.delete(Bucket.KEY, rowKey(50));
        buffer.put(Bucket.TENON_V2, new byte[1], new byte[1]);
        buffer.put(Bucket.META, "finishedCompactRev".getBytes(StandardCharsets.US_ASCII), rowKey(50));
        buffer.applied(new LogMark(1, 12), ByteString.EMPTY);
        buffer.delete(Bucket.LEASE, new byte[8]);
        buffer.applied(new LogMark(1, 13), ByteString.EMPTY);
        assertEquals(Optional.of(List.of(11L, 13L)), indexesAfter(10));
        assertEquals(new Position(12, 1, 101, Position.anchorOf(rowKey(101), new byte[VALUE_BYTES])), buffer.position(12).orElseThrow());
        assertEquals(Optional.empty(), buffer.position(14));
    }

    @Test
    void checksumOutlivesTheReleaseAndSkipsEmptyEntries() {
        buffer.applied(new LogMark(1, 11), ByteString.EMPTY);
        buffer.applied(new LogMark(1, 12), ByteString.copyFromUtf8("123456789"));
        buffer.applied(new LogMark(2, 13), ByteString.EMPTY);
        buffer.release(13);
        OptionalInt known = OptionalInt.of(0xe3069283);
        assertEquals(List.of(OptionalInt.empty(), known, known, OptionalInt.empty(), OptionalInt.empty()),
                Stream.of(11, 12, 13, 14, 12 + (1 << 18)).map(buffer::checksum).toList());
    }

    @Test
    void oldestEntriesAreDroppedAtTheLimitAndMissed() {
        LongStream.rangeClosed(1, 20).forEach(number -> put(10 + number, 100 + number));
        Backlog backlog = buffer.backlog().orElseThrow();
        assertTrue(backlog.sizeBytes() <= 10_000 && backlog.isUrgent(), backlog.toString());
        assertEquals(Optional.empty(), indexesAfter(backlog.start().index() - 1));
        assertEquals(Optional.of(LongStream.rangeClosed(backlog.start().index() + 1, 30).boxed().toList()), indexesAfter(backlog.start().index()));
    }

    @Test
    void compactionIsAwaitedUntilItsRevisionIsReleased() {
        put(11, 101);
        put(12, 102);
        buffer.put(Bucket.META, "scheduledCompactRev".getBytes(StandardCharsets.US_ASCII), rowKey(102));
        buffer.applied(new LogMark(1, 13), ByteString.EMPTY);
        buffer.release(11);
        assertTrue(buffer.isBehindCompaction());
        buffer.release(12);
        assertFalse(buffer.isBehindCompaction());
    }

    @Test
    void compactionThatWasSealedIsNoLongerAwaited() {
        put(11, 101);
        buffer.put(Bucket.META, "scheduledCompactRev".getBytes(StandardCharsets.US_ASCII), rowKey(101));
        buffer.sealed();
        assertFalse(buffer.isBehindCompaction());
    }

    @Test
    void snapshotDropsTheEntriesAndClosesTheOldOrigin() {
        put(11, 101);
        buffer.begin(new LogMark(2, 50), 130, view(), 0);
        assertEquals(Optional.empty(), indexesAfter(11));
        assertEquals(1, closedViews.get());
        assertEquals(new Position(50, 2, 130, 0), buffer.takeOrigin().orElseThrow().position());
    }

    @Test
    void originThatIsNotTakenIsClosed() {
        buffer.tick(TimeUnit.MINUTES.toNanos(2));
        assertEquals(1, closedViews.get());
        assertEquals(Optional.empty(), buffer.takeOrigin());
    }

    @Test
    void derivedRowsThatFitAreCopied() {
        buffer.skip(new NumberedRows(101, 0, 5), NumberedRows.NO_ROWS);
        buffer.applied(new LogMark(1, 11), ByteString.EMPTY);
        ChangeFeed.Entry entry = buffer.read(10, Long.MAX_VALUE).orElseThrow().getFirst();
        assertEquals(0, entry.storedKeyRows());
        assertEquals(5, entry.rows().size());
    }

    @Test
    void skippedRowsAreCountedWithThoseCopiedBefore() {
        LongStream.range(0, 20).forEach(sub -> buffer.put(Bucket.KEY, RowKeys.tombstone(101, sub), new byte[VALUE_BYTES]));
        buffer.skip(new NumberedRows(101, 20, 50_000), NumberedRows.NO_ROWS);
        buffer.delete(Bucket.LEASE, new byte[8]);
        buffer.applied(new LogMark(1, 11), ByteString.EMPTY);
        ChangeFeed.Entry entry = buffer.read(10, Long.MAX_VALUE).orElseThrow().getFirst();
        assertEquals(50_020, entry.storedKeyRows());
        assertEquals(List.of(Bucket.LEASE), entry.rows().stream().map(ChangeFeed.Row::bucket).toList());
        assertTrue(buffer.backlog().orElseThrow().isUrgent());
        assertEquals(List.of(false, true, false), List.of(buffer.needsRevisions(-1, 101), buffer.needsRevisions(101, 102), buffer.needsRevisions(102, 200)));
        buffer.release(11);
        assertFalse(buffer.backlog().orElseThrow().isUrgent());
        assertFalse(buffer.needsRevisions(-1, 200));
    }

    @Test
    void entryWithSkippedRowsKeepsItsPlaceAndAnchor() {
        put(11, 101);
        buffer.skip(new NumberedRows(102, 0, 50_000), NumberedRows.NO_ROWS);
        buffer.applied(new LogMark(1, 12), ByteString.EMPTY);
        put(13, 103);
        assertEquals(List.of(0L, 50_000L, 0L), buffer.read(10, Long.MAX_VALUE).orElseThrow().stream().map(ChangeFeed.Entry::storedKeyRows).toList());
        assertEquals(Optional.of(new ChangeFeed.Position(12, 1, 102, ChangeFeed.Position.anchorOf(RowKeys.tombstone(102, 0), new byte[1]))),
                buffer.position(12));
    }

    @Test
    void anchorOfSkippedRowsCountsAgainstTheLimit() {
        buffer.skip(new RepeatedRow(101, 2, 1 << 20), _ -> Optional.of(new byte[VALUE_BYTES]));
        buffer.applied(new LogMark(1, 11), ByteString.EMPTY);
        assertTrue(buffer.sizeBytes() > VALUE_BYTES);
    }
}
