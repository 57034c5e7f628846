package io.tenon.gateway;

import io.tenon.api.config.UrlAddress;
import io.tenon.cli.log.LogLine;
import io.tenon.cli.log.LogLine.Severity;
import io.tenon.tls.HostDialer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import jdk.net.ExtendedSocketOptions;

/**
 * Forwards each connection to the next member that can be reached, byte for byte, so TLS ends at the member. Each direction has a virtual thread and one
 * buffer: a slow receiver slows its sender, and nothing is queued.
 */
final class TcpGateway implements AutoCloseable {
    private static final int BUFFER_BYTES = 16 << 10;
    /** A connection has two buffers and two stacks. With this share of the heap for each, half of it stays free; further clients wait in the backlog. */
    private static final long HEAP_BYTES_PER_CONNECTION = 80 << 10;
    private static final int BACKLOG = 1024;
    /** Shorter than the five seconds after which clients give up, so that the next member gets its turn. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    /** The idle time before the first TCP keep-alive probe, and between probes, as in etcd's gateway. */
    private static final int KEEPALIVE_SECONDS = 15;
    private static final int KEEPALIVE_PROBES = 9;
    private static final Duration ACCEPT_PAUSE = Duration.ofSeconds(1);
    private static final Duration BETWEEN_WARNINGS = Duration.ofMinutes(1);

    private final ServerSocket port;
    private final List<Member> members;
    private final Duration retryDelay;
    private final AtomicInteger turn = new AtomicInteger();
    private final Semaphore places = new Semaphore((int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CONNECTION));
    /** Owned by the thread that accepts. */
    private long warnAgainNanos = System.nanoTime();

    private static final class Member {
        final UrlAddress address;
        /** When the last attempt to connect failed, by {@link System#nanoTime}; empty if it succeeded. */
        volatile Optional<Long> failedNanos = Optional.empty();
        volatile long warnedNanos;

        Member(UrlAddress address) {
            this.address = address;
        }
    }

    private TcpGateway(ServerSocket port, List<UrlAddress> endpoints, Duration retryDelay) {
        this.port = port;
        this.members = endpoints.stream().map(Member::new).toList();
        this.retryDelay = retryDelay;
    }

    /** @throws IOException the port cannot be opened, or is one of the endpoints */
    static TcpGateway open(UrlAddress listen, List<UrlAddress> endpoints, Duration retryDelay) throws IOException {
        InetSocketAddress own = listen.resolve();
        for (UrlAddress endpoint : endpoints) {
            if (endpoint.port() == listen.port() && reaches(endpoint, own)) {
                throw new IOException("the endpoint " + text(endpoint) + " is the gateway itself");
            }
        }
        var port = new ServerSocket();
        try {
            port.setReuseAddress(true);
            port.bind(own, BACKLOG);
            return new TcpGateway(port, endpoints, retryDelay);
        } catch (IOException refused) {
            port.close();
            throw new IOException("listen tcp " + text(listen) + ": " + refused.getMessage(), refused);
        }
    }

    /** True if any address of the endpoint leads to the gateway, since each of them may be dialled. */
    private static boolean reaches(UrlAddress endpoint, InetSocketAddress own) throws IOException {
        try {
            for (InetAddress address : InetAddress.getAllByName(endpoint.host())) {
                if (!own.isUnresolved() && reaches(new InetSocketAddress(address, endpoint.port()), own)) {
                    return true;
                }
            }
            return false;
        } catch (UnknownHostException notYet) {
            return false;
        }
    }

    private static boolean reaches(InetSocketAddress endpoint, InetSocketAddress own) throws IOException {
        return endpoint.equals(own) || endpoint.getAddress().isAnyLocalAddress() || own.getAddress().isAnyLocalAddress()
                && (endpoint.getAddress().isLoopbackAddress() || NetworkInterface.getByInetAddress(endpoint.getAddress()) != null);
    }

    static String text(UrlAddress address) {
        return (address.host().contains(":") ? "[" + address.host() + "]" : address.host()) + ":" + address.port();
    }

    int port() {
        return port.getLocalPort();
    }

    /** Accepts connections until {@link #close}. */
    void serve() {
        while (!port.isClosed()) {
            takePlace();
            try {
                Socket client = port.accept();
                Thread.startVirtualThread(() -> forward(client));
            } catch (IOException failure) {
                places.release();
                if (!port.isClosed()) {
                    // Such as too many open files, which ends when other clients leave.
                    GatewayCommand.log(new LogLine(Severity.WARN, "cannot accept a connection").with("error", String.valueOf(failure.getMessage())));
                    LockSupport.parkNanos(ACCEPT_PAUSE.toNanos());
                }
            }
        }
    }

    private void takePlace() {
        if (!places.tryAcquire()) {
            if (System.nanoTime() - warnAgainNanos >= 0) {
                warnAgainNanos = System.nanoTime() + BETWEEN_WARNINGS.toNanos();
                GatewayCommand.log(new LogLine(Severity.WARN, "too many connections, new ones wait; a larger TENON_HEAP allows more"));
            }
            places.acquireUninterruptibly();
        }
    }

    private void forward(Socket client) {
        try (client; Socket member = connect()) {
            Thread.startVirtualThread(() -> copyRequests(client, member));
            // A member that ends its answers has ended the connection.
            copy(member, client);
        } catch (IOException ended) {
            // Either side has gone, or no member can be reached, which was logged. The closed socket tells the other side.
        } finally {
            places.release();
        }
    }

    private static void copyRequests(Socket client, Socket member) {
        try {
            copy(client, member);
            // A client that has sent all may still wait for its answer.
            member.shutdownOutput();
        } catch (IOException ended) {
            closeBroken(member);
        }
    }

    private static void closeBroken(Socket member) {
        try {
            member.close();
        } catch (IOException failure) {
            GatewayCommand.log(new LogLine(Severity.WARN, "cannot close a connection").with("error", String.valueOf(failure.getMessage())));
        }
    }

    /** Without keep-alive times of its own, a socket notices only after two hours that the other side has vanished, and keeps its place that long. */
    static void configure(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setKeepAlive(true);
        if (socket.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
            socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEPALIVE_SECONDS);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, KEEPALIVE_SECONDS);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, KEEPALIVE_PROBES);
        }
    }

    private static void copy(Socket from, Socket to) throws IOException {
        configure(to);
        InputStream source = from.getInputStream();
        OutputStream target = to.getOutputStream();
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int count = source.read(buffer); count >= 0; count = source.read(buffer)) {
            target.write(buffer, 0, count);
        }
    }

    /** Members that have failed lately are tried last, not never: after an outage of all, the first one that is back serves at once. */
    private Socket connect() throws IOException {
        List<Member> order = new ArrayList<>(members);
        Collections.rotate(order, -Math.floorMod(turn.getAndIncrement(), order.size()));
        List<Member> avoided = order.stream().filter(this::hasFailedLately).toList();
        order.sort(Comparator.comparing(avoided::contains));
        for (Member member : order) {
            try {
                Socket socket = new HostDialer().connect(member.address.host(), member.address.port(), CONNECT_TIMEOUT);
                if (member.failedNanos.isPresent()) {
                    member.failedNanos = Optional.empty();
                    GatewayCommand.log(new LogLine(Severity.INFO, "activated endpoint", Map.of("address", text(member.address))));
                }
                return socket;
            } catch (IOException failure) {
                deactivate(member, failure);
            }
        }
        throw new IOException("no member can be reached");
    }

    private boolean hasFailedLately(Member member) {
        return member.failedNanos.filter(nanos -> System.nanoTime() - nanos < retryDelay.toNanos()).isPresent();
    }

    private static void deactivate(Member member, IOException failure) {
        if (member.failedNanos.isEmpty() || System.nanoTime() - member.warnedNanos >= BETWEEN_WARNINGS.toNanos()) {
            member.warnedNanos = System.nanoTime();
            GatewayCommand.log(new LogLine(Severity.WARN, "deactivated endpoint").with("address", text(member.address)).with("error", failure.toString()));
        }
        member.failedNanos = Optional.of(System.nanoTime());
    }

    /** Closes the port; open connections go on. */
    @Override
    public void close() throws IOException {
        port.close();
    }
}
