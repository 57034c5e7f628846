package io.tenon.chaos;

import static io.tenon.chaos.MixedCluster.ETCD;
import static io.tenon.chaos.MixedCluster.TENON;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.harness.RawCalls;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmRequest.AlarmAction;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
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
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Members of both kinds apply entries alike for which etcd has surprising rules. */
class MixedStateIT {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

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

    @Test
    void surprisingEntriesApplyAlikeOnBothKinds() throws Exception {
        try (MixedCluster mixed = MixedCluster.start(folder, List.of("--bcrypt-cost", "4", MixedCluster.RARE_ELECTIONS), ETCD, ETCD, TENON);
             RawCalls first = mixed.calls(0); RawCalls second = mixed.calls(1); RawCalls tenon = mixed.calls(2)) {
            alarmsHaveSameEffectOnBothKinds(first, second, tenon);
            learnerStaysLearnerAfterUrlUpdate(mixed, first, tenon);
            txnWithUnreadableRangeAppliesAsOnOtherEtcdMembers(first, second, tenon);
            // The first member has other data from here on.
            unauthorizedDeleteDuringAlarmIsRefusedByTenonOnly(second, tenon);
        }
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

    private static void learnerStaysLearnerAfterUrlUpdate(MixedCluster mixed, RawCalls etcd, RawCalls tenon) throws Exception {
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
