package io.tenon.bench;

import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerAddresses;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Relays the TCP connections between members on loopback, counts their bytes, and limits their rate. It reads no protocol, so it treats all servers and
 * transports alike, and works with TLS. Thread-safe.
 *
 * <p>A link is one direction between two members. All its connections share its rate, or a transport would gain by opening more of them. A member's port
 * gets connections of all its peers, so the relay asks Linux which process has opened each one.
 */
final class PeerRelay implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;
    /** A link of 20 Mbit/s sends this in 6.5 ms, for which the other connections of the link wait. */
    private static final int LIMITED_READ_BYTES = 16 << 10;
    /** A link may make up for this much idle time, because threads wake up late on a busy machine. */
    private static final long MAX_CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** In a line of {@code /proc/net/tcp}. */
    private static final int INODE_FIELD = 9;

    private final Set<Long> pids;
    private final Set<Closeable> sockets = ConcurrentHashMap.newKeySet();
    private final Map<List<Long>, Link> links = new ConcurrentHashMap<>();
    private final LongAdder bytes = new LongAdder();
    private volatile long bytesPerSecond = Long.MAX_VALUE;
    private volatile boolean closed;

    /** The bytes from one member to another one. */
    static final class Link {
        /** When it has sent all bytes so far. Guarded by this. */
        private long freeNanos;

        Link(long nowNanos) {
            freeNanos = nowNanos;
        }

        /** Queues bytes, and returns the time at which the last of them is sent. */
        synchronized long send(int count, long bytesPerSecond, long nowNanos) {
            freeNanos = nowNanos + Math.max(freeNanos - nowNanos, -MAX_CREDIT_NANOS) + TimeUnit.SECONDS.toNanos(count) / bytesPerSecond;
            return freeNanos;
        }
    }

    /** @param members their addresses of {@link #newAddresses}, by the ids of their processes */
    PeerRelay(Map<Long, ServerAddresses> members) throws IOException {
        pids = Set.copyOf(members.keySet());
        try {
            for (Map.Entry<Long, ServerAddresses> member : members.entrySet()) {
                ServerSocket listener = new ServerSocket(member.getValue().advertisedPort(), 0, InetAddress.getLoopbackAddress());
                sockets.add(listener);
                inBackground(() -> accept(listener, member.getKey(), member.getValue().peerPort()));
            }
        } catch (IOException failure) {
            close();
            throw failure;
        }
    }

    /** For a member that advertises the port of a relay to its peers. */
    static ServerAddresses newAddresses() {
        return new ServerAddresses("127.0.0.1", FreePorts.next(), FreePorts.next(), FreePorts.next());
    }

    /** Of all links so far, without the headers of TCP and IP. */
    long bytes() {
        return bytes.sum();
    }

    /** Limits each link from now on. */
    void limit(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    private static void inBackground(Runnable work) {
        Thread.ofPlatform().daemon().name("relay").start(work);
    }

    private void accept(ServerSocket listener, long called, int port) {
        try {
            while (!closed) {
                Socket accepted = listener.accept();
                inBackground(() -> connect(accepted, called, port));
            }
        } catch (IOException failure) {
            if (!closed) {
                System.err.println("the relay accepts no more connections: " + failure);
            }
        }
    }

    private void connect(Socket accepted, long called, int port) {
        try (accepted; Socket onward = new Socket(InetAddress.getLoopbackAddress(), port)) {
            sockets.addAll(List.of(accepted, onward));
            // Without a caller the connection has ended already, or is not of a member.
            Optional<Long> caller = caller(accepted);
            if (caller.isPresent() && !closed) {
                accepted.setTcpNoDelay(true);
                onward.setTcpNoDelay(true);
                inBackground(() -> copy(onward, accepted, List.of(called, caller.get())));
                copy(accepted, onward, List.of(caller.get(), called));
            }
            sockets.removeAll(List.of(accepted, onward));
        } catch (IOException notListening) {
            // The member is still starting. Its peer sees the connection end, and tries again.
        }
    }

    /** Ends both connections when one of them ends. */
    private void copy(Socket from, Socket to, List<Long> senderAndReceiver) {
        Link link = links.computeIfAbsent(senderAndReceiver, _ -> new Link(System.nanoTime()));
        byte[] buffer = new byte[BUFFER_BYTES];
        try (from; to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int count = 0; count >= 0; count = in.read(buffer, 0, bytesPerSecond == Long.MAX_VALUE ? BUFFER_BYTES : LIMITED_READ_BYTES)) {
                long sentNanos = link.send(count, bytesPerSecond, System.nanoTime());
                for (long left = sentNanos - System.nanoTime(); left > 0; left = sentNanos - System.nanoTime()) {
                    LockSupport.parkNanos(left);
                }
                bytes.add(count);
                out.write(buffer, 0, count);
            }
        } catch (IOException ended) {
            // A member or the other direction has closed the connection.
        }
    }

    /** The member whose process, or a child of it, has the other end of a connection. */
    private Optional<Long> caller(Socket accepted) throws IOException {
        String local = String.format(":%04X", accepted.getPort());
        String remote = String.format(":%04X", accepted.getLocalPort());
        Set<String> names = new HashSet<>();
        for (Path table : Stream.of("/proc/net/tcp", "/proc/net/tcp6").map(Path::of).filter(Files::exists).toList()) {
            Files.readAllLines(table).stream().filter(line -> line.contains(local)).map(line -> line.strip().split(" +", -1))
                    .filter(fields -> fields[1].endsWith(local) && fields[2].endsWith(remote))
                    .forEach(fields -> names.add("socket:[" + fields[INODE_FIELD] + "]"));
        }
        for (long pid : pids) {
            if (hasOpen(pid, names)) {
                return Optional.of(pid);
            }
        }
        return pids.stream().filter(pid -> ProcessHandle.of(pid).stream().flatMap(ProcessHandle::descendants).anyMatch(child -> hasOpen(child.pid(), names)))
                .findFirst();
    }

    private static boolean hasOpen(long pid, Set<String> names) {
        Path descriptors = Path.of("/proc", Long.toString(pid), "fd");
        for (String descriptor : Optional.ofNullable(descriptors.toFile().list()).orElse(new String[0])) {
            try {
                if (names.contains(Files.readSymbolicLink(descriptors.resolve(descriptor)).toString())) {
                    return true;
                }
            } catch (NoSuchFileException closedMeanwhile) {
                // The process has closed this descriptor since the listing.
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
        return false;
    }

    @Override
    public void close() throws IOException {
        closed = true;
        for (Closeable socket : sockets) {
            socket.close();
        }
    }
}
