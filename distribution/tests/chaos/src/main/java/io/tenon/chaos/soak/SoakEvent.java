package io.tenon.chaos.soak;

/** The faults and operations of a run. Each comes once in a turn, in a random order. */
enum SoakEvent {
    KILL,
    PARTITION,
    SLOW_DISK,
    LOST_VOLUME,
    UPDATE,
    SWAP,
    UNDO,
    S3_OUTAGE,
    HEAVY_CLIENT,
    ROLLOUT,
    KEPT_CHOICES,
    TRANSPORT,
    ENCRYPTION,
    LARGE_DELETION;

    /** Whether the members stay healthy, so that every request has to succeed. */
    boolean allowsNoFailure() {
        return switch (this) {
            case UPDATE, SWAP, UNDO, S3_OUTAGE, ROLLOUT, TRANSPORT, ENCRYPTION, LARGE_DELETION -> true;
            case KILL, PARTITION, SLOW_DISK, LOST_VOLUME, HEAVY_CLIENT, KEPT_CHOICES -> false;
        };
    }

    /** How many bundles the maintained member replaces. */
    int updates() {
        return switch (this) {
            case UPDATE -> SoakOperator.BUNDLES.size();
            // One jar stays, and another one comes and goes.
            case ROLLOUT -> 3;
            case TRANSPORT -> 1;
            case KILL, PARTITION, SLOW_DISK, LOST_VOLUME, SWAP, UNDO, S3_OUTAGE, HEAVY_CLIENT, KEPT_CHOICES, ENCRYPTION, LARGE_DELETION -> 0;
        };
    }
}
