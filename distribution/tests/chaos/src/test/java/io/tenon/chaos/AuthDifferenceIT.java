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
import io.tenon.chaos.odd.OddRun;
import io.tenon.harness.EtcdVersion;
import io.tenon.harness.RawCalls;
import io.tenon.harness.RawCalls.Reply;
import io.tenon.harness.TokenSigner;
import io.tenon.testkit.TestEffort;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.etcdserverpb.AuthRoleGetRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGetResponse;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthStatusRequest;
import io.tenon.wire.etcdserverpb.AuthStatusResponse;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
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
    private static final int ODD_REQUESTS = TestEffort.of(300, 10_000);
    private static final Set<String> BUCKETS = Set.of("auth", "authUsers", "authRoles", "key", "lease");
    /** For the test's own requests, which need permissions at any revision. */
    private static final String ROOT = TokenSigner.token("root", 1);
    private static final int HEADER = 1;
    /** In a larger role, etcd does not keep the order of the permissions for one key: see docs/differences.md. */
    private static final int MAX_PERMISSIONS = 12;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    /** Both apply the entries that one of them logs. The short form of {@code chaos odd} continues with the same cluster. */
    @Test
    void randomEntriesHaveSameEffectAsOnEtcd() throws InterruptedException {
        TokenSigner secret = TokenSigner.in(folder);
        try (MixedCluster mixed = MixedCluster.start(folder, secret.flags(), ETCD, TENON);
             RawCalls etcd = mixed.calls(0); RawCalls tenon = mixed.calls(1)) {
            mixed.cluster().awaitServing();
            setUp(etcd);
            RandomAuthCalls calls = new RandomAuthCalls(SEED);
            Random choice = new Random(SEED);
            StringBuilder since = new StringBuilder();
            long current = revision(tenon);
            for (int i = 1; i <= CALLS; i++) {
                Request asked = nextComparable(calls, tenon);
                RawCalls member = choice.nextBoolean() ? etcd : tenon;
                Reply reply = ask(member, asked, current - choice.nextInt(5) / 4);
                current = revisionAfter(asked, reply, current, tenon);
                since.append(member == etcd ? "etcd " : "Tenon ").append(reply.verdict()).append(" to ").append(asked).append('\n');
                if (i % CALLS_A_LOOK == 0) {
                    awaitApplied(etcd);
                    awaitApplied(tenon);
                    assertEquals(String.join("\n", StoredRows.of(etcd, ROOT, BUCKETS)), String.join("\n", StoredRows.of(tenon, ROOT, BUCKETS)),
                            () -> "after these calls, seed " + SEED + ":\n" + since);
                    since.setLength(0);
                }
            }
            assertOddRequestsDoNoHarm(mixed, System.err);
        }
    }

    /** One round without authentication, and one with it. */
    private static void assertOddRequestsDoNoHarm(MixedCluster mixed, PrintStream out) throws InterruptedException {
        try (OddRun odd = new OddRun(mixed.cluster(), new OddRun.Plan(SEED, ODD_REQUESTS, ODD_REQUESTS / 2, 8, Set.of(TENON, ETCD)), out)) {
            assertEquals(Optional.empty(), odd.run());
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
            long current = revision(tenon);
            for (int i = 0; i < CALLS; i++) {
                Request asked = nextComparable(calls, tenon);
                if (asked.method().startsWith("Lease") && asked.user().isEmpty()) {
                    // Forbidden since 3.5.28, which may be newer than the etcd of this test.
                    continue;
                }
                long revision = current - choice.nextInt(5) / 4;
                String call = "call " + i + " of seed " + SEED + ", revision " + revision + ", " + asked;
                Reply actual = ask(tenon, asked, revision);
                if (isRefusedOnlyByTenon(asked, actual, etcd)) {
                    continue;
                }
                Reply expected = ask(etcd, asked, revision);
                assertEquals(answer(expected), answer(actual), call);
                current = revisionAfter(asked, expected, current, tenon);
            }
        }
    }

    /** Leaves out grants to a role that has {@link #MAX_PERMISSIONS}. */
    private static Request nextComparable(RandomAuthCalls calls, RawCalls member) {
        while (true) {
            Request asked = calls.next();
            if (!(asked.request() instanceof AuthRoleGrantPermissionRequest grant) || permissions(member, grant.getNameBytes()).size() < MAX_PERMISSIONS) {
                return asked;
            }
        }
    }

    /** True for the grants that only Tenon refuses (docs/differences.md): of an unknown type, or beside another type for the same keys. */
    private static boolean isRefusedOnlyByTenon(Request asked, Reply tenon, RawCalls etcd) {
        if (!(asked.request() instanceof AuthRoleGrantPermissionRequest grant)) {
            return false;
        }
        Permission given = grant.getPerm();
        return given.getPermType() == Permission.Type.UNRECOGNIZED && tenon.verdict().contains("the type of a permission")
                || tenon.verdict().contains("would not replace") && permissions(etcd, grant.getNameBytes()).stream()
                .anyMatch(held -> held.getKey().equals(given.getKey()) && held.getRangeEnd().equals(given.getRangeEnd())
                        && held.getPermType() != given.getPermType());
    }

    /** Empty for an unknown role. From 3.7 on, a name that is not UTF-8 cannot be that of a role. */
    private static List<Permission> permissions(RawCalls member, ByteString role) {
        Reply reply = member.call("Auth/RoleGet", AuthRoleGetRequest.newBuilder().setRoleBytes(role).build(), ROOT);
        if (reply.verdict().endsWith("role name not found") || !role.isValidUtf8() && EtcdVersion.tested().atLeast(EtcdVersion.V3_7)) {
            return List.of();
        }
        assertEquals("OK ", reply.verdict());
        try {
            return AuthRoleGetResponse.parseFrom(reply.first()).getPermList();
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

    /** Asking for the revision logs an entry, and only a successful call of the Auth service changes it. */
    private static long revisionAfter(Request asked, Reply reply, long before, RawCalls member) {
        return reply.isOk() && asked.method().startsWith("Auth/") ? revision(member) : before;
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
}
