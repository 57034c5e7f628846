package io.tenon.setup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.tenon.spi.command.CommandException;
import io.tenon.testkit.LoopbackNames;
import io.tenon.tls.IssuedCertificate;
import io.tenon.tls.Tls;
import io.tenon.tls.TlsSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An API server that listens at the second address of its name. */
class ApiServerTest {
    private static final String SECRET = "{\"kind\":\"Secret\",\"metadata\":{\"name\":\"one\"}}";

    @TempDir
    private Path account;
    private HttpsServer server;

    @BeforeEach
    void start() throws IOException {
        IssuedCertificate issued = IssuedCertificate.create("api", List.of(LoopbackNames.TWO), Duration.ofDays(1));
        Files.writeString(account.resolve("ca.crt"), issued.authority());
        Files.writeString(account.resolve("namespace"), "space");
        Files.writeString(account.resolve("token"), "token");
        var files = new TlsSettings.Files(Files.writeString(account.resolve("crt"), issued.certificate()),
                Files.writeString(account.resolve("key"), issued.key()));
        server = HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/", ApiServerTest::answer);
        server.setHttpsConfigurator(new HttpsConfigurator(Tls.ofClient(Optional.of(account.resolve("ca.crt")), Optional.of(files)).clientContext()));
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    /** Has one secret, and refuses each change with its method and length. */
    private static void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            int length = exchange.getRequestBody().readAllBytes().length;
            boolean isRead = exchange.getRequestMethod().equals("GET");
            exchange.sendResponseHeaders(!isRead ? 422 : exchange.getRequestURI().getPath().endsWith("/one") ? 200 : 404, 0);
            exchange.getResponseBody().write((isRead ? SECRET : "{\"message\":\"" + exchange.getRequestMethod() + " of " + length + "\"}").getBytes(UTF_8));
        }
    }

    private ApiServer at(String host) throws IOException {
        return new ApiServer(URI.create("https://" + host + ":" + server.getAddress().getPort()), account);
    }

    @Test
    void objectsAreReadAndWritten() throws IOException {
        ApiServer api = at(LoopbackNames.TWO);
        assertEquals(Optional.empty(), api.read("Secret", "other"));
        KubernetesObject secret = api.read("Secret", "one").orElseThrow();
        assertEquals("the API server answers PUT /api/v1/namespaces/space/secrets/one with 422: PUT of " + SECRET.length(),
                assertThrows(CommandException.class, () -> api.update(secret)).getMessage());
    }

    @Test
    void certificateIsCheckedAgainstTheName() {
        String message = assertThrows(IOException.class, () -> at("other." + LoopbackNames.TWO).read("Secret", "one")).getMessage();
        assertTrue(message.contains("not other.two.test"), message);
    }
}
