package io.tenon.api.status;

import java.util.List;
import java.util.Optional;

/**
 * Reports the problems of a bundle, which registers this service without a slot. Called on any thread, for {@code diag}, each scrape and the trial of a
 * rollout. No method may block: a source that throws, or blocks for 3 s, is itself a problem.
 */
public interface ProblemSource {
    /** The problems of this moment. */
    List<Problem> problems();

    /** The first attempt whose outcome is not known yet, such as "the first upload to the backup". The trial of a rollout waits for it. */
    default Optional<String> pending() {
        return Optional.empty();
    }
}
