package io.tenon.auth;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.config.Compat;
import io.tenon.api.memory.HeapBudget;
import io.tenon.wire.etcdserverpb.RequestHeader;
import java.security.Key;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jose4j.json.JsonUtil;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.lang.JoseException;

/**
 * JSON web tokens: a user and the revision of the user's permissions, signed. No member stores them, so none can be revoked before it expires. But every
 * change of users makes their revision an old one.
 */
final class JwtTokens implements TokenProvider {
    static final Refusal VERIFY_ONLY = Refusal.unknown("auth: token signing attempted with verify-only key");
    /** The size of the cache of tokens with a valid signature, 16,000 usual ones at most. Checking a signature takes too long for an event loop. */
    static final int MOST_CHECKED_BYTES = (int) Math.min(8 << 20, HeapBudget.STATE.bytes() / 32);
    /** Heap of a cached token without its text. */
    private static final int ENTRY_BYTES = 256;
    private static final String USER = "username";
    private static final String REVISION = "revision";
    private static final String EXPIRY = "exp";
    private static final String NOT_BEFORE = "nbf";
    private static final String ISSUED = "iat";
    private static final double BEYOND_SECONDS = 0x1p63;

    private final JwtKeys keys;
    private final Duration ttl;
    private final LongSupplier clockSeconds;
    private final Compat compat;
    /** The cache. Any thread adds to it; it is cleared when it is full. */
    private final Map<String, Checked> checked = new ConcurrentHashMap<>();
    /** The size of the cache, or a little more while several threads add. */
    private final AtomicInteger checkedBytes = new AtomicInteger();

    /** The content of a token with a valid signature. The token is valid in {@code [fromSeconds, toSeconds)}. */
    private record Checked(RequestHeader caller, long fromSeconds, long toSeconds) {

        boolean isGoodAt(long nowSeconds) {
            return fromSeconds <= nowSeconds && nowSeconds < toSeconds;
        }
    }

    /** @param clockSeconds since 1970; has to agree with the clocks of all members and other signers of tokens, because no difference is tolerated */
    JwtTokens(JwtKeys keys, Duration ttl, LongSupplier clockSeconds, Compat compat) {
        this.keys = keys;
        this.ttl = ttl;
        this.clockSeconds = clockSeconds;
        this.compat = compat;
    }

    @Override
    public Optional<RequestHeader> caller(String token, AuthView view) {
        Checked known = checked.get(token);
        Optional<Checked> says = known == null ? check(token) : Optional.of(known);
        return says.filter(one -> one.isGoodAt(clockSeconds.getAsLong())).map(Checked::caller);
    }

    private Optional<Checked> check(String token) {
        try {
            JsonWebSignature signature = signature(keys.checking());
            signature.setCompactSerialization(token);
            if (!signature.verifySignature()) {
                return Optional.empty();
            }
            Optional<Checked> says = read(JsonUtil.parseJson(signature.getPayload()));
            says.ifPresent(one -> remember(token, one));
            return says;
        } catch (JoseException | ClassCastException noToken) {
            return Optional.empty();
        }
    }

    /** For tests. */
    int heldBytes() {
        return checked.keySet().stream().mapToInt(token -> token.length() + ENTRY_BYTES).sum();
    }

    /** From 3.6 on, the time of issue is ignored, as in RFC 7519. */
    private Optional<Checked> read(Map<String, Object> claims) {
        if (!(claims.get(USER) instanceof String user && claims.get(REVISION) instanceof Number revision)) {
            return Optional.empty();
        }
        OptionalLong expiry = seconds(claims, EXPIRY, Long.MAX_VALUE);
        OptionalLong notBefore = seconds(claims, NOT_BEFORE, Long.MIN_VALUE);
        OptionalLong issued = compat.atLeast(Compat.V3_6) ? OptionalLong.of(Long.MIN_VALUE) : seconds(claims, ISSUED, Long.MIN_VALUE);
        if (expiry.isEmpty() || notBefore.isEmpty() || issued.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Checked(RequestHeader.newBuilder().setUsername(user).setAuthRevision(revision.longValue()).build(),
                Math.max(notBefore.getAsLong(), issued.getAsLong()), expiry.getAsLong()));
    }

    /** A time in a token; zero means none, as in Go. Empty if it cannot be read: then the token is refused, because it may have expired. */
    private static OptionalLong seconds(Map<String, Object> claims, String name, long none) {
        if (!claims.containsKey(name)) {
            return OptionalLong.of(none);
        }
        if (!(claims.get(name) instanceof Number time) || Math.abs(time.doubleValue()) >= BEYOND_SECONDS) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(time.doubleValue() == 0 ? none : time.longValue());
    }

    private void remember(String token, Checked says) {
        int bytes = token.length() + ENTRY_BYTES;
        if (checkedBytes.addAndGet(bytes) > MOST_CHECKED_BYTES) {
            checked.clear();
            checkedBytes.set(bytes);
        }
        checked.put(token, says);
    }

    private JsonWebSignature signature(Key key) {
        JsonWebSignature signature = new JsonWebSignature();
        signature.setAlgorithmConstraints(new AlgorithmConstraints(ConstraintType.PERMIT, keys.method()));
        signature.setKey(key);
        // Go accepts keys of any length.
        signature.setDoKeyValidation(false);
        return signature;
    }

    @Override
    public boolean mayCome(String token) {
        return false;
    }

    @Override
    public String fresh() {
        return "";
    }

    @Override
    public String sign(ByteString user, long revision) {
        JsonWebSignature signature = signature(keys.signing().orElseThrow(VERIFY_ONLY::asException));
        signature.setAlgorithmHeaderValue(keys.method());
        signature.setHeader("typ", "JWT");
        signature.setPayload(JsonUtil.toJson(Map.of(EXPIRY, clockSeconds.getAsLong() + ttl.toSeconds(), REVISION, revision, USER, user.toStringUtf8())));
        try {
            return signature.getCompactSerialization();
        } catch (JoseException unusable) {
            throw Refusal.unknown("auth: " + unusable.getMessage()).asException();
        }
    }
}
