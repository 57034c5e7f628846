package io.tenon.raft.core;

import io.tenon.api.consensus.PeerProgress;
import java.util.Arrays;

/**
 * The leader's view of one member's log. Owned by the raft loop.
 *
 * <p>{@code match < next} at all times: everything up to {@code match} is known to be durable there, {@code next} is the next entry to send.
 */
public final class Progress {
    private final int mostMessages;
    private final long mostBytes;
    private long match;
    private long next;
    /** The highest commit index that went out, as far as it can have arrived: never more than {@code next - 1} after a step back. */
    private long sentCommit;
    private boolean recentlyActive;
    private Phase phase = new Probing();
    /** True while no append may be sent before the peer responds. */
    private boolean paused;
    /** True if a probe with the entries from {@code next} on is unanswered, and is to be repeated without them. Only while {@link Probing}. */
    private boolean probeSent;

    /** How a leader sends to one peer. */
    public sealed interface Phase {
    }

    /** Where the peer's log agrees is not known: one append, then wait for its answer or for a heartbeat's. */
    public record Probing() implements Phase {
    }

    /** The peer follows: appends go out ahead of their answers, as far as the window allows. */
    public record Replicating(Inflights inflights) implements Phase {
    }

    /**
     * The peer needs entries that are gone: no appends before it has the snapshot.
     *
     * @param index of the snapshot
     */
    public record SendingSnapshot(long index) implements Phase {
    }

    /**
     * @param mostMessages the limit of unanswered appends
     * @param mostBytes    of their payloads, {@link Inflights#NO_BYTE_LIMIT} for none
     */
    public Progress(long match, long next, int mostMessages, long mostBytes) {
        this.match = match;
        this.next = next;
        this.mostMessages = mostMessages;
        this.mostBytes = mostBytes;
        check();
    }

    public long match() {
        return match;
    }

    public long next() {
        return next;
    }

    public Phase phase() {
        return phase;
    }

    public boolean isRecentlyActive() {
        return recentlyActive;
    }

    public void heardFrom() {
        recentlyActive = true;
    }

    /** Starts a new interval in which the peer has to respond. */
    public void clearRecentlyActive() {
        recentlyActive = false;
    }

    /** True when no append may be sent now. */
    public boolean isPaused() {
        return paused || phase instanceof SendingSnapshot;
    }

    /** True when an append may carry entries; with a full window or an unanswered probe only empty ones may leave, which detect lost ones. */
    public boolean mayCarryEntries() {
        return !probeSent && !(phase instanceof Replicating replicating && replicating.inflights.isFull());
    }

    /** Notes an acknowledgement. False if it says nothing new. */
    public boolean acknowledged(long index) {
        if (index <= match) {
            return false;
        }
        match = index;
        next = Math.max(next, index + 1);
        resume();
        return true;
    }

    /** Allows one more append, because the peer has responded. */
    public void resume() {
        paused = false;
    }

    /** Stops appends until the peer responds. */
    public void pause() {
        paused = true;
    }

    /**
     * Notes that the peer refused the append after {@code rejected}; one that was replicating is probed.
     *
     * @param hint where the logs may agree
     * @return false for an answer that came late and says nothing
     */
    public boolean stepBack(long rejected, long hint) {
        if (phase instanceof Replicating) {
            if (rejected <= match) {
                return false;
            }
            becomeProbing();
            return true;
        }
        if (next - 1 != rejected) {
            return false;
        }
        next = Math.max(Math.min(rejected, hint + 1), match + 1);
        sentCommit = Math.min(sentCommit, next - 1);
        probeSent = false;
        resume();
        check();
        return true;
    }

    /** Goes to {@link Probing}: after a snapshot from behind it, else from behind {@code match}. */
    public void becomeProbing() {
        long snapshot = phase instanceof SendingSnapshot sending ? sending.index() : 0;
        probeFrom(Math.max(match, snapshot) + 1);
    }

    /** Goes to {@link Probing} because the snapshot did not arrive. */
    public void snapshotFailed() {
        probeFrom(match + 1);
    }

    private void enter(Phase newPhase) {
        phase = newPhase;
        probeSent = false;
        paused = false;
    }

    private void probeFrom(long index) {
        enter(new Probing());
        next = index;
        sentCommit = Math.min(sentCommit, next - 1);
        check();
    }

    public void becomeReplicating() {
        enter(new Replicating(new Inflights(mostMessages, mostBytes)));
        next = match + 1;
    }

    public void becomeSendingSnapshot(long index) {
        enter(new SendingSnapshot(index));
        next = index + 1;
        sentCommit = index;
        check();
    }

    /** Notes that an append with these entries went out. */
    public void sentEntries(int count, long sizeBytes) {
        switch (phase) {
            case Replicating replicating -> {
                if (count > 0) {
                    next += count;
                    replicating.inflights.add(next - 1, sizeBytes);
                }
                paused = replicating.inflights.isFull();
            }
            case Probing _ -> paused |= count > 0 || probeSent;
            case SendingSnapshot sending ->
                    throw new IllegalStateException("append of " + count + " entries while snapshot " + sending.index() + " is on its way");
        }
    }

    /** If the last append was a probe, its repetitions have no entries. */
    void repeatProbeEmpty() {
        probeSent = phase instanceof Probing;
    }

    public void sentCommit(long commit) {
        sentCommit = commit;
    }

    /** True if an append with this commit index could advance the peer's: it is higher than the last one sent, which was below {@code next - 1}. */
    public boolean canBumpCommit(long commit) {
        return commit > sentCommit && sentCommit < next - 1;
    }

    /** For operators. */
    public PeerProgress toPeerProgress() {
        return new PeerProgress(match, next, switch (phase) {
            case Probing _ -> PeerProgress.State.PROBING;
            case Replicating _ -> PeerProgress.State.REPLICATING;
            case SendingSnapshot _ -> PeerProgress.State.SENDING_SNAPSHOT;
        });
    }

    private void check() {
        if (match >= next) {
            throw new IllegalStateException("match " + match + " not below next " + next);
        }
    }

    /**
     * The appends to one peer that are not yet acknowledged, oldest first: a sliding window, limited by messages and by bytes.
     *
     * <p>Full when {@code count == mostMessages}, or when the bytes reach their limit. Indexes ascend.
     */
    public static final class Inflights {
        /** {@code mostBytes} for a window that is limited by messages alone. */
        public static final long NO_BYTE_LIMIT = 0;
        private static final int FIRST_ROOM = 8;

        private final int mostMessages;
        private final long mostBytes;
        private int start;
        private int count;
        private long bytes;
        private long[] lastIndexes = new long[0];
        private long[] sizesBytes = new long[0];

        public Inflights(int mostMessages, long mostBytes) {
            this.mostMessages = mostMessages;
            this.mostBytes = mostBytes;
        }

        /** Notes an append whose last entry is {@code lastIndex}. */
        public void add(long lastIndex, long sizeBytes) {
            if (isFull()) {
                throw new IllegalStateException("append to index " + lastIndex + " into a full window of " + count + " messages");
            }
            if (count == lastIndexes.length) {
                grow();
            }
            int place = (start + count) % lastIndexes.length;
            lastIndexes[place] = lastIndex;
            sizesBytes[place] = sizeBytes;
            count++;
            bytes += sizeBytes;
        }

        /** Forgets every append that ends at or before this index. */
        public void freeUpTo(long index) {
            while (count > 0 && lastIndexes[start] <= index) {
                bytes -= sizesBytes[start];
                start = (start + 1) % lastIndexes.length;
                count--;
            }
        }

        public boolean isFull() {
            return count == mostMessages || (mostBytes != NO_BYTE_LIMIT && bytes >= mostBytes);
        }

        public int count() {
            return count;
        }

        private void grow() {
            int room = Math.min(mostMessages, Math.max(FIRST_ROOM, lastIndexes.length * 2));
            lastIndexes = unrolled(lastIndexes, room);
            sizesBytes = unrolled(sizesBytes, room);
            start = 0;
        }

        private long[] unrolled(long[] ring, int room) {
            long[] grown = Arrays.copyOfRange(ring, Math.min(start, ring.length), Math.min(start, ring.length) + room);
            System.arraycopy(ring, 0, grown, ring.length - start, start);
            return grown;
        }
    }
}
