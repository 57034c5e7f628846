package io.tenon.shell;

import io.tenon.shell.ShellServer.ShellSocket;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A socket that exists only while a client connects. At other times an empty file has its path, because programs such as Python's {@code copytree} cannot
 * copy a directory with a socket (ADR 95). A client that cannot connect tests the node's lock and tries again, and that test is the request for the socket.
 */
final class OnDemandSocket implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(OnDemandSocket.class);
    /** A client tries again after 20 ms. If it misses the socket, its next test of the lock is another request. */
    private static final long CONNECT_TIMEOUT_MILLIS = 1000;
    /** For scripts that wait for a socket after a start, and only then run the shell. */
    private static final long FIRST_CLIENT_TIMEOUT_MILLIS = 3000;
    /** For clients that have looked up the path before the socket was removed: closing it would reset their connections. */
    private static final long LATE_CLIENT_TIMEOUT_MILLIS = 10;
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

    private final Path path;
    private final LockProbes probes;
    private volatile boolean closed;

    /** Takes over the probes, which {@link #serve} closes. */
    OnDemandSocket(Path path, LockProbes probes) {
        this.path = path;
        this.probes = probes;
    }

    /**
     * Passes on each connection, in blocking mode, until this is closed.
     *
     * @param first bound to the path; is closed
     */
    void serve(ServerSocketChannel first, Consumer<SocketChannel> connections) {
        try (probes) {
            offer(() -> first, FIRST_CLIENT_TIMEOUT_MILLIS, connections);
            while (!closed) {
                probes.await();
                if (probes.clear()) {
                    offer(this::bind, CONNECT_TIMEOUT_MILLIS, connections);
                }
            }
        } catch (IOException failure) {
            LOG.warn("the shell accepts no more connections reason=\"{}\"", failure.getMessage());
        }
    }

    private interface Binding {
        ServerSocketChannel bind() throws IOException;
    }

    private void offer(Binding binding, long timeoutMillis, Consumer<SocketChannel> connections) {
        try (ServerSocketChannel channel = binding.bind(); Selector selector = Selector.open()) {
            channel.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
            selector.select(_ -> { }, timeoutMillis);
            // Before any answer, so that a script can copy the directory as soon as its shell command has ended.
            probes.clear();
            withdraw();
            do {
                for (SocketChannel client = channel.accept(); client != null; client = channel.accept()) {
                    connections.accept(client);
                }
            } while (selector.select(_ -> { }, LATE_CLIENT_TIMEOUT_MILLIS) > 0);
        } catch (IOException failure) {
            if (!closed) {
                LOG.warn("a shell connection cannot be accepted socket=\"{}\" reason=\"{}\"", path, failure.getMessage());
                LockSupport.parkNanos(PAUSE_AFTER_FAILURE.toNanos());
            }
        }
    }

    private synchronized ServerSocketChannel bind() throws IOException {
        if (closed) {
            throw new IOException("the shell has stopped");
        }
        return ShellSocket.bind(path);
    }

    /** Replaces the socket with the empty file, which tells scripts that the shell runs. */
    private synchronized void withdraw() throws IOException {
        if (!closed) {
            Files.deleteIfExists(path);
            Files.createFile(path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
    }

    /** The path is not touched after this returns, so the next version of the bundle can use it. */
    @Override
    public synchronized void close() throws IOException {
        closed = true;
        probes.wake();
    }
}
