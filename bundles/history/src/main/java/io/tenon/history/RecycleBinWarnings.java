package io.tenon.history;

import io.tenon.api.config.NodeConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Finds flags with which the recycle bin keeps far less than the operator is likely to mean. */
final class RecycleBinWarnings {
    private static final Duration MIN_USUAL_AGE = Duration.ofHours(1);
    private static final long MIN_USUAL_BYTES = 1 << 20;

    private RecycleBinWarnings() {
    }

    /** One line of the log for each such flag. */
    static List<String> of(NodeConfig config) {
        List<String> warnings = new ArrayList<>();
        Duration age = config.duration("tenon-recycle-bin-age");
        if (age.isPositive() && age.compareTo(MIN_USUAL_AGE) < 0) {
            warnings.add("--tenon-recycle-bin-age=" + config.text("tenon-recycle-bin-age") + " is read as " + age.toSeconds()
                    + " seconds, and older values are removed; m means minutes, so write months in days, such as 90d");
        }
        long bytes = config.number("tenon-recycle-bin-bytes");
        if (bytes > 0 && bytes < MIN_USUAL_BYTES) {
            warnings.add("--tenon-recycle-bin-bytes is read as " + bytes + " bytes, so few deleted values are kept; write a unit, such as 500MiB");
        }
        return warnings;
    }
}
