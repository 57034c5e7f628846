package io.tenon.fairness.limit;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The usage of one prefix at a revision, and the growth that admitted writes may add to it. A write keeps its reservation until the usage includes its
 * revision, so concurrent writes at this member cannot exceed the quota together. Thread-safe; it has no clock and no I/O.
 */
final class QuotaLedger {
    /** How long writes wait for a count, from the first of them on. Later writes pass unchecked: a large prefix must not become unwritable by a restart. */
    static final Duration COUNT_TIMEOUT = Duration.ofSeconds(2);
    /** Beyond this, the newest reservations are combined. */
    private static final int MAX_SETTLING = 256;

    /** Empty while it is being counted. */
    private Optional<Usage> used = Optional.empty();
    private long revision;
    /** Writes wait until the usage includes this revision. After {@link #COUNT_TIMEOUT}, they are judged by the older usage. */
    private long expectedRevision;
    /** The amount that is held for writes that are not answered, and for those in {@link #settling}. */
    private Usage reserved = Usage.ZERO;
    /** Writes that were answered with a later revision than {@link #revision}. */
    private final ArrayDeque<Settling> settling = new ArrayDeque<>();
    private OptionalLong countAwaitedNanos = OptionalLong.empty();

    private record Settling(Usage growth, long revision) {
    }

    /** Whether a write may be made, from the best to the worst. */
    enum Verdict {
        FITS,
        /** The usage is not counted yet. */
        COUNTING,
        /** The answer depends on writes that are under way, or on events that have not come yet. */
        UNCERTAIN,
        EXCEEDS
    }

    /** @param atRevision the usage has to include this revision before a write is refused, so that a client's delete makes room for its next put */
    synchronized Verdict judge(Usage growth, Limit quota, long atRevision, long nowNanos) {
        if (Usage.ZERO.equals(growth) || quota.isNone()) {
            return Verdict.FITS;
        }
        if (used.isEmpty() || revision < expectedRevision) {
            countAwaitedNanos = OptionalLong.of(countAwaitedNanos.orElse(nowNanos));
            if (nowNanos - countAwaitedNanos.getAsLong() < COUNT_TIMEOUT.toNanos()) {
                return Verdict.COUNTING;
            }
        }
        if (used.isEmpty()) {
            return Verdict.FITS;
        }
        if (used.get().plus(reserved).canGrow(growth, quota)) {
            return Verdict.FITS;
        }
        return revision < atRevision || used.get().canGrow(growth, quota) ? Verdict.UNCERTAIN : Verdict.EXCEEDS;
    }

    synchronized void expectRevision(long clusterRevision) {
        expectedRevision = clusterRevision;
    }

    synchronized void reserve(Usage growth) {
        reserved = reserved.plus(growth);
    }

    /** @param madeRevision by the write; 0 if it has changed nothing */
    synchronized void release(Usage growth, long madeRevision) {
        if (madeRevision <= revision) {
            reserved = reserved.minus(growth);
        } else if (settling.size() < MAX_SETTLING) {
            settling.add(new Settling(growth, madeRevision));
        } else {
            Settling last = settling.removeLast();
            settling.add(new Settling(last.growth.plus(growth), Math.max(last.revision, madeRevision)));
        }
    }

    synchronized void onCounted(Usage usage, long atRevision) {
        used = Optional.of(Usage.ZERO);
        revision = 0;
        countAwaitedNanos = OptionalLong.empty();
        onChanged(usage, atRevision);
    }

    /** All changes up to this revision are known now. */
    synchronized void onChanged(Usage change, long toRevision) {
        used = used.map(change::plus);
        revision = Math.max(revision, toRevision);
        while (!settling.isEmpty() && settling.peek().revision <= revision) {
            reserved = reserved.minus(settling.remove().growth);
        }
    }

    /** Changes were missed. */
    synchronized void onLost() {
        if (used.isPresent()) {
            countAwaitedNanos = OptionalLong.empty();
        }
        used = Optional.empty();
    }

    synchronized Optional<Usage> used() {
        return used;
    }
}
