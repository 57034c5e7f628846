package io.tenon.testkit.backup;

import io.tenon.servers.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A TCP proxy on loopback before an HTTP server, which delays, cuts or refuses requests. Thread-safe. */
public final class FaultyProxy implements AutoCloseable {
    private static final int PIECE_BYTES = 16 << 10;
    private static final long DELAY_MILLIS = 150;
    private static final byte[] REFUSAL = "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
            .getBytes(StandardCharsets.US_ASCII);

    private final ServerSocket listener = new ServerSocket(FreePorts.next(), 0, InetAddress.getLoopbackAddress());
    private final int serverPort;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final AtomicLong passedBytes = new AtomicLong();
    private volatile Fault fault = Fault.NONE;

    /** What happens to requests from now on. */
    public enum Fault {
        NONE,
        /** Each piece of a request waits. */
        DELAY,
        /** The server gets half of a piece, and the connection ends. */
        CUT_REQUESTS,
        /** The server carries the request out, and the client gets half of the answer. */
        CUT_ANSWERS,
        /** The proxy answers 503. */
        REFUSE,
        /** Nothing passes, and the connection stays open. */
        STALL
    }

    public FaultyProxy(int serverPort) throws IOException {
        this.serverPort = serverPort;
        Thread.ofVirtual().start(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    public void set(Fault now) {
        fault = now;
    }

    /** Of all requests so far. */
    public long passedBytes() {
        return passedBytes.get();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                open.add(client);
                Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
                open.add(server);
                client.setTcpNoDelay(true);
                server.setTcpNoDelay(true);
                Thread.ofVirtual().start(() -> copy(client, server, Fault.CUT_REQUESTS));
                Thread.ofVirtual().start(() -> copy(server, client, Fault.CUT_ANSWERS));
            } catch (IOException closed) {
                // The proxy or the server has ended.
            }
        }
    }

    /** @param cut the fault that cuts this direction */
    private void copy(Socket from, Socket to, Fault cut) {
        byte[] piece = new byte[PIECE_BYTES];
        try (from; to) {
            for (int count = from.getInputStream().read(piece); count >= 0; count = from.getInputStream().read(piece)) {
                while (fault == Fault.STALL && !from.isClosed()) {
                    TimeUnit.MILLISECONDS.sleep(DELAY_MILLIS);
                }
                Fault now = fault;
                if (now == cut) {
                    to.getOutputStream().write(piece, 0, count / 2);
                    return;
                }
                if (cut == Fault.CUT_REQUESTS && now == Fault.REFUSE) {
                    from.getOutputStream().write(REFUSAL);
                    return;
                }
                TimeUnit.MILLISECONDS.sleep(cut == Fault.CUT_REQUESTS && now == Fault.DELAY ? DELAY_MILLIS : 0);
                passedBytes.addAndGet(cut == Fault.CUT_REQUESTS ? count : 0);
                to.getOutputStream().write(piece, 0, count);
            }
        } catch (IOException ended) {
            // The other direction has closed both sockets.
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        } finally {
            open.remove(from);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : open) {
            socket.close();
        }
    }
}
