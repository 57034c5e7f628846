package io.tenon.listener.grpc;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DrainedConnectionCloserTest {
    private final Http2ConnectionHandler handler = new Http2ConnectionHandlerBuilder().server(true).frameListener(new Http2FrameAdapter()).build();
    private final EmbeddedChannel channel = new EmbeddedChannel(handler);

    @BeforeEach
    void install() {
        DrainedConnectionCloser.install(handler, channel);
    }

    @AfterEach
    void release() {
        channel.finishAndReleaseAll();
    }

    private void goAway(int lastStreamId) {
        handler.goAway(channel.pipeline().context(handler), lastStreamId, 0, Unpooled.EMPTY_BUFFER, channel.newPromise());
    }

    /** Returns whether the connection is open after the client has read all frames, and has acknowledged a PING at their end. */
    private boolean staysOpen() throws Http2Exception {
        channel.runPendingTasks();
        assertTrue(channel.isOpen(), "the client has not read its answers yet");
        if (!channel.outboundMessages().isEmpty() && List.copyOf(channel.outboundMessages()).getLast() instanceof ByteBuf last
                && last.readableBytes() == Http2CodecUtil.FRAME_HEADER_LENGTH + Long.BYTES && last.getByte(3) == Http2FrameTypes.PING) {
            handler.decoder().frameListener().onPingAckRead(channel.pipeline().context(handler), last.getLong(Http2CodecUtil.FRAME_HEADER_LENGTH));
        }
        return channel.isOpen();
    }

    @Test
    void idleConnectionClosesOnlyAfterTheFinalGoAway() throws Http2Exception {
        handler.connection().remote().createStream(1, true).close();
        goAway(Integer.MAX_VALUE);
        assertTrue(staysOpen());
        goAway(1);
        assertFalse(staysOpen());
    }

    @Test
    void busyConnectionClosesAfterItsLastStream() throws Http2Exception {
        Http2Stream first = handler.connection().remote().createStream(1, true);
        Http2Stream second = handler.connection().remote().createStream(3, true);
        goAway(3);
        second.close();
        assertTrue(staysOpen());
        first.close();
        assertFalse(staysOpen());
    }
}
