package io.tenon.blackbox.certificate;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/**
 * The other member of a cluster, as far as its certificate goes. A member connects to it all the time; each connection waits for its handshake until there is a
 * certificate to show.
 */
final class FakePeer implements AutoCloseable {
    private static final long WAIT_SECONDS = 60;
    private static final int HANDSHAKE_MILLIS = 30_000;
    private static final int REQUEST_MILLIS = 500;
    private static final int MOST_SILENT = 6;
    /** Members give up a handshake after a few seconds. */
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(4);

    static {
        // Java reads these before its first handshake as a server. It would refuse members that name their peer with an underscore, and write certificates
        // into session tickets, for which it has to read them.
        System.setProperty("jdk.tls.server.disableExtensions", "server_name");
        System.setProperty("jdk.tls.server.enableSessionTicketExtension", "false");
    }

    private final ServerSocket port;
    private final LinkedBlockingDeque<Waiting> waiting = new LinkedBlockingDeque<>();

    private record Waiting(Socket socket, long sinceNanos) {
    }

    private FakePeer(ServerSocket port) {
        this.port = port;
    }

    static FakePeer open() {
        try {
            FakePeer peer = new FakePeer(new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1")));
            Thread.ofVirtual().start(peer::accept);
            return peer;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void accept() {
        while (!port.isClosed()) {
            try {
                waiting.add(new Waiting(port.accept(), System.nanoTime()));
            } catch (IOException closed) {
                return;
            }
        }
    }

    int port() {
        return port.getLocalPort();
    }

    /**
     * Whether the member sends a request to a peer with the certificate of this context. A connection that ends in silence says nothing: the member may have
     * given it up while it was waiting, or have no request for it any more.
     */
    CertificateVerdict judge(SSLContext context, String version) {
        CertificateVerdict last = CertificateVerdict.refused("");
        for (int turn = 0; turn < MOST_SILENT; turn++) {
            try (Socket plain = next();
                    SSLSocket secured = (SSLSocket) context.getSocketFactory().createSocket(plain, InputStream.nullInputStream(), true)) {
                plain.setTcpNoDelay(true);
                secured.setUseClientMode(false);
                secured.setSoTimeout(HANDSHAKE_MILLIS);
                secured.setEnabledProtocols(new String[] {version});
                secured.startHandshake();
                secured.setSoTimeout(REQUEST_MILLIS);
                if (secured.getInputStream().read() >= 0) {
                    return CertificateVerdict.accepted("");
                }
                last = CertificateVerdict.refused("closed after the handshake");
            } catch (IOException refused) {
                last = CertificateVerdict.refused(refused.toString());
                if (last.reason().contains("alert")) {
                    return last;
                }
            }
        }
        return last;
    }

    private Socket next() throws IOException {
        try {
            while (true) {
                Waiting one = waiting.pollLast(WAIT_SECONDS, TimeUnit.SECONDS);
                if (one == null) {
                    throw new AssertionError("no member connects to port " + port());
                }
                if (System.nanoTime() - one.sinceNanos() < FRESH_NANOS) {
                    return one.socket();
                }
                one.socket().close();
            }
        } catch (InterruptedException stop) {
            throw new AssertionError(stop);
        }
    }

    @Override
    public void close() {
        try {
            port.close();
            for (Waiting one = waiting.poll(); one != null; one = waiting.poll()) {
                one.socket().close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
