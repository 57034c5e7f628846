package io.tenon.setup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.tenon.setup.Plan.Use;
import io.tenon.tls.HostDialer;
import io.tenon.tls.IssuedCertificate;
import io.tenon.tls.Tls;
import io.tenon.tls.TlsSettings;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Learns by TLS handshakes which files the members use. Each kubelet updates the files of a Secret at its own time, and tells no one. */
record MemberHandshakes(List<URI> peers, int clientPort) implements Rotation.Members {
    private static final int TIMEOUT_MILLIS = 10_000;

    @Override
    public void requireAccepted(Use port, IssuedCertificate caller) throws IOException {
        try (var files = new CallerFiles(Files.createTempDirectory("tenon-setup"))) {
            Tls tls = files.load(caller);
            for (URI peer : peers) {
                int number = port == Use.PEER ? peer.getPort() : clientPort;
                try (Socket socket = connect(peer.getHost(), number); Socket secured = tls.wrap(socket, peer.getHost(), number)) {
                    request(secured);
                } catch (IOException e) {
                    throw new IOException(peer.getHost() + ":" + number + " is down or has not read the changed Secret yet: " + e.getMessage(), e);
                }
            }
        }
    }

    @Override
    public void requireRefused(IssuedCertificate caller) throws IOException {
        try (var files = new CallerFiles(Files.createTempDirectory("tenon-setup"))) {
            Tls tls = files.load(caller);
            for (URI peer : peers) {
                if (accepts(peer, tls)) {
                    throw new IOException(peer.getAuthority() + " still accepts the old certificate");
                }
            }
        }
    }

    private static boolean accepts(URI peer, Tls tls) throws IOException {
        try (Socket socket = connect(peer.getHost(), peer.getPort())) {
            try (Socket secured = tls.wrap(socket, peer.getHost(), peer.getPort())) {
                request(secured);
                return true;
            } catch (SocketTimeoutException silent) {
                throw new IOException(peer.getAuthority() + " does not answer", silent);
            } catch (IOException refused) {
                return false;
            }
        }
    }

    private static Socket connect(String host, int port) throws IOException {
        try {
            return new HostDialer().connect(host, port, Duration.ofMillis(TIMEOUT_MILLIS));
        } catch (IOException e) {
            throw new IOException("cannot connect to " + host + ":" + port + ": " + e, e);
        }
    }

    /** With TLS 1.3 a client ends its handshake before the server has judged its certificate, so only an answer proves the acceptance. */
    private static void request(Socket secured) throws IOException {
        secured.setSoTimeout(TIMEOUT_MILLIS);
        secured.getOutputStream().write("GET /version HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n".getBytes(ISO_8859_1));
        if (secured.getInputStream().read() < 0) {
            throw new IOException("the connection was closed without an answer");
        }
    }

    /** The members' own TLS code judges the certificates, and it reads files. Only the owner can enter the folder. */
    private record CallerFiles(Path folder) implements AutoCloseable {

        Tls load(IssuedCertificate caller) throws IOException {
            return Tls.ofClient(Optional.of(write("ca", caller.authority())),
                    Optional.of(new TlsSettings.Files(write("certificate", caller.certificate()), write("key", caller.key()))));
        }

        private Path write(String name, String content) throws IOException {
            return Files.writeString(folder.resolve(name), content, ISO_8859_1);
        }

        @Override
        public void close() throws IOException {
            for (String name : List.of("ca", "certificate", "key")) {
                Files.deleteIfExists(folder.resolve(name));
            }
            Files.delete(folder);
        }
    }
}
