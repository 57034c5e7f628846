package io.tenon.edge.json.gateway;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.tenon.wire.etcdserverpb.RpcProto;
import io.tenon.wire.v3electionpb.V3ElectionProto;
import io.tenon.wire.v3lockpb.V3LockProto;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A path of the gateway and its gRPC method.
 *
 * @param method with the types of its request and answer
 */
record Route(String path, MethodDescriptor method) {
    private static final List<FileDescriptor> FILES = List.of(RpcProto.getDescriptor(), V3LockProto.getDescriptor(), V3ElectionProto.getDescriptor());

    private static final String TABLE = """
            /v3/kv/range KV Range
            /v3/kv/put KV Put
            /v3/kv/deleterange KV DeleteRange
            /v3/kv/txn KV Txn
            /v3/kv/compaction KV Compact
            /v3/watch Watch Watch
            /v3/lease/grant Lease LeaseGrant
            /v3/lease/revoke Lease LeaseRevoke
            /v3/kv/lease/revoke Lease LeaseRevoke
            /v3/lease/keepalive Lease LeaseKeepAlive
            /v3/lease/timetolive Lease LeaseTimeToLive
            /v3/kv/lease/timetolive Lease LeaseTimeToLive
            /v3/lease/leases Lease LeaseLeases
            /v3/kv/lease/leases Lease LeaseLeases
            /v3/cluster/member/add Cluster MemberAdd
            /v3/cluster/member/remove Cluster MemberRemove
            /v3/cluster/member/update Cluster MemberUpdate
            /v3/cluster/member/list Cluster MemberList
            /v3/cluster/member/promote Cluster MemberPromote
            /v3/maintenance/alarm Maintenance Alarm
            /v3/maintenance/status Maintenance Status
            /v3/maintenance/defragment Maintenance Defragment
            /v3/maintenance/hash Maintenance Hash
            /v3/maintenance/hashkv Maintenance HashKV
            /v3/maintenance/snapshot Maintenance Snapshot
            /v3/maintenance/transfer-leadership Maintenance MoveLeader
            /v3/maintenance/downgrade Maintenance Downgrade
            /v3/auth/enable Auth AuthEnable
            /v3/auth/disable Auth AuthDisable
            /v3/auth/status Auth AuthStatus
            /v3/auth/authenticate Auth Authenticate
            /v3/auth/user/add Auth UserAdd
            /v3/auth/user/get Auth UserGet
            /v3/auth/user/list Auth UserList
            /v3/auth/user/delete Auth UserDelete
            /v3/auth/user/changepw Auth UserChangePassword
            /v3/auth/user/grant Auth UserGrantRole
            /v3/auth/user/revoke Auth UserRevokeRole
            /v3/auth/role/add Auth RoleAdd
            /v3/auth/role/get Auth RoleGet
            /v3/auth/role/list Auth RoleList
            /v3/auth/role/delete Auth RoleDelete
            /v3/auth/role/grant Auth RoleGrantPermission
            /v3/auth/role/revoke Auth RoleRevokePermission
            /v3/election/campaign Election Campaign
            /v3/election/proclaim Election Proclaim
            /v3/election/leader Election Leader
            /v3/election/observe Election Observe
            /v3/election/resign Election Resign
            /v3/lock/lock Lock Lock
            /v3/lock/unlock Lock Unlock
            """;

    /** All routes, by path. */
    static Map<String, Route> all() {
        var routes = new HashMap<String, Route>();
        TABLE.lines().forEach(line -> {
            String[] words = line.split(" ");
            routes.put(words[0], new Route(words[0], method(words[1], words[2])));
        });
        return Map.copyOf(routes);
    }

    private static MethodDescriptor method(String service, String name) {
        return FILES.stream().map(file -> file.findServiceByName(service)).filter(found -> found != null)
                .map(found -> found.findMethodByName(name)).findFirst().orElseThrow();
    }

    /** The full name of the method in gRPC. */
    String fullName() {
        return method.getService().getFullName() + "/" + method.getName();
    }

    /** True if the method takes a single request; further input is ignored. */
    boolean takesOne() {
        return !method.isClientStreaming();
    }

    /** True if the answer is a single message, not one line for each of many. */
    boolean answersOnce() {
        return !method.isServerStreaming();
    }

    /** True if the answer comes only when other clients have released a lock or resigned. */
    boolean waitsForOtherClients() {
        return fullName().equals("v3lockpb.Lock/Lock") || fullName().equals("v3electionpb.Election/Campaign");
    }
}
