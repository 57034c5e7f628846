package io.tenon.listener.port;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;

class DecryptionTest {
    @Test
    void failureIsPassedOnOnlyWhileTheConnectionIsOpen() throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(false);
        var handler = new ClientTls.Decryption(engine, Runnable::run);
        var connection = new EmbeddedChannel(handler);
        ChannelHandlerContext context = connection.pipeline().context(handler);

        handler.exceptionCaught(context, new DecoderException("no certificate"));
        assertThrows(DecoderException.class, connection::checkException);

        connection.finishAndReleaseAll();
        handler.exceptionCaught(context, new DecoderException("no certificate"));
        assertDoesNotThrow(connection::checkException);
    }
}
