package io.tenon.embedded.host;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.ReplyFuture;
import io.tenon.api.auth.Auth;
import io.tenon.api.auth.Gate;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.lease.Leases;
import io.tenon.api.proposal.Proposals;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmResponse;
import io.tenon.wire.etcdserverpb.AuthDisableRequest;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthRoleDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthRoleListRequest;
import io.tenon.wire.etcdserverpb.AuthRoleListResponse;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddResponse;
import io.tenon.wire.etcdserverpb.AuthUserDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.AuthUserListRequest;
import io.tenon.wire.etcdserverpb.AuthUserListResponse;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.LeaseStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts the users of a cluster in place, and removes all that a test has added. Everything goes through the log, so clients stay connected. */
final class ClusterContent {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterContent.class);
    private static final String ROOT = "root";
    private static final String ALL_KEYS = "all-keys";
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final Map<String, String> passwords;
    /** Of users and roles as this class left them. */
    private long authRevision;
    private long compactedRevision = 1;

    /** @param passwords by the names of the application's users */
    ClusterContent(Map<String, String> passwords) {
        this.passwords = passwords;
    }

    /** Adds the users of the application, or replaces those of their names. Others, which a kept directory may have, stay. */
    void addUsers(HostedMember leader) throws InterruptedException {
        if (!passwords.isEmpty()) {
            enableUsers(leader, withoutAuthentication(leader));
        } else if (!leader.require(Gate.class).isOpen()) {
            LOG.warn("clients must log in, since these data have users. With user(\"root\", PASSWORD) a start sets the password of root, who can disable that");
        }
        authRevision = authRevision(leader);
    }

    void clear(HostedMember leader) throws InterruptedException {
        var log = new Proposer(leader);
        AlarmResponse alarms = log.ask(entry -> entry.setAlarm(AlarmRequest.getDefaultInstance()));
        for (AlarmMember alarm : alarms.getAlarmsList()) {
            log.send(entry -> entry.setAlarm(AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE).setMemberID(alarm.getMemberID())
                    .setAlarm(alarm.getAlarm())));
        }
        log.send(entry -> entry.setDeleteRange(DeleteRangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO)));
        LeaseLeasesResponse leases = ReplyFuture.of(reply -> leader.require(Leases.class).leases(NodeOwner.READER, reply));
        for (LeaseStatus lease : leases.getLeasesList()) {
            log.sendUnless(Refusals.LEASE_NOT_FOUND, entry -> entry.setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease.getID())));
        }
        if (authRevision(leader) != authRevision || leader.require(Gate.class).isOpen() != passwords.isEmpty()) {
            removeUsers(leader);
            addUsers(leader);
        }
    }

    /** Removes the history. */
    void compact(HostedMember leader) throws InterruptedException {
        long revision = leader.status().orElseThrow().revision();
        if (revision > compactedRevision) {
            new Proposer(leader).sendUnless(Refusals.COMPACTED, entry -> entry.setCompaction(CompactionRequest.newBuilder().setRevision(revision)));
            compactedRevision = revision;
        }
    }

    private static long authRevision(HostedMember leader) throws InterruptedException {
        return ReplyFuture.<Auth.AuthDigest>of(leader.require(Auth.class)::digest).revision();
    }

    private static Proposer withoutAuthentication(HostedMember leader) throws InterruptedException {
        if (!leader.require(Gate.class).isOpen()) {
            new Proposer(leader).send(entry -> entry.setAuthDisable(AuthDisableRequest.getDefaultInstance()));
        }
        return new Proposer(leader);
    }

    private static void removeUsers(HostedMember leader) throws InterruptedException {
        Proposer log = withoutAuthentication(leader);
        AuthUserListResponse users = log.ask(entry -> entry.setAuthUserList(AuthUserListRequest.getDefaultInstance()));
        for (ByteString user : users.getUsersList().asByteStringList()) {
            log.send(entry -> entry.setAuthUserDelete(AuthUserDeleteRequest.newBuilder().setNameBytes(user)));
        }
        AuthRoleListResponse roles = log.ask(entry -> entry.setAuthRoleList(AuthRoleListRequest.getDefaultInstance()));
        for (ByteString role : roles.getRolesList().asByteStringList()) {
            log.send(entry -> entry.setAuthRoleDelete(AuthRoleDeleteRequest.newBuilder().setRoleBytes(role)));
        }
    }

    private void enableUsers(HostedMember leader, Proposer log) throws InterruptedException {
        AuthUserListResponse known = log.ask(entry -> entry.setAuthUserList(AuthUserListRequest.getDefaultInstance()));
        Map<String, String> wanted = new LinkedHashMap<>(passwords);
        if (!known.getUsersList().contains(ROOT)) {
            // etcd has no authentication without this user.
            wanted.putIfAbsent(ROOT, UUID.randomUUID().toString());
        }
        for (String role : List.of(ROOT, ALL_KEYS)) {
            log.sendUnless(Refusals.ROLE_NAME_ALREADY_EXISTS, entry -> entry.setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName(role)));
        }
        log.send(entry -> entry.setAuthRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder().setName(ALL_KEYS)
                .setPerm(Permission.newBuilder().setPermType(Permission.Type.READWRITE).setKey(ZERO).setRangeEnd(ZERO))));
        for (Map.Entry<String, String> user : wanted.entrySet()) {
            if (known.getUsersList().contains(user.getKey())) {
                log.send(entry -> entry.setAuthUserDelete(AuthUserDeleteRequest.newBuilder().setName(user.getKey())));
            }
            ReplyFuture.of((Reply<AuthUserAddResponse> reply) -> leader.require(Auth.class).userAdd(
                    AuthUserAddRequest.newBuilder().setName(user.getKey()).setPassword(user.getValue()).build(), NodeOwner.READER, reply));
            log.send(entry -> entry.setAuthUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(user.getKey())
                    .setRole(user.getKey().equals(ROOT) ? ROOT : ALL_KEYS)));
        }
        log.send(entry -> entry.setAuthEnable(AuthEnableRequest.getDefaultInstance()));
    }

    /** Logs requests with all permissions, until users or roles change, and waits for their answers. */
    private static final class Proposer {
        private final Proposals proposals;
        private final CallContext owner;

        Proposer(HostedMember leader) throws InterruptedException {
            proposals = leader.require(Proposals.class);
            owner = NodeOwner.writer(leader.require(Gate.class), proposals);
        }

        @SuppressWarnings("TypeParameterUnusedInFormals") // The body of an entry decides the type of its answer.
        <T> T ask(Consumer<InternalRaftRequest.Builder> body) throws InterruptedException {
            InternalRaftRequest.Builder entry = owner.entry();
            body.accept(entry);
            return ReplyFuture.of(reply -> proposals.propose(entry.build(), reply));
        }

        void send(Consumer<InternalRaftRequest.Builder> body) throws InterruptedException {
            this.<Object>ask(body);
        }

        /** @param harmless a refusal which says that the work is done already */
        void sendUnless(Refusal harmless, Consumer<InternalRaftRequest.Builder> body) throws InterruptedException {
            try {
                send(body);
            } catch (RefusedException refused) {
                if (!refused.refusal().equals(harmless)) {
                    throw refused;
                }
            }
        }
    }
}
