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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The port of a {@link WarmUp}. It runs the same code as the client ports, on a free port of the loopback interface. Other local processes cannot use it,
 * because it requires a certificate of an authority that is made for it. It has to be closed before the client ports open: closing ends all calls of the
 * services. One thread.
 */
final class PrivatePort implements WarmUp.Port, AutoCloseable {
    /** The name under which {@code top} and the audit log show the calls. It logs no user in. */
    static final String CLIENT_NAME = "tenon-warm-up";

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
        if (open.isEmpty()) {
            onBegin.run();
            open = Optional.of(listen());
        }
        InetSocketAddress address = open.get().ports.addresses().getFirst();
        Socket socket = new Socket(Proxy.NO_PROXY);
        try {
            socket.setTcpNoDelay(true);
            socket.connect(address, Math.toIntExact(PortSettings.NEGOTIATION_TIMEOUT.toMillis()));
            return open.get().tls.wrap(socket, address.getAddress().getHostAddress(), address.getPort());
        } catch (IOException failure) {
            socket.close();
            throw failure;
        }
    }

    private Open listen() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        IssuedCertificate issued = IssuedCertificate.create(CLIENT_NAME, List.of(loopback.getHostAddress()), Duration.ofDays(1));
        Tls tls = Tls.of(new TlsSettings(Optional.of(new TlsSettings.Files(write(issued.certificate()), write(issued.key()))), Optional.empty(),
                Optional.of(write(issued.authority())), new TlsSettings.Access(true, List.of(), List.of(), Optional.empty(), false), Optional.empty(),
                Protocols.DEFAULT));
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
