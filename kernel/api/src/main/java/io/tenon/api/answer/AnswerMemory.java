package io.tenon.api.answer;

import io.tenon.api.Reply;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The node's heap budget for answers that clients have not read yet. Small answers need no share of it; the holder of a larger one takes a
 * share first. Provided by the kernel as a slot. Thread-safe; nothing blocks.
 */
@ProviderType
public interface AnswerMemory {

    /** An answer up to this size needs no share. */
    int FREE_BYTES = 64 << 10;

    /** Size of the budget. */
    long limitBytes();

    /** Bytes taken now. */
    long takenBytes();

    /** The largest share that is ever granted. */
    long maxShareBytes();

    /** The number of requests for a share that were refused. */
    long refusedCount();

    /**
     * A second budget, for the lists that name the rows of answers. An answer holds its list while it waits for the memory of its next piece, so with one
     * budget the lists could take all memory and wait for each other. The second budget returns itself.
     */
    AnswerMemory lists();

    /** Takes a share ahead of the callers that wait, and up to twice the budget: for the answer of a write, which cannot wait. Empty counts as a refusal. */
    Optional<Share> takeAhead(long bytes, Runnable reclaim);

    /** Takes a share if there is enough memory and no other caller waits. A short list may pass those that wait, also in {@link #take}. */
    Optional<Share> tryTake(long bytes, Runnable reclaim);

    /**
     * Takes a share in the order of the calls: at once, or when others have released theirs. Refused when too many wait, when the wait takes
     * too long, or above {@link #maxShareBytes}. A share larger than the budget is granted once nothing else is taken.
     *
     * @param reclaim called when others wait and the share was not touched for long, because its client does not read: release the share soon
     */
    void take(long bytes, Runnable reclaim, Reply<Share> taker);

    /** As {@link #take}, but before all callers that wait there: for a piece of a write's answer, which its client cannot ask for again. */
    void takeFirst(long bytes, Runnable reclaim, Reply<Share> taker);

    /** A taken part of the budget. */
    interface Share {

        /** The client has read a part of the answer. */
        void touch();

        /** Releases all but this size. */
        void shrinkTo(long bytes);

        /** Releases everything. Idempotent. */
        void release();
    }
}
