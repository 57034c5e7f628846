package __package__;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeaderPolicyTest {
    private static final List<LeaderPolicy.Voter> VOTERS = List.of(new LeaderPolicy.Voter(1, "leader", true), new LeaderPolicy.Voter(2, "ready", true),
            new LeaderPolicy.Voter(3, "slow", false));

    private final LeaderPolicy policy = new LeaderPolicy();

    private Optional<String> successor(long nowNanos, String... preferred) {
        return policy.chooseSuccessor(1, VOTERS, List.of(preferred), nowNanos).map(LeaderPolicy.Voter::name);
    }

    @Test
    void preferredLeaderStays() {
        assertEquals(Optional.empty(), successor(0, "ready", "leader"));
    }

    @Test
    void onlyAReadyVoterTakesOver() {
        assertEquals(Optional.empty(), successor(0, "slow", "unknown"));
        assertEquals(Optional.of("ready"), successor(0, "slow", "ready"));
    }

    @Test
    void transferIsRepeatedAfterAPause() {
        assertEquals(Optional.of("ready"), successor(0, "ready"));
        assertEquals(Optional.empty(), successor(1, "ready"));
        assertEquals(Optional.of("ready"), successor(LeaderPolicy.PAUSE.toNanos(), "ready"));
    }
}
