package io.tenon.testkit.state;

import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.answer.AnswerMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Memory for answers. A share that does not fit is refused, unless {@link #pause} lets requests wait. Used by one thread at a time. */
public final class FakeAnswerMemory implements AnswerMemory {
    private final FakeAnswerMemory lists;
    private final List<Taken> shares = new ArrayList<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private long limitBytes;
    private long readLimitBytes = Long.MAX_VALUE;
    private long takenBytes;
    private long peakBytes;
    private long refusedCount;
    private int firstCount;
    private boolean paused;

    /** @param limitBytes also that of the lists, at first */
    public FakeAnswerMemory(long limitBytes) {
        this(limitBytes, Optional.of(new FakeAnswerMemory(limitBytes, Optional.empty())));
    }

    private FakeAnswerMemory(long limitBytes, Optional<FakeAnswerMemory> lists) {
        this.limitBytes = limitBytes;
        this.lists = lists.orElse(this);
    }

    /** Behaves as if other callers waited, until {@link #resume}. */
    public void pause() {
        paused = true;
    }

    /** Answers the callers that wait. */
    public void resume() {
        paused = false;
        List<Runnable> due = List.copyOf(waiting);
        waiting.clear();
        due.forEach(Runnable::run);
    }

    /** Asks for all shares, as if they were idle while others wait. */
    public void reclaim() {
        List.copyOf(shares).forEach(share -> share.reclaim.run());
    }

    @Override
    public FakeAnswerMemory lists() {
        return lists;
    }

    @Override
    public long maxShareBytes() {
        return limitBytes;
    }

    @Override
    public long refusedCount() {
        return refusedCount;
    }

    /** Changes the size of the memory. */
    public void limit(long bytes) {
        limitBytes = bytes;
    }

    /** Beyond this size, only a caller that waits or goes ahead gets a share. */
    public void limitReads(long bytes) {
        readLimitBytes = bytes;
    }

    /** The most that was taken at once since the last call. */
    public long takePeakBytes() {
        long bytes = peakBytes;
        peakBytes = takenBytes;
        return bytes;
    }

    @Override
    public long limitBytes() {
        return Math.min(limitBytes, readLimitBytes);
    }

    @Override
    public long takenBytes() {
        return takenBytes;
    }

    @Override
    public Optional<Share> tryTake(long bytes, Runnable reclaim) {
        return paused || takenBytes + bytes > limitBytes() ? Optional.empty() : Optional.of(new Taken(bytes, reclaim));
    }

    @Override
    public Optional<Share> takeAhead(long bytes, Runnable reclaim) {
        if (takenBytes + bytes > limitBytes) {
            refusedCount++;
            return Optional.empty();
        }
        return Optional.of(new Taken(bytes, reclaim));
    }

    @Override
    public void take(long bytes, Runnable reclaim, Reply<Share> taker) {
        if (paused) {
            waiting.add(() -> take(bytes, reclaim, taker));
        } else {
            takeAhead(bytes, reclaim).ifPresentOrElse(taker::accept, () -> taker.refuse(Refusals.TOO_MANY_REQUESTS));
        }
    }

    @Override
    public void takeFirst(long bytes, Runnable reclaim, Reply<Share> taker) {
        firstCount++;
        take(bytes, reclaim, taker);
    }

    /** The number of calls of {@link #takeFirst}. */
    public int firstCount() {
        return firstCount;
    }

    private final class Taken implements Share {
        private final Runnable reclaim;
        private long bytes;

        Taken(long bytes, Runnable reclaim) {
            this.bytes = bytes;
            this.reclaim = reclaim;
            shares.add(this);
            takenBytes += bytes;
            peakBytes = Math.max(peakBytes, takenBytes);
        }

        @Override
        public void touch() {
        }

        @Override
        public void shrinkTo(long left) {
            takenBytes -= bytes - left;
            bytes = left;
            if (left == 0) {
                shares.remove(this);
            }
        }

        @Override
        public void release() {
            shrinkTo(0);
        }
    }
}
