package io.tenon.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.tenon.harness.RawCalls;
import io.tenon.harness.RawCalls.Reply;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AuthDisableRequest;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthRoleDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGetRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthRoleListRequest;
import io.tenon.wire.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.tenon.wire.etcdserverpb.AuthStatusRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordRequest;
import io.tenon.wire.etcdserverpb.AuthUserDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthUserGetRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.AuthUserListRequest;
import io.tenon.wire.etcdserverpb.AuthUserRevokeRoleRequest;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.DefragmentRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DowngradeRequest;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseLeasesRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveRequest;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberPromoteRequest;
import io.tenon.wire.etcdserverpb.MemberRemoveRequest;
import io.tenon.wire.etcdserverpb.MemberUpdateRequest;
import io.tenon.wire.etcdserverpb.MoveLeaderRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.SnapshotRequest;
import io.tenon.wire.etcdserverpb.StatusRequest;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Sends every kind of request as each user to a member of etcd and to a member of Tenon in the same cluster. Bob may use keys from k to m. */
final class AuthComparison {
    /**
     * Calls that the etcd of this test may be too old to check: Debian's 3.5.16 allows them to every user. The calls that were recorded from 3.5.30 are
     * refused as here; that the transaction inside of another one is looked at, and the token before a password is hashed, came later.
     */
    private static final Set<String> NEWER = Set.of("transaction in another", "KV/Compact", "Lease/LeaseGrant", "grant a lease twice",
            "Lease/LeaseTimeToLive", "leases", "revoke a lease that is not", "Maintenance/Status", "alarms", "end an alarm",
            "Maintenance/MoveLeader", "Maintenance/Downgrade", "Cluster/MemberList", "user add with a long password");
    private static final Map<String, String> REFUSED = Map.of("nobody", "INVALID_ARGUMENT etcdserver: user name is empty",
            "a bad token", "UNAUTHENTICATED etcdserver: invalid auth token", "bob", "PERMISSION_DENIED etcdserver: permission denied", "root", "");

    /** A call of some name. */
    private record Request(String name, MethodType type, String method, MessageLite request) {
    }

    private AuthComparison() {
    }

    /** Needs a cluster without users. Afterwards authentication is disabled again, but the users and roles remain. */
    static void assertSameAnswers(RawCalls etcd, RawCalls tenon) {
        setUp(etcd);
        String rootOfEtcd = MixedCluster.login(etcd, "root");
        String rootOfTenon = MixedCluster.login(tenon, "root");
        String bobOfEtcd = MixedCluster.login(etcd, "bob");
        String bobOfTenon = MixedCluster.login(tenon, "bob");
        for (RawCalls member : List.of(etcd, tenon)) {
            for (String token : List.of(rootOfEtcd, rootOfTenon, bobOfEtcd, bobOfTenon)) {
                assertEquals("OK ", member.call("KV/Put", put("k").build(), token).verdict(),
                        () -> (member == etcd ? "etcd was shown " : "Tenon was shown ") + token);
            }
        }
        Map<String, String> who = new LinkedHashMap<>();
        who.put("nobody", "");
        who.put("a bad token", "bad.1");
        who.put("bob", bobOfEtcd);
        who.put("root", rootOfTenon);
        List<String> differences = new ArrayList<>();
        who.forEach((name, token) -> {
            for (Request asked : calls()) {
                if (name.equals("root") && changesForGood(asked)) {
                    continue;
                }
                String here = verdict(etcd, asked, token);
                String there = verdict(tenon, asked, token);
                String call = asked.name + " by " + name;
                boolean newer = NEWER.contains(asked.name) && there.equals(REFUSED.get(name));
                if (!here.equals(there) && !newer) {
                    differences.add(call + ": etcd says '" + here + "', Tenon says '" + there + "'");
                }
            }
        });
        assertEquals(List.of(), differences);
        passwordOfOneKindEndsTokensOfTheOther(etcd, tenon, rootOfTenon);
        assertEquals("OK ", tenon.call("Auth/AuthDisable", AuthDisableRequest.getDefaultInstance(), rootOfEtcd).verdict());
        assertEquals("OK ", etcd.call("KV/Range", range("z").build(), "").verdict());
        assertEquals("OK ", tenon.call("KV/Range", range("z").build(), "").verdict());
    }

    private static void passwordOfOneKindEndsTokensOfTheOther(RawCalls etcd, RawCalls tenon, String root) {
        String before = MixedCluster.login(etcd, "bob");
        assertEquals("OK ", tenon.call("Auth/UserChangePassword",
                AuthUserChangePasswordRequest.newBuilder().setName("bob").setPassword("bob").build(), root).verdict());
        for (RawCalls member : List.of(etcd, tenon)) {
            assertEquals("UNAUTHENTICATED etcdserver: invalid auth token",
                    member.call("KV/Range", range("k").build(), before).verdict());
            // The hash was made by Tenon and is compared by both.
            assertEquals("OK ", tenon.call("KV/Range", range("k").build(), MixedCluster.login(member, "bob")).verdict());
        }
    }

    private static void setUp(RawCalls etcd) {
        for (Request asked : List.of(
                unary("Auth/UserAdd", AuthUserAddRequest.newBuilder().setName("root").setPassword("root").build()),
                unary("Auth/UserAdd", AuthUserAddRequest.newBuilder().setName("bob").setPassword("bob").build()),
                unary("Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build()),
                unary("Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName("writer").build()),
                unary("Auth/RoleGrantPermission", AuthRoleGrantPermissionRequest.newBuilder().setName("writer")
                        .setPerm(Permission.newBuilder().setPermType(Permission.Type.READWRITE).setKey(bytes("k")).setRangeEnd(bytes("m"))).build()),
                unary("Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser("bob").setRole("writer").build()),
                unary("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(7).setTTL(1000).build()),
                unary("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(8).setTTL(1000).build()),
                unary("KV/Put", put("k").setLease(7).build()),
                unary("KV/Put", put("z").setLease(8).build()),
                unary("Auth/AuthEnable", AuthEnableRequest.getDefaultInstance()))) {
            assertEquals("OK ", verdict(etcd, asked, ""), asked.method);
        }
    }

    private static String verdict(RawCalls member, Request asked, String token) {
        Reply reply = member.call(asked.type, asked.method, asked.request, token);
        if (!asked.method.equals("Watch/Watch") || reply.code() != Status.Code.OK) {
            return reply.verdict();
        }
        try {
            WatchResponse response = WatchResponse.parseFrom(reply.first());
            return response.toBuilder().clearHeader().build().toString();
        } catch (com.google.protobuf.InvalidProtocolBufferException unreadable) {
            throw new AssertionError(unreadable);
        }
    }

    /** Calls that root would make twice, or cannot undo. */
    private static boolean changesForGood(Request asked) {
        return asked.method.startsWith("Cluster/Member") && !asked.method.endsWith("List") || asked.method.contains("Alarm")
                || asked.method.contains("MoveLeader") || asked.method.contains("Downgrade") || asked.method.contains("AuthDisable")
                || asked.method.contains("/Lease") || asked.method.contains("Compact")
                || asked.name.contains("once") || asked.method.contains("Status") && asked.method.startsWith("Maintenance");
    }

    private static List<Request> calls() {
        List<Request> all = new ArrayList<>();
        all.addAll(ofKeys());
        all.addAll(ofLeases());
        all.addAll(ofUsers());
        all.addAll(ofTheNode());
        return all;
    }

    private static List<Request> ofKeys() {
        return List.of(
                unary("KV/Range", range("k").build()),
                named("read another key", "KV/Range", range("z").build()),
                named("read a range", "KV/Range", range("k").setRangeEnd(bytes("m")).build()),
                named("read too much", "KV/Range", range("k").setRangeEnd(bytes("n")).build()),
                named("read another key here", "KV/Range", range("z").setSerializable(true).build()),
                named("read nothing", "KV/Range", RangeRequest.getDefaultInstance()),
                named("read the future", "KV/Range", range("z").setRevision(1_000_000).build()),
                unary("KV/Put", put("k").build()),
                named("put another key", "KV/Put", put("z").build()),
                named("put and see", "KV/Put", put("z").setPrevKv(true).build()),
                named("put nothing", "KV/Put", PutRequest.getDefaultInstance()),
                named("put on a lease of others", "KV/Put", put("k").setLease(8).build()),
                named("put on a lease that is not", "KV/Put", put("k").setLease(99).build()),
                unary("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(bytes("l")).build()),
                named("delete another key", "KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(bytes("y")).build()),
                named("delete nothing", "KV/DeleteRange", DeleteRangeRequest.getDefaultInstance()),
                named("transaction of nothing", "KV/Txn", TxnRequest.getDefaultInstance()),
                named("transaction that reads", "KV/Txn", TxnRequest.newBuilder().addSuccess(read("z")).build()),
                named("transaction that compares", "KV/Txn", TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(bytes("z"))).build()),
                named("transaction that compares nothing", "KV/Txn", TxnRequest.newBuilder().addCompare(Compare.getDefaultInstance()).build()),
                named("transaction that writes elsewhere", "KV/Txn", TxnRequest.newBuilder().addFailure(
                        RequestOp.newBuilder().setRequestPut(put("z"))).build()),
                named("transaction in another", "KV/Txn", TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(
                        TxnRequest.newBuilder().addSuccess(read("z")))).build()),
                unary("KV/Compact", CompactionRequest.newBuilder().setRevision(1).build()),
                watch("watch", "k", ""), watch("watch another key", "z", ""), watch("watch too much", "k", "n"), watch("watch all", "", "\0"),
                watch("watch an empty range", "k", "a"), watch("watch an empty range of others", "z", "a"));
    }

    private static List<Request> ofLeases() {
        return List.of(
                unary("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setTTL(100).build()),
                named("grant a lease twice", "Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(7).setTTL(100).build()),
                named("revoke a lease that is not", "Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(99).build()),
                named("revoke a lease of others", "Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(8).build()),
                unary("Lease/LeaseTimeToLive", LeaseTimeToLiveRequest.newBuilder().setID(8).build()),
                named("keys of a lease", "Lease/LeaseTimeToLive", LeaseTimeToLiveRequest.newBuilder().setID(7).setKeys(true).build()),
                named("keys of a lease of others", "Lease/LeaseTimeToLive", LeaseTimeToLiveRequest.newBuilder().setID(8).setKeys(true).build()),
                named("keys of a lease that is not", "Lease/LeaseTimeToLive", LeaseTimeToLiveRequest.newBuilder().setID(99).setKeys(true).build()),
                named("leases", "Lease/LeaseLeases", LeaseLeasesRequest.getDefaultInstance()));
    }

    private static List<Request> ofUsers() {
        return List.of(
                unary("Auth/AuthEnable", AuthEnableRequest.getDefaultInstance()),
                unary("Auth/AuthStatus", AuthStatusRequest.getDefaultInstance()),
                unary("Auth/AuthDisable", AuthDisableRequest.getDefaultInstance()),
                named("wrong password", "Auth/Authenticate", AuthenticateRequest.newBuilder().setName("bob").setPassword("wrong").build()),
                named("no such user logs in", "Auth/Authenticate", AuthenticateRequest.newBuilder().setName("ghost").build()),
                named("no user logs in", "Auth/Authenticate", AuthenticateRequest.getDefaultInstance()),
                named("user add root", "Auth/UserAdd", AuthUserAddRequest.newBuilder().setName("root").setPassword("x").build()),
                named("user add of no name", "Auth/UserAdd", AuthUserAddRequest.newBuilder().setPassword("x").build()),
                named("user add with a long password", "Auth/UserAdd",
                        AuthUserAddRequest.newBuilder().setName("long").setPassword("x".repeat(73)).build()),
                unary("Auth/UserGet", AuthUserGetRequest.newBuilder().setName("bob").build()),
                named("user get root", "Auth/UserGet", AuthUserGetRequest.newBuilder().setName("root").build()),
                named("user get ghost", "Auth/UserGet", AuthUserGetRequest.newBuilder().setName("ghost").build()),
                unary("Auth/UserList", AuthUserListRequest.getDefaultInstance()),
                named("user delete ghost", "Auth/UserDelete", AuthUserDeleteRequest.newBuilder().setName("ghost").build()),
                named("user delete root", "Auth/UserDelete", AuthUserDeleteRequest.newBuilder().setName("root").build()),
                named("password of ghost", "Auth/UserChangePassword", AuthUserChangePasswordRequest.newBuilder().setName("ghost").build()),
                named("grant again", "Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser("bob").setRole("writer").build()),
                named("revoke what is not", "Auth/UserRevokeRole", AuthUserRevokeRoleRequest.newBuilder().setName("bob").setRole("x").build()),
                named("revoke root", "Auth/UserRevokeRole", AuthUserRevokeRoleRequest.newBuilder().setName("root").setRole("root").build()),
                named("role add again", "Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName("writer").build()),
                unary("Auth/RoleGet", AuthRoleGetRequest.newBuilder().setRole("writer").build()),
                named("role get root", "Auth/RoleGet", AuthRoleGetRequest.newBuilder().setRole("root").build()),
                unary("Auth/RoleList", AuthRoleListRequest.getDefaultInstance()),
                named("role delete root", "Auth/RoleDelete", AuthRoleDeleteRequest.newBuilder().setRole("root").build()),
                named("role delete ghost", "Auth/RoleDelete", AuthRoleDeleteRequest.newBuilder().setRole("ghost").build()),
                named("grant nothing", "Auth/RoleGrantPermission", AuthRoleGrantPermissionRequest.newBuilder().setName("writer").build()),
                named("revoke nothing", "Auth/RoleRevokePermission", AuthRoleRevokePermissionRequest.newBuilder().setRole("writer").build()));
    }

    private static List<Request> ofTheNode() {
        return List.of(
                unary("Maintenance/Status", StatusRequest.getDefaultInstance()),
                named("alarms", "Maintenance/Alarm", AlarmRequest.getDefaultInstance()),
                named("end an alarm", "Maintenance/Alarm", AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE).build()),
                unary("Maintenance/Hash", HashRequest.getDefaultInstance()),
                unary("Maintenance/HashKV", HashKVRequest.getDefaultInstance()),
                unary("Maintenance/Defragment", DefragmentRequest.getDefaultInstance()),
                unary("Maintenance/MoveLeader", MoveLeaderRequest.newBuilder().setTargetID(5).build()),
                unary("Maintenance/Downgrade", DowngradeRequest.newBuilder().setVersion("3.4").build()),
                new Request("snapshot", MethodType.SERVER_STREAMING, "Maintenance/Snapshot", SnapshotRequest.getDefaultInstance()),
                unary("Cluster/MemberList", MemberListRequest.newBuilder().setLinearizable(true).build()),
                unary("Cluster/MemberAdd", MemberAddRequest.newBuilder().addPeerURLs("http://127.0.0.1:1").build()),
                unary("Cluster/MemberRemove", MemberRemoveRequest.newBuilder().setID(5).build()),
                unary("Cluster/MemberUpdate", MemberUpdateRequest.newBuilder().setID(5).addPeerURLs("http://127.0.0.1:1").build()),
                unary("Cluster/MemberPromote", MemberPromoteRequest.newBuilder().setID(5).build()));
    }

    private static Request unary(String method, MessageLite request) {
        return named(method, method, request);
    }

    private static Request named(String name, String method, MessageLite request) {
        return new Request(name, MethodType.UNARY, method, request);
    }

    private static Request watch(String name, String key, String end) {
        WatchCreateRequest create = WatchCreateRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end)).build();
        return new Request(name, MethodType.BIDI_STREAMING, "Watch/Watch", WatchRequest.newBuilder().setCreateRequest(create).build());
    }

    private static PutRequest.Builder put(String key) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes("v"));
    }

    private static RangeRequest.Builder range(String key) {
        return RangeRequest.newBuilder().setKey(bytes(key));
    }

    private static RequestOp read(String key) {
        return RequestOp.newBuilder().setRequestRange(range(key)).build();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
