package io.tenon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.config.Flags;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MembershipChoiceTest {

    @Test
    void flagsThatAreNotGivenHaveTheirDefaults() {
        assertEquals(new MembershipChoice(false, 1, Duration.ofSeconds(5)), MembershipChoice.of(Flags.parse(Map.of("strict-reconfig-check", "F")).flags()));
    }

    @Test
    void flagsAreReadUnderTheirOldAndNewNames() {
        for (String prefix : List.of("", "experimental-")) {
            var flags = Flags.parse(Map.of("max-learners", "3", prefix + "downgrade-check-time", "1m")).flags();
            assertEquals(new MembershipChoice(true, 3, Duration.ofMinutes(1)), MembershipChoice.of(flags), prefix);
        }
    }
}
