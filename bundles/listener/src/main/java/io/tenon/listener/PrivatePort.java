package io.tenon.listener;

import io.tenon.api.request.RequestMemory;
import io.tenon.grpc.port.KeptPorts;
import io.tenon.grpc.port.WarmUp;
import io.tenon.listener.grpc.ServiceRegistry;
import io.tenon.listener.http.HttpHandlers;
import io.tenon.listener.port.ClientPortException;
import io.tenon.listener.port.ClientTls;
import io.tenon.listener.port.ListenAddress;
import io.tenon.tls.IssuedCertificate;
import io.tenon.tls.Protocols;
import io.tenon.tls.Tls;
import io.tenon.tls.TlsSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * The port of a {@link WarmUp}. It runs the same code as the client ports, on a free port of the loopback interface. Other local processes cannot use it,
 * because it requires a certificate of an authority that is made for it. It has to be closed before the client ports open: closing ends all calls of the
 * services. One thread.
 */
final class PrivatePort implements WarmUp.Port, AutoCloseable {
    /** The name under which {@code top} and the audit log show the calls. It logs no user in. */
    static final String CLIENT_NAME = "tenon-warm-up";
    /** For a warm-up that names no time. */
    private static final Duration DEFAULT_CONNECT_TIMEOUT = Duration.ofMinutes(2);

    private final Shared shared;
    private final Path folder;
    private final BooleanSupplier closing;
    private final Runnable onBegin;
    private final KeptPorts sockets = new KeptPorts();
    private final List<Path> files = new ArrayList<>();
    private Optional<Open> open = Optional.empty();

    /** The parts that it has in common with the client ports. */
    record Shared(PortSettings settings, ServiceRegistry services, RequestMemory requests) {
    }

    private record Open(ClientPorts ports, Tls tls) {
    }

    /**
     * @param folder  for the certificates and the key, which only the node's user can read, and which are deleted with the port
     * @param onBegin called before the port opens, and so only if there really is a warm-up
     */
    PrivatePort(Shared shared, Path folder, BooleanSupplier closing, Runnable onBegin) {
        this.onBegin = onBegin;
        this.shared = shared;
        this.folder = folder;
        this.closing = closing;
    }

    @Override
    public Socket connect() throws IOException {
        return connect(DEFAULT_CONNECT_TIMEOUT);
    }

    @Override
    public Socket connect(Duration timeout) throws IOException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        if (open.isEmpty()) {
            onBegin.run();
            open = Optional.of(listen(deadlineNanos));
        }
        InetSocketAddress address = open.get().ports.addresses().getFirst();
        Tls tls = open.get().tls;
        Socket socket = new Socket(Proxy.NO_PROXY);
        try {
            socket.setTcpNoDelay(true);
            socket.connect(address, Math.toIntExact(PortSettings.NEGOTIATION_TIMEOUT.toMillis()));
            return await(deadlineNanos, () -> tls.wrap(socket, address.getAddress().getHostAddress(), address.getPort()));
        } catch (IOException failure) {
            socket.close();
            throw failure;
        }
    }

    /** Cryptography cannot be interrupted, so it runs on a thread of its own. After the deadline that thread finishes alone, and its result is dropped. */
    private static <T> T await(long deadlineNanos, Callable<T> work) throws IOException {
        FutureTask<T> task = new FutureTask<>(work);
        Thread.ofPlatform().name("tenon-warm-up-tls").daemon().start(task);
        try {
            return task.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException late) {
            throw (IOException) new SocketTimeoutException("the time of the warm-up has passed").initCause(late);
        } catch (ExecutionException failure) {
            throw new IOException(failure.getCause().toString(), failure);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IOException("the warm-up was interrupted", stop);
        }
    }

    private Open listen(long deadlineNanos) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        IssuedCertificate issued = await(deadlineNanos, () -> IssuedCertificate.create(CLIENT_NAME, List.of(loopback.getHostAddress()), Duration.ofDays(1)));
        var settings = new TlsSettings(Optional.of(new TlsSettings.Files(write(issued.certificate()), write(issued.key()))), Optional.empty(),
                Optional.of(write(issued.authority())), new TlsSettings.Access(true, List.of(), List.of(), Optional.empty(), false), Optional.empty(),
                Protocols.DEFAULT);
        Tls tls = await(deadlineNanos, () -> Tls.of(settings));
        PortSettings usual = shared.settings;
        var address = new ListenAddress(new InetSocketAddress(loopback, 0), ListenAddress.Encryption.TLS, ListenAddress.Services.GRPC);
        var ports = new ClientPorts(new PortSettings(List.of(address), usual.limits(), 1, usual.negotiationTimeout(), usual.http()),
                new ClientPorts.Parts(shared.services, new HttpHandlers(usual.http()), sockets, Optional.of(ClientTls.of(tls, false))), shared.requests);
        try {
            ports.open();
        } catch (ClientPortException failure) {
            ports.close();
            throw new IOException(failure.getMessage(), failure);
        }
        return new Open(ports, tls);
    }

    private Path write(String pem) throws IOException {
        files.add(Files.createTempFile(folder, "warm-up", ".pem"));
        return Files.writeString(files.getLast(), pem);
    }

    @Override
    public boolean isClosing() {
        return closing.getAsBoolean();
    }

    @Override
    public void close() throws IOException {
        open.ifPresent(now -> now.ports.close());
        sockets.close();
        for (Path file : files) {
            Files.deleteIfExists(file);
        }
    }
}
