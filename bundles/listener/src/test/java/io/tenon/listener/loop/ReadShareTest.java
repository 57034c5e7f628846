package io.tenon.listener.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.RecvByteBufAllocator.ExtendedHandle;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class ReadShareTest {
    private final ReadShare share = new ReadShare();
    private final ExtendedHandle reads = share.newHandle();

    /** Reads as Netty does, from a socket that always has more frames of this size; returns the bytes of the last round. */
    private int rounds(int count, int frameBytes) {
        int totalBytes = 0;
        for (int round = 0; round < count; round++) {
            totalBytes = 0;
            reads.reset(new EmbeddedChannel().config());
            do {
                int bytes = reads.guess();
                reads.attemptedBytesRead(bytes);
                reads.lastBytesRead(bytes);
                reads.incMessagesRead(1);
                for (int frame = 0; frame < bytes / frameBytes; frame++) {
                    share.countFrame();
                }
                totalBytes += bytes;
            } while (reads.continueReading());
            reads.readComplete();
        }
        return totalBytes;
    }

    @Test
    void largeValuesGetTheLargestRead() {
        assertEquals(ReadShare.MAX_READ_BYTES, rounds(8, 10_000));
    }

    @Test
    void readsShrinkAtOnceWhenRequestsBecomeSmall() {
        rounds(8, 10_000);
        assertEquals(ReadShare.MAX_FRAMES * 64, rounds(2, 64));
        assertEquals(ReadShare.MAX_FRAMES * 64, rounds(20, 64));
    }
}
