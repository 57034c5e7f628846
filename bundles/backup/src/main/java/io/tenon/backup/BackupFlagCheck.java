package io.tenon.backup;

import io.tenon.api.backup.BackupUrl;
import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.text.Durations;
import io.tenon.spi.node.FlagCheck;
import java.time.Duration;
import java.util.List;

/** Refuses flags that this bundle could not use, before the node starts. */
public final class BackupFlagCheck implements FlagCheck {
    private static final long MIN_BUFFER_BYTES = 1 << 20;

    @Override
    public void check(NodeConfig config) {
        String url = config.text("tenon-backup-url");
        if (!url.isEmpty()) {
            // A URL without its colon would be a folder on the member's own disk.
            if (!url.contains("://") && !url.strip().matches("(?s)\\.{0,2}/.*")) {
                throw BadFlagException.refused("--tenon-backup-url must be a URL such as s3://bucket/prod, or a path that begins with / or ./");
            }
            try {
                BackupUrl.parse(url);
            } catch (IllegalArgumentException unusable) {
                throw BadFlagException.refused("--tenon-backup-url: " + unusable.getMessage());
            }
        }
        for (String flag : List.of("tenon-snapshot-every", "tenon-backup-keep", "tenon-backup-base-every", "tenon-backup-verify-every")) {
            if (!isInterval(config.text(flag))) {
                throw BadFlagException.refused("--" + flag + " must be 0s or at least 1s, with a unit, such as 7d or 12h (set to " + config.text(flag) + ")");
            }
        }
        long bufferBytes = config.number("tenon-backup-buffer-bytes");
        if (bufferBytes != 0 && bufferBytes < MIN_BUFFER_BYTES) {
            throw BadFlagException.refused("--tenon-backup-buffer-bytes must be 0 or at least " + MIN_BUFFER_BYTES + " (set to " + bufferBytes + ")");
        }
    }

    /** A number without a unit in a configuration file means nanoseconds, and such snapshots would displace all older ones at once. */
    private static boolean isInterval(String text) {
        return Durations.parse(text).filter(interval -> interval.isZero() || interval.compareTo(Duration.ofSeconds(1)) >= 0).isPresent();
    }
}
