package io.tenon.auth;

import io.tenon.api.config.SmallTextFile;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jose4j.keys.HmacKey;

/** Checks the flags of tokens at a start. Values that can lock clients out keep the meaning that they have in etcd, and get a warning. */
final class TokenFlagCheck {
    private static final Duration MIN_USUAL_TTL = Duration.ofSeconds(30);

    private TokenFlagCheck() {
    }

    /**
     * Reads the options and the files of their keys, and returns the warnings.
     *
     * @throws IllegalArgumentException the options or their keys cannot be used
     */
    static List<String> check(AuthChoice choice) {
        List<String> warnings = new ArrayList<>();
        TokenOptions options = TokenOptions.parse(choice.token());
        boolean isSigned = options.kind() == TokenOptions.Kind.JWT;
        Duration ttl = isSigned ? options.ttl() : choice.tokenTtl();
        if (ttl.compareTo(MIN_USUAL_TTL) < 0) {
            warnings.add((isSigned ? "the ttl of --auth-token" : "--auth-token-ttl") + " is read as " + ttl.toSeconds()
                    + " seconds, after which clients have to log in again; write a unit, such as 5m");
        }
        if (isSigned && JwtKeys.of(options).checking() instanceof HmacKey key) {
            // Nearly every key file ends in a line feed. Random bytes are no UTF-8.
            String text = new String(key.getEncoded(), StandardCharsets.UTF_8).replaceFirst("\\n\\z", "");
            SmallTextFile.invisibleCharacter(text).filter(_ -> text.indexOf('\ufffd') < 0).ifPresent(found -> warnings.add(
                    "the priv-key of --auth-token is read with " + found + ", so all members and other issuers of tokens need exactly these bytes"));
        }
        return warnings;
    }
}
