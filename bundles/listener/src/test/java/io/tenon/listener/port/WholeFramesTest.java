package io.tenon.listener.port;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class WholeFramesTest {
    private static final int PREFACE_BYTES = 24;

    private long nowNanos;
    private final UnsentBytes memory = new UnsentBytes(() -> 40_000, () -> ++nowNanos);

    private EmbeddedChannel connection(WholeFrames.Format format) {
        return new EmbeddedChannel(new ChannelOutboundHandlerAdapter(), new WholeFrames(format, memory));
    }

    private static ByteBuf recordHeader(int payloadBytes) {
        return Unpooled.buffer().writeMedium(0x170303).writeShort(payloadBytes);
    }

    private static void drain(EmbeddedChannel connection, ByteBuf passed) {
        for (ByteBuf next = connection.readInbound(); next != null; next = connection.readInbound()) {
            passed.writeBytes(next);
            next.release();
        }
    }

    @Test
    void eachFramePassesWhenItIsWhole() {
        var random = new Random(1);
        ByteBuf sent = Unpooled.buffer().writeZero(PREFACE_BYTES);
        var ends = new TreeSet<>(List.of(PREFACE_BYTES));
        for (int frame = 0; frame < 2000; frame++) {
            byte[] rest = new byte[6 + (frame % 50 == 0 ? 16_384 : random.nextInt(20))];
            random.nextBytes(rest);
            ends.add(sent.writeMedium(rest.length - 6).writeBytes(rest).writerIndex());
        }
        EmbeddedChannel connection = connection(WholeFrames.Format.HTTP_2);
        ByteBuf passed = Unpooled.buffer();
        List<ByteBuf> reads = new ArrayList<>();
        while (sent.isReadable()) {
            reads.add(sent.readBytes(Math.min(sent.readableBytes(), 1 + random.nextInt(random.nextBoolean() ? 12 : 300))));
            connection.writeInbound(reads.getLast());
            drain(connection, passed);
            assertEquals(sent.readerIndex() < PREFACE_BYTES ? sent.readerIndex() : ends.floor(sent.readerIndex()), passed.readableBytes());
        }
        assertArrayEquals(ByteBufUtil.getBytes(sent.readerIndex(0)), ByteBufUtil.getBytes(passed));
        assertTrue(reads.stream().allMatch(read -> read.refCnt() == 0));
    }

    @Test
    void tooLongRecordPassesAtOnce() {
        for (int firstBytes = 1; firstBytes <= 5; firstBytes++) {
            EmbeddedChannel connection = connection(WholeFrames.Format.TLS);
            ByteBuf sent = recordHeader(60_000).writeZero(3);
            ByteBuf passed = Unpooled.buffer();
            connection.writeInbound(sent.readBytes(firstBytes), sent);
            drain(connection, passed);
            assertEquals(8, passed.readableBytes());
        }
    }

    @Test
    void oldestIncompleteRecordIsClosedAtTheLimit() {
        List<EmbeddedChannel> connections = new ArrayList<>();
        for (int count = 0; count < 3; count++) {
            connections.add(connection(WholeFrames.Format.TLS));
            connections.getLast().writeInbound(recordHeader(16_000));
        }
        connections.forEach(EmbeddedChannel::runPendingTasks);
        assertFalse(connections.getFirst().isOpen());
        assertTrue(connections.get(1).isOpen() && connections.get(2).isOpen());
    }
}
