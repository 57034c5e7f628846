package io.tenon.tls;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens one TCP connection to a host that may have several addresses, by Happy Eyeballs (RFC 8305): the next address is tried as soon as an attempt has failed
 * or is slow, and the first connection wins. The JDK's sockets and HTTP clients dial only the first address of a name.
 *
 * <p>One thread connects; any thread may close.
 */
public final class HostDialer implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(HostDialer.class);
    private static final Duration ATTEMPT_DELAY = Duration.ofMillis(250);
    /** For this long, the address that has won is dialled first. Then the order of the name service gets another chance. */
    private static final Duration WINNER_TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX_WINNERS = 1024;
    /** By host and port; only of hosts with several addresses. */
    private static final Map<String, Winner> WINNERS = new ConcurrentHashMap<>();

    private final SocketSource source;
    /** Guarded by this object, as is {@link #closed}. */
    private final List<Socket> sockets = new ArrayList<>();
    private boolean closed;

    /** Makes sockets that are not connected yet. */
    public interface SocketSource {
        /** A new socket with its options set. */
        Socket open() throws IOException;
    }

    private record Winner(InetAddress address, long sinceNanos) {
    }

    private record Attempt(InetSocketAddress address, Socket socket, Optional<IOException> failure) {
    }

    /** A dialer of plain sockets. */
    public HostDialer() {
        this(Socket::new);
    }

    /** @param source called once for each address that is tried */
    public HostDialer(SocketSource source) {
        this.source = source;
    }

    /**
     * An address for a client that can dial only one. If the host has several, this blocks for a trial connection.
     *
     * @throws IOException as {@link #connect} does
     */
    public static InetSocketAddress reachable(String host, int port, Duration timeout) throws IOException {
        List<InetAddress> addresses = lookUp(host);
        if (addresses.size() == 1) {
            return new InetSocketAddress(addresses.getFirst(), port);
        }
        try (var dialer = new HostDialer()) {
            return new InetSocketAddress(dialer.race(host, addresses, port, timeout).getInetAddress(), port);
        }
    }

    /**
     * Looks the host up and connects. Blocks.
     *
     * @param timeout for each address
     * @throws UnknownHostException the host has no address
     * @throws IOException          the message has each address with its failure. It is a {@link ConnectException} if an address has refused the connection
     */
    public Socket connect(String host, int port, Duration timeout) throws IOException {
        List<InetAddress> addresses = lookUp(host);
        if (addresses.size() > 1) {
            return race(host, addresses, port, timeout);
        }
        Attempt only = attempt(newSocket(), new InetSocketAddress(addresses.getFirst(), port), timeout);
        if (only.failure.isPresent()) {
            throw failure(List.of(only));
        }
        return only.socket;
    }

    /** The message of the JDK differs between a lookup and its cached result, and callers log each change of a message. */
    private static List<InetAddress> lookUp(String host) throws UnknownHostException {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException unknown) {
            var named = new UnknownHostException("lookup " + host + ": no such host");
            named.addSuppressed(unknown);
            throw named;
        }
    }

    private Socket race(String host, List<InetAddress> addresses, int port, Duration timeout) throws IOException {
        Optional<InetAddress> before = winner(host, port).filter(addresses::contains);
        List<InetAddress> waiting = new ArrayList<>(addresses);
        before.filter(waiting::remove).ifPresent(waiting::addFirst);
        BlockingQueue<Attempt> ended = new LinkedBlockingQueue<>();
        List<Socket> losers = new ArrayList<>();
        List<Attempt> failed = new ArrayList<>();
        try {
            while (failed.size() < addresses.size()) {
                if (!waiting.isEmpty()) {
                    var address = new InetSocketAddress(waiting.removeFirst(), port);
                    Socket socket = newSocket();
                    losers.add(socket);
                    Thread.startVirtualThread(() -> ended.add(attempt(socket, address, timeout)));
                }
                Attempt next = ended.poll(ATTEMPT_DELAY.toNanos(), TimeUnit.NANOSECONDS);
                if (next != null && next.failure.isEmpty()) {
                    losers.remove(next.socket);
                    if (!before.equals(Optional.of(next.address.getAddress()))) {
                        remember(host, next.address);
                    }
                    return next.socket;
                }
                Optional.ofNullable(next).ifPresent(failed::add);
            }
            throw failure(failed);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            losers.forEach(HostDialer::close);
        }
    }

    private static Optional<InetAddress> winner(String host, int port) {
        return Optional.ofNullable(WINNERS.get(host + ":" + port)).filter(winner -> System.nanoTime() - winner.sinceNanos < WINNER_TIMEOUT.toNanos())
                .map(Winner::address);
    }

    private static void remember(String host, InetSocketAddress address) {
        if (WINNERS.size() >= MAX_WINNERS) {
            WINNERS.clear();
        }
        WINNERS.put(host + ":" + address.getPort(), new Winner(address.getAddress(), System.nanoTime()));
    }

    private static Attempt attempt(Socket socket, InetSocketAddress address, Duration timeout) {
        try {
            socket.connect(address, Math.clamp(timeout.toMillis(), 0, Integer.MAX_VALUE));
            return new Attempt(address, socket, Optional.empty());
        } catch (IOException failure) {
            close(socket);
            return new Attempt(address, socket, Optional.of(failure));
        }
    }

    /** Sorted, so that the message does not depend on which attempt has ended first. */
    private static IOException failure(List<Attempt> failed) {
        String message = failed.stream().map(one -> "dial tcp " + text(one.address) + ": " + one.failure.orElseThrow().getMessage()).sorted()
                .collect(Collectors.joining("; "));
        List<IOException> reasons = failed.stream().flatMap(one -> one.failure.stream()).toList();
        if (reasons.stream().anyMatch(ConnectException.class::isInstance)) {
            return new ConnectException(message);
        }
        return reasons.stream().allMatch(SocketTimeoutException.class::isInstance) ? new SocketTimeoutException(message) : new SocketException(message);
    }

    private static String text(InetSocketAddress address) {
        String host = address.getAddress().getHostAddress();
        return (address.getAddress() instanceof Inet6Address ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    /**
     * A socket of the source that {@link #close} closes, for a caller that connects it without a host, as to a socket file.
     *
     * @throws SocketException this dialer is closed
     */
    public synchronized Socket newSocket() throws IOException {
        if (closed) {
            throw new SocketException("Socket closed");
        }
        sockets.add(source.open());
        return sockets.getLast();
    }

    /** Aborts the attempts and closes the connection, which ends all calls that wait for it. Idempotent. */
    @Override
    public synchronized void close() {
        closed = true;
        sockets.forEach(HostDialer::close);
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("a connection did not close cleanly", e);
        }
    }
}
