package io.tenon.listener.grpc;

import static io.netty.handler.codec.http2.Http2FrameTypes.CONTINUATION;
import static io.netty.handler.codec.http2.Http2FrameTypes.DATA;
import static io.netty.handler.codec.http2.Http2FrameTypes.HEADERS;
import static io.netty.handler.codec.http2.Http2FrameTypes.PING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2Flags;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PingPacerTest {
    private final EmbeddedChannel channel = new EmbeddedChannel(new PingPacer());

    private static ByteBuf head(byte type, int flags, int payloadBytes) {
        return Unpooled.buffer().writeMedium(payloadBytes).writeByte(type).writeByte(flags).writeInt(0);
    }

    private static ByteBuf frame(byte type, int flags, int payloadBytes) {
        return head(type, flags, payloadBytes).writeZero(payloadBytes);
    }

    private static ByteBuf ack(long number) {
        return head(PING, Http2Flags.ACK, Long.BYTES).writeLong(number);
    }

    /** Writes and flushes each buffer, and returns all that have left since the last call. */
    private List<ByteBuf> send(ByteBuf... buffers) {
        for (ByteBuf buffer : buffers) {
            var _ = channel.writeAndFlush(buffer);
        }
        List<ByteBuf> sent = new ArrayList<>();
        for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
            sent.add(next);
        }
        return sent;
    }

    @BeforeEach
    void answerFirstPingAndOneCall() {
        channel.freezeTime();
        assertEquals(List.of(ack(1), frame(DATA, 0, 10)), send(ack(1), frame(DATA, 0, 10)));
    }

    @Test
    void ackAfterSmallResponseWaitsForTheInterval() {
        assertEquals(List.of(frame(DATA, 0, 20)), send(ack(2), frame(DATA, 0, 20)));
        channel.advanceTimeBy(PingPacer.INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
        channel.runPendingTasks();
        assertEquals(List.of(ack(2)), send());
    }

    @Test
    void rarePingIsAnsweredAtOnce() {
        channel.advanceTimeBy(PingPacer.INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
        assertEquals(List.of(ack(2)), send(ack(2)));
    }

    @Test
    void furtherPingsAreAnsweredAtOnceAndInOrder() {
        assertEquals(List.of(ack(2), ack(3), ack(4)), send(ack(2), ack(3), ack(4)));
    }

    @Test
    void largeResponseEndsTheWaitBehindItsFrame() {
        int bytes = PingPacer.MAX_UNACKNOWLEDGED_BYTES;
        ByteBuf payload = Unpooled.buffer().writeZero(bytes);
        assertEquals(List.of(head(DATA, 0, bytes + 1), payload, Unpooled.buffer().writeByte(7), ack(2)),
                send(ack(2), head(DATA, 0, bytes + 1), payload.copy(), Unpooled.buffer().writeByte(7)));
    }

    @Test
    void ackDoesNotSplitHeaders() {
        int bytes = PingPacer.MAX_UNACKNOWLEDGED_BYTES;
        assertEquals(List.of(frame(HEADERS, 0, bytes), frame(CONTINUATION, Http2Flags.END_HEADERS, 1), ack(2)),
                send(ack(2), frame(HEADERS, 0, bytes), frame(CONTINUATION, Http2Flags.END_HEADERS, 1)));
    }

    @Test
    void valueThatLooksLikeAnAckIsSentAtOnce() {
        int bytes = ack(2).readableBytes();
        assertEquals(List.of(head(DATA, 0, bytes), ack(2)), send(head(DATA, 0, bytes), ack(2)));
    }

    @Test
    void closedConnectionFreesItsAck() {
        ByteBuf held = ack(2);
        ChannelFuture written = channel.writeAndFlush(held);
        assertFalse(written.isDone());
        channel.finishAndReleaseAll();
        assertTrue(written.isDone());
        assertEquals(0, held.refCnt());
    }
}
