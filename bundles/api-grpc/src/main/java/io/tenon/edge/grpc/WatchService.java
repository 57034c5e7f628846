package io.tenon.edge.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.tenon.api.Slot;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.loop.WorkerPool;
import io.tenon.api.proposal.Proposals;
import io.tenon.api.watch.Watches;
import io.tenon.edge.grpc.call.CallServices;
import io.tenon.edge.grpc.call.ServiceBuilder;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code etcdserverpb.Watch}. */
@Component(service = BindableService.class, property = "tenon.public=true")
public final class WatchService implements BindableService {
    private final CallServices calls;
    private final Dependencies parts;

    /**
     * Shared by all streams.
     *
     * @param header of a response at the newest revision
     */
    record Dependencies(Watches watches, Supplier<ResponseHeader> header, WatchMemory memory, KeyHistory history, WorkerPool workers) {
    }

    @Activate
    public WatchService(@Reference CallServices calls, @Reference(target = Slot.TARGET) Watches watches,
                        @Reference(target = Slot.TARGET) Proposals proposals, @Reference(target = Slot.TARGET) KeyHistory history,
                        @Reference(target = Slot.TARGET) WorkerPool workers) {
        this(calls, new Dependencies(watches, () -> proposals.header(history.revision()), WatchMemory.ofHeap(), history, workers));
    }

    WatchService(CallServices calls, Dependencies parts) {
        this.calls = calls;
        this.parts = parts;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceBuilder(calls, "etcdserverpb.Watch")
                .stream("Watch", (call, headers) -> new WatchCall(calls, parts, call, headers))
                .build();
    }
}
