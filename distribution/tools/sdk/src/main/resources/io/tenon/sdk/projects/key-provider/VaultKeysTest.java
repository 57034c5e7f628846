package __package__;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.tenon.spi.encryption.MasterKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VaultKeysTest {
    private static final String KEY = "5a".repeat(32);
    private static final Map<String, String> SECRETS = Map.of("/v1/secret/data/tenon?version=1", KEY, "/v1/secret/data/tenon?version=2", "too short");

    private HttpServer vault;

    @BeforeEach
    void startFakeVault() throws IOException {
        vault = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", exchange -> {
            String secret = SECRETS.get(exchange.getRequestURI().toString());
            boolean isAllowed = "right".equals(exchange.getRequestHeaders().getFirst("X-Vault-Token"));
            exchange.sendResponseHeaders(!isAllowed ? 403 : secret == null ? 404 : 200, 0);
            exchange.getResponseBody().write("{\"data\": {\"data\": {\"key\": \"%s\"}}}".formatted(secret).getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        vault.start();
    }

    @AfterEach
    void stopFakeVault() {
        vault.stop(0);
    }

    private VaultKeys keys(String token) {
        return new VaultKeys(Map.of("VAULT_ADDR", "http://127.0.0.1:" + vault.getAddress().getPort(), "VAULT_TOKEN", token));
    }

    @Test
    void keyIsThatOfTheNamedVersion() throws IOException {
        assertEquals(MasterKey.of(HexFormat.of().parseHex(KEY)).id(), keys("right").key("secret/tenon@1").id());
    }

    @ParameterizedTest
    @CsvSource({"right, secret/tenon, @VERSION", "right, secret/tenon@2, 64 hexadecimal digits", "right, secret/tenon@3, status is 404",
        "wrong, secret/tenon@1, status is 403", "'', secret/tenon@1, VAULT_TOKEN"})
    void failureNamesItsCause(String token, String name, String cause) {
        String message = assertThrows(IOException.class, () -> keys(token).key(name)).getMessage();
        assertTrue(message.contains(cause), message);
    }
}
