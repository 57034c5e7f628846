package io.tenon.mvcc;

import io.tenon.api.config.NodeConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds flags of etcd whose unit was probably mistaken, so that history is lost or writes are refused. They keep the meaning that they have in etcd. */
final class StoreFlagWarnings {
    /** 8 GiB, counted in KiB, are less. */
    private static final long MIN_USUAL_QUOTA_BYTES = 16 << 20;
    private static final long MIN_USUAL_REQUEST_BYTES = 64 << 10;
    private static final long MIN_USUAL_REVISIONS = 100;
    private static final Duration MIN_USUAL_PERIOD = Duration.ofMinutes(1);
    /** A plain number from here on is more likely a count of revisions or seconds than of hours. */
    private static final long MIN_UNUSUAL_HOURS = 1_000;

    private StoreFlagWarnings() {
    }

    /** One line of the log for each such flag. */
    static List<String> of(NodeConfig config) {
        List<String> warnings = new ArrayList<>();
        if (config.storage().quotaBytes() < MIN_USUAL_QUOTA_BYTES) {
            warnings.add("--quota-backend-bytes is read as " + config.storage().quotaBytes()
                    + " bytes, and a larger store raises the alarm NOSPACE; write a unit, such as 8GiB");
        }
        if (config.limits().maxRequestBytes() < MIN_USUAL_REQUEST_BYTES) {
            warnings.add("--max-request-bytes is read as " + config.limits().maxRequestBytes()
                    + " bytes, and larger writes are refused; write a unit, such as 10MiB");
        }
        ofRetention(config).ifPresent(warnings::add);
        return warnings;
    }

    static Optional<String> ofRetention(NodeConfig config) {
        String text = config.flags().getOrDefault("auto-compaction-retention", "0");
        NodeConfig.Compaction read = config.compaction();
        String reading = "--auto-compaction-retention=" + text + " is read as ";
        boolean hasUnit = text.chars().anyMatch(Character::isLetter);
        long revisions = read.retentionRevisions();
        Duration period = read.retentionPeriod();
        if (revisions > 0 && (hasUnit || revisions < MIN_USUAL_REVISIONS)) {
            return Optional.of(reading + revisions + " revisions, not as a time; for a time, set --auto-compaction-mode=periodic");
        }
        if (!hasUnit && period.toHours() >= MIN_UNUSUAL_HOURS) {
            return Optional.of(reading + period.toHours() + " hours, so the store may fill up; write a unit, or set --auto-compaction-mode=revision");
        }
        return period.isPositive() && period.compareTo(MIN_USUAL_PERIOD) < 0
                ? Optional.of(reading + period.toMillis() + " milliseconds, and older revisions are compacted") : Optional.empty();
    }
}
