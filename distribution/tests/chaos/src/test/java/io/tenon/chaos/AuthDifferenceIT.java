package io.tenon.chaos;

import static io.tenon.chaos.MixedCluster.ETCD;
import static io.tenon.chaos.MixedCluster.TENON;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Status;
import io.tenon.chaos.RandomAuthCalls.Request;
import io.tenon.chaos.member.StoredRows;
import io.tenon.harness.RawCalls.Reply;
import io.tenon.harness.RawCalls;
import io.tenon.testkit.TestEffort;
import io.tenon.wire.etcdserverpb.AuthRoleGetRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGetResponse;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthStatusRequest;
import io.tenon.wire.etcdserverpb.AuthStatusResponse;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random calls about users, which members of both kinds answer alike and after which they have the same data. {@code -Dtenon.auth.seed} sets another
 * seed, {@code -Dtenon.auth.calls} another number of calls.
 */
class AuthDifferenceIT {
    private static final long SEED = Long.getLong("tenon.auth.seed", 1);
    private static final int CALLS = Integer.getInteger("tenon.auth.calls", TestEffort.of(600, 10_000));
    private static final int CALLS_A_LOOK = 50;
    private static final Set<String> BUCKETS = Set.of("auth", "authUsers", "authRoles", "key", "lease");
    /** For the test's own requests, which need permissions at any revision. */
    private static final String ROOT = TokenSigner.token("root", 1);
    private static final int HEADER = 1;
    /** In a larger role, etcd does not keep the order of the permissions for one key: see docs/differences.md. */
    private static final int MAX_PERMISSIONS = 12;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    /** Both apply the entries that one of them logs. */
    @Test
    void randomEntriesHaveSameEffectAsOnEtcd() {
        TokenSigner secret = TokenSigner.in(folder);
        try (MixedCluster mixed = MixedCluster.start(folder, secret.flags(), ETCD, TENON);
             RawCalls etcd = mixed.calls(0); RawCalls tenon = mixed.calls(1)) {
            mixed.cluster().awaitServing();
            setUp(etcd);
            RandomAuthCalls calls = new RandomAuthCalls(SEED);
            Random choice = new Random(SEED);
            StringBuilder since = new StringBuilder();
            for (int i = 1; i <= CALLS; i++) {
                Request asked = nextComparable(calls, tenon);
                RawCalls member = choice.nextBoolean() ? etcd : tenon;
                Reply reply = ask(member, asked, revision(tenon) - choice.nextInt(5) / 4);
                since.append(member == etcd ? "etcd " : "Tenon ").append(reply.verdict()).append(" to ").append(asked).append('\n');
                if (i % CALLS_A_LOOK == 0) {
                    awaitApplied(etcd);
                    awaitApplied(tenon);
                    assertEquals(String.join("\n", StoredRows.of(etcd, ROOT, BUCKETS)), String.join("\n", StoredRows.of(tenon, ROOT, BUCKETS)),
                            () -> "after these calls, seed " + SEED + ":\n" + since);
                    since.setLength(0);
                }
            }
        }
    }

    /** Both get the same requests. */
    @Test
    void randomCallsAreAnsweredLikeEtcd() throws Exception {
        TokenSigner secret = TokenSigner.in(folder);
        try (MixedCluster go = MixedCluster.start(Files.createDirectory(folder.resolve("go")), secret.flags(), ETCD);
             MixedCluster java = MixedCluster.start(Files.createDirectory(folder.resolve("java")), secret.flags(), TENON);
             RawCalls etcd = go.calls(0); RawCalls tenon = java.calls(0)) {
            go.cluster().awaitServing();
            java.cluster().awaitServing();
            setUp(etcd);
            setUp(tenon);
            RandomAuthCalls calls = new RandomAuthCalls(SEED);
            Random choice = new Random(SEED);
            for (int i = 0; i < CALLS; i++) {
                Request asked = nextComparable(calls, tenon);
                if (asked.method().startsWith("Lease") && asked.user().isEmpty()) {
                    // Forbidden since 3.5.28, which may be newer than the etcd of this test.
                    continue;
                }
                long revision = revision(tenon) - choice.nextInt(5) / 4;
                String call = "call " + i + " of seed " + SEED + ", revision " + revision + ", " + asked;
                assertEquals(answer(ask(etcd, asked, revision)), answer(ask(tenon, asked, revision)), call);
            }
        }
    }

    /** Leaves out grants to a role that has {@link #MAX_PERMISSIONS}. */
    private static Request nextComparable(RandomAuthCalls calls, RawCalls member) {
        while (true) {
            Request asked = calls.next();
            if (!(asked.request() instanceof AuthRoleGrantPermissionRequest grant) || permissions(member, grant.getNameBytes()) < MAX_PERMISSIONS) {
                return asked;
            }
        }
    }

    /** Returns 0 for an unknown role. */
    private static int permissions(RawCalls member, ByteString role) {
        Reply reply = member.call("Auth/RoleGet", AuthRoleGetRequest.newBuilder().setRoleBytes(role).build(), ROOT);
        if (reply.verdict().endsWith("role name not found")) {
            return 0;
        }
        assertEquals("OK ", reply.verdict());
        try {
            return AuthRoleGetResponse.parseFrom(reply.first()).getPermCount();
        } catch (InvalidProtocolBufferException unreadable) {
            throw new AssertionError(unreadable);
        }
    }

    private static void setUp(RawCalls member) {
        member.call("Auth/UserAdd", AuthUserAddRequest.newBuilder().setName("root").build(), "");
        member.call("Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build(), "");
    }

    private static Reply ask(RawCalls member, Request asked, long revision) {
        return member.call(asked.method(), asked.request(), TokenSigner.token(asked.user(), revision));
    }

    private static long revision(RawCalls member) {
        Reply reply = member.call("Auth/AuthStatus", AuthStatusRequest.getDefaultInstance(), ROOT);
        try {
            return AuthStatusResponse.parseFrom(reply.first()).getAuthRevision();
        } catch (InvalidProtocolBufferException unreadable) {
            throw new AssertionError(unreadable);
        }
    }

    /** Logs an entry: its answer comes after all earlier ones are applied. */
    private static void awaitApplied(RawCalls member) {
        assertEquals("OK ", member.call("Auth/AuthStatus", AuthStatusRequest.getDefaultInstance(), ROOT).verdict());
    }

    /** Status and response without its header, which names the member that answered. */
    private static String answer(Reply reply) {
        if (reply.code() != Status.Code.OK) {
            return reply.verdict();
        }
        try {
            UnknownFieldSet response = UnknownFieldSet.parseFrom(reply.first());
            return HexFormat.of().formatHex(response.toBuilder().clearField(HEADER).build().toByteArray());
        } catch (InvalidProtocolBufferException unreadable) {
            throw new AssertionError(unreadable);
        }
    }

    /** A secret that members sign their tokens with: it allows a test to be any user, with permissions of any revision. */
    private record TokenSigner(Path file) {
        private static final String SECRET = "a secret that all members and a test know";
        private static final String ALGORITHM = "HmacSHA256";

        static TokenSigner in(Path folder) {
            try {
                return new TokenSigner(Files.writeString(folder.resolve("secret"), SECRET));
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        /** For members that take such tokens. */
        List<String> flags() {
            return List.of("--bcrypt-cost", "4", "--auth-token", "jwt,sign-method=HS256,priv-key=" + file);
        }

        /** @param user empty for a request without a token */
        static String token(String user, long revision) {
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
}
