package io.tenon.api.consensus;

/**
 * State that a member must never lose.
 *
 * @param vote the candidate voted for in this term, 0 for none
 */
public record HardState(long term, long vote, long commit) {
    public static final HardState EMPTY = new HardState(0, 0, 0);

    /** Written out here and in {@link ConsensusStatus}, because the JVM would have to make the code of these methods at each start. */
    @Override
    public boolean equals(Object other) {
        return other instanceof HardState state && term == state.term && vote == state.vote && commit == state.commit;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(31 * (31 * term + vote) + commit);
    }

    /** True if the change from {@code before} to this must be synced before any message that depends on it is sent. */
    public boolean mustSyncAfter(HardState before) {
        return term != before.term || vote != before.vote;
    }
}
