package io.tenon.edge.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.tenon.api.Slot;
import io.tenon.api.auth.Demand;
import io.tenon.api.lease.Leases;
import io.tenon.edge.grpc.call.CallServices;
import io.tenon.edge.grpc.call.Demands;
import io.tenon.edge.grpc.call.ResponseWriter;
import io.tenon.edge.grpc.call.ServiceBuilder;
import io.tenon.edge.grpc.call.UnaryMethod;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseLeasesRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveRequest;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code etcdserverpb.Lease}. */
@Component(service = BindableService.class, property = "tenon.public=true")
public final class LeaseService implements BindableService {
    private final CallServices calls;
    private final Leases leases;

    @Activate
    public LeaseService(@Reference CallServices calls, @Reference(target = Slot.TARGET) Leases leases) {
        this.calls = calls;
        this.leases = leases;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceBuilder(calls, "etcdserverpb.Lease")
                .unary(UnaryMethod.of("LeaseGrant", LeaseGrantRequest.parser(), Demands.USER, leases::grant))
                .unary(UnaryMethod.of("LeaseRevoke", LeaseRevokeRequest.parser(), _ -> Demands.USER,
                        (Leases.Revocation revocation) -> ResponseWriter.of(revocation.response()), leases::revokeWithEffect))
                .unary(UnaryMethod.of("LeaseTimeToLive", LeaseTimeToLiveRequest.parser(), Demand::of, leases::timeToLive))
                .unary(UnaryMethod.asking("LeaseLeases", LeaseLeasesRequest.parser(), new Demand.KeysOfLeases(), leases::leases))
                .stream("LeaseKeepAlive", (call, headers) -> new KeepAliveCall(calls, leases, call, headers))
                .build();
    }
}
