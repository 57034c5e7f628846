package io.tenon.cli.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies the service manager of the process's state, as sd_notify(3) does: a datagram to the Unix socket that {@code NOTIFY_SOCKET} names.
 * Thread-safe; nothing blocks. The node serves even if the manager cannot be notified.
 */
public final class SystemdNotifier {
    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);
    /** How long to wait for a manager that reads nothing. */
    private static final Duration LONGEST_TRY = Duration.ofSeconds(10);
    /** How long a start may take after it was last heard of. */
    private static final Duration EXTENSION = Duration.ofMinutes(5);
    private static final Duration BETWEEN_EXTENSIONS = Duration.ofSeconds(10);

    private final Optional<byte[]> address;
    private final AtomicLong extendAgainNanos = new AtomicLong(System.nanoTime());
    private volatile boolean ready;

    private SystemdNotifier(Optional<byte[]> address) {
        this.address = address;
    }

    /**
     * The manager that started this process, if there is one.
     *
     * @param socket value of {@code NOTIFY_SOCKET}: a path, or a name in the abstract namespace with an {@code @} in front
     */
    public static SystemdNotifier at(Optional<String> socket) {
        return new SystemdNotifier(socket.filter(name -> !name.isEmpty()).flatMap(SystemdNotifier::address));
    }

    private static Optional<byte[]> address(String name) {
        Optional<byte[]> address = UnixDatagramSocket.address(name);
        if (address.isEmpty()) {
            LOG.warn("cannot notify the service manager, NOTIFY_SOCKET is not an address of a Unix socket socket=\"{}\"", name);
        }
        return address;
    }

    /** The node serves clients. */
    public void ready() {
        ready = true;
        send("READY=1");
    }

    /** The start has made progress and needs more time; may be called as often as that happens. */
    public void starting() {
        long nowNanos = System.nanoTime();
        long dueNanos = extendAgainNanos.get();
        if (!ready && nowNanos - dueNanos >= 0 && extendAgainNanos.compareAndSet(dueNanos, nowNanos + BETWEEN_EXTENSIONS.toNanos())) {
            send("EXTEND_TIMEOUT_USEC=" + TimeUnit.MICROSECONDS.convert(EXTENSION));
        }
    }

    /** The process has begun to stop. */
    public void stopping() {
        send("STOPPING=1");
    }

    private void send(String state) {
        address.ifPresent(to -> Thread.ofPlatform().daemon().name("tenon-notify").start(() -> {
            try (UnixDatagramSocket manager = new UnixDatagramSocket(to)) {
                manager.send(state.getBytes(StandardCharsets.UTF_8), LONGEST_TRY);
            } catch (IOException | UnsupportedOperationException failure) {
                LOG.warn("cannot notify the service manager state={} reason=\"{}\"", state, failure.getMessage());
            }
        }));
    }
}
