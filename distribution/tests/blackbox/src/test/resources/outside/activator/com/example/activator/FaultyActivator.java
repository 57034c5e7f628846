package com.example.activator;

import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** Tests add this class to other bundles. It delays or fails their start, as their manifest header Test-Start says. */
public final class FaultyActivator implements BundleActivator {

    @Override
    public void start(BundleContext context) throws InterruptedException {
        switch (context.getBundle().getHeaders().get("Test-Start")) {
            case "SLOW" -> Thread.sleep(400);
            case "HANGING" -> Thread.sleep(Long.MAX_VALUE);
            default -> throw new IllegalStateException("this version is broken");
        }
    }

    @Override
    public void stop(BundleContext context) {
        // The start has acquired nothing.
    }
}
