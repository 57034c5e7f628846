package io.tenon.top;

import io.tenon.api.Slot;
import io.tenon.api.call.LoadReports;
import io.tenon.api.call.SlowCalls;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.contract.Contracts;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.status.StatusBoard;
import io.tenon.spi.call.CallFilter;
import io.tenon.spi.console.PageSource;
import io.tenon.top.slow.SlowCallRecorder;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Registers the services of the bundle unless {@code --tenon-top=false} turns them off. Calls then do not pay for its filters. */
@Component(service = {}, immediate = true)
public final class TopComponent {
    private final List<ServiceRegistration<?>> services = new ArrayList<>();

    @Activate
    public TopComponent(BundleContext context, @Reference NodeConfig config, @Reference(target = Slot.TARGET) KeyHistory keys,
                        @Reference(target = Slot.TARGET) Contracts contracts, @Reference(target = Slot.TARGET) StatusBoard board) {
        if (config.isOn("tenon-top")) {
            register(context, new LoadRecorder(keys, contracts, board), CallFilter.class, LoadReports.class, MetricSource.class);
            register(context, new SlowCallRecorder(), CallFilter.class, SlowCalls.class);
            register(context, new TopPage(contracts), PageSource.class);
        }
    }

    private void register(BundleContext context, Object service, Class<?>... types) {
        services.add(context.registerService(Stream.of(types).map(Class::getName).toArray(String[]::new), service, new Hashtable<>()));
    }

    @Deactivate
    void deactivate() {
        services.reversed().forEach(ServiceRegistration::unregister);
        services.clear();
    }
}
