package io.tenon.listener.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.util.concurrent.Future;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.memory.HeapCounter;
import io.tenon.http.SlowHeads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Limits metadata that comes in parts, ahead of gRPC, which buffers the parts until the last has come. Up to a size they are free; beyond, they take memory
 * from a limit that all connections share. A connection for which there is no memory, or that takes too long, is closed. Runs on the connection's event loop.
 *
 * <p>Of HTTP/2 it reads only the nine bytes in front of each frame.
 */
public final class MetadataGuard extends ChannelInboundHandlerAdapter {
    private static final int PREFACE_BYTES = 24;
    private static final int HEAD_BYTES = 9;
    private static final int LENGTH_BYTES = 3;
    private static final int HEADERS = 1;
    private static final int CONTINUATION = 9;
    private static final int END_HEADERS = 4;
    /** Time limit for metadata that takes memory. */
    private static final Duration LONGEST = Duration.ofSeconds(30);
    /** Time limit for other metadata. */
    private static final Duration LONGEST_SMALL = SlowHeads.LONGEST;

    private final MetadataBudget budget;
    private final Runnable onFrame;
    /** Rest of the current frame, or of the preface. */
    private int remainingBytes = PREFACE_BYTES;
    private int headBytes;
    /** The first five bytes of a frame's header: length, type, flags. */
    private long head;
    /** Size so far of the metadata of the current request; 0 between requests. */
    private int partsBytes;
    /** True if the current frame is the last part. */
    private boolean lastPart;
    private int takenBytes;
    private boolean refused;
    private Optional<Future<?>> patience = Optional.empty();
    private Duration patienceLimit = LONGEST_SMALL;

    /** @param onFrame called at the beginning of each frame, of any type */
    public MetadataGuard(MetadataBudget budget, Runnable onFrame) {
        this.onFrame = onFrame;
        this.budget = budget;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (refused) {
            ((ByteBuf) message).release();
            return;
        }
        if (pass((ByteBuf) message)) {
            if (partsBytes > 0) {
                limitTime(ctx, takenBytes > 0 ? LONGEST : LONGEST_SMALL);
            }
            ctx.fireChannelRead(message);
        } else {
            ((ByteBuf) message).release();
            refuse(ctx, "too much metadata at once, try again later");
        }
        if (partsBytes == 0) {
            giveBack();
        }
    }

    private void limitTime(ChannelHandlerContext ctx, Duration limit) {
        if (patience.isEmpty() || limit.compareTo(patienceLimit) < 0) {
            patience.ifPresent(timer -> timer.cancel(false));
            patienceLimit = limit;
            patience = Optional.of(ctx.executor().schedule(() -> refuse(ctx, "metadata takes too long"), limit.toMillis(), TimeUnit.MILLISECONDS));
        }
    }

    private void refuse(ChannelHandlerContext ctx, String reason) {
        refused = true;
        ctx.fireExceptionCaught(Http2Exception.connectionError(Http2Error.ENHANCE_YOUR_CALM, reason));
    }

    /** Scans the bytes; false if there is no memory for them. */
    private boolean pass(ByteBuf bytes) {
        int at = bytes.readerIndex();
        while (at < bytes.writerIndex()) {
            if (remainingBytes > 0) {
                int step = Math.min(remainingBytes, bytes.writerIndex() - at);
                remainingBytes -= step;
                at += step;
            } else {
                if (headBytes < LENGTH_BYTES + 2) {
                    head = head << Byte.SIZE | bytes.getUnsignedByte(at);
                }
                at++;
                if (++headBytes == HEAD_BYTES && !begin()) {
                    return false;
                }
            }
            if (remainingBytes == 0 && lastPart) {
                lastPart = false;
                partsBytes = 0;
            }
        }
        return true;
    }

    /** Starts a frame; false if there is no memory for it. */
    private boolean begin() {
        onFrame.run();
        int flags = (int) head & 0xff;
        int type = (int) (head >> Byte.SIZE) & 0xff;
        remainingBytes = (int) (head >> 2 * Byte.SIZE);
        headBytes = 0;
        head = 0;
        if (type != HEADERS && type != CONTINUATION) {
            return true;
        }
        lastPart = (flags & END_HEADERS) != 0;
        partsBytes += remainingBytes;
        int wantedBytes = partsBytes - MetadataBudget.FREE_BYTES - takenBytes;
        if (wantedBytes > 0 && !budget.take(wantedBytes)) {
            return false;
        }
        takenBytes += Math.max(0, wantedBytes);
        return true;
    }

    private void giveBack() {
        if (takenBytes > 0) {
            budget.giveBack(takenBytes);
            takenBytes = 0;
        }
        patience.ifPresent(timer -> timer.cancel(false));
        patience = Optional.empty();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        giveBack();
    }

    /**
     * Limits the memory for the metadata of requests. A client may send as much per request as to etcd, and no number of clients may fill the heap.
     * Thread-safe.
     */
    public static final class MetadataBudget {
        /** Limit for one request, the default of grpc-go. */
        private static final int MOST_BYTES = 16 << 20;
        private static final int FEWEST_BYTES = 64 << 10;
        /** Metadata up to this size is not counted; hardly any request has more. */
        static final int FREE_BYTES = 8 << 10;

        private final int mostOfOneBytes;
        private final HeapCounter memory;

        /**
         * @param bytes      for the incomplete metadata of all connections together, and the same for the metadata that are being decoded
         * @param eventLoops number of loops that decode requests at the same time, each one request
         */
        public MetadataBudget(long bytes, int eventLoops) {
            mostOfOneBytes = Math.clamp(bytes / eventLoops, FEWEST_BYTES, MOST_BYTES);
            // A single request fits while the pool has memory.
            memory = new HeapCounter(HeapBudget.CALL_QUEUES, Math.max(bytes, 2L * mostOfOneBytes));
        }

        /** The limit for one request. */
        public int mostOfOneBytes() {
            return mostOfOneBytes;
        }

        /** Takes memory; false, and nothing is taken, if there is not enough. */
        boolean take(int bytes) {
            return memory.tryTake(bytes);
        }

        void giveBack(int bytes) {
            memory.release(bytes);
        }
    }
}
