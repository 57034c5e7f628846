package io.tenon.runtime.member.storage;

import io.tenon.api.metrics.Histogram;
import io.tenon.api.metrics.Histogram.Unit;

/** How long the engines of a node take. Thread-safe. */
public final class StorageTimes {
    private final Histogram commits = Histogram.doubling(Unit.SECONDS, 0.001, 14);
    private final Histogram defragmentations = Histogram.doubling(Unit.SECONDS, 0.1, 13);
    private final Histogram snapshots = Histogram.doubling(Unit.SECONDS, 0.01, 17);
    private final Histogram hashes = Histogram.doubling(Unit.SECONDS, 0.01, 15);
    private volatile boolean defragmenting;

    /** Commits of batches. */
    public Histogram commits() {
        return commits;
    }

    /** Defragmentations, failed ones included. */
    public Histogram defragmentations() {
        return defragmentations;
    }

    /** Snapshots for clients or other members. */
    public Histogram snapshots() {
        return snapshots;
    }

    /** Hashes of whole stores. */
    public Histogram hashes() {
        return hashes;
    }

    public boolean isDefragmenting() {
        return defragmenting;
    }

    void defragmentationBegins() {
        defragmenting = true;
    }

    void defragmentationEnded(long nanos) {
        defragmentations.record(nanos);
        defragmenting = false;
    }
}
