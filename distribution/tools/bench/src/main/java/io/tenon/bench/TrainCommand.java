package io.tenon.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor.MethodType;
import io.tenon.servers.RawMethods;
import io.tenon.wire.etcdserverpb.AuthDisableRequest;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code tenon-bench train}: the load of {@code tenon prepare --full}, from which the JVM of a member learns which code is hot. */
@Command(name = "train", hidden = true, description = "Sends --total requests of a control plane to a scratch cluster. It adds a user, and deletes keys.")
final class TrainCommand implements Callable<Integer> {

    /** Of the names that {@code lib/prepare.sh} gives its members. */
    private static final String MEMBER_PREFIX = "tenon-prepare-";
    /** A busy machine may cause an election or a timeout. */
    private static final double MAX_FAILED_SHARE = 0.01;
    private static final String ROOT = "root";
    /** A member under an ordinary load has one request at a time, and a busy one has batches. The profiles need both. */
    private static final List<Integer> OPEN_REQUESTS = List.of(32, 4, 1);
    private static final int OTHER_CLIENT_SECONDS = 3;

    @Mixin
    private LoadOptions access;

    @Override
    public Integer call() throws Exception {
        try (Connections anonymous = new Connections(access)) {
            requireScratchCluster(anonymous);
            load(anonymous, access.total * 3 / 4);
            ask(anonymous, "Auth/UserAdd", AuthUserAddRequest.newBuilder().setName(ROOT).setPassword(ROOT).build());
            ask(anonymous, "Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT).build());
            ask(anonymous, "Auth/AuthEnable", AuthEnableRequest.getDefaultInstance());
            access.user = Optional.of(ROOT + ":" + ROOT);
            try (Connections root = new Connections(access)) {
                load(root, access.total / 4);
                ask(root, "Auth/AuthDisable", AuthDisableRequest.getDefaultInstance());
            }
            ask(anonymous, "Auth/UserDelete", AuthUserDeleteRequest.newBuilder().setName(ROOT).build());
        }
        return 0;
    }

    /** The default endpoint may be a cluster of Kubernetes, whose keys this command would delete. */
    private static void requireScratchCluster(Connections connection) throws Exception {
        byte[] answer = connection.await(RawMethods.of(MethodType.UNARY, "Cluster/MemberList"), MemberListRequest.getDefaultInstance().toByteArray());
        if (!MemberListResponse.parseFrom(answer).getMembersList().stream().allMatch(member -> member.getName().startsWith(MEMBER_PREFIX))) {
            throw new IllegalArgumentException("train deletes keys, so it runs only on the cluster of 'tenon prepare --full'");
        }
    }

    private void load(Connections connection, long requests) throws Exception {
        ControlPlaneOptions size = CommandLine.populateCommand(new ControlPlaneOptions(), "--pods=1000", "--nodes=500", "--compact-every=2");
        try (ControlPlaneLoad load = new ControlPlaneLoad(size, access)) {
            load.create();
            load.watch();
            for (int open : OPEN_REQUESTS) {
                Map<String, Long> failures = load.run(requests / OPEN_REQUESTS.size(), open).failures();
                if (failures.values().stream().mapToLong(count -> count).sum() > MAX_FAILED_SHARE * requests / OPEN_REQUESTS.size()) {
                    throw new IllegalStateException("requests have failed: " + failures);
                }
                load.listPods();
            }
        }
        // It has plain puts, and leases that are renewed or expire.
        new QuietClient(connection, "/registry/other/").run(OTHER_CLIENT_SECONDS);
        ask(connection, "KV/DeleteRange",
                DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("/registry/")).setRangeEnd(ByteString.copyFromUtf8("/registry0")).build());
    }

    private static void ask(Connections connection, String method, MessageLite request) throws Exception {
        connection.await(RawMethods.of(MethodType.UNARY, method), request.toByteArray());
    }
}
