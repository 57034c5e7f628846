package io.tenon.api.config;

import java.time.Duration;
import java.util.Map;

/**
 * Which corruption checks compare the members.
 *
 * @param initial          this member is compared with the others before it serves
 * @param period           of the leader's comparison of all members at one revision; zero for never
 * @param compactionPeriod of the leader's comparison of the hashes that compactions left; zero for never
 */
public record CorruptionChecks(boolean initial, Duration period, Duration compactionPeriod) {
    private static final String PERIOD = "corrupt-check-time";
    private static final String COMPACTION_PERIOD = "compact-hash-check-time";
    private static final Duration MIN_PERIOD = Duration.ofMillis(100);

    /** Reads {@link NodeConfig#flags()}; the choices are feature gates, too. */
    public static CorruptionChecks of(Map<String, String> flags) {
        Duration compactionPeriod = FeatureGates.isOn(FeatureGates.COMPACT_HASH_CHECK, flags) ? duration(flags, COMPACTION_PERIOD) : Duration.ZERO;
        return new CorruptionChecks(FeatureGates.isOn(FeatureGates.INITIAL_CORRUPT_CHECK, flags), duration(flags, PERIOD), compactionPeriod);
    }

    /** @throws BadFlagException in etcd's words; also when the check is off */
    static void check(FlagValues values) {
        if (!values.duration(COMPACTION_PERIOD).isPositive()) {
            throw BadFlagException.refused("--" + FlagTable.EXPERIMENTAL + COMPACTION_PERIOD + " must be >0 (set to "
                    + (values.signedDuration(COMPACTION_PERIOD).isZero() ? "0s" : values.text(COMPACTION_PERIOD)) + ")");
        }
    }

    /** Raises a period of comparisons to 100 ms, so that a member does not compare in a busy loop. Returns zero, which means never, if it is not positive. */
    public static Duration atLeastMinPeriod(Duration period) {
        if (!period.isPositive()) {
            return Duration.ZERO;
        }
        return period.compareTo(MIN_PERIOD) < 0 ? MIN_PERIOD : period;
    }

    private static Duration duration(Map<String, String> flags, String name) {
        String text = flags.getOrDefault(name, flags.getOrDefault(FlagTable.EXPERIMENTAL + name, "0s"));
        return atLeastMinPeriod(GoDuration.ofChecked(text));
    }
}
