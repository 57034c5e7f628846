package io.tenon.api.watch;

/** Where a stream's responses go. Called by one thread at a time; returns at once. */
public interface WatchSink {

    /**
     * Accepts every response.
     *
     * @return false when the client reads too slowly: send no more before {@link WatchStream#writable()}. The engine then keeps a cursor
     *         per watcher, not a queue
     */
    boolean send(WatchReply reply);

    /**
     * Asked before a response with events is sent.
     *
     * @return false if the sink has no memory for it now: send nothing before {@link WatchStream#writable()}, and then read the events again
     */
    default boolean hasMemoryFor(WatchReply reply) {
        return true;
    }

    /** Ends the stream with this status. */
    void end(io.tenon.api.Refusal refusal);
}
