package io.tenon.fairness.schedule;

import io.tenon.api.Slot;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.proposal.Proposals;
import io.tenon.spi.call.CallFilter;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerEndpoint;
import java.util.Hashtable;
import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Registers the fair queues unless {@code --tenon-fairness=false} turns them off. Calls then do not pay for a filter. */
@Component(service = {}, immediate = true)
public final class FairnessComponent {
    private final FairnessFilter filter;
    private final List<ServiceRegistration<?>> services;

    @Activate
    public FairnessComponent(BundleContext context, @Reference NodeConfig config, @Reference LocalMember self, @Reference(target = Slot.TARGET) PeerCalls calls,
                             @Reference(target = Slot.TARGET) PeerBook book, @Reference(target = Slot.TARGET) Proposals proposals) {
        ContentionProtocol peers = new ContentionProtocol(self, calls, () -> book.page().members());
        filter = new FairnessFilter(peers::ask, () -> proposals.leader() != 0, HeapBudget.FAIR_QUEUES.bytes(), System::nanoTime);
        services = !config.isOn("tenon-fairness") ? List.of() : List.of(
                context.registerService(CallFilter.class, filter, new Hashtable<>()),
                context.registerService(MetricSource.class, filter, new Hashtable<>()),
                context.registerService(PeerEndpoint.class, peers.endpoint(filter::answerPeer), new Hashtable<>()));
    }

    @Deactivate
    void deactivate() {
        // The filter starts the waiting calls in their fair order, and the kernel would start them in any.
        filter.stop();
        services.forEach(ServiceRegistration::unregister);
    }
}
