package io.tenon.auth;

import io.tenon.api.config.FlagValues;
import io.tenon.api.config.GoDuration;
import io.tenon.api.config.NodeConfig;
import java.time.Duration;
import java.util.Map;

/**
 * Options of auth tokens and password hashes.
 *
 * @param token      {@code --auth-token}, as it was given; {@link TokenOptions} reads it
 * @param tokenTtl   lifetime of an unused simple token
 * @param bcryptCost cost of new hashes as given; one that bcrypt does not support is no error
 */
public record AuthChoice(String token, Duration tokenTtl, long bcryptCost) {

    /** Reads {@link NodeConfig#flags()}. */
    public static AuthChoice of(Map<String, String> flags) {
        FlagValues values = FlagValues.checked(flags);
        return new AuthChoice(values.text("auth-token"), GoDuration.atMostLongest(Duration.ofSeconds(values.numberOrDefault("auth-token-ttl"))),
                values.number("bcrypt-cost"));
    }
}
