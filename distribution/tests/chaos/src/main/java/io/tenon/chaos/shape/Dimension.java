package io.tenon.chaos.shape;

/** A size of a load that its clients choose. The work of a load is at most linear in each of them, while the others stay the same. */
enum Dimension {
    /** The requests that write. */
    REQUESTS(1, 8_000),
    /** The puts of one request. With more than one, the request is a transaction. */
    OPERATIONS(1, 60_000),
    /** The levels of a transaction, or of the directories of v2. */
    DEPTH(1, 80),
    KEY_BYTES(24, 200_000),
    VALUE_BYTES(1, 1_400_000),
    /** The keys are spread evenly over this many leases. */
    LEASES(0, 10_000),
    /** The permissions of the clients' role. Without any, authentication is off. */
    PERMISSIONS(0, 1_500),
    /** The clients that write at once. */
    WRITERS(1, 1_000),
    WATCHERS(0, 100_000),
    /** The clients that make the load's {@link LoadShape.Read} at once, and read its answer. */
    READERS(0, 500),
    /** The clients that make the same call, and never read its answer. */
    UNREAD_ANSWERS(0, 500);

    final int min;
    final int max;

    Dimension(int min, int max) {
        this.min = min;
        this.max = max;
    }
}
