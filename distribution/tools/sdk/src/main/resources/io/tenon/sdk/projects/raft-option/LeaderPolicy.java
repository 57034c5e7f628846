package __package__;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Decides who should lead. It has no clock and no I/O, so it is easy to test. Used by one thread. */
final class LeaderPolicy {
    /** Writes wait during a transfer, so a failed one is not repeated at once. */
    static final Duration PAUSE = Duration.ofMinutes(1);

    private OptionalLong lastTransferNanos = OptionalLong.empty();

    /** @param isReady whether it has a stable connection to the leader, and keeps up with the log */
    record Voter(long id, String name, boolean isReady) {
    }

    /** The first preferred voter that is ready, unless the leader is a preferred one itself. */
    Optional<Voter> chooseSuccessor(long leader, List<Voter> voters, List<String> preferred, long nowNanos) {
        if (voters.stream().anyMatch(voter -> voter.id() == leader && preferred.contains(voter.name()))
                || lastTransferNanos.isPresent() && nowNanos - lastTransferNanos.getAsLong() < PAUSE.toNanos()) {
            return Optional.empty();
        }
        Optional<Voter> successor = voters.stream().filter(voter -> voter.isReady() && preferred.contains(voter.name()))
                .min(Comparator.comparingInt(voter -> preferred.indexOf(voter.name())));
        successor.ifPresent(_ -> lastTransferNanos = OptionalLong.of(nowNanos));
        return successor;
    }
}
