package io.tenon.listener;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.net.Socket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client of gRPC's C core resets a call whose headers it has never sent. */
@Timeout(60)
class IdleResetTest {

    private static ByteBuf frame(byte type, int stream, int payloadBytes) {
        return Unpooled.buffer().writeMedium(payloadBytes).writeByte(type).writeByte(0).writeInt(stream).writeZero(payloadBytes);
    }

    @Test
    void connectionAnswersAPingAfterTheReset() throws Exception {
        try (var ports = new ClientPorts(TestSettings.at(TestSettings.ANY_PORT, 1)); Socket socket = new Socket()) {
            ports.open();
            socket.connect(ports.addresses().getFirst());
            socket.getOutputStream().write(ByteBufUtil.getBytes(Unpooled.copiedBuffer(Http2CodecUtil.connectionPrefaceBuf(),
                    frame(Http2FrameTypes.SETTINGS, 0, 0), frame(Http2FrameTypes.RST_STREAM, 213, 4), frame(Http2FrameTypes.PING, 0, 8))));
            byte type;
            do {
                ByteBuf head = Unpooled.wrappedBuffer(socket.getInputStream().readNBytes(Http2CodecUtil.FRAME_HEADER_LENGTH));
                socket.getInputStream().skipNBytes(head.readUnsignedMedium());
                type = head.readByte();
                assertNotEquals(Http2FrameTypes.GO_AWAY, type);
            } while (type != Http2FrameTypes.PING);
        }
    }
}
