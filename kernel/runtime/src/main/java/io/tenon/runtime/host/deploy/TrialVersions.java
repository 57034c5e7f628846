package io.tenon.runtime.host.deploy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The bundles whose current version has not passed its self-check. If the node fails to use one of them, it records the failure here and goes
 * on without the bundle, instead of stopping. Thread-safe.
 */
public final class TrialVersions {
    private final Set<Long> bundles = ConcurrentHashMap.newKeySet();
    private final List<String> failures = new ArrayList<>();
    private volatile Consumer<String> onStartFailure = reason -> { };

    /** This bundle's new version is about to start. */
    void begin(long bundle) {
        bundles.add(bundle);
    }

    /** This bundle has passed its self-check, or its new version was stopped. */
    synchronized void end(long bundle) {
        bundles.remove(bundle);
        if (bundles.isEmpty()) {
            failures.clear();
        }
    }

    public boolean isEmpty() {
        return bundles.isEmpty();
    }

    /** Records that the node could not use a provider. False if no version is on trial: then it is the node's own failure. */
    public synchronized boolean recordFailure(Throwable failure) {
        if (bundles.isEmpty()) {
            return false;
        }
        failures.add(OneLine.of(failure.getMessage() == null ? failure.toString() : failure.getMessage()));
        return true;
    }

    /** The node starts with bundles from the folder; {@code action} gets the reason if it cannot. */
    void onStartFailure(Consumer<String> action) {
        onStartFailure = action;
    }

    /** The node cannot start. */
    public void startFailed(Throwable failure) {
        onStartFailure.accept(String.valueOf(failure.getMessage()));
    }

    synchronized List<String> failures() {
        return List.copyOf(failures);
    }
}
