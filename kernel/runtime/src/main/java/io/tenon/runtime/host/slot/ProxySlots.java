package io.tenon.runtime.host.slot;

import io.tenon.api.Slot;
import io.tenon.api.contract.Contracts;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleReference;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.namespace.PackageNamespace;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.util.tracker.ServiceTracker;

/**
 * The slots that are dynamic proxies, and the trackers of their providers (ADR 61). A slot is known by the name of its contract and keeps no class of a caller,
 * so it outlives the versions of both bundles. Thread-safe.
 */
public final class ProxySlots implements Contracts {
    private final BundleContext bundles;
    private final Set<Class<?>> handWritten;
    private final Map<String, Tracker> trackers = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** @param handWritten the contracts that have a slot in {@link Slots} */
    public ProxySlots(BundleContext bundles, Set<Class<?>> handWritten) {
        this.bundles = bundles;
        this.handWritten = handWritten;
    }

    @Override
    public <T> T slot(Class<T> contract) {
        ProxyCalls.check(contract, ProxySlots::isShared);
        return ProxyCalls.proxy(contract, slotOf(contract));
    }

    @Override
    public boolean isProvided(Class<?> contract) {
        return slotOf(contract).queue.provider().isPresent();
    }

    @Override
    public boolean awaitProvider(Class<?> contract) {
        return slotOf(contract).await().isPresent();
    }

    private ProxySlot slotOf(Class<?> contract) {
        if (handWritten.contains(contract)) {
            // A proxy would call the provider before its state machine is in use.
            throw new IllegalArgumentException("the kernel has its own slot for " + contract.getName() + ": use @Reference(target = Slot.TARGET)");
        }
        return trackers.computeIfAbsent(contract.getName(), this::tracker).opened();
    }

    /** No provider comes back after this, so nothing waits. */
    private boolean isEnding() {
        return closed || bundles.getBundle(0).getState() == Bundle.STOPPING;
    }

    private Tracker tracker(String name) {
        try {
            return new Tracker(name);
        } catch (InvalidSyntaxException notAName) {
            throw new IllegalArgumentException(name + " cannot be the name of a service", notAName);
        }
    }

    /** Classes of the JDK and of the class path are the same for all bundles. Those of a bundle are if it exports them. */
    private static boolean isShared(Class<?> type) {
        return !(type.getClassLoader() instanceof BundleReference owner)
                || owner.getBundle().adapt(BundleWiring.class).getCapabilities(PackageNamespace.PACKAGE_NAMESPACE).stream().anyMatch(one -> isOf(type, one));
    }

    private static boolean isOf(Class<?> type, BundleCapability export) {
        return type.getPackageName().equals(export.getAttributes().get(PackageNamespace.PACKAGE_NAMESPACE));
    }

    /** As {@link Slots#expire}. */
    public void expire(long nowNanos) {
        trackers.values().forEach(tracker -> tracker.slot.queue.expire(nowNanos));
    }

    /** Called while the kernel's context is still valid: providers may stop after the kernel. */
    public void close() {
        closed = true;
        trackers.values().forEach(Tracker::close);
    }

    /** Tells one slot of its providers, on the thread that starts or stops their bundle. */
    private final class Tracker extends ServiceTracker<Object, ProxySlot.ProvidedService> {
        private final ProxySlot slot;
        private final Object opening = new Object();

        Tracker(String name) throws InvalidSyntaxException {
            super(bundles, bundles.createFilter("(&(objectClass=" + name + ")(!(" + Slot.PROPERTY + "=true)))"), null);
            slot = new ProxySlot(name, System::nanoTime, id -> !isEnding() && bundles.getBundle(id) != null);
        }

        /** Returns when the slot has the providers that are registered already, also if another thread opens the tracker. */
        ProxySlot opened() {
            synchronized (opening) {
                if (!closed) {
                    open(true);
                }
            }
            return slot;
        }

        @Override
        public ProxySlot.ProvidedService addingService(ServiceReference<Object> reference) {
            Object service = bundles.getService(reference);
            if (service == null) {
                return null;
            }
            int ranking = reference.getProperty(Constants.SERVICE_RANKING) instanceof Integer given ? given : 0;
            return slot.add(service, new ProxySlot.Origin((Long) reference.getProperty(Constants.SERVICE_BUNDLEID), ranking,
                    (Long) reference.getProperty(Constants.SERVICE_ID)));
        }

        @Override
        public void removedService(ServiceReference<Object> reference, ProxySlot.ProvidedService provider) {
            slot.remove(provider, isEnding() ? 0 : ProxySlot.DRAIN_TIMEOUT_NANOS);
            bundles.ungetService(reference);
        }
    }
}
