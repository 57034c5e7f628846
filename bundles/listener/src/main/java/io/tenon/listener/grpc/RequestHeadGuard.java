package io.tenon.listener.grpc;

import io.grpc.Status;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import io.tenon.api.Refusals;
import io.tenon.api.memory.HeapAccount;
import io.tenon.api.memory.HeapBudget;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/**
 * Refuses calls with a malformed path or timeout, with etcd's text. gRPC would treat them as a failure of its own and only abort the call. Also refuses calls
 * beyond the limit of open ones.
 */
public final class RequestHeadGuard extends Http2FrameListenerDecorator {
    private static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");
    private static final int FEWEST_LETTERS = 2;
    private static final int MOST_LETTERS = 9;
    private static final String UNITS = "HMSmun";
    private static final int BAD_REQUEST = 400;
    private static final int OK = 200;

    private static final CallRejection TOO_MANY = new CallRejection(OK, Status.Code.UNKNOWN, Refusals.TOO_MANY_REQUESTS.text());

    private final Http2ConnectionHandler handler;
    private final StreamLimiter streams;

    private RequestHeadGuard(Http2ConnectionHandler handler, StreamLimiter streams, Http2FrameListener listener) {
        super(listener);
        this.streams = streams;
        this.handler = handler;
    }

    public static void install(Http2ConnectionHandler handler, StreamLimiter streams) {
        streams.watch(handler.connection());
        var decoder = handler.decoder();
        decoder.frameListener(new RequestHeadGuard(handler, streams, decoder.frameListener()));
    }

    @Override
    public void onHeadersRead(ChannelHandlerContext ctx, int streamId, Http2Headers headers, int streamDependency, short weight, boolean exclusive,
                              int padding, boolean endStream) throws Http2Exception {
        Optional<CallRejection> refused = streams.isFullFor(handler.connection()) ? Optional.of(TOO_MANY) : complaint(headers);
        if (refused.isPresent()) {
            Http2Stream stream = handler.connection().stream(streamId);
            refused.get().answer(ctx, handler, stream);
            CallRejection.end(ctx, handler, stream);
        } else {
            super.onHeadersRead(ctx, streamId, headers, streamDependency, weight, exclusive, padding, endStream);
        }
    }

    private static Optional<CallRejection> complaint(Http2Headers headers) {
        CharSequence path = headers.path();
        if (path == null || path.isEmpty() || path.charAt(0) != '/') {
            return Optional.of(new CallRejection(OK, Status.Code.UNIMPLEMENTED, "malformed method name: \"" + (path == null ? "" : path) + "\""));
        }
        CharSequence timeout = headers.get(TIMEOUT);
        return timeout == null ? Optional.empty()
                : complaint(timeout).map(text -> new CallRejection(BAD_REQUEST, Status.Code.INTERNAL, "malformed grpc-timeout: " + text));
    }

    /** Checks for digits and a unit. */
    static Optional<String> complaint(CharSequence timeout) {
        if (timeout.length() < FEWEST_LETTERS) {
            return Optional.of("transport: timeout string is too short: \"" + timeout + "\"");
        }
        if (timeout.length() > MOST_LETTERS) {
            return Optional.of("transport: timeout string is too long: \"" + timeout + "\"");
        }
        int unit = timeout.length() - 1;
        if (UNITS.indexOf(timeout.charAt(unit)) < 0) {
            return Optional.of("transport: timeout unit is not recognized: \"" + timeout + "\"");
        }
        int first = timeout.charAt(0) == '-' || timeout.charAt(0) == '+' ? 1 : 0;
        boolean number = unit > first;
        for (int at = first; at < unit; at++) {
            number &= timeout.charAt(at) >= '0' && timeout.charAt(at) <= '9';
        }
        return number ? Optional.empty() : Optional.of("strconv.ParseInt: parsing \"" + timeout.subSequence(0, unit) + "\": invalid syntax");
    }

    /**
     * Limits the open calls of all connections together. HTTP/2 limits those of one connection, but a client may open many of these. When all are in use, a
     * connection with few calls may still begin some, so that a few clients cannot keep the others out. Thread-safe.
     */
    public static final class StreamLimiter {
        /** What an open call takes, about. */
        private static final long STREAM_BYTES = 2 << 10;
        /** A connection may always have this many. */
        static final int FEW = 100;

        private final long most;
        private final LongAdder count = new LongAdder();
        /** A client does not repeat a stream that was refused, so a passing load must not lower this limit. */
        private final HeapAccount account = HeapAccount.open(HeapBudget.OPEN_CALLS, () -> count.sum() * STREAM_BYTES);

        /** @param limitBytes heap for open calls */
        public StreamLimiter(long limitBytes) {
            most = limitBytes / STREAM_BYTES;
        }

        /** Counts the calls of a connection. */
        void watch(Http2Connection connection) {
            connection.addListener(new Http2ConnectionAdapter() {
                @Override
                public void onStreamActive(Http2Stream stream) {
                    count.increment();
                }

                @Override
                public void onStreamClosed(Http2Stream stream) {
                    count.decrement();
                }
            });
        }

        /** True if this connection may not begin another call, which is counted already. */
        boolean isFullFor(Http2Connection connection) {
            return connection.numActiveStreams() > FEW && (count.sum() > most || !account.admitsLasting(count.sum() * STREAM_BYTES));
        }
    }

    /**
     * Ends a call that gRPC must not see, or see no more of.
     *
     * @param httpStatus used if nothing was sent yet
     */
    record CallRejection(int httpStatus, Status.Code code, String message) {

        /** Sends the status to the client; {@link #end} has to follow. */
        void answer(ChannelHandlerContext ctx, Http2ConnectionHandler handler, Http2Stream stream) {
            Http2Headers trailers = new DefaultHttp2Headers();
            if (!stream.isHeadersSent()) {
                trailers.status(Integer.toString(httpStatus)).set("content-type", "application/grpc");
            }
            trailers.set("grpc-status", Integer.toString(code.value()));
            trailers.set("grpc-message", escaped(message));
            handler.encoder().writeHeaders(ctx, stream.id(), trailers, 0, true, ctx.newPromise());
        }

        /** Accepts no more data of the call. */
        static void end(ChannelHandlerContext ctx, Http2ConnectionHandler handler, Http2Stream stream) {
            handler.resetStream(ctx, stream.id(), Http2Error.NO_ERROR.code(), ctx.newPromise());
            ctx.flush();
        }

        /** Escapes as gRPC does: printable ASCII stays, except the percent sign. */
        private static String escaped(String message) {
            var escaped = new StringBuilder();
            for (byte each : message.getBytes(StandardCharsets.UTF_8)) {
                if (each >= ' ' && each <= '~' && each != '%') {
                    escaped.append((char) each);
                } else {
                    escaped.append(String.format("%%%02X", each & 0xff));
                }
            }
            return escaped.toString();
        }
    }
}
