package io.tenon.membership;

import io.tenon.membership.rules.ClusterEvidence.Finding;
import io.tenon.spi.backup.BackedUpClusters;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Asks the target of the continuous backup for clusters, on another thread and only while the rules want to know. Thread-safe. */
final class BackupLookup implements Supplier<Finding> {
    private static final long PAUSE_NANOS = Duration.ofSeconds(2).toNanos();
    /** A cluster may have written to the target since an older listing. */
    private static final long MAX_AGE_NANOS = Duration.ofSeconds(20).toNanos();

    private final String url;
    private final Supplier<Optional<BackedUpClusters>> service;
    private final Executor thread;
    private final LongSupplier clock;
    /** Guarded by this object, like {@link #isListing}. */
    private Optional<Listing> last = Optional.empty();
    private boolean isListing;

    private record Listing(Finding finding, long endNanos) {
    }

    /**
     * The flags, and not the presence of the service, say whether there is a backup: its bundle may start later than this one. A cluster that is founded from
     * saved data is not empty, so the target does not forbid it; {@code tenon util recover} compares those data with the target.
     */
    BackupLookup(Map<String, String> flags, Supplier<Optional<BackedUpClusters>> service, Executor thread, LongSupplier clock) {
        url = flags.getOrDefault("tenon-found-from", "").isEmpty() ? flags.getOrDefault("tenon-backup-url", "") : "";
        this.service = service;
        this.thread = thread;
        this.clock = clock;
    }

    @Override
    public synchronized Finding get() {
        if (url.isEmpty()) {
            return Finding.NONE;
        }
        Optional<BackedUpClusters> target = service.get();
        if (target.isEmpty()) {
            return new Finding.Unknown("the bundle backup has not started, and cannot list " + url);
        }
        if (!isListing && newerThan(PAUSE_NANOS).isEmpty()) {
            isListing = true;
            thread.execute(() -> finish(list(target.get())));
        }
        return newerThan(MAX_AGE_NANOS).or(() -> last.map(Listing::finding).filter(finding -> !finding.equals(Finding.NONE)))
                .orElseGet(() -> new Finding.Unknown("the backup " + url + " has not answered yet"));
    }

    private Optional<Finding> newerThan(long ageNanos) {
        return last.filter(listing -> clock.getAsLong() - listing.endNanos < ageNanos).map(Listing::finding);
    }

    private Finding list(BackedUpClusters target) {
        try {
            return target.clusterIds().isEmpty() ? Finding.NONE : new Finding.Cluster(url);
        } catch (IOException | RuntimeException failure) {
            return new Finding.Unknown("the backup " + url + " cannot be listed: " + (failure instanceof IOException ? failure.getMessage() : failure));
        }
    }

    private synchronized void finish(Finding finding) {
        last = Optional.of(new Listing(finding, clock.getAsLong()));
        isListing = false;
    }
}
