package io.tenon.fairness.limit;

import io.tenon.api.config.LiveFlag;
import io.tenon.spi.call.CallFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Offers the flags of the limits to {@code config set}, each as a service of its own. The filter is registered only while there is a limit. So
 * the calls of a node without limits do not pass it, and after an update they do not wait for a filter that the next version does not register. Thread-safe.
 */
@Component(service = {}, immediate = true)
public final class LiveLimitFlags {
    private final List<ServiceRegistration<?>> registrations = new ArrayList<>();
    private Optional<ServiceRegistration<CallFilter>> filtering = Optional.empty();
    private boolean stopped;

    @Activate
    public LiveLimitFlags(BundleContext context, @Reference LimitFilter filter) {
        filter.followLimits(() -> registerIfLimited(context, filter));
        filter.flags().forEach(flag -> registrations.add(context.registerService(LiveFlag.class, flag, null)));
    }

    private synchronized void registerIfLimited(BundleContext context, LimitFilter filter) {
        if (!filter.hasLimits()) {
            unregisterFilter();
        } else if (!stopped && filtering.isEmpty()) {
            filtering = Optional.of(context.registerService(CallFilter.class, filter, null));
        }
    }

    private void unregisterFilter() {
        filtering.ifPresent(ServiceRegistration::unregister);
        filtering = Optional.empty();
    }

    @Deactivate
    public synchronized void stop() {
        stopped = true;
        registrations.forEach(ServiceRegistration::unregister);
        registrations.clear();
        unregisterFilter();
    }
}
