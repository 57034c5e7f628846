package io.tenon.listener.grpc;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.FastThreadLocal;
import io.tenon.grpc.call.MessagePieces;
import io.tenon.listener.port.UnsentBytes;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Finds the HTTP/2 stream of the call that begins on the current thread. gRPC starts a call while it reads the headers, but does not say on which stream. A
 * test verifies this for the pinned version.
 */
public final class CallStreamFinder {
    /** gRPC finds its headers only by names of this type. */
    private static final AsciiString API_VERSION = AsciiString.cached("client-api-version");

    private final FastThreadLocal<Optional<CallStream>> stream = new FastThreadLocal<>() {
        @Override
        protected Optional<CallStream> initialValue() {
            return Optional.empty();
        }
    };

    private final CallCounts counts;

    CallStreamFinder(CallCounts counts) {
        this.counts = counts;
    }

    CallCounts counts() {
        return counts;
    }

    /** Empty when no headers are being read. */
    Optional<CallStream> stream() {
        return stream.get();
    }

    /** Starts a deferred call again. */
    void again(Optional<CallStream> its, Runnable begin) {
        stream.set(its);
        try {
            begin.run();
        } finally {
            stream.set(Optional.empty());
        }
    }

    /** Watches a connection, ahead of the throttle of its messages. */
    public void install(Http2ConnectionHandler connection, RequestThrottle requests) {
        connection.decoder().frameListener(new Watcher(connection, requests));
    }

    /** Watches one connection, on its event loop. */
    private final class Watcher extends Http2FrameListenerDecorator {
        private final Http2ConnectionHandler connection;
        private final RequestThrottle requests;
        /** Known from the first call; null before. */
        private CallCounts.Requests client;

        Watcher(Http2ConnectionHandler connection, RequestThrottle requests) {
            super(requests);
            this.connection = connection;
            this.requests = requests;
        }

        private CallStream begin(ChannelHandlerContext ctx, int id, Http2Headers headers) {
            if (client == null) {
                CharSequence version = headers.get(API_VERSION);
                client = version == null ? counts.unknown() : counts.of(version);
            }
            return new CallStream(connection, ctx, id, client, requests);
        }

        @Override
        public void onHeadersRead(ChannelHandlerContext ctx, int id, Http2Headers headers, int dependency, short weight, boolean exclusive,
                                  int padding, boolean end) throws Http2Exception {
            stream.set(Optional.of(begin(ctx, id, headers)));
            try {
                super.onHeadersRead(ctx, id, headers, dependency, weight, exclusive, padding, end);
            } finally {
                stream.set(Optional.empty());
            }
        }
    }

    /**
     * The HTTP/2 stream of a call, to write messages in pieces, which gRPC itself wants whole.
     *
     * @param connection gRPC's handler of the connection
     * @param client     counts the calls of this client
     * @param requests   limits the memory of the messages from the client
     */
    record CallStream(Http2ConnectionHandler connection, ChannelHandlerContext ctx, int id, CallCounts.Requests client, RequestThrottle requests)
            implements MessagePieces {
        private static final int PREFIX_BYTES = 5;

        /** The service asks for another message. Thread-safe. */
        void onDemand() {
            if (ctx.executor().inEventLoop()) {
                requests.onDemand(id);
            } else {
                ctx.executor().execute(() -> requests.onDemand(id));
            }
        }

        /** The event loop got the headers from gRPC earlier, so they are sent first. */
        @Override
        public void begin(int messageBytes) {
            ByteBuf prefix = ctx.alloc().buffer(PREFIX_BYTES).writeByte(0).writeInt(messageBytes);
            ctx.executor().execute(() -> connection.encoder().writeData(ctx, id, prefix, 0, false, ctx.newPromise()));
        }

        @Override
        public void write(ByteString bytes, Runnable taken) {
            ByteBuf data = Unpooled.wrappedBuffer(bytes.asReadOnlyByteBufferList().toArray(ByteBuffer[]::new));
            ChannelPromise written = ctx.newPromise();
            written.addListener(done -> {
                if (done.isSuccess()) {
                    taken.run();
                }
            });
            ctx.executor().execute(() -> {
                UnsentBytes.count(ctx.pipeline(), data.readableBytes(), written);
                connection.encoder().writeData(ctx, id, data, 0, false, written);
                connection.flush(ctx);
            });
        }
    }
}
