package io.tenon.listener.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import org.junit.jupiter.api.Test;

class IdleResetFilterTest {

    private static ByteBuf frame(byte type, int stream, int payloadBytes) {
        return Unpooled.buffer().writeMedium(payloadBytes).writeByte(type).writeByte(0).writeInt(stream).writeZero(payloadBytes);
    }

    /** The payload of the data looks like a reset. */
    private static ByteBuf frames(byte typeOfIdleReset) {
        return Unpooled.copiedBuffer(Http2CodecUtil.connectionPrefaceBuf(), frame(Http2FrameTypes.SETTINGS, 0, 0), frame(typeOfIdleReset, 1, 4),
                frame(Http2FrameTypes.HEADERS, 3, 7), frame(Http2FrameTypes.DATA, 3, 13).setBytes(9, frame(Http2FrameTypes.RST_STREAM, 9, 4)),
                frame(Http2FrameTypes.RST_STREAM, 3, 4), frame(typeOfIdleReset, 5, 4));
    }

    @Test
    void onlyIdleResetsChangeWhereverReadsEnd() {
        ByteBuf expected = frames(IdleResetFilter.IGNORED_TYPE);
        for (int readBytes = 1; readBytes <= expected.readableBytes(); readBytes++) {
            EmbeddedChannel channel = new EmbeddedChannel(new IdleResetFilter());
            ByteBuf sent = frames(Http2FrameTypes.RST_STREAM);
            while (sent.isReadable()) {
                channel.writeInbound(sent.readRetainedSlice(Math.min(readBytes, sent.readableBytes())));
            }
            ByteBuf passed = Unpooled.copiedBuffer(channel.inboundMessages().toArray(ByteBuf[]::new));
            assertEquals(ByteBufUtil.hexDump(expected), ByteBufUtil.hexDump(passed), "reads of " + readBytes + " bytes");
            channel.finishAndReleaseAll();
        }
    }
}
