package io.tenon.console.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BadFlagException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsoleChoiceTest {
    private static final String URL = "tenon-console-url";

    @ParameterizedTest
    @ValueSource(strings = {"http://127.0.0.1:2389", "http://localhost:2389/", " http://[::1]:2389"})
    void loopbackNeedsNoTls(String url) {
        assertTrue(ConsoleChoice.of(Map.of(URL, url)).orElseThrow().isLoopback());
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
        assertFalse(ConsoleChoice.of(flags).orElseThrow().isLoopback());
        assertEquals(Path.of("client.crt"), ConsoleChoice.of(flags).orElseThrow().certificate().orElseThrow().file());
        flags.put("tenon-console-cert-file", "own.crt");
        assertThrows(BadFlagException.class, () -> ConsoleChoice.of(flags));
        flags.put("tenon-console-key-file", "own.key");
        assertEquals(Path.of("own.key"), ConsoleChoice.of(flags).orElseThrow().certificate().orElseThrow().key());
    }
}
