package io.tenon.transport.http.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.consensus.Message;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.request.RequestMemory;
import io.tenon.spi.transport.MalformedMessageException;
import io.tenon.spi.transport.PeerMessages;
import io.tenon.wire.raftpb.MessageType;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;

/** The part of a snapshot's body before the state: a length and the message. */
public final class SnapshotHead {
    /** The longest message: a member of etcd sends the tree of the v2 API in it. */
    static final long MOST_BYTES = Math.min(64L << 20, HeapBudget.PEER_REQUESTS.bytes());

    private SnapshotHead() {
    }

    /** The head is malformed; the message is the text of etcd's answer. */
    public static final class BadHeadException extends IOException {
        private static final long serialVersionUID = 1L;

        BadHeadException(String message) {
            super(message);
        }

        static BadHeadException undecodable(String why) {
            return new BadHeadException("failed to decode raft message (" + why + ")");
        }
    }

    /** @param memory is asked for the length that the head announces */
    public static Message read(InputStream body, RequestMemory.Share memory) throws IOException {
        byte[] prefix = body.readNBytes(Long.BYTES);
        if (prefix.length < Long.BYTES) {
            throw BadHeadException.undecodable(prefix.length == 0 ? "EOF" : "unexpected EOF");
        }
        long length = ByteBuffer.wrap(prefix).getLong();
        if (length > RequestMemory.FREE_BYTES && length <= MOST_BYTES && !memory.take(length)) {
            throw new IOException("too many requests");
        }
        FrameInput whole = new FrameInput(new SequenceInputStream(new ByteArrayInputStream(prefix), body), MOST_BYTES);
        try {
            return message(whole.readSized(MOST_BYTES));
        } catch (FrameInput.FrameTooLongException e) {
            throw BadHeadException.undecodable("rafthttp: error limit exceeded");
        } catch (EOFException | InvalidProtocolBufferException e) {
            throw BadHeadException.undecodable("unexpected EOF");
        }
    }

    private static Message message(byte[] bytes) throws IOException {
        var wire = io.tenon.wire.raftpb.Message.parseFrom(bytes);
        if (wire.getType() != MessageType.MsgSnap) {
            throw new BadHeadException("wrong raft message type");
        }
        try {
            return PeerMessages.fromWire(wire);
        } catch (MalformedMessageException e) {
            throw BadHeadException.undecodable(e.getMessage());
        }
    }
}
