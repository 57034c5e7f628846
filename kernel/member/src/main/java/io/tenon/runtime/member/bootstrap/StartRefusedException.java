package io.tenon.runtime.member.bootstrap;

import io.tenon.spi.state.NewerClusterException;

/** The node does not start with this data; the message says what is wrong and what the operator can do. */
public sealed class StartRefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    /** The file {@code member/snap/db} is not the member's own, so the log has no entries for it. */
    public static final class CopiedDatabase extends StartRefusedException {
        private static final long serialVersionUID = 1L;

        public CopiedDatabase(String message) {
            super(message);
        }
    }

    public StartRefusedException(String message) {
        super(message);
    }

    /** The cluster has a newer version than this node. */
    StartRefusedException(String message, NewerClusterException newer) {
        super(message, newer);
    }
}
