package io.tenon.backup;

import io.tenon.api.backup.BackupUrl;
import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.text.Durations;
import io.tenon.spi.node.FlagCheck;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Refuses flags that this bundle could not use, before the node starts and before they change. */
public final class BackupFlagCheck implements FlagCheck {
    private static final long MIN_BUFFER_BYTES = 1 << 20;
    private static final Duration MIN_DELAY = Duration.ofSeconds(1);
    private static final Duration MAX_DELAY = Duration.ofHours(1);
    /** A cluster that still uses a timeline shows that once an hour. */
    private static final Duration MIN_NOTICE = Duration.ofDays(1);

    @Override
    public void check(NodeConfig config) {
        requireKeyBesideEncryption(config);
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
        for (String flag : List.of("tenon-snapshot-every", "tenon-backup-keep", "tenon-backup-base-every", "tenon-backup-verify-every",
                "tenon-backup-keep-daily", "tenon-backup-keep-weekly", "tenon-backup-keep-monthly")) {
            if (!isInterval(config.text(flag))) {
                throw BadFlagException.refused("--" + flag + " must be 0s or at least 1s, with a unit, such as 7d or 12h (set to " + config.text(flag) + ")");
            }
        }
        if (Durations.parse(config.text("tenon-backup-delay")).filter(delay -> delay.compareTo(MIN_DELAY) >= 0 && delay.compareTo(MAX_DELAY) <= 0).isEmpty()) {
            throw BadFlagException.refused("--tenon-backup-delay must be from 1s to 1h (set to " + config.text("tenon-backup-delay") + ")");
        }
        if (Durations.parse(config.text("tenon-backup-keep-timelines")).filter(time -> time.isZero() || time.compareTo(MIN_NOTICE) >= 0).isEmpty()) {
            throw BadFlagException.refused("--tenon-backup-keep-timelines must be 0s or at least 1d (set to " + config.text("tenon-backup-keep-timelines") + ")");
        }
        long bufferBytes = config.number("tenon-backup-buffer-bytes");
        if (bufferBytes != 0 && bufferBytes < MIN_BUFFER_BYTES) {
            throw BadFlagException.refused("--tenon-backup-buffer-bytes must be 0 or at least " + MIN_BUFFER_BYTES + " (set to " + bufferBytes + ")");
        }
    }

    /** A start goes on without a usable key, and reports it. A rollout has to know beforehand, because it cannot take an encrypted timeline back. */
    @Override
    public void checkChange(NodeConfig config) {
        check(config);
        try {
            KeyFile.of(config).key();
        } catch (IOException unusable) {
            throw BadFlagException.refused("--" + KeyFile.FLAG + ": " + unusable.getMessage());
        }
    }

    private static void requireKeyBesideEncryption(NodeConfig config) {
        if (config.flags().getOrDefault(KeyFile.ENCRYPTION_FLAG, "").isBlank() || !config.text(KeyFile.FLAG).isEmpty()) {
            return;
        }
        for (String flag : List.of("tenon-backup-url", "tenon-snapshot-every")) {
            if (DeclaredFlags.isSet(config, flag)) {
                throw BadFlagException.refused("--" + flag + " would save the data without encryption, although --" + KeyFile.ENCRYPTION_FLAG
                        + " is set. Also set --" + KeyFile.FLAG + ", in the same command, to a file with a key of its own: openssl rand -hex 32");
            }
        }
    }

    /** A number without a unit in a configuration file means nanoseconds, and such snapshots would displace all older ones at once. */
    private static boolean isInterval(String text) {
        return Durations.parse(text).filter(interval -> interval.isZero() || interval.compareTo(Duration.ofSeconds(1)) >= 0).isPresent();
    }
}
