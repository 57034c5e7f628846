package io.tenon.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A secret that members sign their tokens with: it allows a test to be any user, with permissions of any revision. */
public record TokenSigner(Path file) {
    /** A token with this auth revision never gets old for logged requests. Only reads need the exact revision. */
    public static final long FUTURE_REVISION = 1_000_000_000;

    private static final String SECRET = "a secret that all members and a test know";
    private static final String ALGORITHM = "HmacSHA256";

    /** Writes the secret into this folder. */
    public static TokenSigner in(Path folder) {
        try {
            return new TokenSigner(Files.writeString(folder.resolve("secret"), SECRET));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** For members that take such tokens, and hash passwords at the lowest cost. */
    public List<String> flags() {
        return List.of("--bcrypt-cost", "4", "--auth-token", tokenProvider());
    }

    /** The value of {@code --auth-token}. */
    public String tokenProvider() {
        return "jwt,sign-method=HS256,priv-key=" + file;
    }

    /** @param user as in a string of JSON; empty for a request without a token */
    public static String token(String user, long revision) {
        if (user.isEmpty()) {
            return "";
        }
        String text = base64("{\"alg\":\"HS256\"}".getBytes(StandardCharsets.UTF_8)) + "."
                + base64(("{\"username\":\"" + user + "\",\"revision\":" + revision + "}").getBytes(StandardCharsets.UTF_8));
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(SECRET.getBytes(StandardCharsets.UTF_8), ALGORITHM));
            return text + "." + base64(mac.doFinal(text.getBytes(StandardCharsets.US_ASCII)));
        } catch (GeneralSecurityException everyJavaHasIt) {
            throw new AssertionError(everyJavaHasIt);
        }
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
