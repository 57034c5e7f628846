package io.tenon.edge.grpc.concurrency;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.tenon.edge.grpc.call.CallServices;
import io.tenon.edge.grpc.call.ServiceBuilder;
import io.tenon.grpc.call.NodeCalls;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code v3electionpb.Election}. Created at start-up, so the work is done in {@link Elections}, which the first call loads. */
@Component(service = BindableService.class, property = "tenon.public=true")
public final class ElectionService implements BindableService {
    private final CallServices calls;
    private final ConcurrencyCalls starter;

    @Activate
    public ElectionService(@Reference CallServices calls, @Reference NodeCalls methods) {
        this.calls = calls;
        this.starter = new ConcurrencyCalls(calls, methods);
    }

    /** Its methods are streams, so that this bundle can go without waiting for them: they then end. */
    @Override
    public ServerServiceDefinition bindService() {
        var service = new ServiceBuilder(calls, "v3electionpb.Election");
        for (String name : List.of("Campaign", "Proclaim", "Leader", "Observe", "Resign")) {
            service.serverStream(name, (call, headers) -> starter.start(Elections.method(name), call, headers));
        }
        return service.build();
    }
}
