package io.tenon.listener.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tenon.tls.Admission;
import io.tenon.tls.HandshakeFailure;
import io.tenon.tls.Tls;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS on the client ports. A few threads of its own compute signatures and verify certificates, so that many handshakes at once leave the event loops to the
 * calls in flight. Their queue holds at most one task per connection.
 *
 * @param namesCallers true if a certificate's common name logs its client in ({@code --client-cert-auth})
 */
public record ClientTls(Tls tls, boolean namesCallers, ThreadPoolExecutor workers) implements AutoCloseable {
    private static final String HTTP_2 = "h2";
    private static final String HTTP_1_1 = "http/1.1";
    private static final int IDLE_SECONDS = 30;

    public static ClientTls of(Tls tls, boolean namesCallers) {
        int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        var workers = new ThreadPoolExecutor(threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
                new DefaultThreadFactory("tenon-client-tls", true));
        workers.allowCoreThreadTimeOut(true);
        return new ClientTls(tls, namesCallers, workers);
    }

    Executor executor() {
        return workers;
    }

    /** Checks clients by their certificates; empty if they show none. */
    Optional<Admission> admission() {
        return tls.admission().filter(Admission::certificateWanted);
    }

    /** The first handler of a connection that may be encrypted. */
    public ChannelHandler firstHandler(Duration handshakeTimeout, UnsentBytes memory) {
        return new OptionalTlsHandler(handshakeTimeout, memory);
    }

    /** The handler that decrypts a connection. */
    private SslHandler newHandler(Channel connection, Duration handshakeTimeout) {
        SSLEngine engine = connection.remoteAddress() instanceof InetSocketAddress client
                ? tls.serverContext().orElseThrow().createSSLEngine(client.getHostString(), client.getPort())
                : tls.serverContext().orElseThrow().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setSSLParameters(tls.serverParameters());
        engine.setHandshakeApplicationProtocolSelector((with, offered) -> protocol(offered));
        var handler = new Decryption(engine, workers);
        handler.setHandshakeTimeoutMillis(handshakeTimeout.toMillis());
        return handler;
    }

    /** The empty text continues without an agreed protocol, as etcd does with clients that offer another one. */
    private static String protocol(List<String> offered) {
        return offered.contains(HTTP_2) ? HTTP_2 : offered.contains(HTTP_1_1) ? HTTP_1_1 : "";
    }

    @Override
    public void close() {
        workers.shutdown();
    }

    /** If a client leaves while a worker verifies it, the worker's failure finds no handler any more. Netty would log its stack trace as a warning. */
    static final class Decryption extends SslHandler {
        private static final Logger LOG = LoggerFactory.getLogger(ClientTls.class);

        Decryption(SSLEngine engine, Executor workers) {
            super(engine, false, workers);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) throws Exception {
            if (ctx.isRemoved()) {
                LOG.debug("a handshake has failed after its connection was closed", cause);
            } else {
                super.exceptionCaught(ctx, cause);
            }
        }
    }

    /** A client that never sends anything costs only this handler. */
    private final class OptionalTlsHandler extends ChannelInboundHandlerAdapter {
        private static final byte HANDSHAKE = 22;
        private static final String NOT_ENCRYPTED = """
                HTTP/1.0 400 Bad Request\r
                \r
                Client sent an HTTP request to an HTTPS server.
                """;

        private final Duration handshakeTimeout;
        private final UnsentBytes memory;

        OptionalTlsHandler(Duration handshakeTimeout, UnsentBytes memory) {
            this.handshakeTimeout = handshakeTimeout;
            this.memory = memory;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf first = (ByteBuf) message;
            boolean encrypted = first.getByte(first.readerIndex()) == HANDSHAKE;
            if (!encrypted && ctx.channel().attr(ListenAddress.KEY).get().encryption() == ListenAddress.Encryption.TLS) {
                first.release();
                ClientAdmission.logRejected(ctx, HandshakeFailure.PLAIN_HTTP);
                ctx.writeAndFlush(ByteBufUtil.writeUtf8(ctx.alloc(), NOT_ENCRYPTED)).addListener(ChannelFutureListener.CLOSE);
                return;
            }
            if (encrypted) {
                ctx.pipeline().addAfter(ctx.name(), null, new ClientAdmission(ClientTls.this))
                        .addAfter(ctx.name(), null, newHandler(ctx.channel(), handshakeTimeout))
                        .addAfter(ctx.name(), null, new WholeFrames(WholeFrames.Format.TLS, memory));
            }
            ctx.fireChannelRead(message);
            ctx.pipeline().remove(this);
        }
    }
}
