package io.tenon.api.config;

import io.tenon.api.backup.BackupUrl;
import java.time.Duration;
import java.util.List;

/** Refuses flags of the continuous backup that its bundle could not use, before the node starts. */
final class BackupFlagCheck {
    private static final long MIN_BUFFER_BYTES = 1 << 20;

    private BackupFlagCheck() {
    }

    static void check(FlagValues values) {
        String url = values.text("tenon-backup-url");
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
        for (String flag : List.of("tenon-backup-keep", "tenon-backup-base-every", "tenon-backup-verify-every")) {
            if (!isInterval(values.text(flag))) {
                throw BadFlagException.refused("--" + flag + " must be 0s or at least 1s, with a unit, such as 7d or 12h (set to " + values.text(flag) + ")");
            }
        }
        long bufferBytes = values.number("tenon-backup-buffer-bytes");
        if (bufferBytes != 0 && bufferBytes < MIN_BUFFER_BYTES) {
            throw BadFlagException.refused("--tenon-backup-buffer-bytes must be 0 or at least " + MIN_BUFFER_BYTES + " (set to " + bufferBytes + ")");
        }
    }

    private static boolean isInterval(String text) {
        try {
            Duration interval = Flags.durationWithDays(text);
            return interval.isZero() || interval.compareTo(Duration.ofSeconds(1)) >= 0;
        } catch (BadFlagException noDuration) {
            return false;
        }
    }
}
