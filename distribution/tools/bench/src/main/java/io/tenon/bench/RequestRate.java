package io.tenon.bench;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Option;

/** The options of an ordinary load, and the planned time and the kind of each of its requests. Requests are numbered from 0. */
final class RequestRate {
    @Option(names = "--puts", defaultValue = "100", description = "puts per second over all members (default: ${DEFAULT-VALUE})")
    private int puts;

    @Option(names = "--reads", defaultValue = "200", description = "linearizable reads per second over all members (default: ${DEFAULT-VALUE})")
    private int reads;

    void validate() {
        if (puts < 0 || reads < 0 || perSecond() <= 0) {
            throw new IllegalArgumentException("--puts and --reads must not be negative, and their sum must be positive");
        }
    }

    int perSecond() {
        return puts + reads;
    }

    boolean isPut(long number) {
        return number * puts / perSecond() != (number + 1) * puts / perSecond();
    }

    /** Waits until this request is due, and returns its planned time. */
    long awaitTurn(long fromNanos, long number) {
        long plannedNanos = fromNanos + number * TimeUnit.SECONDS.toNanos(1) / perSecond();
        for (long left = plannedNanos - System.nanoTime(); left > 0; left = plannedNanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        return plannedNanos;
    }
}
