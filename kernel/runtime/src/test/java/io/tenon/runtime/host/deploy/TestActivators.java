package io.tenon.runtime.host.deploy;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceRegistration;

/** What the bundles of the tests do when they start. Each goes into a jar alone. */
final class TestActivators {
    static final long SLOW_MILLIS = 400;

    private TestActivators() {
    }

    /** Starts. */
    public static final class Good implements BundleActivator {

        @Override
        public void start(BundleContext bundles) {
            bundles.registerService(Runnable.class, () -> { }, null);
        }

        @Override
        public void stop(BundleContext bundles) {
            // The framework takes the service back.
        }
    }

    /** Registers a service that cannot be created, as a component does whose class is missing. */
    public static final class WithoutService implements BundleActivator, ServiceFactory<Runnable> {

        @Override
        public void start(BundleContext bundles) {
            bundles.registerService(Runnable.class, this, null);
        }

        @Override
        public Runnable getService(Bundle bundle, ServiceRegistration<Runnable> registration) {
            return null;
        }

        @Override
        public void ungetService(Bundle bundle, ServiceRegistration<Runnable> registration, Runnable service) {
            throw new AssertionError("there is no service");
        }

        @Override
        public void stop(BundleContext bundles) {
            // The framework takes the service back.
        }
    }

    /** Does not start. */
    public static final class Broken implements BundleActivator {

        @Override
        public void start(BundleContext bundles) {
            throw new IllegalStateException("broken on purpose");
        }

        @Override
        public void stop(BundleContext bundles) {
            throw new AssertionError("it never started");
        }
    }

    /** Is runnable during a long start, as on a machine that is short of processor time. */
    public static final class Computing implements BundleActivator {

        @Override
        public void start(BundleContext bundles) {
            long untilNanos = System.nanoTime() + SLOW_MILLIS * 1_000_000;
            while (System.nanoTime() - untilNanos < 0) {
                Thread.onSpinWait();
            }
        }

        @Override
        public void stop(BundleContext bundles) {
            // It holds nothing.
        }
    }

    /** Waits during a long start, as for another thread. */
    public static final class Waiting implements BundleActivator {

        @Override
        public synchronized void start(BundleContext bundles) throws InterruptedException {
            long untilNanos = System.nanoTime() + SLOW_MILLIS * 1_000_000;
            while (System.nanoTime() - untilNanos < 0) {
                wait(10);
            }
        }

        @Override
        public void stop(BundleContext bundles) {
            // It holds nothing.
        }
    }

    /** Does not come back from its start before it is interrupted. */
    public static final class Hanging implements BundleActivator {

        @Override
        public void start(BundleContext bundles) throws InterruptedException {
            synchronized (this) {
                while (true) {
                    wait();
                }
            }
        }

        @Override
        public void stop(BundleContext bundles) {
            throw new AssertionError("it never started");
        }
    }
}
