package io.tenon.chaos.comparison;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.TextFormat;
import io.grpc.StatusRuntimeException;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmResponse;
import io.tenon.wire.etcdserverpb.AuthRoleGetRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGetResponse;
import io.tenon.wire.etcdserverpb.AuthRoleListRequest;
import io.tenon.wire.etcdserverpb.AuthRoleListResponse;
import io.tenon.wire.etcdserverpb.AuthStatusRequest;
import io.tenon.wire.etcdserverpb.AuthStatusResponse;
import io.tenon.wire.etcdserverpb.AuthUserGetRequest;
import io.tenon.wire.etcdserverpb.AuthUserGetResponse;
import io.tenon.wire.etcdserverpb.AuthUserListRequest;
import io.tenon.wire.etcdserverpb.AuthUserListResponse;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashKVResponse;
import io.tenon.wire.etcdserverpb.LeaseLeasesRequest;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import io.tenon.wire.etcdserverpb.LeaseStatus;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/** A member's own data, as it answers to root. */
final class MemberData {
    private static final ByteString FROM_KEY = ByteString.copyFrom(new byte[1]);
    private final ScriptedCluster scriptedCluster;
    private final MemberProcess member;

    private MemberData(ScriptedCluster scriptedCluster, MemberProcess member) {
        this.scriptedCluster = scriptedCluster;
        this.member = member;
    }

    /** Answers by subject. */
    static Map<String, String> of(ScriptedCluster scriptedCluster, MemberProcess member) {
        MemberData memberData = new MemberData(scriptedCluster, member);
        Map<String, String> answers = new LinkedHashMap<>();
        // The first questions are answered out of the log by etcd, so the member has applied everything by then.
        answers.put("authentication", answer(memberData::authentication));
        answers.put("users", answer(memberData::users));
        answers.put("roles", answer(memberData::roles));
        answers.put("alarms", answer(memberData::alarms));
        answers.put("members", answer(memberData::members));
        answers.put("leases", answer(memberData::leases));
        answers.put("keys", answer(memberData::keys));
        return answers;
    }

    private static String answer(Supplier<String> question) {
        try {
            return question.get();
        } catch (StatusRuntimeException refused) {
            return refused.getMessage();
        }
    }

    private <A extends Message> A ask(String method, Message request, Parser<A> parser) {
        return scriptedCluster.ask(member, method, request, parser);
    }

    private String authentication() {
        AuthStatusResponse status = ask("Auth/AuthStatus", AuthStatusRequest.getDefaultInstance(), AuthStatusResponse.parser());
        return (status.getEnabled() ? "on" : "off") + " at revision " + status.getAuthRevision();
    }

    private String users() {
        List<ByteString> names = ask("Auth/UserList", AuthUserListRequest.getDefaultInstance(), AuthUserListResponse.parser()).getUsersList()
                .asByteStringList();
        return listed(names, name -> text(name) + " with " + ask("Auth/UserGet", AuthUserGetRequest.newBuilder().setNameBytes(name).build(),
                AuthUserGetResponse.parser()).getRolesList().asByteStringList().stream().map(MemberData::text).toList());
    }

    private String roles() {
        List<ByteString> names = ask("Auth/RoleList", AuthRoleListRequest.getDefaultInstance(), AuthRoleListResponse.parser()).getRolesList()
                .asByteStringList();
        return listed(names, name -> text(name) + " with " + ask("Auth/RoleGet", AuthRoleGetRequest.newBuilder().setRoleBytes(name).build(),
                AuthRoleGetResponse.parser()).getPermList().stream().map(MemberData::permission).toList());
    }

    private static String permission(Permission permission) {
        return permission.getPermTypeValue() + " of " + text(permission.getKey()) + " to " + text(permission.getRangeEnd());
    }

    private String alarms() {
        return listed(ask("Maintenance/Alarm", AlarmRequest.getDefaultInstance(), AlarmResponse.parser()).getAlarmsList(),
                alarm -> alarm.getAlarmValue() + " of " + Long.toHexString(alarm.getMemberID()));
    }

    private String members() {
        return listed(ask("Cluster/MemberList", MemberListRequest.getDefaultInstance(), MemberListResponse.parser()).getMembersList(), listed ->
                Long.toHexString(listed.getID()) + (scriptedCluster.isLearner(listed, member) ? ", a learner, " : " ") + listed.getName() + " "
                        + listed.getPeerURLsList() + " " + listed.getClientURLsList());
    }

    private String leases() {
        return listed(ask("Lease/LeaseLeases", LeaseLeasesRequest.getDefaultInstance(), LeaseLeasesResponse.parser()).getLeasesList().stream()
                .map(LeaseStatus::getID).toList(), Long::toHexString);
    }

    /**
     * The hash of all keys, or the keys themselves. HashKV gets the newest revision as a number: after a compaction at revision 0, which a new cluster
     * accepts, a request for 0 returns the hash of that compaction for ever. If the newest revision is compacted itself, HashKV returns the hash from
     * before the compaction, but a member that was restarted since computes a new one; only the keys can be compared then.
     */
    private String keys() {
        RangeResponse all = ask("KV/Range", RangeRequest.newBuilder().setKey(FROM_KEY).setRangeEnd(FROM_KEY).setSerializable(true).build(),
                RangeResponse.parser());
        long newest = all.getHeader().getRevision();
        if (scriptedCluster.mayBeCompacted(newest)) {
            CRC32C checksum = new CRC32C();
            checksum.update(all.toBuilder().clearHeader().build().toByteArray());
            return all.getCount() + " with checksum " + Long.toHexString(checksum.getValue()) + " at revision " + newest;
        }
        HashKVResponse hash = ask("Maintenance/HashKV", HashKVRequest.newBuilder().setRevision(newest).build(), HashKVResponse.parser());
        return Integer.toHexString(hash.getHash()) + " at revision " + newest + ", compacted " + hash.getCompactRevision();
    }

    private static <T> String listed(List<T> things, Function<T, String> text) {
        return things.stream().map(text).sorted().collect(Collectors.joining("; "));
    }

    static String text(ByteString bytes) {
        return '"' + TextFormat.escapeBytes(bytes) + '"';
    }
}
