package io.tenon.transport.http.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.tenon.api.config.ClientPortChoice;
import io.tenon.api.config.SharedFiles;
import io.tenon.api.config.SocketFile;
import io.tenon.api.config.UrlAddress;
import io.tenon.api.request.RequestMemory;
import io.tenon.grpc.port.FileDescriptorLimit;
import io.tenon.http.BrowserRule;
import io.tenon.http.CleanPath;
import io.tenon.http.HeadMemory;
import io.tenon.http.JettySetup;
import io.tenon.http.LargeHeads;
import io.tenon.http.SlowHeads;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.tls.Admission;
import io.tenon.tls.HandshakeFailure;
import io.tenon.tls.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SelectorManager;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;
import org.eclipse.jetty.server.AbstractConnector;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.unixdomain.server.UnixDomainServerConnector;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open peer port: Jetty with a socket for each URL. Owns its threads. */
public final class PeerPort implements AutoCloseable {
    /** Streams and snapshots have threads of their own; these only begin requests. */
    private static final int MOST_THREADS = 64;
    private static final int FEWEST_THREADS = 2;
    /** Each read of a snapshot's body is a handover to the receiving thread; the buffer is borrowed from a pool while bytes arrive. */
    private static final int READ_BYTES = 64 << 10;
    /** Longer than the pause between any two messages of a connection. */
    private static final long IDLE_MILLIS = 120_000;
    private static final List<String> REASONS =
            List.of("address already in use", "permission denied", "cannot assign requested address");
    private static final Logger LOG = LoggerFactory.getLogger(PeerPort.class);

    private final Server server;
    private final Tls tls;
    private final RequestMemory memory;
    private final List<PeerPortConnector> connectors = new ArrayList<>();
    private final List<Path> files = new ArrayList<>();
    private final PeerConnections accepted;
    private volatile boolean closing;

    /**
     * Where to listen, and how.
     *
     * @param firstRequestTimeout for how long a new connection may be silent before a crowded port closes it
     */
    public record ListenUrls(List<URI> urls, SocketChoice sockets, int maxConnections, Duration firstRequestTimeout) {

        /** With the peer port's share of the open files. */
        public ListenUrls(List<URI> urls, SocketChoice sockets) {
            this(urls, sockets, FileDescriptorLimit.ofProcess().forPeers(), PeerConnections.FIRST_REQUEST_TIMEOUT);
        }
    }

    private PeerPort(Handler handler, Tls tls, RequestMemory memory, ListenUrls limits) {
        this.tls = tls;
        this.memory = memory;
        server = JettySetup.newServer("tenon-peer-port", MOST_THREADS, FEWEST_THREADS);
        accepted = new PeerConnections(limits.maxConnections(), limits.firstRequestTimeout(), this::connections);
        Handler checked = new CrossSiteFilter(JettySetup.redirecting(CleanPath::redirect, CleanPath::page, handler));
        server.setHandler(accepted.tracking(new LargeHeads(memory::hold, checked)));
        server.setStopTimeout(0);
    }

    /**
     * Listens on every URL and serves.
     *
     * @param memory for requests
     * @throws PeerPortException with etcd's text if one of them cannot be opened; then none is open
     */
    public static PeerPort open(ListenUrls listenUrls, Handler handler, Tls tls, RequestMemory memory) throws PeerPortException {
        PeerPort port = new PeerPort(handler, tls, memory, listenUrls);
        try {
            for (URI url : listenUrls.urls()) {
                port.listen(url, listenUrls.sockets());
            }
            port.server.start();
            new SlowHeads(SlowHeads.LONGEST, port::connections).watch(port.server.getConnectors()[0].getScheduler());
            return port;
        } catch (PeerPortException e) {
            port.close();
            throw e;
        } catch (Exception e) {
            port.close();
            throw new PeerPortException("the peer port cannot be opened: " + e.getMessage(), e);
        }
    }

    private void listen(URI url, SocketChoice sockets) throws PeerPortException {
        Optional<SocketFile> file = SocketFile.of(url);
        if (file.isPresent()) {
            add(new FileConnector(file.get(), server, factories(url)));
            files.add(file.get().path());
            return;
        }
        PeerPortConnector connector = new PeerPortConnector(server, memory, factories(url));
        connector.setHost(UrlAddress.host(url));
        connector.setPort(url.getPort());
        connector.setReusePort(sockets.reusePort());
        try {
            connector.open();
        } catch (IOException e) {
            throw refused(url, e);
        }
        add(connector);
        connectors.add(connector);
    }

    private void add(AbstractConnector connector) {
        connector.setIdleTimeout(IDLE_MILLIS);
        connector.getBean(SelectorManager.class).addEventListener(accepted);
        connector.addEventListener(accepted);
        tls.admission().ifPresent(admission -> connector.addBean(new HandshakeListener(admission, () -> closing)));
        server.addConnector(connector);
    }

    /** Listens at a socket file from its start on, and removes the file when it stops. */
    private static final class FileConnector extends UnixDomainServerConnector {
        private final SocketFile file;

        FileConnector(SocketFile file, Server server, ConnectionFactory... factories) {
            super(server, 0, 1, factories);
            this.file = file;
            setUnixDomainPath(file.path());
        }

        @Override
        protected void doStart() throws Exception {
            try {
                file.removeIfLeft();
                super.doStart();
                SharedFiles.share(file.path(), PosixFilePermissions.fromString("rwxrwxrwx"));
            } catch (IOException e) {
                throw new PeerPortException("listen unix " + file.path() + ": bind: " + String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT), e);
            }
        }
    }

    private ConnectionFactory[] factories(URI url) throws PeerPortException {
        var http = new HttpConnectionFactory(JettySetup.configuration());
        http.setInputBufferSize(READ_BYTES);
        if (!ClientPortChoice.isEncrypted(url)) {
            return new ConnectionFactory[] {http};
        }
        Optional<SSLContext> context = tls.serverContext();
        if (context.isEmpty()) {
            throw new PeerPortException("cannot listen on TLS for " + url.getRawAuthority() + ": KeyFile and CertFile are not presented");
        }
        return HandshakeListener.factories(tls, context.get(), http);
    }

    private static PeerPortException refused(URI url, IOException failure) {
        String all = failure.getMessage() + (failure.getCause() == null ? "" : ": " + failure.getCause().getMessage());
        String reason = REASONS.stream().filter(all.toLowerCase(Locale.ROOT)::contains).findFirst().orElse(all);
        return new PeerPortException("listen tcp " + address(url) + ": bind: " + reason, failure);
    }

    private static String address(URI url) {
        try {
            String host = InetAddress.getByName(UrlAddress.host(url)).getHostAddress();
            return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + url.getPort();
        } catch (UnknownHostException e) {
            return url.getRawAuthority();
        }
    }

    /** The listen addresses, with the ports that the system chose. */
    public List<InetSocketAddress> addresses() {
        return connectors.stream().map(one -> new InetSocketAddress(one.getHost(), one.getLocalPort())).toList();
    }

    /** The listen addresses and socket files, for the log. */
    public List<String> places() {
        return Stream.concat(addresses().stream(), files.stream()).map(Object::toString).toList();
    }

    private List<EndPoint> connections() {
        return Arrays.stream(server.getConnectors()).flatMap(connector -> connector.getConnectedEndPoints().stream()).toList();
    }

    /** Closes every connection and joins the threads. */
    @Override
    public void close() {
        closing = true;
        connectors.forEach(ServerConnector::close);
        for (var connector : server.getConnectors()) {
            connector.getConnectedEndPoints().forEach(EndPoint::close);
        }
        try {
            server.stop();
        } catch (Exception e) {
            LOG.warn("the peer port did not stop cleanly", e);
        }
        accepted.close();
        server.destroy();
    }

    /** Refuses web pages of other sites, which a browser on this machine or in its network may run. Members send none of the headers that this looks at. */
    private static final class CrossSiteFilter extends Handler.Wrapper {
        private static final PeerAnswer REFUSED = PeerAnswer.text(HttpStatus.FORBIDDEN_403, "web pages may not use this port");

        private final BrowserRule rule = new BrowserRule(Set.of(), Set.of());

        CrossSiteFilter(Handler next) {
            super(next);
        }

        @Override
        public boolean handle(Request request, Response response, Callback callback) throws Exception {
            String authority = Optional.ofNullable(request.getHttpURI().getAuthority()).orElse("");
            BrowserRule.Verdict verdict = rule.verdict(new BrowserRule.Asked(authority, request.isSecure(), name ->
                    Optional.ofNullable(request.getHeaders().getField(name)).map(field -> Objects.requireNonNullElse(field.getValue(), ""))));
            if (verdict == BrowserRule.Verdict.SERVED) {
                return super.handle(request, response, callback);
            }
            PeerAnswers.write(REFUSED, response, callback);
            return true;
        }
    }

    /** A peer port cannot be opened; the message is what etcd prints. */
    public static final class PeerPortException extends Exception {
        private static final long serialVersionUID = 1L;

        PeerPortException(String message) {
            super(message);
        }

        PeerPortException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** The beginning of encrypted connections: checks each after its handshake, before anything is read from it, and logs why others were refused. */
    public static final class HandshakeListener implements SslHandshakeListener {
        private static final byte[] NOT_ENCRYPTED = "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n".getBytes(US_ASCII);

        private final Admission admission;
        private final WarningPace pace = new WarningPace();
        private final BooleanSupplier closing;

        /** @param closing whether the port is closing its connections, which fails their handshakes but rejects no peer */
        public HandshakeListener(Admission admission, BooleanSupplier closing) {
            this.admission = admission;
            this.closing = closing;
        }

        /** What serves connections with TLS, in Jetty's order. */
        static ConnectionFactory[] factories(Tls tls, SSLContext context, HttpConnectionFactory http) {
            // The client verifies the server's name. A member that listens on 0.0.0.0, or behind a proxy, is called by names that its certificate lacks.
            http.getHttpConfiguration().addCustomizer(new SecureRequestCustomizer(false));
            var secured = new SslContextFactory.Server() {
                @Override
                public void customize(SSLEngine engine) {
                    engine.setSSLParameters(tls.serverParameters());
                }

                // Jetty warns of each suite without authenticated encryption. etcd offers them as well, and old clients have no other.
                @Override
                protected void checkCiphers(SSLParameters offered) {
                    // --cipher-suites decides.
                }
            };
            secured.setSslContext(context);
            var encrypted = new SslConnectionFactory(secured, http.getProtocol());
            var plainPace = new WarningPace();
            var detector = new DetectorConnectionFactory(encrypted) {
                @Override
                protected void nextProtocol(Connector connector, EndPoint endPoint, ByteBuffer begun) {
                    logRejected(endPoint, HandshakeFailure.PLAIN_HTTP, plainPace);
                    endPoint.write(Callback.from(endPoint::close), ByteBuffer.wrap(NOT_ENCRYPTED));
                }
            };
            return new ConnectionFactory[] {detector, encrypted, http};
        }

        /** Only an SSLException makes Jetty drop the connection, so every failure of the check becomes one. */
        @Override
        public void handshakeSucceeded(Event event) throws SSLException {
            try {
                check(event);
            } catch (RuntimeException unchecked) {
                LOG.warn("rejected connection on peer endpoint: it cannot be checked", unchecked);
                throw new SSLException("the connection cannot be checked: " + unchecked, unchecked);
            }
        }

        private void check(Event event) throws SSLException {
            List<X509Certificate> chain = chain(event.getSSLEngine().getSession());
            Optional<InetAddress> remote = remote(event.getEndPoint());
            if (!chain.isEmpty() && remote.isPresent()) {
                try {
                    admission.check(chain, remote.get());
                } catch (SSLException refused) {
                    logRejected(event.getEndPoint(), HandshakeFailure.reason(refused), pace);
                    throw refused;
                }
            } else if (admission.certificateWanted()) {
                throw new SSLException("tls: client didn't provide a certificate");
            }
        }

        private static List<X509Certificate> chain(SSLSession session) {
            try {
                return Arrays.stream(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
            } catch (SSLPeerUnverifiedException none) {
                return List.of();
            }
        }

        private static Optional<InetAddress> remote(EndPoint endPoint) {
            if (endPoint != null && endPoint.getRemoteSocketAddress() instanceof UnixDomainSocketAddress) {
                return Optional.of(InetAddress.getLoopbackAddress());
            }
            return endPoint != null && endPoint.getRemoteSocketAddress() instanceof InetSocketAddress address
                    ? Optional.ofNullable(address.getAddress()) : Optional.empty();
        }

        @Override
        public void handshakeFailed(Event event, Throwable failure) {
            if (!closing.getAsBoolean()) {
                logRejected(event.getEndPoint(), HandshakeFailure.reason(failure), pace);
            }
        }

        private static void logRejected(EndPoint endPoint, String reason, WarningPace pace) {
            String remote = remote(endPoint).map(InetAddress::getHostAddress).orElse("");
            pace.pass(remote + " " + reason, System.nanoTime()).ifPresent(leftOut -> LOG.atWarn().addKeyValue("error", reason)
                    .addKeyValue("remote-addr", remote).addKeyValue("left-out", leftOut).log("rejected connection on peer endpoint"));
        }
    }

    /** A socket of the peer port, whose connections need memory for heads that have not arrived completely. */
    private static final class PeerPortConnector extends ServerConnector {
        private final RequestMemory memory;

        PeerPortConnector(Server server, RequestMemory memory, ConnectionFactory... factories) {
            super(server, 0, 1, factories);
            this.memory = memory;
        }

        @Override
        protected SocketChannelEndPoint newEndPoint(SocketChannel channel, ManagedSelector selector, SelectionKey key) throws IOException {
            var endPoint = new PeerEndPoint(channel, selector, key, getScheduler());
            endPoint.setIdleTimeout(getIdleTimeout());
            return endPoint;
        }

        private final class PeerEndPoint extends SocketChannelEndPoint {
            private final HeadMemory head;

            PeerEndPoint(SocketChannel channel, ManagedSelector selector, SelectionKey key, Scheduler scheduler) {
                super(channel, selector, key, scheduler);
                RequestMemory.Share part = memory.parts().share(() -> CompletableFuture.runAsync(this::close));
                head = new HeadMemory(part::take, part::release);
            }

            @Override
            public int fill(ByteBuffer buffer) throws IOException {
                int count = super.fill(buffer);
                head.read(count);
                return count;
            }

            @Override
            protected void needsFillInterest() {
                if (head.mayWait(SlowHeads.http(this))) {
                    super.needsFillInterest();
                } else {
                    close();
                }
            }

            @Override
            public void onClose(Throwable failure) {
                super.onClose(failure);
                head.release();
            }
        }
    }
}
