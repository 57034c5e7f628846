package io.tenon.grpc.port;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.netty.util.concurrent.Future;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A listening socket. It passes each connection, not yet registered with an event loop, to its current consumer. Without a consumer it accepts none, and
 * closes itself after the idle limit.
 *
 * <p>Thread-safe; its fields are owned by the accepting thread.
 */
public final class KeptPort implements AutoCloseable {
    private final ServerChannel socket;
    private final Duration longestRest;
    private final ConnectionLimiter limiter;
    private Optional<Consumer<Channel>> consumer = Optional.empty();
    private Optional<Future<?>> rest = Optional.empty();
    /** Connections that were accepted just when the consumer had left. */
    private final Queue<Channel> early = new ArrayDeque<>();
    private volatile boolean claimed;

    KeptPort(ServerChannel socket, Duration longestRest, ConnectionLimiter limiter) {
        this.socket = socket;
        this.longestRest = longestRest;
        this.limiter = limiter;
        socket.closeFuture().addListener(closed -> early.forEach(Channel::close));
    }

    ChannelHandler acceptor() {
        return new Acceptor();
    }

    /** Keeps the port from closing itself; false if it has closed already. Must not be called on the accepting thread. */
    boolean claim() {
        claimed = true;
        return socket.eventLoop().submit(() -> {
            endRest();
            return socket.isOpen();
        }).awaitUninterruptibly().getNow();
    }

    /** Returns the address, with the port that the system chose. */
    public SocketAddress address() {
        return socket.localAddress();
    }

    /** True until it is given to a second listener. */
    public boolean isNew() {
        return !claimed;
    }

    /** Passes connections to this consumer from now on, on the accepting thread. */
    public void serve(Consumer<Channel> now) {
        socket.eventLoop().execute(() -> {
            endRest();
            consumer = Optional.of(now);
            for (Channel waiting = early.poll(); waiting != null; waiting = early.poll()) {
                pass(waiting, now);
            }
            listen();
        });
    }

    private void pass(Channel connection, Consumer<Channel> to) {
        limiter.opened(connection);
        to.accept(connection);
    }

    /** Accepts connections, or leaves them in the system's queue if there is no consumer or the limit is reached. Called on the accepting thread. */
    void listen() {
        socket.config().setAutoRead(consumer.isPresent() && !limiter.isFull());
    }

    /**
     * Stops accepting. Once this returns, the consumer gets no more connections, and no reference to it is kept. Must not be called on the accepting
     * thread.
     */
    public void rest() {
        socket.eventLoop().submit(() -> {
            consumer = Optional.empty();
            listen();
            beginRest();
        }).awaitUninterruptibly();
    }

    private void beginRest() {
        endRest();
        rest = Optional.of(socket.eventLoop().schedule(() -> socket.close(), longestRest.toNanos(), TimeUnit.NANOSECONDS));
    }

    private void endRest() {
        rest.ifPresent(timer -> timer.cancel(false));
        rest = Optional.empty();
    }

    /** Closes the socket; the system refuses the connections in its queue. Idempotent. Must not be called on the accepting thread. */
    @Override
    public void close() {
        socket.close().awaitUninterruptibly();
    }

    private final class Acceptor extends ChannelInboundHandlerAdapter {

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object accepted) {
            Channel connection = (Channel) accepted;
            consumer.ifPresentOrElse(now -> pass(connection, now), () -> early.add(connection));
        }

        /** Most likely the file descriptors are exhausted: connections wait, and the next read tries again. */
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.channel().config().setAutoRead(false);
            ctx.executor().schedule(KeptPort.this::listen, 1, TimeUnit.SECONDS);
        }
    }
}
