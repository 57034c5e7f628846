package io.tenon.mvcc;

import com.google.protobuf.ByteString;
import io.tenon.mvcc.index.KeyVersion;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.Compare.CompareTarget;

/** One side of a compare: a number, or a value. The other part is 0 or empty. With an unknown target both are, so the sides are equal. */
record CompareOperand(long number, ByteString value) implements Comparable<CompareOperand> {
    private static final CompareOperand ZERO = of(0);

    private static CompareOperand of(long number) {
        return new CompareOperand(number, ByteString.EMPTY);
    }

    /** The side that the request gives. */
    static CompareOperand given(Compare compare) {
        return switch (compare.getTarget()) {
            case VERSION -> of(compare.getVersion());
            case CREATE -> of(compare.getCreateRevision());
            case MOD -> of(compare.getModRevision());
            case LEASE -> of(compare.getLease());
            case VALUE -> new CompareOperand(0, compare.getValue());
            case UNRECOGNIZED -> ZERO;
        };
    }

    /** False if the index has the stored side. */
    static boolean isInRow(CompareTarget target) {
        return target == CompareTarget.LEASE || target == CompareTarget.VALUE;
    }

    static CompareOperand ofRow(CompareTarget target, StoredKeyValue row) {
        return target == CompareTarget.LEASE ? of(row.lease()) : new CompareOperand(0, row.valueSlice());
    }

    static CompareOperand ofIndex(CompareTarget target, KeyVersion found) {
        return switch (target) {
            case VERSION -> of(found.version());
            case CREATE -> of(found.created());
            case MOD -> of(found.main());
            case UNRECOGNIZED -> ZERO;
            case LEASE, VALUE -> throw new IllegalArgumentException("the index has no " + target);
        };
    }

    /** A missing key has no value to compare, not even an empty one; its numbers are 0. */
    static boolean absentSatisfies(Compare compare) {
        return compare.getTarget() != CompareTarget.VALUE && ZERO.satisfies(compare);
    }

    /** True if the compare holds with this as its stored side. */
    boolean satisfies(Compare compare) {
        int order = compareTo(given(compare));
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case UNRECOGNIZED -> true;
        };
    }

    @Override
    public int compareTo(CompareOperand other) {
        return value.isEmpty() && other.value.isEmpty() ? Long.compare(number, other.number)
                : ByteString.unsignedLexicographicalComparator().compare(value, other.value);
    }
}
