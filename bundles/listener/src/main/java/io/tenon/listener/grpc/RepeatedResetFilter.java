package io.tenon.listener.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Drops a RST_STREAM for a stream that was reset already. After an early answer, such as the refusal of a large message, the rest of the request is still
 * under way. RFC 9113, 5.1 says to ignore it, as etcd does. Netty answers each frame with STREAM_CLOSED, which nginx logs as an error. Runs on the
 * connection's event loop, and relies on Netty to write the head of a frame in one buffer, and a RST_STREAM in a buffer of its own.
 */
public final class RepeatedResetFilter extends ChannelOutboundHandlerAdapter {
    private static final int MAX_REMEMBERED_STREAMS = 64;
    private static final int HEAD_BYTES = Http2CodecUtil.FRAME_HEADER_LENGTH;
    private static final int RESET_BYTES = HEAD_BYTES + Integer.BYTES;
    private static final int TYPE_OFFSET = 3;
    private static final int STREAM_OFFSET = 5;

    private final SequencedSet<Integer> resetStreams = new LinkedHashSet<>();
    /** The rest of the current frame. */
    private int remainingBytes;

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) {
            if (remainingBytes == 0 && isRepeatedReset(bytes)) {
                bytes.release();
                promise.trySuccess();
                return;
            }
            int at = bytes.readerIndex() + remainingBytes;
            while (at < bytes.writerIndex()) {
                at += HEAD_BYTES + bytes.getUnsignedMedium(at);
            }
            remainingBytes = at - bytes.writerIndex();
        }
        ctx.write(message, promise);
    }

    private boolean isRepeatedReset(ByteBuf frame) {
        if (frame.readableBytes() != RESET_BYTES || frame.getByte(frame.readerIndex() + TYPE_OFFSET) != Http2FrameTypes.RST_STREAM) {
            return false;
        }
        boolean first = resetStreams.add(frame.getInt(frame.readerIndex() + STREAM_OFFSET));
        if (resetStreams.size() > MAX_REMEMBERED_STREAMS) {
            resetStreams.removeFirst();
        }
        return !first;
    }
}
