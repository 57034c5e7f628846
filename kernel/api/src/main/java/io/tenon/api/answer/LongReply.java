package io.tenon.api.answer;

import io.tenon.api.Reply;

/**
 * A reply that can also take an answer in pieces, for answers too long to hold in memory. With any other reply such an answer is refused when
 * it does not fit. One of its methods is called, once.
 *
 * @param <T> the answer when it is short
 */
public interface LongReply<T> extends Reply<T> {

    /** Called instead of {@link #accept}, with the response message encoded. Returns at once and never throws. */
    void acceptLong(LongAnswer answer);

    /** False once the client has disconnected: the answer is no longer needed. Thread-safe. */
    @Override
    boolean isWanted();
}
