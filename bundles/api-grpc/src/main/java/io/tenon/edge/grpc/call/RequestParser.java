package io.tenon.edge.grpc.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.HasByteBuffer;
import io.grpc.KnownLength;
import io.grpc.StatusRuntimeException;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.config.Compat;
import io.tenon.api.request.ParsedSize;
import io.tenon.api.request.RequestMemory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads requests from the socket's buffers. Before a message is parsed, there has to be memory for its objects,
 * which may take fifty times as much as their bytes on the wire.
 */
public final class RequestParser {
    /** Limit of nested messages. A transaction within another one adds two levels; etcd's only limit for them is --max-txn-ops. */
    private static final int MOST_LEVELS = 500;
    /** The objects of a shorter message are not counted: there are less than {@link RequestMemory#FREE_BYTES} of them. */
    private static final int MOST_FREE_MESSAGE_BYTES = 1 << 10;
    /** By parser, of which there is one for each type. */
    private static final Map<Parser<?>, Type> TYPES = new ConcurrentHashMap<>();

    /** What is computed once for a type of request. */
    private record Type(ParsedSize size, WireCheck check) {
    }

    /** Holds the memory for a message. */
    interface Memory {

        /**
         * Called before a message is parsed; false if there is no memory for it.
         *
         * @param objectBytes what its objects take beyond its own bytes; 0 if that is little
         */
        boolean hold(int messageBytes, long objectBytes);
    }

    private RequestParser() {
    }

    /**
     * Parses a message that is completely in the stream. A message in one array is parsed in place; any other is copied into one first.
     *
     * @param compat from 3.7 on, strings have to be UTF-8
     * @return the message without unknown fields, so that an entry has only fields that all members read alike
     * @throws InvalidProtocolBufferException if it is malformed
     * @throws RefusedException if there is no memory for it, or it is a transaction that is nested too deeply
     */
    public static <Q extends MessageLite> Q parse(Parser<Q> parser, InputStream stream, Memory holder, Compat compat) throws InvalidProtocolBufferException {
        try {
            Type type = type(parser);
            ByteBuffer bytes = open(stream);
            long objectBytes = bytes.remaining() > MOST_FREE_MESSAGE_BYTES ? type.size.objectBytes(bytes) : 0;
            if (!holder.hold(bytes.remaining(), objectBytes > RequestMemory.FREE_BYTES ? objectBytes : 0)) {
                throw Refusals.TOO_MANY_REQUESTS.asException();
            }
            Q message = parse(parser, bytes, type);
            boolean hasUnknownFields = type.check.findUnknownFields(reader(bytes),
                    compat.atLeast(Compat.V3_7) ? WireCheck.Strings.UTF8 : WireCheck.Strings.ANY_BYTES);
            return hasUnknownFields ? parseKnownFields(parser, bytes) : message;
        } catch (InvalidProtocolBufferException e) {
            throw e;
        } catch (IOException e) {
            throw new InvalidProtocolBufferException(e);
        }
    }

    private static <Q> Q parse(Parser<Q> parser, ByteBuffer bytes, Type type) throws InvalidProtocolBufferException {
        try {
            CodedInputStream in = reader(bytes);
            Q message = parser.parseFrom(in);
            in.checkLastTagWas(0);
            return message;
        } catch (InvalidProtocolBufferException malformed) {
            // Only a transaction contains itself, and etcd counts each level as an operation.
            if (type.size.reachesDepthLimit(bytes)) {
                throw Refusals.TOO_MANY_OPS.asException();
            }
            throw malformed;
        }
    }

    private static CodedInputStream reader(ByteBuffer bytes) {
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        in.setRecursionLimit(MOST_LEVELS);
        return in;
    }

    @SuppressWarnings("unchecked") // Every request is a full message.
    private static <Q extends MessageLite> Q parseKnownFields(Parser<Q> parser, ByteBuffer bytes) throws InvalidProtocolBufferException {
        return (Q) DiscardUnknownFieldsParser.wrap((Parser<Message>) parser).parseFrom(reader(bytes));
    }

    private static Type type(Parser<?> parser) {
        return TYPES.computeIfAbsent(parser, one -> {
            try {
                Descriptor descriptor = ((Message) one.parseFrom(ByteString.EMPTY)).getDescriptorForType();
                return new Type(ParsedSize.of(descriptor), WireCheck.of(descriptor));
            } catch (InvalidProtocolBufferException impossible) {
                throw new IllegalStateException("a message without fields is malformed", impossible);
            }
        });
    }

    private static ByteBuffer open(InputStream stream) throws IOException {
        if (!(stream instanceof KnownLength)) {
            return ByteBuffer.wrap(decompressed(stream));
        }
        int size = stream.available();
        if (size > 0 && stream instanceof HasByteBuffer buffers && buffers.byteBufferSupported()) {
            ByteBuffer first = buffers.getByteBuffer();
            // Each reader of protobuf would make its own copy of a direct buffer.
            if (first.remaining() == size && first.hasArray()) {
                return first;
            }
        }
        // Without an array, readNBytes would collect the message in small ones, and copy it a second time.
        byte[] message = new byte[size];
        return ByteBuffer.wrap(message, 0, stream.readNBytes(message, 0, size));
    }

    /** The length of a compressed message is known only at its end; gRPC aborts one that exceeds the limit. */
    private static byte[] decompressed(InputStream stream) throws IOException {
        try {
            return stream.readAllBytes();
        } catch (StatusRuntimeException tooLong) {
            throw new IOException(tooLong.getStatus().getDescription(), tooLong);
        }
    }
}
