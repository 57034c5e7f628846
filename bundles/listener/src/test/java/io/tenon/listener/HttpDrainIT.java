package io.tenon.listener;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each of these tests has to act before a timeout of the drain expires in real time. */
@Timeout(60)
class HttpDrainIT extends HttpDrainFixture {

    /** Adds a handler, and returns when it has a request that it never answers. */
    private Supplier<Handler> addHangingHandler(String path) throws IOException, InterruptedException {
        var begun = new CountDownLatch(1);
        Supplier<Handler> source = () -> new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                begun.countDown();
                return true;
            }
        };
        ports.http().addHandler(path, source);
        connect().send("GET", path);
        begun.await();
        return source;
    }

    /** Returns a connection whose request is open. */
    private Connection sendHeldRequest(CompletableFuture<HeldRequest> held) throws IOException {
        ports.http().addHandler("/held", () -> new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                return held.complete(new HeldRequest(response, callback));
            }
        });
        Connection client = connect();
        client.send("PUT", "/held");
        held.join();
        return client;
    }

    private record HeldRequest(Response response, Callback callback) {
    }

    /** After a slow sync, only the waiting client keeps the drain from ending. */
    @Test
    void answerThatIsBeingWrittenIsAwaited() throws Exception {
        var held = new CompletableFuture<HeldRequest>();
        sendHeldRequest(held);
        List<Boolean> waits = new ArrayList<>();
        ports.http().close(NEVER, waiting -> {
            waits.add(waiting.getAsBoolean());
            held.join().response.write(false, BufferUtil.EMPTY_BUFFER, Callback.NOOP);
            return waits.size() < 2;
        });
        assertEquals(List.of(true, true), waits);
    }

    @Test
    void answerOutlastsABusyEventLoopAtTheStop() throws Exception {
        var held = new CompletableFuture<HeldRequest>();
        Connection client = sendHeldRequest(held);
        var channel = (Channel) held.join().response.getRequest().getConnectionMetaData().getConnection().getEndPoint().getTransport();
        var busy = new CompletableFuture<Void>();
        // The loop is delayed before it gets to its tasks, as when it waits for a core.
        channel.pipeline().addFirst(new SimpleChannelInboundHandler<Object>() {
            @Override
            protected void channelRead0(ChannelHandlerContext ctx, Object message) {
                busy.complete(null);
                new CompletableFuture<Void>().completeOnTimeout(null, 500, TimeUnit.MILLISECONDS).join();
            }
        }).read();
        ports.drain(() -> {
            if (!busy.isDone()) {
                assertDoesNotThrow(() -> client.socket().getOutputStream().write('\n'));
                busy.join();
                held.join().callback.succeeded();
            }
            return true;
        });
        assertEquals(OK + LAST, client.status());
    }

    /** If each handler of a bundle had a deadline of its own, a request for the first one would time out before the successor comes. */
    @Test
    void requestOutlastsTheRemovalOfSeveralBusyHandlers() throws Exception {
        List<Supplier<Handler>> bundle = List.of(addHangingHandler("/first"), addHangingHandler("/second"), addHangingHandler("/third"));
        Connection waiting = connect();
        ports.http().removeHandler(bundle.getFirst());
        waiting.send("GET", "/first");
        bundle.stream().skip(1).forEach(ports.http()::removeHandler);
        ports.http().addHandler("/first", TestSettings.EchoHandler::new);
        assertEquals(OK, waiting.status());
    }
}
