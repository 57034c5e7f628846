package io.tenon.chaos.odd;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor.MethodType;
import io.tenon.wire.etcdserverpb.RpcProto;
import io.tenon.wire.v3electionpb.V3ElectionProto;
import io.tenon.wire.v3lockpb.V3LockProto;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A method of the client port.
 *
 * @param prototype the empty request
 * @param path      in the JSON gateway
 * @param weight    its relative frequency
 */
record RpcMethod(MethodDescriptor descriptor, Message prototype, Optional<String> path, int weight) {
    /** Name, weight, and the path below {@code /v3/}. A method without a row is an error, so that no new method is forgotten. */
    private static final Map<String, String[]> TABLE = Stream.of("""
            Range 80 kv/range, Put 300 kv/put, DeleteRange 100 kv/deleterange, Txn 600 kv/txn, Compact 30 kv/compaction, RangeStream 20, Watch 10 watch,
            LeaseGrant 60 lease/grant, LeaseRevoke 30 lease/revoke, LeaseKeepAlive 10 lease/keepalive, LeaseTimeToLive 10 lease/timetolive,
            LeaseLeases 4 lease/leases, MemberAdd 4 cluster/member/add, MemberRemove 4 cluster/member/remove, MemberUpdate 4 cluster/member/update,
            MemberList 4 cluster/member/list, MemberPromote 2 cluster/member/promote, Alarm 20 maintenance/alarm, Status 4 maintenance/status,
            Defragment 1 maintenance/defragment, Hash 2 maintenance/hash, HashKV 6 maintenance/hashkv, Snapshot 1 maintenance/snapshot,
            MoveLeader 2 maintenance/transfer-leadership, Downgrade 6 maintenance/downgrade, AuthEnable 8 auth/enable, AuthDisable 8 auth/disable,
            AuthStatus 10 auth/status, Authenticate 20 auth/authenticate, UserAdd 40 auth/user/add, UserGet 15 auth/user/get, UserList 6 auth/user/list,
            UserDelete 10 auth/user/delete, UserChangePassword 20 auth/user/changepw, UserGrantRole 50 auth/user/grant, UserRevokeRole 15 auth/user/revoke,
            RoleAdd 40 auth/role/add, RoleGet 15 auth/role/get, RoleList 6 auth/role/list, RoleDelete 10 auth/role/delete,
            RoleGrantPermission 90 auth/role/grant, RoleRevokePermission 20 auth/role/revoke, Lock 15 lock/lock, Unlock 15 lock/unlock,
            Campaign 15 election/campaign, Proclaim 15 election/proclaim, Leader 6 election/leader, Observe 2 election/observe, Resign 15 election/resign"""
            .split(",\\s+")).map(row -> row.split(" ")).collect(Collectors.toMap(row -> row[0], row -> row));
    private static final Set<String> WAITING = Set.of("Watch", "Lock", "Campaign", "Observe");

    /** Every method of the descriptors. */
    static List<RpcMethod> all() {
        return Stream.of(RpcProto.getDescriptor(), V3LockProto.getDescriptor(), V3ElectionProto.getDescriptor()).flatMap(file -> file.getServices().stream())
                .flatMap(service -> service.getMethods().stream()).map(RpcMethod::of).toList();
    }

    private static RpcMethod of(MethodDescriptor method) {
        String[] row = Optional.ofNullable(TABLE.get(method.getName())).orElseThrow(() -> new IllegalStateException(method.getName() + " has no weight"));
        return new RpcMethod(method, prototypeOf(method.getInputType()), Stream.of(row).skip(2).findFirst().map(path -> "/v3/" + path),
                Integer.parseInt(row[1]));
    }

    private static Message prototypeOf(Descriptor type) {
        try {
            return (Message) Class.forName(type.getFile().getOptions().getJavaPackage() + "." + type.getName()).getMethod("getDefaultInstance").invoke(null);
        } catch (ReflectiveOperationException missing) {
            throw new IllegalStateException(type.getFullName() + " has no generated class", missing);
        }
    }

    /** Such as {@code etcdserverpb.KV/Put}. */
    String fullName() {
        return descriptor.getService().getFullName() + "/" + descriptor.getName();
    }

    String service() {
        return descriptor.getService().getName();
    }

    MethodType type() {
        if (descriptor.isClientStreaming()) {
            return MethodType.BIDI_STREAMING;
        }
        return descriptor.isServerStreaming() ? MethodType.SERVER_STREAMING : MethodType.UNARY;
    }

    /** True if a call may wait for other clients, or never end. */
    boolean mayWait() {
        return WAITING.contains(descriptor.getName());
    }

    /** True if it proposes a change of the members. */
    boolean changesMembers() {
        return service().equals("Cluster") && !descriptor.getName().equals("MemberList");
    }

    /** True for the services Lock and Election, which make transactions for their clients. */
    boolean makesTransactions() {
        return service().equals("Lock") || service().equals("Election");
    }
}
