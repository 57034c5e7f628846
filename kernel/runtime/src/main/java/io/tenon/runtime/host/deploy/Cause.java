package io.tenon.runtime.host.deploy;

/** Why a change of a bundle has its outcome, or why a self-check does not pass. Decisions read this, and only operators read the texts. */
public sealed interface Cause {

    /** The causes without details. */
    enum Kind implements Cause {
        /** No decision depends on the cause. */
        OTHER,
        /** The jar is loaded, and has not been started. */
        ONLY_LOADED,
        /** No other member took leadership over, so the same change may succeed later. */
        STILL_LEADS,
        /** The running node cannot make the change, but its next start can. */
        PINNED,
        /** A failed version has left the node in a state that only a restart repairs. */
        FORCES_RESTART,
        /** The only complaint that may outlast the self-check, because an election takes its time. */
        NO_LEADER,
        /** A service or a component cannot be created, which is no effect of a slow machine. */
        NOT_CREATED
    }

    /** A component waits for a service with this interface, which another bundle may bring. */
    record MissingService(String type) implements Cause {
    }
}
