package io.tenon.listener.loop;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/**
 * The share of one connection in a round of its event loop: one read, of about {@link #MAX_FRAMES} frames of HTTP/2 and 64 KiB at most. The same number of
 * bytes for all would not be fair. 64 KiB are many hundreds of small requests, which make the round long, or six values of 10 KB, and a client that sends more
 * than these in a round falls behind without limit.
 *
 * <p>The share is no slice of time: on a busy machine every read exceeds one. Owned by the connection's event loop.
 */
public final class ReadShare extends AdaptiveRecvByteBufAllocator {
    /** 64 calls: enough that the system calls of a round do not count. */
    static final int MAX_FRAMES = 128;
    static final int MAX_READ_BYTES = 64 << 10;
    private static final int MIN_READ_BYTES = 2 << 10;
    private static final int FIRST_READ_BYTES = 8 << 10;

    private int limitBytes = FIRST_READ_BYTES;
    private int frames;

    public ReadShare() {
        maxMessagesPerRead(1);
    }

    /** A frame begins in the bytes that were just read. */
    public void countFrame() {
        frames++;
    }

    @Override
    @SuppressWarnings("deprecation") // Netty has deprecated the type that this method has to return.
    public ExtendedHandle newHandle() {
        return new LimitedReads((ExtendedHandle) super.newHandle());
    }

    /** The frames of a read are known only afterwards, so each read gives the size of the next one. */
    private final class LimitedReads extends DelegatingHandle implements ExtendedHandle {
        /** Keeps the buffers of a connection with little traffic small. */
        private final ExtendedHandle adaptive;

        LimitedReads(ExtendedHandle adaptive) {
            super(adaptive);
            this.adaptive = adaptive;
        }

        @Override
        public int guess() {
            return Math.min(super.guess(), limitBytes);
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return allocator.ioBuffer(guess());
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return adaptive.continueReading(maybeMoreData);
        }

        /** A short read says nothing about the next one. The limit grows by steps: with TLS, a read has no frames until it completes a record. */
        @Override
        public void readComplete() {
            if (frames > MAX_FRAMES || lastBytesRead() >= limitBytes) {
                long fittingBytes = frames == 0 ? MAX_READ_BYTES : (long) lastBytesRead() * MAX_FRAMES / frames;
                limitBytes = Math.clamp(fittingBytes, MIN_READ_BYTES, Math.min(MAX_READ_BYTES, 2 * limitBytes));
            }
            frames = 0;
            super.readComplete();
        }
    }
}
