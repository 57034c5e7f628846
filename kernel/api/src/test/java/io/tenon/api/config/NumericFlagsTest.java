package io.tenon.api.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The meanings of zero, negative and tiny values. {@code NumericFlagsIT} compares their effects with etcd's. */
class NumericFlagsTest {

    @Test
    void zeroMeansTheDefaultOfTheVersion() {
        NodeConfig config = Flags.parse(Map.of("snapshot-count", "0", "experimental-snapshot-catchup-entries", "0"));
        assertEquals(100_000, config.storage().snapshotCount());
        assertEquals(5_000, config.storage().snapshotCatchUpEntries());
        assertEquals(10_000, Flags.parse(Map.of("snapshot-count", "0", "tenon-compat", "3.6")).storage().snapshotCount());
    }

    @Test
    void progressIntervalThatIsNotPositiveIsTheDefault() {
        for (String interval : List.of("0", "-1s")) {
            assertEquals(Duration.ofMinutes(10), Flags.parse(Map.of("watch-progress-notify-interval", interval)).watches().progressNotifyInterval());
        }
    }

    @Test
    void negativeDurationCountsAsZero() {
        assertEquals(Duration.ZERO, Flags.parse(Map.of("grpc-keepalive-interval", "-1s")).limits().keepaliveInterval());
        assertEquals(Duration.ZERO, CorruptionChecks.of(Flags.parse(Map.of("corrupt-check-time", "-1s")).flags()).period());
    }

    @Test
    void negativeIntervalOfSnapshotsIsRefused() {
        assertThrows(BadFlagException.class, () -> Flags.parse(Map.of("tenon-snapshot-every", "-1h")));
    }

    @Test
    void tinyPeriodOfComparisonsIsRaised() {
        assertEquals(Duration.ofMillis(100), CorruptionChecks.of(Flags.parse(Map.of("corrupt-check-time", "1ns")).flags()).period());
    }
}
