package io.tenon.fairness.limit;

import io.tenon.wire.mvccpb.KeyValue;

/** Keys, and the bytes of those keys and their values; also a change of both. */
record Usage(long keys, long bytes) {
    static final Usage ZERO = new Usage(0, 0);

    static Usage of(KeyValue stored) {
        return new Usage(1, (long) stored.getKey().size() + stored.getValue().size());
    }

    Usage plus(Usage other) {
        return new Usage(keys + other.keys, bytes + other.bytes);
    }

    Usage minus(Usage other) {
        return new Usage(keys - other.keys, bytes - other.bytes);
    }

    Usage max(Usage other) {
        return new Usage(Math.max(keys, other.keys), Math.max(bytes, other.bytes));
    }

    /** A usage may be beyond a quota, which was lowered for example. Only the amounts that grow are compared. */
    boolean canGrow(Usage growth, Limit quota) {
        return (growth.keys == 0 || keys + growth.keys <= quota.count()) && (growth.bytes == 0 || bytes + growth.bytes <= quota.bytes());
    }
}
