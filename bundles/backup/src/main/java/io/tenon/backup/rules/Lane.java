package io.tenon.backup.rules;

/** One action runs at a time in each lane, so that a long base does not delay the changes. */
public enum Lane {
    /** The choice of the timeline, and the uploads of changes. */
    CHANGES,
    /** Listings, bases, verifications and removals. */
    UPKEEP
}
