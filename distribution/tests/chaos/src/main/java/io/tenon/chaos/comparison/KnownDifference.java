package io.tenon.chaos.comparison;

/** Failures of etcd, and differences between its patch releases. The newest one is the reference. */
public enum KnownDifference {
    /** A process crashes when it sorts by an unknown target. */
    UNKNOWN_SORT_TARGET(Treatment.TENON_REFUSES),
    /** Every process crashes that applies an alarm with an unknown action. */
    UNKNOWN_ALARM_ACTION(Treatment.TENON_REFUSES),
    /** Every process crashes that applies an alarm of an unknown type. */
    UNKNOWN_ALARM_TYPE(Treatment.TENON_REFUSES),
    /**
     * A transaction that deletes all keys from one on, and puts one of them again: etcd does not refuse it as a duplicate key. Every process crashes if
     * the put keeps the deleted value.
     */
    PUT_BESIDE_DELETION_FROM_KEY(Treatment.TENON_REFUSES),
    /**
     * A transaction that writes, and reads at a compacted or future revision: the member that got the request applies nothing of it, and the others
     * all but the reads, unless such a range is in a nested transaction. Fixed in 3.7.
     */
    UNREADABLE_RANGE_BESIDE_WRITES(Treatment.TENON_ALONE_IS_ASKED),
    /**
     * Before 3.5.31 a learner is listed as a voter once its URLs were updated, and is not counted against the limit of learners. It still is a
     * learner.
     */
    UPDATED_LEARNER(Treatment.ALLOWED),
    /** Before 3.5.33 a put in a nested transaction is applied although there is no space. */
    NESTED_PUT_WITHOUT_SPACE(Treatment.AVOIDED),
    /** A nested transaction deletes a key that an earlier nested transaction puts: etcd applies both, and Tenon refuses it as a duplicate key. */
    DELETION_AFTER_NESTED_PUT(Treatment.AVOIDED),
    /** A range with a limit and a sort target other than the key, but no sort order: etcd sorts only the first keys, and Tenon all of them. */
    LIMIT_WITHOUT_SORT_ORDER(Treatment.AVOIDED),
    /**
     * etcd applies a transaction without the permission for a nested one before 3.5.28, and without those for the previous value and the lease of a put
     * before 3.5.30. Scripts avoid this only if a member is that old.
     */
    UNCHECKED_PARTS_OF_TRANSACTION(Treatment.AVOIDED),
    /** A transaction that writes, and has a range that its user may not read: the member that got the request refuses it, and the others apply it. */
    DENIED_RANGE_BESIDE_WRITES(Treatment.AVOIDED),
    /** While an alarm is raised, members apply requests without checking permissions, except those that have started since. */
    ALARM_SINCE_START(Treatment.AVOIDED),
    /** From 3.6 on, a downgrade crashes every process whose log has a permission of an unknown type after its last snapshot. */
    DOWNGRADE_AFTER_UNKNOWN_PERMISSION(Treatment.AVOIDED);

    private final Treatment treatment;

    /** How the comparison handles it. */
    public enum Treatment {
        /** Only members of Tenon get the request, with any outcome. */
        TENON_ALONE_IS_ASKED,
        /** Only members of Tenon get the request, and have to refuse it. */
        TENON_REFUSES,
        /** The comparison converts the answers of these members of etcd to those of the newest. */
        ALLOWED,
        /** Scripts avoid it. */
        AVOIDED
    }

    KnownDifference(Treatment treatment) {
        this.treatment = treatment;
    }

    /** True if there are requests that no member of etcd may get. */
    boolean harms() {
        return treatment == Treatment.TENON_REFUSES || treatment == Treatment.TENON_ALONE_IS_ASKED;
    }

    public Treatment treatment() {
        return treatment;
    }
}
