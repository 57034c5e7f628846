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
    HEAVY_CLIENT
}
