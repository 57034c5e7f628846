package io.tenon.listener.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2Exception;
import io.tenon.listener.grpc.MetadataGuard.MetadataBudget;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MetadataGuardTest {
    private static final int HEADERS = 1;
    private static final int CONTINUATION = 9;
    private static final int MORE = 0;
    private static final int LAST = 4;
    private static final int PART_BYTES = 16_384;
    private static final int PREFACE_BYTES = 24;

    /** Allows 2 MiB of incomplete metadata, and 1 MiB for one request. */
    private final MetadataBudget room = new MetadataBudget(2 << 20, 2);
    private final EmbeddedChannel first = connect();
    private final EmbeddedChannel second = connect();
    private final EmbeddedChannel third = connect();

    private EmbeddedChannel connect() {
        var channel = new EmbeddedChannel(new MetadataGuard(room, () -> { }));
        channel.writeInbound(Unpooled.buffer().writeZero(PREFACE_BYTES));
        return channel;
    }

    private static ByteBuf frame(int type, int flags, int length) {
        return Unpooled.buffer().writeMedium(length).writeByte(type).writeByte(flags).writeInt(1).writeZero(length);
    }

    private static void send(EmbeddedChannel channel, int bytes, int flags) {
        channel.writeInbound(frame(HEADERS, MORE, PART_BYTES));
        for (int sent = PART_BYTES; sent < bytes; sent += PART_BYTES) {
            channel.writeInbound(frame(CONTINUATION, sent + PART_BYTES < bytes ? MORE : flags, PART_BYTES));
        }
    }

    @Test
    void limitGrowsWithHeapUpToEtcdLimit() {
        assertEquals(1 << 20, room.mostOfOneBytes());
        assertEquals(16 << 20, new MetadataBudget(16 << 20, 1).mostOfOneBytes());
        assertEquals(16 << 20, new MetadataBudget(128 << 20, 8).mostOfOneBytes());
    }

    @Test
    void connectionsShareTheMetadataBudget() {
        send(first, 1 << 20, MORE);
        send(second, 1 << 20, MORE);
        assertThrows(Http2Exception.class, () -> send(third, 1 << 20, MORE));
        assertTrue(third.inboundMessages().stream().mapToInt(read -> ((ByteBuf) read).readableBytes()).sum() < 1 << 20);
        second.writeInbound(frame(CONTINUATION, LAST, 0));
        send(connect(), 1 << 20, MORE);
    }

    @Test
    void closedConnectionReleasesItsMemory() {
        send(first, 1 << 20, MORE);
        send(second, 1 << 20, MORE);
        first.close();
        send(third, 1 << 20, MORE);
    }

    @Test
    void lastByteCompletesMetadata() {
        send(first, 1 << 20, MORE);
        send(second, 1 << 20, MORE);
        ByteBuf last = frame(CONTINUATION, LAST, 100);
        first.writeInbound(last.readRetainedSlice(last.readableBytes() - 1));
        assertThrows(Http2Exception.class, () -> send(third, 1 << 20, MORE));
        first.writeInbound(last);
        send(connect(), 1 << 20, MORE);
    }

    @Test
    void framesAreFoundAcrossReads() {
        ByteBuf all = Unpooled.buffer().writeBytes(frame(0, 1, 300)).writeBytes(frame(HEADERS, LAST, 7)).writeBytes(frame(8, 0, 4));
        while (all.isReadable()) {
            first.writeInbound(all.readRetainedSlice(1));
        }
        send(first, 1 << 20, LAST);
        send(first, 1 << 20, LAST);
        send(first, 1 << 20, LAST);
        assertFalse(first.inboundMessages().isEmpty());
    }

    @Test
    void incompleteMetadataTimesOut() {
        first.writeInbound(frame(HEADERS, MORE, 100));
        second.writeInbound(frame(HEADERS, MORE, 100));
        second.writeInbound(frame(CONTINUATION, LAST, 100));
        first.advanceTimeBy(5, TimeUnit.MINUTES);
        second.advanceTimeBy(5, TimeUnit.MINUTES);
        first.runScheduledPendingTasks();
        second.runScheduledPendingTasks();
        assertThrows(Http2Exception.class, first::checkException);
        second.checkException();
    }
}
