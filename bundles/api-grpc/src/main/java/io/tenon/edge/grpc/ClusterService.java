package io.tenon.edge.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.tenon.api.Slot;
import io.tenon.api.cluster.Cluster;
import io.tenon.edge.grpc.call.CallServices;
import io.tenon.edge.grpc.call.Demands;
import io.tenon.edge.grpc.call.ServiceBuilder;
import io.tenon.edge.grpc.call.UnaryMethod;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberPromoteRequest;
import io.tenon.wire.etcdserverpb.MemberRemoveRequest;
import io.tenon.wire.etcdserverpb.MemberUpdateRequest;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code etcdserverpb.Cluster}. */
@Component(service = BindableService.class, property = "tenon.public=true")
public final class ClusterService implements BindableService {
    private final CallServices calls;
    private final Cluster cluster;

    @Activate
    public ClusterService(@Reference CallServices calls, @Reference(target = Slot.TARGET) Cluster cluster) {
        this.calls = calls;
        this.cluster = cluster;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceBuilder(calls, "etcdserverpb.Cluster")
                .unary(UnaryMethod.of("MemberAdd", MemberAddRequest.parser(), Demands.ADMIN, cluster::memberAdd)
                        .complainsFirst(cluster::complaint))
                .unary(UnaryMethod.of("MemberRemove", MemberRemoveRequest.parser(), Demands.ADMIN, cluster::memberRemove))
                .unary(UnaryMethod.of("MemberUpdate", MemberUpdateRequest.parser(), Demands.ADMIN, cluster::memberUpdate))
                .unary(UnaryMethod.of("MemberList", MemberListRequest.parser(), Demands.USER, cluster::memberList))
                .unary(UnaryMethod.of("MemberPromote", MemberPromoteRequest.parser(), Demands.ADMIN, cluster::memberPromote))
                .build();
    }
}
