package io.tenon.runtime.host;

import io.tenon.api.Slot;
import io.tenon.api.deploy.BundleName;
import io.tenon.runtime.member.seat.DeployedProviders;
import io.tenon.spi.state.StateMachine;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;

/**
 * Tracks the services that bundles provide for the contracts, without the kernel's own slots and the providers that {@link SeatClaims} refuses.
 * The listener is called on the thread that starts or stops the bundle. It learns of a removal before the bundle loses its service, and the
 * bundle waits.
 */
final class ProviderTracker implements DeployedProviders {
    private final BundleContext bundles;
    private final Listener listener;
    private final SeatClaims claims;
    private final Map<Object, Bundle> present = new LinkedHashMap<>();
    private final List<ServiceTracker<Object, Object>> trackers = new ArrayList<>();

    /** Receives changes. */
    interface Listener {

        void added(Object provider, Bundle bundle);

        void removed(Object provider, Bundle bundle);
    }

    ProviderTracker(BundleContext bundles, Listener listener, SeatClaims claims) {
        this.bundles = bundles;
        this.listener = listener;
        this.claims = claims;
    }

    /** Starts to look for providers of these contracts. A service under several of them is reported once. */
    void track(Collection<? extends Class<?>> contracts) throws org.osgi.framework.InvalidSyntaxException {
        StringBuilder filter = new StringBuilder("(&(!(").append(Slot.PROPERTY).append("=true))(|");
        contracts.forEach(contract -> filter.append("(objectClass=").append(contract.getName()).append(')'));
        ServiceTracker<Object, Object> tracker = new ServiceTracker<>(bundles, bundles.createFilter(filter.append("))").toString()), null) {
            @Override
            public Object addingService(ServiceReference<Object> reference) {
                Object service = bundles.getService(reference);
                if (service != null && claims.admit(service, reference.getBundle())) {
                    synchronized (ProviderTracker.this) {
                        present.put(service, reference.getBundle());
                    }
                    listener.added(service, reference.getBundle());
                }
                return service;
            }

            @Override
            public void removedService(ServiceReference<Object> reference, Object service) {
                Bundle bundle;
                synchronized (ProviderTracker.this) {
                    bundle = present.remove(service);
                }
                try {
                    if (bundle != null) {
                        listener.removed(service, bundle);
                    }
                } finally {
                    claims.release(service);
                }
                bundles.ungetService(reference);
            }
        };
        trackers.add(tracker);
        tracker.open();
    }

    @Override
    public synchronized <T> List<T> all(Class<T> contract) {
        return present.keySet().stream().filter(contract::isInstance).map(contract::cast).toList();
    }

    /** The providers of a contract, each with the name of its bundle. */
    <T> Map<T, String> withBundleNames(Class<T> contract) {
        Map<Object, Bundle> now;
        synchronized (this) {
            now = new LinkedHashMap<>(present);
        }
        Map<T, String> named = new LinkedHashMap<>();
        now.keySet().stream().filter(contract::isInstance).map(contract::cast)
                .forEach(provider -> named.put(provider, BundleName.of(now.get(provider).getHeaders()::get, now.get(provider).getLocation()).text()));
        return named;
    }

    /** Why a provider of this bundle is not used. */
    Optional<String> refusalOf(Bundle bundle) {
        return claims.refusalOf(bundle);
    }

    /** The providers of one bundle. */
    synchronized List<Object> of(Bundle bundle) {
        return present.entrySet().stream().filter(entry -> bundle.equals(entry.getValue())).map(Map.Entry::getKey).toList();
    }

    /** Whether the provider's bundle also has a state machine that meets the condition. */
    synchronized boolean isBesideMachine(Object provider, Predicate<StateMachine> condition) {
        Bundle bundle = present.get(provider);
        return present.entrySet().stream().filter(entry -> entry.getValue() == bundle).map(Map.Entry::getKey)
                .anyMatch(service -> service instanceof StateMachine machine && condition.test(machine));
    }

    void close() {
        trackers.forEach(ServiceTracker::close);
    }
}
