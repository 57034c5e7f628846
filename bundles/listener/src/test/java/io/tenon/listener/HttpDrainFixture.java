package io.tenon.listener;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Open ports for each test, and connections of HTTP/1.1 that stay open between requests. */
abstract class HttpDrainFixture {
    static final String OK = "HTTP/1.1 200 OK";
    static final String LAST = ", and the connection ends";
    static final Duration NEVER = Duration.ofDays(1);
    static final String CLOSED = "closed without an answer";

    private final List<Connection> connections = new ArrayList<>();
    ClientPorts ports;

    record Connection(Socket socket, BufferedReader answers) {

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
    Connection connect() throws IOException {
        InetSocketAddress address = ports.addresses().getFirst();
        var socket = new Socket(address.getAddress(), address.getPort());
        socket.setSoTimeout(30_000);
        connections.add(new Connection(socket, new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII))));
        assertEquals(OK, connections.getLast().ask("GET", "/echo"));
        return connections.getLast();
    }
}
