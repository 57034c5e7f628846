package io.tenon.runtime.member.storage;

/**
 * What the engine's loop is doing. Two equal values that are not idle mean that it has finished nothing in between.
 *
 * @param finished steps that have done work
 */
public record EngineWork(Kind kind, long finished) {
    static final EngineWork NONE = new EngineWork(Kind.IDLE, 0);

    /** The kinds of work, by how long they may take. */
    public enum Kind {
        IDLE,
        /** A commit, a flush, or the reclaiming of some space. */
        WRITE,
        /** A defragmentation or the end of a swap, whose time grows with the store. */
        REWRITE
    }
}
