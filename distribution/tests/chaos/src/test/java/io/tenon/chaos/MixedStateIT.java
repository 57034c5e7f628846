package io.tenon.chaos;

import static io.tenon.chaos.MixedCluster.ETCD;
import static io.tenon.chaos.MixedCluster.TENON;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.harness.EtcdVersion;
import io.tenon.harness.RawCalls;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmRequest.AlarmAction;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.AuthDisableRequest;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthRoleDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthRoleListRequest;
import io.tenon.wire.etcdserverpb.AuthRoleListResponse;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.AuthUserListRequest;
import io.tenon.wire.etcdserverpb.AuthUserListResponse;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashKVResponse;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import io.tenon.wire.etcdserverpb.MemberUpdateRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Members of etcd and of Tenon in one cluster have the same users, v2 tree and keys. The tests share the cluster, and each can run alone. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MixedStateIT {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();
    private static final ByteString ROOT = ByteString.copyFromUtf8("root");
    private static final ByteString USER = ByteString.copyFrom(new byte[] {'u', (byte) 0xff});
    private static final ByteString ROLE = ByteString.copyFrom(new byte[] {'r', (byte) 0xfe, (byte) 0x80});
    private static final ByteString PASSWORD = ByteString.copyFrom(new byte[] {'p', (byte) 0xc0});
    private static final boolean HAS_V2 = EtcdVersion.tested() == EtcdVersion.V3_5;
    private static final int V2_REQUESTS = 600;
    private static final List<String> V2_FORMS = List.of("value=1", "value=2&ttl=1", "value=3&ttl=500", "dir=true", "value=4&prevExist=true",
            "value=5&prevValue=1", "value=6&prevExist=false", "ttl=1&refresh=true&prevExist=true");
    /** One second is left, or less: then a node has an expiration and no TTL. */
    private static final Pattern EXPIRES_SOON = Pattern.compile("\"ttl\":1,|\"expiration\":\"[^\"]*\",\"modifiedIndex\"");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path folder;
    @AutoClose
    private static MixedCluster mixed;

    @AutoClose
    private final RawCalls etcd = mixed.calls(0);
    @AutoClose
    private final RawCalls otherEtcd = mixed.calls(1);
    @AutoClose
    private final RawCalls tenon = mixed.calls(2);
    @AutoClose
    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @BeforeAll
    static void startCluster() {
        List<String> flags = new ArrayList<>(List.of("--bcrypt-cost", "4", MixedCluster.RARE_ELECTIONS));
        if (HAS_V2) {
            flags.add("--enable-v2");
        }
        mixed = MixedCluster.start(folder, flags, ETCD, ETCD, TENON);
        mixed.cluster().awaitServing();
    }

    @Test
    void refusalsMatchEtcdAndTokensAreShared() throws Exception {
        AuthComparison.assertSameAnswers(etcd, tenon);
        removeUsersAndRoles();
    }

    /** Go does not check the bytes of strings, so users and roles of etcd may have names that are no valid text. Tenon accepts them, too. */
    @Test
    void nonUtf8NamesAreServedByBothKinds() throws Exception {
        addUser(etcd, ROOT, ROOT);
        addUser(etcd, USER, ROLE);
        call(tenon, "RoleGrantPermission", AuthRoleGrantPermissionRequest.newBuilder().setNameBytes(ROLE)
                .setPerm(Permission.newBuilder().setPermType(Permission.Type.READWRITE).setKey(KEY)).build(), "");
        call(etcd, "AuthEnable", AuthEnableRequest.getDefaultInstance(), "");
        for (RawCalls asked : List.of(etcd, tenon)) {
            String root = login(asked, ROOT);
            AuthUserListResponse users = AuthUserListResponse.parseFrom(call(asked, "UserList", AuthUserListRequest.getDefaultInstance(), root));
            assertEquals(List.of(ROOT, USER), users.getUsersList().asByteStringList());
            String user = login(asked, USER);
            assertFalse(user.isEmpty());
            for (RawCalls written : List.of(etcd, tenon)) {
                // A member of etcd knows a token once it has applied its entry, but waits only for the entry before.
                login(written, ROOT);
                assertEquals("OK ", written.call("KV/Put", PutRequest.newBuilder().setKey(KEY).build(), user).verdict());
                assertEquals("PERMISSION_DENIED etcdserver: permission denied",
                        written.call("KV/Put", PutRequest.newBuilder().setKey(ROLE).build(), user).verdict());
            }
        }
        call(etcd, "AuthDisable", AuthDisableRequest.getDefaultInstance(), login(etcd, ROOT));
        removeUsersAndRoles();
    }

    /** Authentication must be disabled. Returns when all members have applied the removal. */
    private void removeUsersAndRoles() throws Exception {
        AuthUserListResponse.parseFrom(call(etcd, "UserList", AuthUserListRequest.getDefaultInstance(), "")).getUsersList().asByteStringList()
                .forEach(user -> sure(etcd, "Auth/UserDelete", AuthUserDeleteRequest.newBuilder().setNameBytes(user).build()));
        AuthRoleListResponse.parseFrom(call(etcd, "RoleList", AuthRoleListRequest.getDefaultInstance(), "")).getRolesList().asByteStringList()
                .forEach(role -> sure(etcd, "Auth/RoleDelete", AuthRoleDeleteRequest.newBuilder().setRoleBytes(role).build()));
        for (RawCalls member : List.of(otherEtcd, tenon)) {
            ProcessCluster.await("a read without a user", () -> verdict(member, "KV/Range", RangeRequest.newBuilder().setKey(KEY).build(), "").equals("OK "));
        }
    }

    private static void addUser(RawCalls member, ByteString user, ByteString role) {
        call(member, "UserAdd", AuthUserAddRequest.newBuilder().setNameBytes(user).setPasswordBytes(PASSWORD).build(), "");
        call(member, "RoleAdd", AuthRoleAddRequest.newBuilder().setNameBytes(role).build(), "");
        call(member, "UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUserBytes(user).setRoleBytes(role).build(), "");
    }

    private static String login(RawCalls member, ByteString user) throws Exception {
        AuthenticateRequest request = AuthenticateRequest.newBuilder().setNameBytes(user).setPasswordBytes(PASSWORD).build();
        return AuthenticateResponse.parseFrom(call(member, "Authenticate", request, "")).getToken();
    }

    private static byte[] call(RawCalls member, String method, MessageLite request, String token) {
        RawCalls.Reply reply = member.call("Auth/" + method, request, token);
        assertEquals("OK ", reply.verdict(), method);
        return reply.first();
    }

    @Test
    void bothKindsHaveSameV2Tree() {
        assumeTrue(HAS_V2, "only etcd 3.5 has the v2 API");
        List<MemberProcess> members = mixed.cluster().members();
        Random random = new Random(7);
        int served = 0;
        for (int i = 0; i < V2_REQUESTS; i++) {
            String key = "/v2/keys/" + "abc".charAt(random.nextInt(3)) + "/" + random.nextInt(9);
            String method = List.of("PUT", "PUT", "PUT", "POST", "DELETE").get(random.nextInt(5));
            String form = V2_FORMS.get(random.nextInt(V2_FORMS.size()));
            served += send(members.get(i % members.size()), method, key + (method.equals("DELETE") ? "?recursive=true" : ""), form).statusCode() < 300 ? 1
                    : 0;
        }
        assertTrue(served > V2_REQUESTS / 3, "served " + served);
        // Until the last of those that live for a second are gone everywhere.
        ProcessCluster.await("the same tree everywhere", () -> !EXPIRES_SOON.matcher(tree(members.getFirst())).find()
                && members.stream().map(this::tree).distinct().count() == 1);
        assertEquals(tree(members.get(0)), tree(members.get(2)));
    }

    private String tree(MemberProcess member) {
        HttpResponse<String> answer = send(member, "GET", "/v2/keys/?recursive=true&sorted=true", "");
        return answer.headers().firstValue("X-Etcd-Index").orElse("") + answer.body().replaceAll("\"ttl\":(\\d\\d+)", "\"ttl\":many");
    }

    private HttpResponse<String> send(MemberProcess member, String method, String path, String form) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + member.endpoint() + path))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .method(method, form.isEmpty() || method.equals("DELETE") ? BodyPublishers.noBody() : BodyPublishers.ofString(form)).build();
        try {
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException stop) {
            throw new AssertionError(stop);
        }
    }

    private static String verdict(RawCalls member, String method, MessageLite request, String token) {
        return member.call(method, request, token).verdict();
    }

    private static void sure(RawCalls member, String method, MessageLite request) {
        assertEquals("OK ", verdict(member, method, request, ""), method);
    }

    /** The hash of a member's keyspace once it has applied all that was committed. */
    private static long hash(RawCalls member, String token) throws Exception {
        assertEquals("OK ", verdict(member, "KV/Range", RangeRequest.newBuilder().setKey(KEY).build(), token));
        return Integer.toUnsignedLong(HashKVResponse.parseFrom(member.call("Maintenance/HashKV", HashKVRequest.getDefaultInstance(), token)
                .first()).getHash());
    }

    /** Entries for which etcd has surprising rules. Runs last, because it leaves an alarm, a fourth member, and a member with other data. */
    @Test
    @Order(Integer.MAX_VALUE)
    void surprisingEntriesApplyAlikeOnBothKinds() throws Exception {
        alarmsHaveSameEffectOnBothKinds(etcd, otherEtcd, tenon);
        learnerStaysLearnerAfterUrlUpdate(etcd, tenon);
        txnWithUnreadableRangeAppliesAsOnOtherEtcdMembers(etcd, otherEtcd, tenon);
        // The first member has other data from here on.
        unauthorizedDeleteDuringAlarmIsRefusedByTenonOnly(otherEtcd, tenon);
    }

    /** Steps are + or - and the alarm; each goes through another member than the one before. */
    private static void alarmsHaveSameEffectOnBothKinds(RawCalls first, RawCalls second, RawCalls tenon) throws Exception {
        List<RawCalls> members = List.of(first, tenon, second);
        int turn = 0;
        for (String steps : List.of("+NOSPACE +CORRUPT -CORRUPT -NOSPACE", "+NOSPACE +CORRUPT -NOSPACE -CORRUPT", "+CORRUPT +NOSPACE -CORRUPT -NOSPACE",
                "+CORRUPT +NOSPACE -NOSPACE -CORRUPT")) {
            for (String step : steps.split(" ")) {
                sure(members.get(turn++ % 3), "Maintenance/Alarm", AlarmRequest.newBuilder().setMemberID(5).setAlarm(AlarmType.valueOf(step.substring(1)))
                        .setAction(step.startsWith("+") ? AlarmAction.ACTIVATE : AlarmAction.DEACTIVATE).build());
                String put = verdict(first, "KV/Put", PUT, "");
                String deletion = verdict(first, "KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(KEY).build(), "");
                assertEquals(put, verdict(tenon, "KV/Put", PUT, ""), steps + " at " + step);
                assertEquals(deletion, verdict(tenon, "KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(KEY).build(), ""), steps + " at " + step);
                assertEquals(hash(first, ""), hash(tenon, ""), steps + " at " + step);
            }
        }
        assertEquals(hash(first, ""), hash(second, ""));
    }

    private static void unauthorizedDeleteDuringAlarmIsRefusedByTenonOnly(RawCalls etcd, RawCalls tenon) throws Exception {
        sure(etcd, "KV/Put", PUT);
        sure(etcd, "Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName("root").build());
        for (String user : List.of("root", "bob")) {
            sure(etcd, "Auth/UserAdd", AuthUserAddRequest.newBuilder().setName(user).setPassword(user).build());
        }
        sure(etcd, "Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
        sure(etcd, "Auth/AuthEnable", AuthEnableRequest.getDefaultInstance());
        String root = MixedCluster.login(etcd, "root");
        String bob = MixedCluster.login(etcd, "bob");
        assertEquals("OK ", verdict(etcd, "Maintenance/Alarm",
                AlarmRequest.newBuilder().setAction(AlarmAction.ACTIVATE).setMemberID(5).setAlarm(AlarmType.NOSPACE).build(), root));
        hash(tenon, root);
        DeleteRangeRequest deletion = DeleteRangeRequest.newBuilder().setKey(KEY).build();
        assertEquals("PERMISSION_DENIED etcdserver: permission denied", verdict(tenon, "KV/DeleteRange", deletion, bob));
        long before = hash(tenon, root);
        assertEquals(before, hash(etcd, root));
        assertEquals("OK ", verdict(etcd, "KV/DeleteRange", deletion, bob), "fixed in 3.6");
        assertNotEquals(before, hash(tenon, root));
        assertEquals(hash(etcd, root), hash(tenon, root));
    }

    /** The member of etcd that gets such a transaction refuses it, and the other one makes its changes. */
    private static void txnWithUnreadableRangeAppliesAsOnOtherEtcdMembers(RawCalls asked, RawCalls other, RawCalls tenon) throws Exception {
        TxnRequest txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(PUT))
                .addSuccess(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(KEY).setRevision(1_000))).build();
        String future = "OUT_OF_RANGE etcdserver: mvcc: required revision is a future revision";
        long before = hash(tenon, "");
        assertEquals(future, verdict(tenon, "KV/Txn", txn, ""));
        assertEquals(before, hash(other, ""), "it was not logged");
        assertEquals(future, verdict(asked, "KV/Txn", txn, ""));
        assertNotEquals(before, hash(other, ""));
        assertEquals(hash(other, ""), hash(tenon, ""));
    }

    private static void learnerStaysLearnerAfterUrlUpdate(RawCalls etcd, RawCalls tenon) throws Exception {
        MemberProcess learner = mixed.cluster().add(ETCD, ProcessCluster.Role.LEARNER);
        io.tenon.wire.etcdserverpb.Member known = learner(tenon);
        sure(tenon, "Cluster/MemberUpdate", MemberUpdateRequest.newBuilder().setID(known.getID()).addAllPeerURLs(known.getPeerURLsList()).build());
        assertEquals(known.getID(), learner(tenon).getID());
        assertEquals(known.getID(), learner(etcd).getID());
        mixed.cluster().promote(learner);
    }

    private static io.tenon.wire.etcdserverpb.Member learner(RawCalls member) throws Exception {
        return MemberListResponse.parseFrom(member.call("Cluster/MemberList", MemberListRequest.newBuilder().setLinearizable(true).build(), "")
                .first()).getMembersList().stream().filter(io.tenon.wire.etcdserverpb.Member::getIsLearner).findFirst().orElseThrow();
    }
}
