package io.tenon.chaos.comparison;

/** Values that only a running cluster knows. Thread-safe. */
public interface ClusterValues {

    /** The newest revision in any member's answer. */
    long revision();

    /** The revision of the last compaction, or 0. */
    long compacted();

    /** The id of a running member; numbers wrap around. */
    long member(int number);

    /** True if the running members keep their quorum with one more voter that never starts. */
    boolean bearsAnotherVoter();

    /** True if all members answer alike to one more learner: see {@link KnownDifference#UPDATED_LEARNER}. */
    boolean agreesOnLearners();

    /** True if no member has {@link KnownDifference#UNCHECKED_PARTS_OF_TRANSACTION}. */
    boolean checksWholeTransactions();

    /** The id of a member that was added and never starts, or an unused id. */
    long stranger(int number);

    /** A URL without a server, whose port is reserved. */
    String emptyUrl(int number);

    /** The present URL of a running member. */
    String ownUrl(int number);
}
