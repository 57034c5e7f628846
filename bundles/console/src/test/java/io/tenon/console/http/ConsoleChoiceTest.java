package io.tenon.console.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BadFlagException;
import io.tenon.console.http.Caller.User.Anonymous;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConsoleChoiceTest {
    private static final String URL = "tenon-console-url";
    private static final String CLIENTS = "listen-client-urls";

    @ParameterizedTest
    @ValueSource(strings = {"http://127.0.0.1:2389", "http://localhost:2389/", " http://[::1]:2389"})
    void loopbackNeedsNoTls(String url) {
        assertEquals(Anonymous.ADMITTED, anonymous(Map.of(URL, url, CLIENTS, "http://127.0.0.1:2379")));
    }

    private static Anonymous anonymous(Map<String, String> flags) {
        return ConsoleChoice.of(flags).orElseThrow().anonymous(flags, Path.of("data"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            https://127.0.0.1:2379                      | client-cert-auth        | true                  | REFUSED
            https://127.0.0.1:2379                      | trusted-ca-file         | ca.crt                | REFUSED
            https://127.0.0.1:2379                      | client-cert-auth        | false                 | ADMITTED
            https://0.0.0.0:2379,http://127.0.0.1:12379 | client-cert-auth        | true                  | ADMITTED
            unix://clients:0                            | listen-metrics-urls     | http://127.0.0.1:2381 | REFUSED
            unix://clients:0                            | listen-client-http-urls | http://127.0.0.1:2381 | ADMITTED
            """)
    void loopbackAdmitsOnlyCallersOfAClientPort(String clients, String flag, String value, Anonymous expected) {
        assertEquals(expected, anonymous(Map.of(URL, "http://127.0.0.1:2389", CLIENTS, clients, flag, value, "cert-file", "a.crt", "key-file", "a.key")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://0.0.0.0:2389", "http://127.0.0.1.example:2389", "https://0.0.0.0:2389", "127.0.0.1:2389", "http://127.0.0.1",
        "unix://console:0", "http://127.0.0.1:1,http://127.0.0.1:2"})
    void unsafeOrIncompleteUrlIsRefused(String url) {
        assertTrue(assertThrows(BadFlagException.class, () -> ConsoleChoice.of(Map.of(URL, url))).getMessage().contains("--" + URL));
    }

    @Test
    void ownCertificateComesBeforeThatOfClients() {
        Map<String, String> flags = new HashMap<>(Map.of(URL, "https://0.0.0.0:2389", "cert-file", "client.crt", "key-file", "client.key"));
        flags.put(CLIENTS, "http://0.0.0.0:2379");
        assertEquals(Anonymous.REFUSED, anonymous(flags));
        assertEquals(Path.of("client.crt"), ConsoleChoice.of(flags).orElseThrow().certificate().orElseThrow().file());
        flags.put("tenon-console-cert-file", "own.crt");
        assertThrows(BadFlagException.class, () -> ConsoleChoice.of(flags));
        flags.put("tenon-console-key-file", "own.key");
        assertEquals(Path.of("own.key"), ConsoleChoice.of(flags).orElseThrow().certificate().orElseThrow().key());
    }
}
