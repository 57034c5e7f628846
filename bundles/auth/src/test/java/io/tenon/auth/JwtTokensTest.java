package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.RefusedException;
import io.tenon.api.config.Compat;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The keys are from openssl; etcd 3.5.16 made Go's token with the same RSA key. */
class JwtTokensTest {
    private static final long NOW = 1_795_400_472L;
    private static final AuthView VIEW = AuthView.off(1);

    @TempDir
    private Path folder;
    private long nowSeconds = NOW;
    private Compat compat = Compat.V3_5;

    @Test
    void everyMethodOfEtcdSignsAndChecks() throws IOException {
        for (String rsa : List.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512")) {
            assertSignsAndChecks("jwt,sign-method=" + rsa + ",priv-key=" + file("rsa.key") + ",pub-key=" + file("rsa.pub"));
            assertSignsAndChecks("jwt,sign-method=" + rsa + ",priv-key=" + file("rsa1.key"));
        }
        for (String secret : List.of("HS256", "HS384", "HS512")) {
            assertSignsAndChecks("jwt,sign-method=" + secret + ",priv-key=" + file("hs.key"));
        }
        assertSignsAndChecks("jwt,sign-method=ES256,priv-key=" + file("ec.key"));
        assertSignsAndChecks("jwt,sign-method=ES256,priv-key=" + file("ec8.key") + ",pub-key=" + file("ec.pub"));
        assertSignsAndChecks("jwt,sign-method=EdDSA,priv-key=" + file("ed.key") + ",pub-key=" + file("ed.pub"));
    }

    private void assertSignsAndChecks(String flag) {
        JwtTokens tokens = tokens(flag);
        String token = tokens.sign(ByteString.copyFromUtf8("bob"), 7);
        for (int twice = 0; twice < 2; twice++) {
            var caller = tokens.caller(token, VIEW).orElseThrow(() -> new AssertionError(flag));
            assertEquals("bob", caller.getUsername());
            assertEquals(7, caller.getAuthRevision());
        }
        assertEquals(Optional.empty(), tokens.caller(token.substring(0, token.length() - 8) + "AAAAAAAA", VIEW), flag);
        assertEquals(Optional.empty(), tokens.caller("bad.1", VIEW));
        assertEquals(Optional.empty(), tokens.caller("", VIEW));
    }

    @Test
    void tokenOfGoIsAcceptedUntilExpiry() throws IOException {
        JwtTokens tokens = tokens("jwt,sign-method=RS256,pub-key=" + file("rsa.pub"));
        String token = Files.readString(file("go.token")).strip();
        assertEquals("root", tokens.caller(token, VIEW).orElseThrow().getUsername());
        assertEquals(3, tokens.caller(token, VIEW).orElseThrow().getAuthRevision());
        nowSeconds += Duration.ofDays(36_500).toSeconds();
        assertEquals(Optional.empty(), tokens.caller(token, VIEW));
    }

    @Test
    void tokenExpiresAfterItsTtl() throws IOException {
        JwtTokens tokens = tokens("jwt,sign-method=HS256,priv-key=" + file("hs.key") + ",ttl=2s");
        String token = tokens.sign(ByteString.copyFromUtf8("bob"), 7);
        nowSeconds++;
        assertTrue(tokens.caller(token, VIEW).isPresent());
        nowSeconds++;
        assertTrue(tokens.caller(token, VIEW).isEmpty());
    }

    /** etcd 3.5.16's answers to the same claims. */
    @Test
    void timeClaimsAreChecked() throws IOException {
        for (String good : List.of("", ",\"exp\":0", ",\"exp\":" + (NOW + 1), ",\"exp\":" + (NOW + 1) + ".5", ",\"nbf\":" + NOW, ",\"nbf\":0",
                ",\"iat\":" + NOW, ",\"iat\":0", ",\"aud\":5,\"iss\":null,\"sub\":\"x\"")) {
            assertTrue(isGood(good), good);
        }
        for (String bad : List.of(",\"exp\":" + NOW, ",\"exp\":-1", ",\"exp\":\"" + (NOW + 99) + "\"", ",\"exp\":null", ",\"exp\":true",
                ",\"exp\":[]", ",\"exp\":1e30", ",\"exp\":99999999999999999999", ",\"nbf\":" + (NOW + 1), ",\"nbf\":\"x\"", ",\"nbf\":null",
                ",\"iat\":" + (NOW + 1), ",\"iat\":\"x\"", ",\"iat\":null")) {
            assertFalse(isGood(bad), bad);
        }
        compat = Compat.V3_6;
        assertTrue(isGood(",\"iat\":" + (NOW + 1)));
        assertTrue(isGood(",\"iat\":\"x\""));
        assertFalse(isGood(",\"nbf\":" + (NOW + 1)));
    }

    private boolean isGood(String claims) throws IOException {
        Path secret = file("hs.key");
        String text = base64("{\"alg\":\"HS256\"}") + "." + base64("{\"username\":\"bob\",\"revision\":7" + claims + "}");
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(Files.readAllBytes(secret), "HmacSHA256"));
            String signature = Base64.getUrlEncoder().withoutPadding().encodeToString(mac.doFinal(text.getBytes(StandardCharsets.US_ASCII)));
            return tokens("jwt,sign-method=HS256,priv-key=" + secret).caller(text + "." + signature, VIEW).isPresent();
        } catch (GeneralSecurityException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Otherwise a client could sign with the public key as if it were a shared secret, or not sign at all. */
    @Test
    void tokenWithOtherSigningMethodIsRefused() throws IOException {
        JwtTokens tokens = tokens("jwt,sign-method=RS256,pub-key=" + file("rsa.pub"));
        String confused = tokens("jwt,sign-method=HS256,priv-key=" + file("rsa.pub")).sign(ByteString.copyFromUtf8("root"), 7);
        assertEquals(Optional.empty(), tokens.caller(confused, VIEW));
        String none = base64("{\"alg\":\"none\",\"typ\":\"JWT\"}") + "." + base64("{\"username\":\"root\",\"revision\":7}") + ".";
        assertEquals(Optional.empty(), tokens.caller(none, VIEW));
        String another = tokens("jwt,sign-method=RS512,priv-key=" + file("rsa.key")).sign(ByteString.copyFromUtf8("root"), 7);
        assertEquals(Optional.empty(), tokens.caller(another, VIEW));
    }

    @Test
    void cacheOfCheckedTokensIsLimitedByBytes() throws IOException {
        JwtTokens tokens = tokens("jwt,sign-method=HS256,priv-key=" + file("hs.key"));
        int heldBytes = 0;
        for (int revision = 0; revision < 300; revision++) {
            assertTrue(tokens.caller(tokens.sign(ByteString.copyFromUtf8("u".repeat(60_000)), revision), VIEW).isPresent());
            heldBytes = Math.max(heldBytes, tokens.heldBytes());
        }
        assertTrue(heldBytes > JwtTokens.MOST_CHECKED_BYTES / 2 && heldBytes <= JwtTokens.MOST_CHECKED_BYTES, "held " + heldBytes);
    }

    @Test
    void memberWithoutPrivateKeySignsNoTokens() throws IOException {
        JwtTokens tokens = tokens("jwt,sign-method=RS256,pub-key=" + file("rsa.pub"));
        assertEquals(JwtTokens.VERIFY_ONLY, assertThrows(RefusedException.class, () -> tokens.sign(ByteString.copyFromUtf8("bob"), 7)).refusal());
    }

    @Test
    void invalidTokenOptionsAreRefusedAsInEtcd() throws IOException {
        for (String flag : List.of("foo", "jwt,sign-method", "jwt,sign-method=RS256,ttl=x", "jwt", "jwt,sign-method=XX256", "jwt,a=1,a=2",
                "jwt,sign-method=RS256,pub-key=" + folder.resolve("none"))) {
            assertEquals("auth: invalid auth options", assertThrows(IllegalArgumentException.class, () -> tokens(flag), flag).getMessage(), flag);
        }
        for (String flag : List.of("jwt,sign-method=RS256", "jwt,sign-method=HS256,pub-key=" + file("hs.key"))) {
            assertEquals("auth: missing key data", assertThrows(IllegalArgumentException.class, () -> tokens(flag), flag).getMessage(), flag);
        }
        String wrong = "jwt,sign-method=RS256,priv-key=" + file("ec.key");
        assertTrue(assertThrows(IllegalArgumentException.class, () -> tokens(wrong)).getMessage().startsWith("auth: key for RS256 cannot be used"));
        assertEquals(TokenOptions.Kind.SIMPLE, TokenOptions.parse("").kind());
        assertEquals(TokenOptions.Kind.SIMPLE, TokenOptions.parse("simple,x=y").kind());
    }

    @Test
    void keyOfAnotherCurveIsRefused() throws IOException {
        String flag = "jwt,sign-method=ES384,priv-key=" + file("ec.key");
        assertEquals("auth: key for ES384 cannot be used: the method needs the curve P-384",
                assertThrows(IllegalArgumentException.class, () -> tokens(flag)).getMessage());
    }

    private JwtTokens tokens(String flag) {
        TokenOptions options = TokenOptions.parse(flag);
        return new JwtTokens(JwtKeys.of(options), options.ttl(), () -> nowSeconds, compat);
    }

    private static String base64(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private Path file(String name) throws IOException {
        Path file = folder.resolve(name);
        try (InputStream content = getClass().getResourceAsStream("/tokens/" + name)) {
            Files.write(file, content.readAllBytes());
        }
        return file;
    }
}
