package io.tenon.fairness.limit;

import io.tenon.api.config.LiveFlag;
import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Offers the flags of the limits to {@code config set}. Each is a service of its own. */
@Component(service = {}, immediate = true)
public final class LiveLimitFlags {
    private final List<ServiceRegistration<LiveFlag>> registrations;

    @Activate
    public LiveLimitFlags(BundleContext context, @Reference LimitFilter filter) {
        registrations = filter.flags().stream().map(flag -> context.registerService(LiveFlag.class, flag, null)).toList();
    }

    @Deactivate
    public void stop() {
        registrations.forEach(ServiceRegistration::unregister);
    }
}
