package io.tenon.chaos.comparison;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.harness.EtcdVersion;
import io.tenon.harness.RawCalls;
import io.tenon.harness.ServerKind;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmResponse;
import io.tenon.wire.etcdserverpb.AuthDisableRequest;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthRoleListRequest;
import io.tenon.wire.etcdserverpb.AuthRoleListResponse;
import io.tenon.wire.etcdserverpb.AuthStatusRequest;
import io.tenon.wire.etcdserverpb.AuthStatusResponse;
import io.tenon.wire.etcdserverpb.AuthUserDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthUserListRequest;
import io.tenon.wire.etcdserverpb.AuthUserListResponse;
import io.tenon.wire.etcdserverpb.CompactionResponse;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DowngradeRequest;
import io.tenon.wire.etcdserverpb.LeaseLeasesRequest;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.LeaseStatus;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberRemoveRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Kills, restarts and adds members, and removes all effects of a script. */
final class MemberActions {
    /** A restarted member does not serve, or a new one cannot join. */
    static final Status.Code STUCK = Status.Code.ABORTED;
    private static final Set<Status.Code> SILENCE = Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);
    private static final RawCalls.Reply DONE = new RawCalls.Reply(Status.OK, List.of());

    /** {@link KnownDifference#ALARM_SINCE_START}. */
    private static final RawCalls.Reply ALARMED = new RawCalls.Reply(Status.FAILED_PRECONDITION.withDescription("not while an alarm is raised"), List.of());

    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    private final ScriptedCluster scriptedCluster;
    /** Gets the requests about the whole cluster. */
    private final MemberProcess asked;

    MemberActions(ScriptedCluster scriptedCluster) {
        this.scriptedCluster = scriptedCluster;
        asked = scriptedCluster.members().getFirst();
    }

    /** Returns {@link #STUCK} if the cluster does not recover. */
    static RawCalls.Reply tried(Supplier<RawCalls.Reply> action) {
        try {
            return action.get();
        } catch (ProcessCluster.StuckException | StatusRuntimeException stuck) {
            return new RawCalls.Reply(STUCK.toStatus().withDescription(stuck.getMessage()), List.of());
        }
    }

    RawCalls.Reply restart(MemberProcess member) {
        if (!alarms().isEmpty()) {
            return ALARMED;
        }
        endDowngrade();
        member.kill();
        member.launch();
        awaitAnswer(member);
        return DONE;
    }

    private List<AlarmMember> alarms() {
        return ask("Maintenance/Alarm", AlarmRequest.getDefaultInstance(), AlarmResponse.parser()).getAlarmsList();
    }

    /**
     * Cancels a downgrade, during which a member of etcd refuses to start. etcd 3.5 applies the request and does not answer it, so it is repeated until it
     * is refused. Later versions accept it without a downgrade, too.
     */
    private void endDowngrade() {
        MethodCall cancel = new MethodCall("Maintenance/Downgrade", DowngradeRequest.newBuilder().setAction(DowngradeRequest.DowngradeAction.CANCEL).build());
        Status.Code ended = EtcdVersion.tested().atLeast(EtcdVersion.V3_6) ? Status.Code.OK : Status.Code.FAILED_PRECONDITION;
        ProcessCluster.await("the end of a downgrade", () -> scriptedCluster.say(asked, RequestUser.ROOT, cancel).code() == ended);
    }

    /** Waits until it answers linearizable reads, refuses them for other reasons, or has ended. */
    private void awaitAnswer(MemberProcess member) {
        RangeRequest read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("ready")).build();
        ProcessCluster.await(member.name() + " to serve; see " + member.logFile(),
                () -> !member.isAlive() || !SILENCE.contains(scriptedCluster.say(member, RequestUser.ROOT, new MethodCall("KV/Range", read)).code()));
    }

    /** A new member of this kind becomes a learner first. Members that never start are removed first, because it would have to know them. */
    RawCalls.Reply join(ServerKind kind) {
        if (!alarms().isEmpty()) {
            return ALARMED;
        }
        endDowngrade();
        removeStrangers();
        boolean authentication = ask("Auth/AuthStatus", AuthStatusRequest.getDefaultInstance(), AuthStatusResponse.parser()).getEnabled();
        if (authentication) {
            tell("Auth/AuthDisable", AuthDisableRequest.getDefaultInstance());
        }
        MemberProcess member = scriptedCluster.cluster().add(kind, ProcessCluster.Role.LEARNER);
        scriptedCluster.cluster().promote(member);
        scriptedCluster.meet(member);
        if (authentication) {
            tell("Auth/AuthEnable", AuthEnableRequest.getDefaultInstance());
        }
        return DONE;
    }

    private void removeStrangers() {
        for (long stranger : scriptedCluster.strangers()) {
            tell("Cluster/MemberRemove", MemberRemoveRequest.newBuilder().setID(stranger).build());
        }
    }

    private void tell(String method, Message request) {
        ask(method, request, CompactionResponse.parser());
    }

    private <A extends Message> A ask(String method, Message request, Parser<A> parser) {
        return scriptedCluster.ask(asked, method, request, parser);
    }

    /**
     * Makes the next script begin like the first. Retries until it succeeds: a request that its client has given up may still be applied, and switch
     * authentication on meanwhile.
     *
     * @throws ProcessCluster.StuckException an effect cannot be removed
     */
    void reset() {
        ProcessCluster.await("all effects to be removed", () -> {
            removeEffects();
            return true;
        });
    }

    private void removeEffects() {
        for (AlarmMember alarm : alarms()) {
            tell("Maintenance/Alarm", AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE).setAlarm(alarm.getAlarm())
                    .setMemberID(alarm.getMemberID()).build());
        }
        tell("Auth/AuthDisable", AuthDisableRequest.getDefaultInstance());
        endDowngrade();
        for (ByteString user : ask("Auth/UserList", AuthUserListRequest.getDefaultInstance(), AuthUserListResponse.parser()).getUsersList()
                .asByteStringList()) {
            tell("Auth/UserDelete", AuthUserDeleteRequest.newBuilder().setNameBytes(user).build());
        }
        for (ByteString role : ask("Auth/RoleList", AuthRoleListRequest.getDefaultInstance(), AuthRoleListResponse.parser()).getRolesList()
                .asByteStringList()) {
            tell("Auth/RoleDelete", AuthRoleDeleteRequest.newBuilder().setRoleBytes(role).build());
        }
        for (LeaseStatus lease : ask("Lease/LeaseLeases", LeaseLeasesRequest.getDefaultInstance(), LeaseLeasesResponse.parser()).getLeasesList()) {
            scriptedCluster.say(asked, RequestUser.NOBODY, new MethodCall("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(lease.getID()).build()));
        }
        tell("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build());
        tell("Cluster/MemberList", MemberListRequest.getDefaultInstance());
        removeStrangers();
        scriptedCluster.forgetTokens();
    }

    /** Removes the members that joined. */
    void part(List<MemberProcess> first) {
        for (MemberProcess member : scriptedCluster.members()) {
            if (!first.contains(member)) {
                scriptedCluster.leave(member);
                scriptedCluster.cluster().remove(member);
            }
        }
    }
}
