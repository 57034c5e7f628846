package io.tenon.fairness.limit;

import io.tenon.api.config.LiveFlag;
import io.tenon.spi.call.CallFilter;
import java.util.ArrayList;
import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Offers the flags of the limits to {@code config set}, each as a service of its own. The filter is registered with the first limit, so that the calls of a
 * node without limits do not pass it. It then stays, because the kernel would keep the ends of calls for a successor. Thread-safe.
 */
@Component(service = {}, immediate = true)
public final class LiveLimitFlags {
    private final List<ServiceRegistration<?>> registrations = new ArrayList<>();
    private boolean stopped;

    @Activate
    public LiveLimitFlags(BundleContext context, @Reference LimitFilter filter) {
        filter.whenLimited(() -> register(context, CallFilter.class, filter));
        filter.flags().forEach(flag -> register(context, LiveFlag.class, flag));
    }

    private synchronized <T> void register(BundleContext context, Class<T> contract, T service) {
        if (!stopped) {
            registrations.add(context.registerService(contract, service, null));
        }
    }

    @Deactivate
    public synchronized void stop() {
        stopped = true;
        registrations.forEach(ServiceRegistration::unregister);
        registrations.clear();
    }
}
