package io.tenon.listener;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.listener.port.ClientPortException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests over HTTP/1.1 that arrive while the listener or a handler is replaced. */
@Timeout(60)
class HttpDrainTest {
    private static final String OK = "HTTP/1.1 200 OK";
    private static final String CLOSED = "closed without an answer";

    private final List<Connection> connections = new ArrayList<>();
    private ClientPorts ports;

    private record Connection(Socket socket, BufferedReader answers) {

        void send(String method, String path) throws IOException {
            socket.getOutputStream().write((method + " " + path + " HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n").getBytes(US_ASCII));
        }

        /** Reads the head of an answer, and returns its first line. */
        String status() throws IOException {
            List<String> head = new ArrayList<>();
            for (String line = answers.readLine(); line != null && !line.isEmpty(); line = answers.readLine()) {
                head.add(line);
            }
            return head.isEmpty() ? CLOSED : head.getFirst();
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

    /** The open request makes the port ask twice whether to wait: before and after it begins to refuse requests. */
    private String answerInTheLastMoment(String method) throws IOException, InterruptedException {
        // Jetty closes a connection whose last request it completes after the close has begun, so another round trip lies between the two.
        Connection late = connect();
        addHangingHandler("/hangs");
        var questions = new AtomicInteger();
        List<String> answers = new ArrayList<>();
        ports.http().close(_ -> {
            if (questions.incrementAndGet() == 2) {
                answers.add(late.ask(method, "/echo"));
            }
            return false;
        });
        assertEquals(1, answers.size());
        return answers.getFirst();
    }

    /** Probes repeat a GET after a closed connection, but take a 503 for a failure of the member. */
    @Test
    void lastGetIsClosedWithoutAnAnswer() throws Exception {
        assertEquals(CLOSED, answerInTheLastMoment("GET"));
    }

    /** Without an answer the client would not know that its write was not executed. */
    @Test
    void lastPostIsRefusedAsUnavailable() throws Exception {
        String answer = answerInTheLastMoment("POST");
        assertTrue(answer.startsWith("HTTP/1.1 503"), answer);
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
