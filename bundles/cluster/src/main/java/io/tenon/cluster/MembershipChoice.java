package io.tenon.cluster;

import io.tenon.api.config.FlagValues;
import io.tenon.api.config.GoDuration;
import io.tenon.api.config.NodeConfig;
import java.time.Duration;
import java.util.Map;

/**
 * Flags for membership changes.
 *
 * @param strictCheck {@code --strict-reconfig-check}
 * @param maxLearners {@code --max-learners}
 * @param downgradeCheck {@code --downgrade-check-time}: how often the leader checks whether all members have the version that the cluster is
 *                       downgraded to
 */
public record MembershipChoice(boolean strictCheck, long maxLearners, Duration downgradeCheck) {
    private static final Duration SHORTEST_CHECK = Duration.ofMillis(100);

    /** @param flags checked ones, as in {@link NodeConfig#flags()} */
    public static MembershipChoice of(Map<String, String> flags) {
        FlagValues values = FlagValues.checked(flags);
        return new MembershipChoice(values.bool("strict-reconfig-check"), values.number("max-learners"), downgradeCheck(flags));
    }

    private static Duration downgradeCheck(Map<String, String> flags) {
        Duration given = GoDuration.ofChecked(flags.getOrDefault("downgrade-check-time", "5s"));
        return given.compareTo(SHORTEST_CHECK) < 0 ? SHORTEST_CHECK : given;
    }
}
