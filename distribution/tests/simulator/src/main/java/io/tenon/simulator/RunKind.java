package io.tenon.simulator;

/** The events of a run. The last digit of the seed selects them, so that every range of seeds has all kinds. */
enum RunKind {
    /** Digits 0 to 6: all faults of {@link FaultInjector}. Requests may fail. */
    FAULTS,
    /** Digits 7 and 8: the steps of {@link Maintenance}, without crashes. Every request has to succeed. */
    MAINTENANCE,
    /** Digit 9: also crashes. Every request to a surviving member has to succeed, if a leader is elected in time. */
    MAINTENANCE_AND_CRASHES;

    static RunKind of(long seed) {
        return switch (Math.floorMod(seed, 10)) {
            case 7, 8 -> MAINTENANCE;
            case 9 -> MAINTENANCE_AND_CRASHES;
            default -> FAULTS;
        };
    }
}
