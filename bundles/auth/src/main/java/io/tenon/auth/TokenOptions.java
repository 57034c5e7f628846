package io.tenon.auth;

import io.tenon.api.config.FlagKind;
import io.tenon.api.config.GoDuration;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * {@code --auth-token}: a kind and its options, {@code jwt,sign-method=RS256,priv-key=key.pem,ttl=10m}.
 *
 * @param options all but the ttl, unknown ones too
 * @param ttl     lifetime of a signed token
 */
public record TokenOptions(Kind kind, Map<String, String> options, Duration ttl) {
    /** etcd's text for every error in this flag. */
    public static final String INVALID = "auth: invalid auth options";
    private static final Duration DEFAULT_TTL = Duration.ofMinutes(5);
    private static final String TTL = "ttl";

    /** Tokens kept in the members' memory, or signed ones. */
    public enum Kind { SIMPLE, JWT }

    /**
     * Reads the flag. The values of options are not checked.
     *
     * @throws IllegalArgumentException with {@link #INVALID}
     */
    public static TokenOptions parse(String flag) {
        String[] parts = flag.split(",", -1);
        Kind kind = switch (parts[0]) {
            case "", "simple" -> Kind.SIMPLE;
            case "jwt" -> Kind.JWT;
            default -> throw new IllegalArgumentException(INVALID);
        };
        Map<String, String> options = new TreeMap<>();
        for (int i = 1; i < parts.length; i++) {
            String[] pair = parts[i].split("=", -1);
            if (pair.length != 2 || options.put(pair[0], pair[1]) != null) {
                throw new IllegalArgumentException(INVALID);
            }
        }
        String ttl = options.remove(TTL);
        return new TokenOptions(kind, Map.copyOf(options), kind == Kind.JWT && ttl != null ? duration(ttl) : DEFAULT_TTL);
    }

    public Optional<String> option(String name) {
        return Optional.ofNullable(options.get(name));
    }

    private static Duration duration(String ttl) {
        try {
            return GoDuration.parse(ttl);
        } catch (FlagKind.Malformed malformed) {
            throw new IllegalArgumentException(INVALID, malformed);
        }
    }
}
