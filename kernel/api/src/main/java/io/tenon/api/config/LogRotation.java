package io.tenon.api.config;

import io.tenon.api.cluster.JsonFields;
import java.time.Duration;

/**
 * {@code --log-rotation-config-json}: the size of a log file, and how many old files are kept.
 *
 * @param maxBytes   of one file
 * @param maxAge     of a file that is kept; zero for any
 * @param maxBackups files that are kept; zero for any number
 * @param localTime  their names have the machine's time, not UTC
 * @param compress   they are compressed with gzip
 */
public record LogRotation(long maxBytes, Duration maxAge, long maxBackups, boolean localTime, boolean compress) {
    static final String DEFAULT = "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false, \"compress\": false}";

    private static final long DEFAULT_MEGABYTES = 100;
    private static final long MOST_MEGABYTES = 1 << 20;
    private static final long MOST_DAYS = 36_500;

    static LogRotation parse(String json) {
        try {
            JsonFields fields = JsonFields.parse(json);
            long megabytes = fields.unsigned("maxsize");
            return new LogRotation(Math.min(megabytes == 0 ? DEFAULT_MEGABYTES : megabytes, MOST_MEGABYTES) << 20,
                    Duration.ofDays(Math.min(fields.unsigned("maxage"), MOST_DAYS)), fields.unsigned("maxbackups"), fields.flag("localtime"),
                    fields.flag("compress"));
        } catch (IllegalArgumentException e) {
            throw BadFlagException.refused("improperly formatted log rotation config: " + e.getMessage());
        }
    }
}
