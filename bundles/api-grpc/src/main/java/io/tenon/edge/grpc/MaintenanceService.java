package io.tenon.edge.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.tenon.api.CallContext;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.auth.Demand;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.config.Compat;
import io.tenon.api.config.DefragmentChoice;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.maintenance.Maintenance;
import io.tenon.edge.grpc.call.CallServices;
import io.tenon.edge.grpc.call.Demands;
import io.tenon.edge.grpc.call.ServiceBuilder;
import io.tenon.edge.grpc.call.UnaryMethod;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.DefragmentRequest;
import io.tenon.wire.etcdserverpb.DefragmentResponse;
import io.tenon.wire.etcdserverpb.DowngradeRequest;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashRequest;
import io.tenon.wire.etcdserverpb.MoveLeaderRequest;
import io.tenon.wire.etcdserverpb.StatusRequest;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code etcdserverpb.Maintenance}: the methods that this node answers alone. */
@Component(service = BindableService.class, property = "tenon.public=true")
public final class MaintenanceService implements BindableService {
    private final CallServices calls;
    private final Maintenance maintenance;
    private final KeyValues keyValues;
    private final Cluster cluster;
    private final SnapshotCall.Dependencies snapshots;

    @Activate
    public MaintenanceService(@Reference CallServices calls, @Reference(target = Slot.TARGET) Maintenance maintenance,
                              @Reference(target = Slot.TARGET) KeyValues keyValues, @Reference(target = Slot.TARGET) Cluster cluster,
                              @Reference(target = Slot.TARGET) LoopHost host) {
        this.calls = calls;
        this.cluster = cluster;
        this.maintenance = maintenance;
        this.keyValues = keyValues;
        Compat compat = calls.config().compat();
        snapshots = new SnapshotCall.Dependencies(calls, maintenance, host, () -> compat.storageVersion(cluster.clusterVersion()));
    }

    private void defragment(CallContext context, Reply<DefragmentResponse> reply) {
        boolean stopsServing = DefragmentChoice.of(calls.config().flags()).stopsServing();
        maintenance.defragment(context, stopsServing ? calls.serving().pauseUntil(reply) : reply);
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceBuilder(calls, "etcdserverpb.Maintenance")
                .unary(UnaryMethod.asking("Status", StatusRequest.parser(), Demands.USER, maintenance::status).learnerMay(request -> true))
                .unary(UnaryMethod.of("Alarm", AlarmRequest.parser(), Demand::of, maintenance::alarm))
                .unary(UnaryMethod.asking("Hash", HashRequest.parser(), Demands.OPERATOR, maintenance::hash))
                .unary(UnaryMethod.of("HashKV", HashKVRequest.parser(), Demands.OPERATOR, keyValues::hashKv))
                .unary(UnaryMethod.asking("Defragment", DefragmentRequest.parser(), Demands.OPERATOR, this::defragment))
                .unary(UnaryMethod.of("MoveLeader", MoveLeaderRequest.parser(), Demands.ADMIN, maintenance::moveLeader))
                .unary(UnaryMethod.of("Downgrade", DowngradeRequest.parser(), Demands.ADMIN, cluster::downgrade))
                .serverStream("Snapshot", (call, headers) -> new SnapshotCall(snapshots, call, headers))
                .build();
    }
}
