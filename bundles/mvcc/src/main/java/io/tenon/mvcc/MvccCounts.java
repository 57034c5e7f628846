package io.tenon.mvcc;

import io.tenon.api.RefusedException;
import io.tenon.api.config.Compat;
import io.tenon.api.metrics.Histogram;
import io.tenon.api.metrics.Histogram.Unit;
import io.tenon.api.metrics.MetricSink;
import io.tenon.mvcc.read.MvccView;
import io.tenon.mvcc.read.ReservingRead;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** Counts operations on the keyspace since this bundle started. Thread-safe. */
public final class MvccCounts {
    private static final String RANGE_TIMES = "How long it takes to find the keys of a range request.";
    private final LongAdder puts = new LongAdder();
    private final LongAdder putBytes = new LongAdder();
    private final LongAdder deletions = new LongAdder();
    private final LongAdder transactions = new LongAdder();
    private final LongAdder ranges = new LongAdder();
    private final LongAdder compactedRows = new LongAdder();
    private volatile long compactionEndSeconds;
    private final Histogram compactions = Histogram.doubling(Unit.MILLISECONDS, 100, 14);
    private final Histogram rowSlices = Histogram.doubling(Unit.MILLISECONDS, 1, 13);
    private final Histogram indexSlices = Histogram.doubling(Unit.MILLISECONDS, 0.5, 14);
    /** Since etcd 3.6, by success; earlier versions do not measure them. */
    private final Optional<Histogram> rangeTimes;
    private final Histogram failedRangeTimes = Histogram.doubling(Unit.SECONDS, 0.0001, 20);
    private final Histogram hashes = Histogram.doubling(Unit.SECONDS, 0.01, 15);

    MvccCounts(Compat compat) {
        rangeTimes = compat.atLeast(Compat.V3_6) ? Optional.of(Histogram.doubling(Unit.SECONDS, 0.0001, 20)) : Optional.empty();
    }

    /** The work of a range request, measured if etcd does that; else it costs nothing. */
    <T> ReservingRead.Read<T> range(ReservingRead.Read<T> work) {
        return rangeTimes.isEmpty() ? work : (view, memory) -> measured(() -> work.run(view, memory), rangeTimes.get());
    }

    private <T> T measured(Supplier<T> work, Histogram times) {
        long startNanos = System.nanoTime();
        try {
            T found = work.get();
            times.record(System.nanoTime() - startNanos);
            return found;
        } catch (RefusedException refused) {
            failedRangeTimes.record(System.nanoTime() - startNanos);
            throw refused;
        }
    }

    /** An entry was applied. */
    void applied(int putCount, long bytes, int deletionCount, int operations) {
        puts.add(putCount);
        putBytes.add(bytes);
        if (deletionCount > 0) {
            deletions.add(deletionCount);
        }
        transaction(operations);
    }

    /** Several operations that were one request. */
    void transaction(int operations) {
        if (operations > 1) {
            transactions.increment();
        }
    }

    public void read(int count) {
        ranges.add(count);
    }

    /** A part of a compaction, during which nothing else is applied. */
    void rowsRemoved(int rows, long nanos) {
        compactedRows.add(rows);
        rowSlices.record(nanos);
    }

    void indexCompacted(long nanos) {
        indexSlices.record(nanos);
    }

    void compacted(long nanos) {
        compactions.record(nanos);
        compactionEndSeconds = System.currentTimeMillis() / 1000;
    }

    void hashed(long nanos) {
        hashes.record(nanos);
    }

    /** @param now what readers see */
    void report(MetricSink sink, MvccView now) {
        sink.counter("etcd_mvcc_put_total", "Puts.", puts.sum());
        sink.counter("etcd_mvcc_delete_total", "Deletions, each of a key or a range.", deletions.sum());
        sink.counter("etcd_mvcc_txn_total", "Transactions of more than one operation.", transactions.sum());
        sink.counter("etcd_mvcc_range_total", "Reads of a key or a range.", ranges.sum());
        sink.counter("etcd_debugging_mvcc_range_total", "Reads of a key or a range.", ranges.sum());
        sink.gauge("etcd_debugging_mvcc_total_put_size_in_bytes", "Keys and values of all puts together.", putBytes.sum());
        sink.gauge("etcd_debugging_mvcc_keys_total", "Keys that have a value.", now.index().size());
        sink.gauge("etcd_debugging_mvcc_current_revision", "The newest revision.", now.revision());
        sink.gauge("etcd_debugging_mvcc_compact_revision", "The revision of the last compaction.", now.compactRevision());
        sink.histogram("etcd_mvcc_hash_rev_duration_seconds", "How long it takes to compute the hash of a revision.", hashes);
        rangeTimes.ifPresent(times -> {
            sink.histogram("etcd_server_range_duration_seconds", RANGE_TIMES, times, "success", "true");
            sink.histogram("etcd_server_range_duration_seconds", RANGE_TIMES, failedRangeTimes, "success", "false");
        });
        compactions(sink);
    }

    private void compactions(MetricSink sink) {
        sink.counter("etcd_debugging_mvcc_db_compaction_keys_total", "Rows that compactions removed.", compactedRows.sum());
        sink.gauge("etcd_debugging_mvcc_db_compaction_last", "When the last compaction ended, in seconds since 1970; 0 if there was none.",
                compactionEndSeconds);
        sink.histogram("etcd_debugging_mvcc_db_compaction_total_duration_milliseconds", "How long compactions take.", compactions);
        sink.histogram("etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds", "How long nothing is applied while a compaction removes rows.",
                rowSlices);
        sink.histogram("etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds", "How long nothing is applied while a compaction changes the index.",
                indexSlices);
    }
}
