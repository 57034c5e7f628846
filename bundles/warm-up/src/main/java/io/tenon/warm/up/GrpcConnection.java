package io.tenon.warm.up;

import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * The part of a gRPC client that the warm-up needs, on a blocking socket. The client of grpc-java is not used, because the JVM would have to load and compile
 * it too, and its methods would delay those that real requests need. This class reads no headers, and relies on the server's window being larger than the
 * requests that are open. One thread.
 */
final class GrpcConnection implements AutoCloseable {
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int HEAD_BYTES = Http2CodecUtil.FRAME_HEADER_LENGTH;
    private static final int MAX_FRAME_BYTES = Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;
    /** A message begins with a byte for its compression, and its length. */
    private static final int PREFIX_BYTES = 5;
    /** Limits the answers that wait in the server. */
    private static final int WINDOW_BYTES = 1 << 20;
    private static final int READ_TIMEOUT_MILLIS = 50;

    private final Socket socket;
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private final ByteBuf out = Unpooled.buffer();
    private final ByteBuf in = Unpooled.buffer(HEAD_BYTES + MAX_FRAME_BYTES);
    /** The streams that the server has not ended, each with the bytes for which it has not been given a new window. */
    private final Map<Integer, Integer> streams = new HashMap<>();
    private int unreturnedBytes;
    private int nextStream = 1;
    private long answers;
    private long refusals;
    private final Map<Integer, Call> calls = new HashMap<>();

    /** A call with one answer that the server has not ended. */
    private static final class Call {
        private final IntConsumer onAnswer;
        private boolean answered;

        Call(IntConsumer onAnswer) {
            this.onAnswer = onAnswer;
        }
    }

    GrpcConnection(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(READ_TIMEOUT_MILLIS);
        out.writeBytes(PREFACE);
        head(Http2CodecUtil.SETTING_ENTRY_LENGTH, Http2FrameTypes.SETTINGS, 0, 0).writeShort(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE).writeInt(WINDOW_BYTES);
        returnWindow(0, WINDOW_BYTES);
    }

    /**
     * Queues a call with one answer.
     *
     * @param path     such as {@code /etcdserverpb.KV/Range}
     * @param request  at most a frame long
     * @param onAnswer gets the size of the answer in bytes, within {@link #exchange}
     */
    void call(String path, MessageLite request, IntConsumer onAnswer) throws IOException {
        calls.put(begin(headers(path).add("grpc-timeout", "5000000u"), request, Http2Flags.END_STREAM), new Call(onAnswer));
    }

    /** Queues the first request of a stream, which stays open. Its answers are read and dropped. */
    void stream(String path, MessageLite request) throws IOException {
        begin(headers(path).add("hasleader", "true"), request, 0);
    }

    /** Those of etcd's client for Go. */
    private static Http2Headers headers(String path) {
        return new DefaultHttp2Headers().method("POST").scheme("https").path(path).authority("localhost").add("content-type", "application/grpc")
                .add("user-agent", "tenon-warm-up").add("te", "trailers").add("client-api-version", "3.5");
    }

    private int begin(Http2Headers headers, MessageLite request, int flags) throws IOException {
        int stream = nextStream;
        nextStream += 2;
        ByteBuf block = Unpooled.buffer();
        try {
            encoder.encodeHeaders(stream, headers, block);
            head(block.readableBytes(), Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream).writeBytes(block);
        } catch (Http2Exception invalid) {
            throw new IOException(invalid);
        } finally {
            block.release();
        }
        byte[] message = request.toByteArray();
        head(PREFIX_BYTES + message.length, Http2FrameTypes.DATA, flags, stream).writeByte(0).writeInt(message.length).writeBytes(message);
        streams.put(stream, 0);
        return stream;
    }

    private ByteBuf head(int payloadBytes, byte type, int flags, int stream) {
        return out.writeMedium(payloadBytes).writeByte(type).writeByte(flags).writeInt(stream);
    }

    private void returnWindow(int stream, int bytes) {
        head(Integer.BYTES, Http2FrameTypes.WINDOW_UPDATE, 0, stream).writeInt(bytes);
    }

    /** The number of calls that the server has not ended. */
    int openCalls() {
        return calls.size();
    }

    /** The number of calls that have got an answer, and so no error. */
    long answers() {
        return answers;
    }

    long refusals() {
        return refusals;
    }

    /** Sends all that is queued, and reads once. Returns after a short time if the server sends nothing. */
    void exchange() throws IOException {
        if (out.isReadable()) {
            out.readBytes(socket.getOutputStream(), out.readableBytes()).clear();
        }
        try {
            if (in.writeBytes(socket.getInputStream(), in.writableBytes()) < 0) {
                throw new EOFException("the private port has closed the connection");
            }
        } catch (SocketTimeoutException silent) {
            return;
        }
        while (in.readableBytes() >= HEAD_BYTES && in.readableBytes() >= HEAD_BYTES + in.getUnsignedMedium(in.readerIndex())) {
            int payloadBytes = in.readUnsignedMedium();
            take(in.readByte(), new Http2Flags(in.readUnsignedByte()), in.readInt(), in.readSlice(payloadBytes));
        }
        in.discardReadBytes();
    }

    private void take(byte type, Http2Flags flags, int stream, ByteBuf payload) throws IOException {
        switch (type) {
            case Http2FrameTypes.DATA -> takeData(stream, payload);
            case Http2FrameTypes.HEADERS, Http2FrameTypes.RST_STREAM -> {
                if (type == Http2FrameTypes.RST_STREAM || flags.endOfStream()) {
                    streams.remove(stream);
                    refusals += Optional.ofNullable(calls.remove(stream)).filter(call -> !call.answered).isPresent() ? 1 : 0;
                }
            }
            case Http2FrameTypes.SETTINGS, Http2FrameTypes.PING -> {
                if (!flags.ack()) {
                    int echoedBytes = type == Http2FrameTypes.PING ? payload.readableBytes() : 0;
                    head(echoedBytes, type, Http2Flags.ACK, 0).writeBytes(payload, echoedBytes);
                }
            }
            case Http2FrameTypes.GO_AWAY -> throw new EOFException("the private port has ended the connection");
            default -> { }
        }
    }

    private void takeData(int stream, ByteBuf payload) {
        int bytes = payload.readableBytes();
        Call call = calls.get(stream);
        if (call != null && !call.answered) {
            call.answered = true;
            answers++;
            call.onAnswer.accept(bytes < PREFIX_BYTES ? 0 : payload.getInt(1));
        }
        unreturnedBytes += bytes;
        if (unreturnedBytes >= WINDOW_BYTES / 4) {
            returnWindow(0, unreturnedBytes);
            unreturnedBytes = 0;
        }
        if (streams.containsKey(stream) && streams.merge(stream, bytes, Integer::sum) >= WINDOW_BYTES / 4) {
            returnWindow(stream, streams.put(stream, 0));
        }
    }

    @Override
    public void close() throws IOException {
        try (socket; encoder) {
            out.release();
            in.release();
        }
    }
}
