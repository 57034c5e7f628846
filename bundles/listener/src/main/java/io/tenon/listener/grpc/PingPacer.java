package io.tenon.listener.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.util.concurrent.Future;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Acknowledges one PING in each {@link #INTERVAL} while a connection has only small responses. To estimate the bandwidth-delay product, gRPC's clients send a
 * PING whenever data arrive and none is outstanding. If each were acknowledged at once, a small call would cost both sides a second read and a second write.
 *
 * <p>An acknowledgement waits only until {@link #MAX_UNACKNOWLEDGED_BYTES} have been written, so a client whose window limits its throughput still measures
 * the real round trip. It also ends its wait when another PING arrives. Runs on the connection's event loop, and relies on Netty to write the head of a frame
 * in one buffer, and a PING in a buffer of its own.
 */
public final class PingPacer extends ChannelOutboundHandlerAdapter {
    /** Far below the timeouts of keepalives, which are seconds. */
    static final Duration INTERVAL = Duration.ofMillis(100);
    /** A quarter of the smallest window. Clients enlarge theirs when two thirds of it arrive before an acknowledgement. */
    static final int MAX_UNACKNOWLEDGED_BYTES = 16 << 10;
    private static final int HEAD_BYTES = Http2CodecUtil.FRAME_HEADER_LENGTH;
    private static final int PING_BYTES = HEAD_BYTES + Http2CodecUtil.PING_FRAME_PAYLOAD_LENGTH;
    private static final int TYPE_OFFSET = 3;
    private static final int FLAGS_OFFSET = 4;

    /** The rest of the current frame. */
    private int remainingBytes;
    /** True after a frame of headers that another one continues. No other frame may come between them. */
    private boolean inHeaders;
    private long bytesSinceAck;
    /** Empty before the first acknowledgement. */
    private Optional<Long> ackNanos = Optional.empty();
    private Optional<HeldAck> held = Optional.empty();
    private boolean unflushed;

    private record HeldAck(ByteBuf frame, ChannelPromise promise, Future<?> timer) {
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) {
            if (remainingBytes == 0 && isAck(bytes)) {
                pace(ctx, bytes, promise);
                return;
            }
            follow(bytes);
        }
        unflushed = true;
        ctx.write(message, promise);
    }

    private static boolean isAck(ByteBuf frame) {
        return frame.readableBytes() == PING_BYTES && frame.getByte(frame.readerIndex() + TYPE_OFFSET) == Http2FrameTypes.PING
                && frame.getByte(frame.readerIndex() + FLAGS_OFFSET) == Http2Flags.ACK;
    }

    private void follow(ByteBuf bytes) {
        bytesSinceAck += bytes.readableBytes();
        int at = bytes.readerIndex() + remainingBytes;
        while (at < bytes.writerIndex()) {
            byte type = bytes.getByte(at + TYPE_OFFSET);
            inHeaders = (type == Http2FrameTypes.HEADERS || type == Http2FrameTypes.CONTINUATION)
                    && (bytes.getByte(at + FLAGS_OFFSET) & Http2Flags.END_HEADERS) == 0;
            at += HEAD_BYTES + bytes.getUnsignedMedium(at);
        }
        remainingBytes = at - bytes.writerIndex();
    }

    private void pace(ChannelHandlerContext ctx, ByteBuf frame, ChannelPromise promise) {
        long waitNanos = ackNanos.isEmpty() ? 0 : ackNanos.get() + INTERVAL.toNanos() - ctx.executor().ticker().nanoTime();
        // Without a response since the last acknowledgement, the PING is a keepalive or measures the latency.
        if (held.isEmpty() && waitNanos > 0 && bytesSinceAck > 0 && bytesSinceAck < MAX_UNACKNOWLEDGED_BYTES) {
            held = Optional.of(new HeldAck(frame, promise, ctx.executor().schedule(() -> {
                release(ctx);
                flush(ctx);
            }, waitNanos, TimeUnit.NANOSECONDS)));
        } else {
            release(ctx);
            acknowledge(ctx, frame, promise);
        }
    }

    /** Called between two frames. Netty writes a whole block of headers in one task. */
    private void release(ChannelHandlerContext ctx) {
        take().ifPresent(ack -> acknowledge(ctx, ack.frame, ack.promise));
    }

    private Optional<HeldAck> take() {
        Optional<HeldAck> taken = held;
        held = Optional.empty();
        taken.ifPresent(ack -> ack.timer.cancel(false));
        return taken;
    }

    private void acknowledge(ChannelHandlerContext ctx, ByteBuf frame, ChannelPromise promise) {
        ackNanos = Optional.of(ctx.executor().ticker().nanoTime());
        bytesSinceAck = 0;
        unflushed = true;
        ctx.write(frame, promise);
    }

    /** HTTP/2 flushes after each read. With nothing to send, TLS would still allocate a buffer and call its engine. */
    @Override
    public void flush(ChannelHandlerContext ctx) {
        if (bytesSinceAck >= MAX_UNACKNOWLEDGED_BYTES && remainingBytes == 0 && !inHeaders) {
            release(ctx);
        }
        if (unflushed) {
            unflushed = false;
            ctx.flush();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        take().ifPresent(ack -> {
            ack.frame.release();
            ack.promise.tryFailure(new ClosedChannelException());
        });
    }
}
