package io.tenon.api.watch;

/** A sink that sends all events of a revision in one response, however many there are. Other sinks get a large revision in several replies. */
public interface StoreReadingSink extends WatchSink {

    /** False if this stream has to get its events like other sinks. Never changes. */
    boolean readsStore();

    /**
     * Offers a response whose events the sink reads itself. Whatever the result, the engine sends no more before {@link WatchStream#writable()}.
     * Compactions wait for that call, for a limited time.
     *
     * @param reply without events
     * @return false if the sink has no memory for it now
     */
    boolean offer(WatchReply reply, StoredEvents events);
}
