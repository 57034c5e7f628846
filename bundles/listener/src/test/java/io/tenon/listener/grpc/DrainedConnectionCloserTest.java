package io.tenon.listener.grpc;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Stream;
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

    private boolean staysOpen() {
        channel.runPendingTasks();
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
