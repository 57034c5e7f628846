package io.tenon.api.answer;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.api.Refusal;
import java.util.Optional;

/**
 * An encoded response message that is read from the store in pieces while the client receives it. Its length is known; its bytes are not in
 * memory. The receiver of a long answer must close it. Any thread may call it, one at a time.
 */
public interface LongAnswer extends AutoCloseable {

    /** Length of the whole message. */
    long sizeBytes();

    /** The response without its keys and values, if it is known: it has the revision, and tells what a write has done. */
    default Optional<MessageLite> outline() {
        return Optional.empty();
    }

    /**
     * Reads the next piece. The taker gets it on any thread, perhaps before this returns. Do not call this before the last piece has come, or
     * after the end.
     */
    void next(Taker taker);

    /** The client has received the oldest outstanding piece: its memory is free. */
    void taken();

    /** Stops reading and frees what is held. Idempotent. */
    @Override
    void close();

    /** Receives the pieces. */
    interface Taker {

        /** The next bytes of the message; never empty. */
        void piece(ByteString bytes);

        /**
         * The rest cannot be read. Called instead of {@link #piece}; or later, when the client reads too slowly while others wait for the
         * memory: then the call must end. May be called more than once.
         */
        void failed(Refusal refusal);
    }
}
