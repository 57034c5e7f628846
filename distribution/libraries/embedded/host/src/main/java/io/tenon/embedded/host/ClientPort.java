package io.tenon.embedded.host;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port that clients know of a member. It stays open through kills and restarts, so no other process can take it, and passes connections on to the port
 * that the member has at the moment. Each direction has a platform thread: the carriers of virtual threads would outlast the cluster. Thread-safe.
 */
final class ClientPort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientPort.class);
    static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final int BACKLOG = 1024;
    private static final int BUFFER_BYTES = 32 << 10;
    private static final Duration THREAD_END = Duration.ofSeconds(5);

    private final ServerSocket port = new ServerSocket();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    /** @param number 0 for a free one */
    ClientPort(int number) throws IOException {
        try {
            port.bind(new InetSocketAddress(LOOPBACK, number), BACKLOG);
        } catch (IOException taken) {
            port.close();
            throw new IllegalStateException("cannot listen on 127.0.0.1:" + number + ": " + taken.getMessage(), taken);
        }
    }

    int number() {
        return port.getLocalPort();
    }

    /** @param member the address at which the member serves; empty while it does not */
    void serve(Supplier<Optional<InetSocketAddress>> member) {
        spawn(() -> {
            while (!port.isClosed()) {
                try {
                    Socket client = port.accept();
                    sockets.add(client);
                    spawn(() -> forward(client, member));
                } catch (IOException failure) {
                    if (!port.isClosed()) {
                        LOG.error("the client port {} accepts no more connections", number(), failure);
                    }
                    return;
                }
            }
        });
    }

    private void spawn(Runnable work) {
        Thread thread = Thread.ofPlatform().daemon().name("tenon-port-" + number()).unstarted(() -> {
            try {
                work.run();
            } finally {
                threads.remove(Thread.currentThread());
            }
        });
        threads.add(thread);
        thread.start();
    }

    private void forward(Socket client, Supplier<Optional<InetSocketAddress>> member) {
        try (client; var server = new Socket()) {
            Optional<InetSocketAddress> address = member.get();
            if (address.isEmpty()) {
                reset(client);
                return;
            }
            server.connect(address.get());
            spawn(() -> copyRequests(client, server));
            copy(server, client);
        } catch (IOException ended) {
            LOG.debug("a connection has ended", ended);
        } finally {
            sockets.remove(client);
        }
    }

    private static void copyRequests(Socket client, Socket server) {
        try {
            copy(client, server);
            server.shutdownOutput();
        } catch (IOException ended) {
            reset(server);
        }
    }

    private static void copy(Socket from, Socket to) throws IOException {
        to.setTcpNoDelay(true);
        InputStream source = from.getInputStream();
        OutputStream target = to.getOutputStream();
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int count = source.read(buffer); count >= 0; count = source.read(buffer)) {
            target.write(buffer, 0, count);
        }
    }

    private static void reset(Socket socket) {
        try (socket) {
            socket.setSoLinger(true, 0);
        } catch (IOException closedBefore) {
            LOG.debug("a connection had ended", closedBefore);
        }
    }

    /** Resets all connections, as the end of a process does. */
    void resetConnections() {
        sockets.forEach(ClientPort::reset);
    }

    @Override
    public void close() throws IOException {
        port.close();
        resetConnections();
        try {
            for (Thread thread : threads) {
                thread.join(THREAD_END.toMillis());
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }
}
