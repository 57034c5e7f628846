package io.tenon.auth;

import io.tenon.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.interfaces.ECKey;
import java.util.Map;
import java.util.Optional;
import org.jose4j.keys.HmacKey;

/**
 * The keys that sign and check tokens.
 *
 * @param method  the name in tokens, such as RS256
 * @param signing empty on a member that only checks
 */
record JwtKeys(String method, Optional<Key> signing, Key checking) {
    private static final String MISSING = "auth: missing key data";
    private static final String PRIVATE = "priv-key";
    private static final String PUBLIC = "pub-key";
    private static final Map<String, Integer> CURVE_BITS = Map.of("ES256", 256, "ES384", 384, "ES512", 521);

    /** @throws IllegalArgumentException if the options have no suitable key; the message is etcd's if etcd has one */
    static JwtKeys of(TokenOptions options) {
        String method = options.option("sign-method").orElse("");
        Optional<byte[]> secret = file(options, PRIVATE);
        Optional<byte[]> open = file(options, PUBLIC);
        return switch (method) {
            case "HS256", "HS384", "HS512" -> {
                Key key = new HmacKey(secret.orElseThrow(() -> new IllegalArgumentException(MISSING)));
                yield new JwtKeys(method, Optional.of(key), key);
            }
            case "RS256", "RS384", "RS512", "PS256", "PS384", "PS512" -> pair(method, "RSA", secret, open);
            case "ES256", "ES384", "ES512" -> pair(method, "EC", secret, open);
            case "EdDSA" -> pair(method, "Ed25519", secret, open);
            default -> throw new IllegalArgumentException(TokenOptions.INVALID);
        };
    }

    private static JwtKeys pair(String method, String algorithm, Optional<byte[]> secret, Optional<byte[]> open) {
        if (secret.isEmpty() && open.isEmpty()) {
            throw new IllegalArgumentException(MISSING);
        }
        try {
            Optional<Key> signing = secret.isPresent() ? Optional.of(suitable(block(secret.get()).privateKey(), method, algorithm)) : Optional.empty();
            Key checking = open.isPresent() ? block(open.get()).publicKey() : block(secret.orElseThrow()).publicKeyOfPrivateKey();
            return new JwtKeys(method, signing, suitable(checking, method, algorithm));
        } catch (GeneralSecurityException unusable) {
            throw new IllegalArgumentException("auth: key for " + method + " cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    /** The first block that is not the parameters of a curve. */
    private static Pem.Block block(byte[] file) throws GeneralSecurityException {
        return Pem.blocks(file).stream().filter(block -> !block.label().equals("EC PARAMETERS")).findFirst()
                .orElseThrow(() -> new GeneralSecurityException("the file has no PEM block"));
    }

    /** Refuses a key of another algorithm or curve, with which every login would fail. */
    private static Key suitable(Key key, String method, String algorithm) throws GeneralSecurityException {
        Key translated = KeyFactory.getInstance(algorithm).translateKey(key);
        if (translated instanceof ECKey ec && ec.getParams().getCurve().getField().getFieldSize() != CURVE_BITS.get(method)) {
            throw new GeneralSecurityException("the method needs the curve P-" + CURVE_BITS.get(method));
        }
        return translated;
    }

    private static Optional<byte[]> file(TokenOptions options, String name) {
        Optional<String> path = options.option(name).filter(given -> !given.isEmpty());
        if (path.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(Files.readAllBytes(Path.of(path.get())));
        } catch (IOException unreadable) {
            throw new IllegalArgumentException(TokenOptions.INVALID, unreadable);
        }
    }
}
