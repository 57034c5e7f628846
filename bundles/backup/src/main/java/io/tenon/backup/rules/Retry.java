package io.tenon.backup.rules;

import java.time.Duration;
import java.util.Optional;

/** The last failure of a task, and the growing pause after it. */
final class Retry {
    private static final Duration MIN_PAUSE = Duration.ofMillis(500);

    private Optional<Failure> last = Optional.empty();

    private record Failure(Outcome.Failed outcome, Moment time, Duration pause) {
    }

    void onFailure(Outcome.Failed outcome, Moment now, Duration maxPause) {
        Duration pause = last.map(before -> before.pause.multipliedBy(2)).orElse(MIN_PAUSE);
        last = Optional.of(new Failure(outcome, now, pause.compareTo(maxPause) < 0 ? pause : maxPause));
    }

    void onSuccess() {
        last = Optional.empty();
    }

    /** The cause of the failure is probably gone. It is reported until the next attempt has succeeded. */
    void endPause() {
        last = last.map(before -> new Failure(before.outcome, before.time.minus(MIN_PAUSE), MIN_PAUSE));
    }

    boolean isPausing(Moment now) {
        return last.filter(failure -> !now.hasPassed(failure.pause, failure.time)).isPresent();
    }

    Optional<String> problem() {
        return last.map(failure -> failure.outcome.reason());
    }

    /** A full target still lists and deletes. */
    boolean hasFailedOtherThanFull() {
        return last.filter(failure -> failure.outcome.refusedBytes().isEmpty()).isPresent();
    }
}
