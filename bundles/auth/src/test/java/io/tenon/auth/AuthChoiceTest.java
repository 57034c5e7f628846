package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.config.Flags;
import io.tenon.api.config.GoDuration;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AuthChoiceTest {

    @Test
    void flagsAreRead() {
        AuthChoice choice = read(Map.of("auth-token", "jwt,sign-method=ES256,ttl=10m", "auth-token-ttl", "4", "bcrypt-cost", "99"));
        assertEquals(new TokenOptions(TokenOptions.Kind.JWT, Map.of("sign-method", "ES256"), Duration.ofMinutes(10)), TokenOptions.parse(choice.token()));
        assertEquals(Duration.ofSeconds(4), choice.tokenTtl());
        assertEquals(99, choice.bcryptCost());
    }

    @Test
    void numbersFollowGosNotation() {
        assertEquals(new AuthChoice("simple", GoDuration.LONGEST, 10), read(Map.of("auth-token-ttl", "18446744073709551615", "bcrypt-cost", "0x0a")));
    }

    @Test
    void lifetimeOfZeroMeansTheDefault() {
        assertEquals(Duration.ofMinutes(5), read(Map.of("auth-token-ttl", "0")).tokenTtl());
    }

    private static AuthChoice read(Map<String, String> given) {
        return AuthChoice.of(Flags.parse(given).flags());
    }
}
