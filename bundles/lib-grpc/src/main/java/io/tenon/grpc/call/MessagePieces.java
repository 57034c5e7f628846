package io.tenon.grpc.call;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;

/**
 * Writes a message of a call in pieces, at the client's pace. gRPC itself wants it as one message, and copies it. The client port adds this to the
 * attributes of a call whose method has the type {@code UNKNOWN}: gRPC then sends the headers at once, and does not require a message before the call is
 * closed.
 *
 * <p>Used on the call's event loop, after its headers were sent, instead of {@code sendMessage}. A stream may mix both ways, but may call
 * {@code sendMessage} only when all pieces are taken.
 */
public interface MessagePieces {
    Attributes.Key<MessagePieces> KEY = Attributes.Key.create("io.tenon.grpc.call.MessagePieces");

    /**
     * True if the transport has to measure the next message of a stream before it can send it. The caller then writes that message twice, each time from
     * {@link #begin} on. Only the second is sent: it has the same length, but may have unknown fields in the place of some others.
     */
    default boolean measuresFirst(int messageBytes) {
        return false;
    }

    /** Starts the message. */
    void begin(int messageBytes);

    /**
     * Writes its next bytes.
     *
     * @param taken runs on the event loop when the system has the bytes to send; never if the client leaves before
     */
    void write(ByteString bytes, Runnable taken);
}
