package io.tenon.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Frames for streams that are not open. */
@Timeout(60)
class IdleResetTest {

    private static ByteBuf frame(byte type, int stream, int payloadBytes) {
        return Unpooled.buffer().writeMedium(payloadBytes).writeByte(type).writeByte(0).writeInt(stream).writeZero(payloadBytes);
    }

    private static ByteBuf nextFrame(Socket socket) throws IOException {
        ByteBuf head = Unpooled.wrappedBuffer(socket.getInputStream().readNBytes(Http2CodecUtil.FRAME_HEADER_LENGTH));
        return Unpooled.wrappedBuffer(head, Unpooled.wrappedBuffer(socket.getInputStream().readNBytes(head.getUnsignedMedium(0))));
    }

    /** nginx logs an error for a reset with any other code. */
    @Test
    void restOfARefusedRequestIsIgnored() throws Exception {
        try (var ports = new ClientPorts(TestSettings.at(TestSettings.ANY_PORT, 1)); Socket socket = new Socket()) {
            ports.addService(BytesServiceClient.service(CompletableFuture::new));
            ports.open();
            socket.connect(ports.addresses().getFirst());
            ByteBuf fields = Unpooled.buffer();
            new DefaultHttp2HeadersEncoder().encodeHeaders(1, new DefaultHttp2Headers().method("POST").scheme("http").authority("test")
                    .path("/test.Bytes/Echo").set("content-type", "application/grpc").set("te", "trailers"), fields);
            ByteBuf headers = frame(Http2FrameTypes.HEADERS, 1, 0).setMedium(0, fields.readableBytes()).setByte(4, Http2Flags.END_HEADERS).writeBytes(fields);
            ByteBuf tooLarge = frame(Http2FrameTypes.DATA, 1, 5).setInt(Http2CodecUtil.FRAME_HEADER_LENGTH + 1, 1 << 30);
            socket.getOutputStream().write(ByteBufUtil.getBytes(Unpooled.copiedBuffer(Http2CodecUtil.connectionPrefaceBuf(),
                    frame(Http2FrameTypes.SETTINGS, 0, 0), headers, tooLarge, frame(Http2FrameTypes.DATA, 1, 100), frame(Http2FrameTypes.DATA, 1, 100),
                    frame(Http2FrameTypes.PING, 0, 8))));
            List<Long> resets = new ArrayList<>();
            for (ByteBuf next = nextFrame(socket); next.getByte(3) != Http2FrameTypes.PING; next = nextFrame(socket)) {
                if (next.getByte(3) == Http2FrameTypes.RST_STREAM) {
                    resets.add(next.getUnsignedInt(Http2CodecUtil.FRAME_HEADER_LENGTH));
                }
            }
            assertEquals(List.of(Http2Error.NO_ERROR.code()), resets);
        }
    }

    /** A client of gRPC's C core resets a call whose headers it has never sent. */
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
