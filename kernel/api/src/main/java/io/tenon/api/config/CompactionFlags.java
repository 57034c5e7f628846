package io.tenon.api.config;

import io.tenon.api.config.FlagKind.Malformed;
import io.tenon.api.config.NodeConfig.Compaction;
import java.time.Duration;

/** {@code --auto-compaction-*}: one retention whose unit depends on the mode. */
final class CompactionFlags {
    private static final int DEFAULT_BATCH_LIMIT = 1_000;

    private CompactionFlags() {
    }

    static Compaction parse(FlagValues values) {
        boolean periodic = switch (values.text("auto-compaction-mode")) {
            case "periodic" -> true;
            case "revision" -> false;
            case "" -> throw BadFlagException.refused("undefined auto-compaction-mode");
            default -> throw BadFlagException.refused("unknown auto-compaction-mode \"" + values.text("auto-compaction-mode") + "\"");
        };
        String retention = values.text("auto-compaction-retention");
        boolean isCount = retention.matches("\\+?[0-9]{1,15}");
        Duration period = periodic ? duration(isCount ? retention + "h" : retention) : Duration.ZERO;
        // In the mode revision, a duration means its nanoseconds, as in etcd.
        long revisions = periodic ? 0 : isCount ? Long.parseLong(retention) : duration(retention).toNanos();
        int batchLimit = values.count("compaction-batch-limit");
        return new Compaction(period, revisions, batchLimit <= 0 ? DEFAULT_BATCH_LIMIT : batchLimit, values.duration("compaction-sleep-interval"));
    }

    private static Duration duration(String retention) {
        try {
            Duration duration = GoDuration.parse(retention);
            if (duration.isNegative()) {
                throw BadFlagException.refused("--auto-compaction-retention must not be negative (set to " + retention + ")");
            }
            return duration;
        } catch (Malformed e) {
            throw BadFlagException.refused("error parsing CompactionRetention: time: invalid duration \"" + retention + "\"");
        }
    }
}
