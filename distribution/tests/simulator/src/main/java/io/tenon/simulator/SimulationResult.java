package io.tenon.simulator;

import io.tenon.simulator.check.Violation;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The outcome of one run.
 *
 * @param traceHash the same for every run of a seed
 */
public record SimulationResult(long seed, SeedRunner.Variant variant, long traceHash, Effort effort, Work work, Optional<Violation> violation) {

    /**
     * The effort of a run.
     *
     * @param events       that happened
     * @param virtualNanos simulated
     * @param nanos        of real time
     */
    public record Effort(long events, long virtualNanos, long nanos) {
    }

    /**
     * The work of the cluster in a run.
     *
     * @param committed entries
     * @param answers   operations of clients that were answered
     * @param counts    how often each event happened, by its name
     */
    public record Work(long committed, long answers, long revision, Map<String, Long> counts) {
    }

    /** One line, and a violation in two more. */
    String text() {
        String ran = String.format(Locale.ROOT, "seed %d  hash %016x  events %d  virtual %.1f s  committed %d  answered %d", seed, traceHash,
                effort.events(), effort.virtualNanos() / 1e9, work.committed(), work.answers());
        return ran + complaint().map(found -> "\n" + found).orElse("  ok");
    }

    /** The violation, and the command that runs the seed again. */
    Optional<String> complaint() {
        return violation.map(found -> "VIOLATION of " + found.invariant() + ": " + found.getMessage() + "\n  run it again: " + replay());
    }

    String replay() {
        return "distribution/tests/simulator/simulate --seed " + seed + variant.options() + " --trace";
    }
}
