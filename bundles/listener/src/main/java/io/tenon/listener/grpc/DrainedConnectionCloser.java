package io.tenon.listener.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * Closes a connection as soon as its final GOAWAY and its last answer are written. gRPC would wait another second for the client to close it, which clients
 * in Java do not do. In an update of the listener, all clients would wait for that second. Runs on the connection's event loop.
 */
public final class DrainedConnectionCloser extends Http2ConnectionAdapter {
    private final Http2ConnectionHandler handler;
    private final Channel channel;
    /** True once a GOAWAY has named the last stream. The first GOAWAY of a graceful shutdown still admits every stream (RFC 9113, 6.8). */
    private boolean lastStreamNamed;

    private DrainedConnectionCloser(Http2ConnectionHandler handler, Channel channel) {
        this.handler = handler;
        this.channel = channel;
    }

    /** Watches the connection of a handler, which need not be in the channel's pipeline yet. */
    public static void install(Http2ConnectionHandler handler, Channel channel) {
        handler.connection().addListener(new DrainedConnectionCloser(handler, channel));
    }

    @Override
    public void onGoAwaySent(int lastStreamId, long errorCode, ByteBuf debugData) {
        lastStreamNamed = lastStreamId != Integer.MAX_VALUE;
        closeIfDrained();
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
        closeIfDrained();
    }

    private void closeIfDrained() {
        if (lastStreamNamed && handler.connection().numActiveStreams() == 0 && channel.isActive()) {
            // Netty reports a GOAWAY before it writes the frame.
            channel.eventLoop().execute(this::closeAfterWrites);
        }
    }

    /** Closes from the handler's place in the pipeline, because the handler itself would turn the close into a graceful shutdown. */
    private void closeAfterWrites() {
        ChannelHandlerContext context = channel.pipeline().context(handler);
        if (context != null) {
            context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> context.close());
        }
    }
}
