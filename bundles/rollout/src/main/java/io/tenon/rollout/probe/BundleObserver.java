package io.tenon.rollout.probe;

import io.tenon.api.deploy.BundleName;
import io.tenon.api.status.BundleFaults;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.SynchronousBundleListener;

/**
 * Watches the bundles that a change has started or restarted. The list of problems lacks the faults of Tenon's own bundles, and cannot tell the fault of a
 * new version from that of the old one. Thread-safe.
 */
final class BundleObserver implements SynchronousBundleListener, BundleFaults.Recorder {
    /** With their names. */
    private final Map<Bundle, String> started = new ConcurrentHashMap<>();
    private final AtomicReference<String> fault = new AtomicReference<>();
    private volatile boolean isJudging;

    @Override
    public void bundleChanged(BundleEvent event) {
        Bundle bundle = event.getBundle();
        if (!isJudging && event.getType() == BundleEvent.STARTED) {
            started.put(bundle, BundleName.of(bundle.getHeaders("")::get, bundle.getLocation()).text());
        } else if (!isJudging && event.getType() == BundleEvent.STOPPED) {
            started.remove(bundle);
        }
    }

    /** The change is in place. */
    void beginJudging() {
        isJudging = true;
    }

    /** Names a bundle that the change has started, and that does not run now. */
    Optional<String> stopped() {
        return started.entrySet().stream().filter(entry -> entry.getKey().getState() != Bundle.ACTIVE).findFirst()
                .map(entry -> "the bundle " + entry.getValue() + " no longer runs");
    }

    /** The first fault of such a bundle. */
    Optional<String> fault() {
        return Optional.ofNullable(fault.get());
    }

    /** It names no bundle to the reporter, which is the work of the member's recorder. */
    @Override
    public Optional<String> record(BundleFaults.Kind kind, Optional<Class<?>> service, Throwable failure) {
        if (isJudging) {
            service.map(FrameworkUtil::getBundle).map(started::get).ifPresent(name -> fault.compareAndSet(null, "the bundle " + name + " has a fault: "
                    + (kind == BundleFaults.Kind.EXCEPTION ? failure.toString() : failure.getMessage())));
        }
        return Optional.empty();
    }
}
