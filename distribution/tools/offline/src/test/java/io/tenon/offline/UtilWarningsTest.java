package io.tenon.offline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** The lines that a command prints beside its own error. */
@Isolated
class UtilWarningsTest {

    /** gRPC fails the call with the first exception of a handshake, and closes the connection. A second one then finds no handler. */
    private static void failAfterTheHandlersAreGone() throws InterruptedException {
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, LocalIoHandler.newFactory());
        try {
            Channel channel = loop.register(new LocalChannel()).sync().channel();
            loop.submit(() -> channel.pipeline().fireExceptionCaught(new SSLHandshakeException("unknown authority"))).sync();
        } finally {
            loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
        }
    }

    @Test
    void warningsOfTenonArePrintedAndThoseOfConnectionsAreNot() throws InterruptedException {
        PrintStream before = System.err;
        var printed = new ByteArrayOutputStream();
        System.setErr(new PrintStream(printed, true, UTF_8));
        try {
            Util.logWarnings();
            failAfterTheHandlersAreGone();
            LoggerFactory.getLogger(Util.class).warn("the log has a torn end");
        } finally {
            System.setErr(before);
        }
        assertEquals(List.of("Warning: the log has a torn end"), printed.toString(UTF_8).lines().toList());
        Logger grpc = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");
        assertEquals(List.of(false, true), List.of(grpc.isLoggable(Level.WARNING), grpc.isLoggable(Level.SEVERE)));
    }
}
