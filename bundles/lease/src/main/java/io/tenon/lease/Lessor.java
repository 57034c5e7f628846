package io.tenon.lease;

import com.google.protobuf.ByteString;
import io.tenon.api.metrics.Histogram;
import io.tenon.api.metrics.Histogram.Unit;
import io.tenon.api.metrics.MetricSink;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import java.util.function.IntUnaryOperator;

/**
 * All leases, their keys, and their expiry while this member leads. Knows neither log nor rows nor clock. Called on the apply loop.
 *
 * <p>While this member leads, each lease has a deadline in {@link LeaseExpiryQueue} that is not after its expiry, or it is being revoked and has
 * none. A renewal only moves the expiry: when the old deadline comes, the lease is put back at the new one. So a renewal costs no search
 * in the heap, and a lease that is renewed in time is checked once per TTL.
 */
final class Lessor {
    /** From this many leases on, a new leader spreads those that would end at once. */
    private static final int SPREAD_FROM = 1000;
    /** Then this many leases may end within a second. */
    private static final int ENDS_PER_SECOND = 750;
    /** Bits of a place in a number that is sorted; the TTL has the 34 above them. */
    private static final int PLACE_BITS = 29;

    private final LeaseSettings settings;
    private final LeaseCounts counts = new LeaseCounts();
    private LeaseTable table = new LeaseTable();
    private Attachments attachments = new Attachments();
    private LeaseExpiryQueue expiryQueue = new LeaseExpiryQueue();
    /** By place: when the next checkpoint is due; only kept when checkpoints are on. */
    private long[] checkpointAtNanos = {};
    private boolean leads;

    Lessor(LeaseSettings settings) {
        this.settings = settings;
    }

    /** Removes everything; this member is not the leader until {@link #lead}. */
    void clear() {
        table = new LeaseTable();
        attachments = new Attachments();
        expiryQueue = new LeaseExpiryQueue();
        checkpointAtNanos = new long[0];
        follow();
    }

    /** Frees the memory of removed leases and detached keys, if they were the most. Leases may get other places, so the caller must not hold one. */
    void shrink() {
        if (table.isSparse()) {
            LeaseTable old = table;
            table = old.packed();
            IntUnaryOperator newPlace = place -> table.find(old.id(place));
            attachments.moveLeases(newPlace, table.size());
            expiryQueue = expiryQueue.moved(newPlace);
            long[] oldCheckpoints = checkpointAtNanos;
            checkpointAtNanos = new long[table.size()];
            for (int place = 0; place < Math.min(old.places(), oldCheckpoints.length); place++) {
                if (old.isLive(place)) {
                    checkpointAtNanos[newPlace.applyAsInt(place)] = oldCheckpoints[place];
                }
            }
        }
        if (attachments.isSparse()) {
            attachments = attachments.packed();
        }
    }

    /** Thread-safe. */
    LeaseCounts counts() {
        return counts;
    }

    LeaseTable table() {
        return table;
    }

    Attachments attachments() {
        return attachments;
    }

    boolean leads() {
        return leads;
    }

    /** Adds a lease. Its TTL was checked against the upper limit; it is raised to the lower one. Returns its place. */
    int grant(long id, long ttlSeconds, long nowNanos) {
        int place = table.add(id, Math.max(ttlSeconds, settings.minTtlSeconds()));
        if (leads) {
            restart(place, nowNanos);
            expiryQueue.add(place, attentionAt(place));
        }
        return place;
    }

    /** Removes a lease whose keys are gone. */
    void remove(int place) {
        if (attachments.count(place) != 0) {
            throw new IllegalStateException("lease " + table.id(place) + " has " + attachments.count(place) + " keys");
        }
        expiryQueue.remove(place);
        table.remove(place);
    }

    /** The lease gets its whole TTL again. Only for a lease that can be renewed. */
    void renew(int place, long nowNanos) {
        counts.renewed();
        table.checkpointSeconds(place, 0);
        restart(place, nowNanos);
        if (settings.clock().isControlled()) {
            // After a jump of the clock, the old deadline would put the lease before others that end earlier.
            expiryQueue.remove(place);
            expiryQueue.add(place, attentionAt(place));
            return;
        }
        // A new leader extends leases beyond their TTL, so a renewal can shorten one.
        expiryQueue.notAfter(place, attentionAt(place));
    }

    /** False when the lease has ended or is being revoked: a renewal comes too late. Only while this member leads. */
    boolean canRenew(int place, long nowNanos) {
        return expiryQueue.contains(place) && table.expiryNanos(place) - nowNanos > 0;
    }

    /** Takes a checkpoint that was logged. */
    void checkpoint(int place, long remainingSeconds) {
        table.checkpointSeconds(place, remainingSeconds);
    }

    /** Every lease gets its known remaining time, and the time that the election took. */
    void lead(long nowNanos) {
        leads = true;
        expiryQueue.clear();
        long[] byRemaining = new long[table.size()];
        int count = 0;
        for (int place = 0; place < table.places(); place++) {
            if (table.isLive(place)) {
                byRemaining[count++] = remainingSeconds(place) << PLACE_BITS | place;
            }
        }
        Arrays.sort(byRemaining);
        boolean ordered = settings.clock().isControlled();
        if (ordered) {
            // Places depend on earlier leases. A test needs the same order each time, so equal times differ by nanoseconds, in the order of the ids.
            byRemaining = Arrays.stream(byRemaining).boxed().sorted(Comparator.<Long>comparingLong(each -> each >>> PLACE_BITS)
                    .thenComparingLong(each -> table.id(placeOf(each)))).mapToLong(Long::longValue).toArray();
        }
        boolean spread = count > SPREAD_FROM;
        for (int i = 0; i < count; i++) {
            int place = placeOf(byRemaining[i]);
            long expiry = nowNanos + settings.electionNanos() + remainingSeconds(place) * LeaseSettings.SECOND_NANOS;
            expiry -= ordered ? count - i : 0;
            if (spread && i >= ENDS_PER_SECOND) {
                long earliest = table.expiryNanos(placeOf(byRemaining[i - ENDS_PER_SECOND])) + LeaseSettings.SECOND_NANOS;
                expiry = earliest - expiry > 0 ? earliest : expiry;
            }
            setExpiry(place, expiry, nowNanos);
            expiryQueue.add(place, attentionAt(place));
        }
    }

    /** Continues the leadership of another version of this bundle, with the expiries in the table; checkpoints count anew. */
    void leadOn(long nowNanos) {
        leads = true;
        for (int place = 0; place < table.places(); place++) {
            if (table.isLive(place)) {
                setExpiry(place, table.expiryNanos(place), nowNanos);
                expiryQueue.add(place, attentionAt(place));
            }
        }
    }

    /** Extends every lease by a time in which clients could not renew. */
    void prolong(long byNanos) {
        for (int place = 0; place < table.places(); place++) {
            if (table.isLive(place)) {
                // Its deadline, which may come before the expiry, puts it back where it belongs.
                table.expiryNanos(place, table.expiryNanos(place) + byNanos);
            }
        }
    }

    /** From now on nothing expires here. */
    void follow() {
        leads = false;
        expiryQueue.clear();
    }

    /**
     * Hands out leases that ended, at most {@code mostExpired}, and leases whose checkpoint is due; checks at most {@code mostLooks}
     * leases in all. One that ended has no deadline any more: it is revoked, or put back with {@link #retry}.
     *
     * @return true when everything that was due was checked
     */
    boolean look(long nowNanos, Limits limits, Due due) {
        int expired = 0;
        for (int looks = 0; expiryQueue.isDue(nowNanos); looks++) {
            if (expired == limits.mostExpired() || looks == limits.mostLooks()) {
                return false;
            }
            int place = expiryQueue.poll();
            if (table.expiryNanos(place) - nowNanos <= 0) {
                expired++;
                counts.expired();
                due.expired(place);
                continue;
            }
            if (settings.checkpoints() && checkpointAtNanos[place] - nowNanos <= 0) {
                due.checkpoint(place);
                checkpointAtNanos[place] = nextCheckpoint(place, nowNanos);
            }
            expiryQueue.add(place, attentionAt(place));
        }
        return true;
    }

    /** Whether {@link #look} has a lease to check. */
    boolean isDue(long nowNanos) {
        return expiryQueue.isDue(nowNanos);
    }

    /** Limits of one search. */
    record Limits(int mostExpired, int mostLooks) {
    }

    /** Receives the leases that are due. */
    interface Due {

        void expired(int place);

        void checkpoint(int place);
    }

    /** Whether a lease was handed out as ended, is still there, and was not put back. */
    boolean hasEnded(long id) {
        int place = table.find(id);
        return place != LeaseTable.NONE && !expiryQueue.contains(place);
    }

    /** A lease that ended could not be revoked: it is handed out again at this time, unless it is gone. */
    void retry(long id, long atNanos) {
        int place = table.find(id);
        if (leads && place != LeaseTable.NONE && !expiryQueue.contains(place)) {
            expiryQueue.add(place, atNanos);
        }
    }

    /** The remaining time of the lease, rounded up to seconds. */
    long remainingSecondsUp(int place, long nowNanos) {
        return Math.ceilDiv(table.expiryNanos(place) - nowNanos, LeaseSettings.SECOND_NANOS);
    }

    void attach(int place, ByteString key) {
        attachments.detach(key);
        attachments.attach(place, key);
    }

    void forEach(IntConsumer visitor) {
        for (int place = 0; place < table.places(); place++) {
            if (table.isLive(place)) {
                visitor.accept(place);
            }
        }
    }

    List<ByteString> keysOf(int place) {
        // List.of would copy the array.
        return Collections.unmodifiableList(Arrays.asList(attachments.keysOf(place)));
    }

    private static int placeOf(long remainingAndPlace) {
        return (int) (remainingAndPlace & (1L << PLACE_BITS) - 1);
    }

    /** The remaining time as every member knows it: the last checkpoint, or the whole TTL. */
    private long remainingSeconds(int place) {
        long checkpoint = table.checkpointSeconds(place);
        return checkpoint > 0 ? checkpoint : table.ttlSeconds(place);
    }

    private void restart(int place, long nowNanos) {
        setExpiry(place, nowNanos + table.ttlSeconds(place) * LeaseSettings.SECOND_NANOS, nowNanos);
    }

    private void setExpiry(int place, long expiryNanos, long nowNanos) {
        table.expiryNanos(place, expiryNanos);
        if (settings.checkpoints()) {
            if (place >= checkpointAtNanos.length) {
                checkpointAtNanos = Arrays.copyOf(checkpointAtNanos, Math.max(place + 1, 2 * checkpointAtNanos.length));
            }
            checkpointAtNanos[place] = nextCheckpoint(place, nowNanos);
        }
    }

    /** A lease that ends within an interval needs no further checkpoint. */
    private long nextCheckpoint(int place, long nowNanos) {
        long expiry = table.expiryNanos(place);
        return expiry - nowNanos > settings.checkpointIntervalNanos() ? nowNanos + settings.checkpointIntervalNanos() : expiry;
    }

    private long attentionAt(int place) {
        return settings.checkpoints() ? checkpointAtNanos[place] : table.expiryNanos(place);
    }

    /** Counts events of leases since this bundle started. Written by the apply loop, read by any thread. */
    static final class LeaseCounts {
        private final LongAdder granted = new LongAdder();
        private final LongAdder revoked = new LongAdder();
        private final LongAdder renewed = new LongAdder();
        private final LongAdder expired = new LongAdder();
        private final Histogram ttls = Histogram.doubling(Unit.NUMBER, 1, 24);
        private volatile int leases;
        private volatile int keys;

        void granted(long ttlSeconds) {
            granted.increment();
            ttls.record(ttlSeconds);
        }

        void revoked() {
            revoked.increment();
        }

        void renewed() {
            renewed.increment();
        }

        void expired() {
            expired.increment();
        }

        /** Sets the number of leases and of their keys. */
        void now(int leasesNow, int keysNow) {
            leases = leasesNow;
            keys = keysNow;
        }

        void report(MetricSink sink) {
            sink.counter("etcd_debugging_lease_granted_total", "Leases that were granted.", granted.sum());
            sink.counter("etcd_debugging_lease_revoked_total", "Leases that were revoked, also because they had expired.", revoked.sum());
            sink.counter("etcd_debugging_lease_renewed_total", "Renewals by this member while it led.", renewed.sum());
            sink.counter("etcd_debugging_server_lease_expired_total", "Leases that this member found expired while it led.", expired.sum());
            sink.histogram("etcd_debugging_lease_ttl_total", "The time to live of granted leases, in seconds.", ttls);
            sink.gauge("tenon_leases", "Leases that exist.", leases);
            sink.gauge("tenon_lease_keys", "Keys that are deleted with a lease.", keys);
        }
    }
}
