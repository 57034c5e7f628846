package io.tenon.listener.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/**
 * Passes on only whole frames of HTTP/2, or whole records of TLS. The decoder after it would keep the beginning of a frame together with the buffers of its
 * last reads, which is up to eight times the frame, and nothing would limit the sum over all connections. Here the beginning takes the size of its frame, and
 * counts in {@link UnsentBytes}. Runs on the connection's event loop.
 */
public final class WholeFrames extends ChannelInboundHandlerAdapter {
    private final Format format;
    private final UnsentBytes memory;
    private UnsentBytes.Holder holder;
    /** The bytes of the preface that have not passed yet. */
    private int prefaceBytes;
    /** True after a frame that is too long. The decoder gets all further bytes, and ends the connection. */
    private boolean invalid;
    /** The beginning of a frame; null between frames. */
    private ByteBuf part;
    /** Completed when {@link #part} no longer counts; null until its header is complete. */
    private ChannelPromise counted;

    /** The layout of a protocol's frames. */
    public enum Format {
        /** RFC 5246, section 6.2.3. */
        TLS(0, 5, (16 << 10) + 2048),
        /** RFC 9113, sections 3.4 and 4.1. The server announces no larger frames than the default. */
        HTTP_2(24, 9, 16 << 10);

        private final int prefaceBytes;
        private final int headerBytes;
        private final int maxPayloadBytes;

        Format(int prefaceBytes, int headerBytes, int maxPayloadBytes) {
            this.prefaceBytes = prefaceBytes;
            this.headerBytes = headerBytes;
            this.maxPayloadBytes = maxPayloadBytes;
        }

        private int payloadBytes(ByteBuf bytes, int headerIndex) {
            return switch (this) {
                case TLS -> bytes.getUnsignedShort(headerIndex + 3);
                case HTTP_2 -> bytes.getUnsignedMedium(headerIndex);
            };
        }
    }

    public WholeFrames(Format format, UnsentBytes memory) {
        this.format = format;
        this.memory = memory;
        prefaceBytes = format.prefaceBytes;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        holder = memory.newHolder(ctx);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf read = (ByteBuf) message;
        if (part != null && fillPart(ctx, read)) {
            ctx.fireChannelRead(takePart());
        }
        int endIndex = endOfWholeFrames(read);
        if (endIndex < read.writerIndex() && !ctx.isRemoved()) {
            part = ctx.alloc().buffer(format.headerBytes);
            fillPart(ctx, read.slice(endIndex, read.writerIndex() - endIndex));
            read.writerIndex(endIndex);
        }
        if (read.isReadable()) {
            ctx.fireChannelRead(read);
        } else {
            read.release();
        }
    }

    /** Moves bytes of the read to the part; true if that is then to be passed on. */
    private boolean fillPart(ChannelHandlerContext ctx, ByteBuf read) {
        part.writeBytes(read, Math.clamp(format.headerBytes - part.readableBytes(), 0, read.readableBytes()));
        if (part.readableBytes() < format.headerBytes) {
            return false;
        }
        int frameBytes = frameBytes(part, 0);
        if (invalid) {
            return true;
        }
        if (counted == null) {
            counted = ctx.newPromise();
            holder.count(frameBytes, counted);
            part.capacity(frameBytes);
        }
        part.writeBytes(read, Math.min(frameBytes - part.readableBytes(), read.readableBytes()));
        return part.readableBytes() == frameBytes;
    }

    private ByteBuf takePart() {
        ByteBuf taken = part;
        part = null;
        if (counted != null) {
            counted.setSuccess();
            counted = null;
        }
        return taken;
    }

    /** The index after the last byte that can be passed on. The read begins between two frames, or in the preface. */
    private int endOfWholeFrames(ByteBuf read) {
        int skippedBytes = Math.min(prefaceBytes, read.readableBytes());
        prefaceBytes -= skippedBytes;
        int index = read.readerIndex() + skippedBytes;
        while (!invalid && read.writerIndex() - index >= format.headerBytes) {
            int nextIndex = index + frameBytes(read, index);
            if (nextIndex > read.writerIndex()) {
                break;
            }
            index = nextIndex;
        }
        return invalid ? read.writerIndex() : index;
    }

    /** The size of a frame with its header. Notes if it is {@link #invalid}. */
    private int frameBytes(ByteBuf bytes, int headerIndex) {
        int payloadBytes = format.payloadBytes(bytes, headerIndex);
        invalid |= payloadBytes > format.maxPayloadBytes;
        return format.headerBytes + payloadBytes;
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (part != null) {
            takePart().release();
        }
        holder.leave();
    }
}
