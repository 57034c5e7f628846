package io.tenon.listener.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * Closes a connection as soon as its client has read the final GOAWAY and the last answer. gRPC would wait a second for the client to close it, which clients
 * in Java do not do. In an update of the listener, all clients would wait for that second.
 *
 * <p>The acknowledgement of a PING proves that the client has read everything. After an earlier close, the client's next WINDOW_UPDATE would make the system
 * reset the connection and discard the rest of the answer. Without an acknowledgement, gRPC closes the connection. Runs on the connection's event loop.
 */
public final class DrainedConnectionCloser extends Http2ConnectionAdapter {
    /** "drained" in ASCII. It differs from the payloads of gRPC's own PINGs. */
    private static final long PING_PAYLOAD = 0x647261696e6564L;

    private final Http2ConnectionHandler handler;
    private final Channel channel;
    /** True once a GOAWAY has named the last stream. The first GOAWAY of a graceful shutdown still admits every stream (RFC 9113, 6.8). */
    private boolean lastStreamNamed;
    private boolean pinged;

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
        pingIfDrained();
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
        pingIfDrained();
    }

    private void pingIfDrained() {
        if (lastStreamNamed && !pinged && handler.connection().numActiveStreams() == 0 && channel.isActive()) {
            pinged = true;
            // Netty reports a GOAWAY before it writes the frame.
            channel.eventLoop().execute(this::ping);
        }
    }

    private void ping() {
        ChannelHandlerContext context = channel.pipeline().context(handler);
        if (context == null || !channel.isActive()) {
            return;
        }
        handler.decoder().frameListener(new Http2FrameListenerDecorator(handler.decoder().frameListener()) {
            @Override
            public void onPingAckRead(ChannelHandlerContext ctx, long payload) throws Http2Exception {
                if (payload == PING_PAYLOAD) {
                    // Closing the channel would pass through the handler, which turns a close into a graceful shutdown.
                    ctx.close();
                } else {
                    super.onPingAckRead(ctx, payload);
                }
            }
        });
        handler.encoder().writePing(context, false, PING_PAYLOAD, context.newPromise());
        context.flush();
    }
}
