package io.tenon.classpath;

import java.util.Collection;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleReference;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.hooks.resolver.ResolverHook;
import org.osgi.framework.hooks.resolver.ResolverHookFactory;
import org.osgi.framework.hooks.service.EventListenerHook;
import org.osgi.framework.hooks.service.FindHook;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;

/**
 * Keeps the bundles on the class path apart from packages that they cannot load (ADR 22). Felix SCR, for example, uses the Log Service as soon as a bundle
 * offers it, and would then throw {@link NoClassDefFoundError}. Thread-safe; the framework calls it.
 */
record ClassPathHooks(ClassPathConnector connector) implements BundleActivator, ResolverHook {
    @Override
    public void start(BundleContext framework) {
        framework.registerService(ResolverHookFactory.class, _ -> this, null);
        framework.registerService(FindHook.class, (user, name, filter, _, found) -> found.removeIf(one -> isHidden(one, user, name + filter)), null);
        framework.registerService(EventListenerHook.class, (event, listeners) -> listeners.forEach((user, ofUser) ->
                ofUser.removeIf(one -> isHidden(event.getServiceReference(), user, String.valueOf(one.getFilter())))), null);
    }

    @Override
    public void filterMatches(BundleRequirement need, Collection<BundleCapability> offers) {
        if (need.getNamespace().equals(BundleRevision.PACKAGE_NAMESPACE) && connector.isShared(need.getRevision())) {
            offers.removeIf(offer -> !connector.isShared(offer.getRevision()));
        }
    }

    /**
     * Without a wire, the framework assumes that a bundle uses a service by reflection, and shows it. That is right for the shell's commands and the kernel's
     * proxies, but not for a bundle that imports the package. The provider counts too: SCR offers a {@code MetaTypeProvider} that it cannot create.
     *
     * @param query has the names of the types that the user asks for
     */
    private boolean isHidden(ServiceReference<?> service, BundleContext user, String query) {
        Bundle registrant = service.getBundle();
        BundleContext provider = registrant != null ? registrant.getBundleContext() : null;
        return provider != null && Stream.of((String[]) service.getProperty(Constants.OBJECTCLASS))
                .anyMatch(type -> query.contains(type) && (lacks(user, type, provider) || lacks(provider, type, user)));
    }

    /** True if the bundle is on the class path and imports the type, while the other one has it from a class loader of the framework. */
    private boolean lacks(BundleContext bundle, String type, BundleContext other) {
        try {
            return !connector.isShared(other.getBundle()) && connector.isShared(bundle.getBundle())
                    && BundlePackages.importsAny(bundle.getBundle(), Set.of(type.substring(0, Math.max(0, type.lastIndexOf('.')))), Set.of())
                    && other.getBundle().loadClass(type).getClassLoader() instanceof BundleReference;
        } catch (ClassNotFoundException | IllegalStateException unknownOrStopped) {
            return false;
        }
    }

    @Override
    public void filterResolvable(Collection<BundleRevision> candidates) { }

    @Override
    public void filterSingletonCollisions(BundleCapability singleton, Collection<BundleCapability> collisions) { }

    @Override
    public void end() { }

    @Override
    public void stop(BundleContext framework) { }
}
