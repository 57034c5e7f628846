package io.tenon.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;

/** Notices that a client has disconnected while nothing is read or written: a watch may be silent for days. Runs on the connection's event loop. */
public final class DisconnectHandler extends ChannelInboundHandlerAdapter {
    private final Runnable gone;
    /** True once the caller has stopped watching. */
    private boolean ended;

    private DisconnectHandler(Runnable gone) {
        this.gone = gone;
    }

    /** Lets a request be silent for as long as its client stays. Returns the action that ends this; it may run on any thread. */
    public static Runnable await(Request request, Runnable gone) {
        EndPoint connection = request.getConnectionMetaData().getConnection().getEndPoint();
        Channel channel = (Channel) connection.getTransport();
        long idleMillis = connection.getIdleTimeout();
        connection.setIdleTimeout(0);
        // Over HTTP/2 a client leaves a request without leaving its connection.
        request.addFailureListener(failure -> gone.run());
        CompletableFuture<Runnable> watching = new CompletableFuture<>();
        channel.eventLoop().execute(() -> watching.complete(watch(channel, gone)));
        return () -> {
            connection.setIdleTimeout(idleMillis);
            watching.thenAcceptAsync(Runnable::run, channel.eventLoop());
        };
    }

    /** Watches a connection until the returned work has run. */
    public static Runnable watch(Channel connection, Runnable gone) {
        var watching = new DisconnectHandler(gone);
        connection.pipeline().addFirst(watching);
        // The end of the input is reported only once, and may have come with the request.
        if (connection.isActive() && !(connection instanceof DuplexChannel duplex && duplex.isInputShutdown())) {
            // Bytes that arrive are kept for the HTTP threads; one read is enough to see the end.
            connection.read();
        } else {
            // The caller may still be starting the call that this ends.
            connection.eventLoop().execute(() -> {
                if (!watching.ended) {
                    gone.run();
                }
            });
        }
        return () -> {
            watching.ended = true;
            // A closed connection has removed its handlers.
            if (connection.pipeline().context(watching) != null) {
                connection.pipeline().remove(watching);
            }
        };
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        super.userEventTriggered(ctx, event);
        if (event instanceof ChannelInputShutdownEvent) {
            gone.run();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        super.channelInactive(ctx);
        gone.run();
    }
}
