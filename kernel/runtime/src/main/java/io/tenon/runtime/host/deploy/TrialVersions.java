package io.tenon.runtime.host.deploy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Supplier;
import org.osgi.framework.Bundle;

/**
 * The bundles whose current version has not passed its self-check. If the node fails to use one of them, it records the failure here and goes
 * on without the bundle, instead of stopping. Thread-safe.
 */
public final class TrialVersions {
    /** Bundles that have passed as far as they can without the member. They stay on trial, also when a later version is rolled back. */
    final Set<Bundle> provisional = new CopyOnWriteArraySet<>();
    /** By the id of the bundle. Several are on trial while versions wait for the member. */
    private final Map<Long, List<String>> failures = new HashMap<>();
    private volatile OptionalLong replaced = OptionalLong.empty();

    /** Runs the update of a bundle, which includes a rollback. Called by the deploy thread. */
    public <T> T whileReplacing(long bundle, Supplier<T> update) {
        replaced = OptionalLong.of(bundle);
        try {
            return update.get();
        } finally {
            replaced = OptionalLong.empty();
        }
    }

    /** True if another version follows when this bundle stops now. */
    public boolean isBeingReplaced(long bundle) {
        return replaced.equals(OptionalLong.of(bundle));
    }

    /** This bundle's new version is about to start. */
    synchronized void begin(long bundle) {
        failures.put(bundle, new ArrayList<>());
    }

    /** This bundle has passed its self-check, or its new version was stopped. */
    synchronized void end(long bundle) {
        failures.remove(bundle);
    }

    /** True if the self-check of this bundle is open. */
    public synchronized boolean isOnTrial(long bundle) {
        return failures.containsKey(bundle);
    }

    /** True while a bundle is replaced, starts or is checked. A provisional version does not count, because it may wait until the member serves. */
    public synchronized boolean isStarting() {
        return replaced.isPresent() || !provisional.stream().map(Bundle::getBundleId).toList().containsAll(failures.keySet());
    }

    /**
     * Records that the node could not use a provider of this bundle: against the bundle if it is on trial, and otherwise against all that are.
     *
     * @return false if no version is on trial: then it is the node's own failure
     */
    public synchronized boolean recordFailure(long bundle, Throwable failure) {
        String reason = OneLine.of(failure.getMessage() == null ? failure.toString() : failure.getMessage());
        (failures.containsKey(bundle) ? List.of(failures.get(bundle)) : failures.values()).forEach(reasons -> reasons.add(reason));
        return !failures.isEmpty();
    }

    synchronized List<String> failures(long bundle) {
        return List.copyOf(failures.getOrDefault(bundle, List.of()));
    }
}
