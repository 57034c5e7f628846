package com.example.observer;

import java.util.List;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.slf4j.LoggerFactory;

/** Whenever a tool starts, it logs the tools that are still to be started and are not resolved. */
public final class ToolObserver implements BundleActivator {
    private static final int TOOLS_LEVEL = 5;

    @Override
    public void start(BundleContext context) {
        context.addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.STARTING && isTool(event.getBundle())) {
                List<String> unresolved = Stream.of(context.getBundles()).filter(bundle -> isTool(bundle) && bundle.getState() == Bundle.INSTALLED)
                        .map(Bundle::getSymbolicName).toList();
                LoggerFactory.getLogger("observer").info("a tool starts beside {} unresolved ones {}", unresolved.size(), unresolved);
            }
        });
    }

    private static boolean isTool(Bundle bundle) {
        BundleStartLevel level = bundle.adapt(BundleStartLevel.class);
        return level.getStartLevel() == TOOLS_LEVEL && level.isPersistentlyStarted();
    }

    @Override
    public void stop(BundleContext context) {
        // The framework removes the listener.
    }
}
