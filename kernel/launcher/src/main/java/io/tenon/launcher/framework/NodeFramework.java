package io.tenon.launcher.framework;

import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.felix.framework.FrameworkFactory;
import org.apache.felix.framework.Logger;
import org.apache.felix.framework.cache.BundleCache;
import org.apache.felix.framework.util.FelixConstants;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.connect.ModuleConnector;
import org.osgi.framework.hooks.weaving.WeavingHook;
import org.osgi.framework.launch.Framework;
import org.slf4j.LoggerFactory;

/**
 * Makes the framework of a node, for a server and for the host of embedded members.
 *
 * @param isEnding true once the process has been told to end
 */
public record NodeFramework(ModuleConnector connector, BooleanSupplier isEnding) {
    /** Levels up to this one are the node; those above are tools. */
    public static final int NODE_LEVEL = 4;
    public static final int TOOLS_LEVEL = 5;
    private static final List<String> EXPORTED = List.of("org.slf4j", "org.slf4j.event", "org.slf4j.helpers", "org.slf4j.spi");
    /** Jetty imports these for classes that a node never loads. The runtime of the packages does without their module, a quarter of its size. */
    private static final String UNUSED_BY_JETTY = "java.awt,javax.imageio";

    /**
     * An initialized framework without bundles.
     *
     * @param more  properties besides the flags and those that every node needs
     * @param cache an empty folder that no other framework uses
     */
    public Framework create(NodeConfig config, Map<String, String> more, Path cache) throws BundleException {
        var properties = new HashMap<>(more);
        config.flags().forEach((name, value) -> properties.put(Flags.PROPERTY_PREFIX + name, value));
        properties.putAll(frameworkProperties(cache));
        Framework framework = new FrameworkFactory().newFramework(withObjects(properties), connector);
        framework.init();
        BundleContext context = framework.getBundleContext();
        var contextLoaders = new ContextLoaders();
        context.registerService(WeavingHook.class, contextLoaders, new Hashtable<>());
        context.addBundleListener(contextLoaders);
        if (ModuleLayer.boot().findModule("java.sql").isPresent()) {
            context.addBundleListener(new JdbcDrivers());
        }
        return framework;
    }

    private static Map<String, String> frameworkProperties(Path cache) {
        String version = LoggerFactory.class.getPackage().getImplementationVersion();
        return Map.of(Constants.FRAMEWORK_STORAGE, cache.toString(),
                Constants.FRAMEWORK_BEGINNING_STARTLEVEL, String.valueOf(NODE_LEVEL),
                Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA,
                EXPORTED.stream().map(name -> name + ";version=" + version).collect(Collectors.joining(","))
                        + (ModuleLayer.boot().findModule("java.desktop").isPresent() ? "" : "," + UNUSED_BY_JETTY),
                FelixConstants.SERVICE_URLHANDLERS_PROP, "false",
                // The launcher holds a lock beside the folder.
                BundleCache.CACHE_LOCKING_PROP, "false",
                // A bundle with a class loader of its own never sees the class path.
                FelixConstants.IMPLICIT_BOOT_DELEGATION_PROP, "false",
                // A bundle sees all classes and service providers of the JDK without an import, as a library on a class path does.
                Constants.FRAMEWORK_BUNDLE_PARENT, Constants.FRAMEWORK_BUNDLE_PARENT_EXT,
                Constants.FRAMEWORK_BOOTDELEGATION, "javax.*,jdk.*,sun.*,com.sun.*,org.ietf.jgss,org.w3c.dom,org.w3c.dom.*,org.xml.sax,org.xml.sax.*",
                // Using more threads takes longer than the work itself.
                "felix.resolver.parallelism", "1",
                "ds.loglevel", "warn");
    }

    /** Felix takes its logger and its storage as objects in this map of strings. */
    @SuppressWarnings({"unchecked", "rawtypes"})
    private Map<String, String> withObjects(Map<String, String> properties) throws BundleException {
        var all = new HashMap<String, Object>(properties);
        var logger = new FelixLogger();
        all.put(FelixConstants.LOG_LOGGER_PROP, logger);
        try {
            all.put(FelixConstants.FRAMEWORK_BUNDLECACHE_IMPL, new TemporaryBundleCache(logger, properties));
        } catch (Exception unusable) {
            throw new BundleException("the framework's folder cannot be used", unusable);
        }
        return (Map) all;
    }

    /** Writes the framework's messages to the log. */
    private final class FelixLogger extends Logger {
        private static final String NOT_STARTED = "Error starting";
        private static final org.slf4j.Logger LOG = LoggerFactory.getLogger("felix");

        // Felix's own signature is raw.
        @SuppressWarnings("rawtypes")
        @Override
        protected void doLog(Bundle bundle, ServiceReference service, int level, String text, Throwable failure) {
            doLog(level, bundle == null ? text : text + " bundle=" + bundle.getSymbolicName(), failure);
        }

        @Override
        protected void doLog(int level, String text, Throwable failure) {
            if (text.startsWith(NOT_STARTED) && isEnding.getAsBoolean()) {
                // Bundles that are still starting while the others stop miss their dependencies.
                LOG.debug(text, failure);
                return;
            }
            switch (level) {
                case LOG_ERROR -> LOG.error(text, failure);
                case LOG_WARNING -> LOG.warn(text, failure);
                case LOG_INFO -> LOG.info(text, failure);
                default -> LOG.debug(text, failure);
            }
        }
    }
}
