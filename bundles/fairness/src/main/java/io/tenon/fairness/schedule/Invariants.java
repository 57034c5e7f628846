package io.tenon.fairness.schedule;

import java.util.Locale;

/** Reports a violated invariant of a flow, a lane or the scheduler. */
final class Invariants {

    private Invariants() {
    }

    /** @param violation a format for the two numbers */
    static void check(boolean invariant, String violation, long first, long second) {
        if (!invariant) {
            throw new IllegalStateException(String.format(Locale.ROOT, violation, first, second));
        }
    }
}
