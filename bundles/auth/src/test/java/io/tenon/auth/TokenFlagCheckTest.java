package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenFlagCheckTest {
    @TempDir
    private Path folder;

    /** The warnings, up to their first comma. */
    private static List<String> readings(String token, int ttlSeconds) {
        return TokenFlagCheck.check(new AuthChoice(token, Duration.ofSeconds(ttlSeconds), 4)).stream()
                .map(warning -> warning.substring(0, warning.indexOf(','))).toList();
    }

    private String signedWith(String key) throws IOException {
        return "jwt,sign-method=HS256,priv-key=" + Files.writeString(folder.resolve("key"), key);
    }

    @Test
    void shortLifetimeOfTheTokensInUseIsWarnedOf() throws IOException {
        assertEquals(List.of("--auth-token-ttl is read as 5 seconds"), readings("simple", 5));
        assertEquals(List.of("the ttl of --auth-token is read as 0 seconds"), readings(signedWith("key") + ",ttl=5ms", 300));
        assertEquals(List.of(), readings(signedWith("key"), 5));
        assertEquals(List.of(), readings("simple", 300));
    }

    @Test
    void invisibleCharacterOfASharedKeyIsWarnedOf() throws IOException {
        String prefix = "the priv-key of --auth-token is read with the invisible character ";
        assertEquals(List.of(prefix + "CARRIAGE RETURN (CR) at its end"), readings(signedWith("key\r\n"), 300));
        assertEquals(List.of(prefix + "ZERO WIDTH NO-BREAK SPACE at its start"), readings(signedWith("\ufeffkey"), 300));
        String flag = signedWith("key\n");
        assertEquals(List.of(), readings(flag, 300));
        Files.write(folder.resolve("key"), new byte[] {-1, 7, ' '});
        assertEquals(List.of(), readings(flag, 300), "a binary key");
    }
}
