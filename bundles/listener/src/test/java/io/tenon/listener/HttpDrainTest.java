package io.tenon.listener;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tenon.listener.port.ClientPortException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests over HTTP/1.1 that arrive while the listener or a handler is replaced. */
@Timeout(60)
class HttpDrainTest {
    private static final String OK = "HTTP/1.1 200 OK";
    private static final String LAST = ", and the connection ends";
    private static final Duration NEVER = Duration.ofDays(1);
    private static final String CLOSED = "closed without an answer";

    private final List<Connection> connections = new ArrayList<>();
    private ClientPorts ports;

    private record Connection(Socket socket, BufferedReader answers) {

        void send(String method, String path) throws IOException {
            socket.getOutputStream().write((method + " " + path + " HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n").getBytes(US_ASCII));
        }

        /** Reads the head of an answer, and returns its first line, and whether it announces the end of the connection. */
        String status() throws IOException {
            List<String> head = new ArrayList<>();
            for (String line = answers.readLine(); line != null && !line.isEmpty(); line = answers.readLine()) {
                head.add(line);
            }
            return head.isEmpty() ? CLOSED : head.getFirst() + (head.contains("Connection: close") ? LAST : "");
        }

        String ask(String method, String path) {
            try {
                send(method, path);
                return status();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }

    @BeforeEach
    void open() throws ClientPortException {
        ports = new ClientPorts(TestSettings.at(TestSettings.ANY_PORT, 1));
        ports.http().addHandler("/echo", TestSettings.EchoHandler::new);
        ports.open();
    }

    @AfterEach
    void close() throws IOException {
        for (Connection connection : connections) {
            connection.socket.close();
        }
        ports.close();
    }

    /** A connection that has carried a request, and stays open. */
    private Connection connect() throws IOException {
        InetSocketAddress address = ports.addresses().getFirst();
        var socket = new Socket(address.getAddress(), address.getPort());
        socket.setSoTimeout(30_000);
        connections.add(new Connection(socket, new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII))));
        assertEquals(OK, connections.getLast().ask("GET", "/echo"));
        return connections.getLast();
    }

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

    /** Closes the HTTP side. Each time it asks whether to wait, the next of these connections sends a POST. Returns the answers. */
    private List<String> postWhileClosing(List<Connection> kept) {
        List<String> answers = new ArrayList<>();
        ports.http().close(NEVER, _ -> {
            if (answers.size() < kept.size()) {
                answers.add(kept.get(answers.size()).ask("POST", "/echo"));
            }
            return answers.size() < kept.size();
        });
        return answers;
    }

    /** No request is open between the answers, and the port still must not refuse the next one. */
    @Test
    void keptConnectionsAreServedUntilTheyAreClosed() throws Exception {
        assertEquals(List.of(OK + LAST, OK + LAST, OK + LAST), postWhileClosing(List.of(connect(), connect(), connect())));
    }

    @Test
    void idleConnectionDoesNotDelayTheClose() throws Exception {
        Connection idle = connect();
        ports.http().close(Duration.ZERO, _ -> true);
        assertEquals(CLOSED, idle.status());
    }

    /** Its head has promised to keep the connection, so the client sends the next request at once. */
    @Test
    void answerThatEndsDuringTheCloseKeepsItsConnection() throws Exception {
        var end = new CompletableFuture<Runnable>();
        ports.http().addHandler("/slow", () -> new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                response.write(false, BufferUtil.EMPTY_BUFFER, Callback.from(() -> end.complete(callback::succeeded), callback::failed));
                return true;
            }
        });
        Connection kept = connect();
        assertEquals(OK, kept.ask("GET", "/slow"));
        List<String> answers = new ArrayList<>();
        ports.http().close(NEVER, _ -> {
            end.join().run();
            assertEquals("0", assertDoesNotThrow(kept::status), "the last chunk");
            answers.add(kept.ask("POST", "/echo"));
            return false;
        });
        assertEquals(List.of(OK + LAST), answers);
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
                assertDoesNotThrow(() -> client.socket.getOutputStream().write('\n'));
                busy.join();
                held.join().callback.succeeded();
            }
            return true;
        });
        assertEquals(OK + LAST, client.status());
    }

    /** The embedded channel runs no task by itself, so its connection stays on the way to Jetty, as while Jetty starts. */
    @Test
    void closeWaitsForAConnectionThatJettyDoesNotHaveYet() {
        new EmbeddedChannel().pipeline().addLast(ports.http().newHandler());
        var waited = new AtomicBoolean();
        ports.http().close(Duration.ZERO, _ -> {
            waited.set(true);
            return false;
        });
        assertTrue(waited.get());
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
