package io.tenon.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.request.RequestMemory;
import io.tenon.listener.grpc.ServiceRegistry;
import io.tenon.listener.http.HttpSettings;
import io.tenon.tls.IssuedCertificate;
import io.tenon.tls.Pem;
import io.tenon.tls.Tls;
import io.tenon.tls.TlsSettings;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivatePortTest {
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    @TempDir
    private Path folder;
    private final AtomicInteger begun = new AtomicInteger();

    private PrivatePort port() {
        var settings = new PortSettings(List.of(), TestSettings.LIMITS, 1, PortSettings.NEGOTIATION_TIMEOUT,
                new HttpSettings(HttpSettings.IDLE_TIMEOUT, Set.of("*"), Set.of("*")));
        return new PrivatePort(new PrivatePort.Shared(settings, new ServiceRegistry(), RequestMemory.ofHeap(TestSettings.LIMITS)), folder, () -> false,
                begun::incrementAndGet);
    }

    /** The server begins with its settings, whose length has a zero as its first byte. */
    private static boolean speaksHttp2(Socket socket) throws IOException {
        socket.getOutputStream().write(PREFACE);
        return socket.getInputStream().read() == 0;
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }

    private static Socket connect(Tls tls, Socket own) throws IOException {
        return tls.wrap(new Socket(own.getInetAddress(), own.getPort()), own.getInetAddress().getHostAddress(), own.getPort());
    }

    private String ownCertificateAndKey() throws IOException {
        StringBuilder pems = new StringBuilder();
        for (Path file : files()) {
            String pem = Files.readString(file);
            if (pem.contains("PRIVATE KEY") || Pem.certificates(file).getFirst().getBasicConstraints() < 0) {
                pems.append(pem);
            }
        }
        return pems.toString();
    }

    @Test
    void portExistsFromItsFirstConnectionUntilItIsClosed() throws IOException {
        int number;
        try (PrivatePort port = port()) {
            assertEquals(0, begun.get());
            assertEquals(List.of(), files());
            try (Socket first = port.connect(); Socket second = port.connect()) {
                assertTrue(speaksHttp2(first) && speaksHttp2(second));
                number = first.getPort();
            }
        }
        assertEquals(1, begun.get());
        assertEquals(List.of(), files());
        assertThrows(ConnectException.class, () -> new Socket(InetAddress.getLoopbackAddress(), number).close());
    }

    @Test
    void firstConnectionEndsAtItsTimeout() throws IOException {
        try (PrivatePort port = port()) {
            assertThrows(SocketTimeoutException.class, () -> port.connect(Duration.ZERO).close());
        }
        assertEquals(List.of(), files());
    }

    @Test
    void otherLocalClientsAreRefused(@TempDir Path others) throws IOException {
        try (PrivatePort port = port(); Socket own = port.connect()) {
            try (Socket cleartext = new Socket(own.getInetAddress(), own.getPort())) {
                assertFalse(speaksHttp2(cleartext));
            }
            Path trusted = Files.writeString(others.resolve("trusted.pem"), "");
            for (Path file : files()) {
                Files.writeString(trusted, Files.readString(trusted) + Files.readString(file));
            }
            IssuedCertificate sameName = IssuedCertificate.create(PrivatePort.CLIENT_NAME, List.of("127.0.0.1"), Duration.ofDays(1));
            var stranger = new TlsSettings.Files(Files.writeString(others.resolve("cert.pem"), sameName.certificate()),
                    Files.writeString(others.resolve("key.pem"), sameName.key()));
            Path real = Files.writeString(others.resolve("real.pem"), ownCertificateAndKey());
            try (Socket control = connect(Tls.ofClient(Optional.of(trusted), Optional.of(new TlsSettings.Files(real, real))), own)) {
                assertTrue(speaksHttp2(control));
            }
            for (Optional<TlsSettings.Files> shown : List.of(Optional.<TlsSettings.Files>empty(), Optional.of(stranger))) {
                Tls tls = Tls.ofClient(Optional.of(trusted), shown);
                assertThrows(IOException.class, () -> {
                    try (Socket socket = connect(tls, own)) {
                        speaksHttp2(socket);
                    }
                });
            }
        }
    }
}
