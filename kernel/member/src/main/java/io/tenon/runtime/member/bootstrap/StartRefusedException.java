package io.tenon.runtime.member.bootstrap;

import io.tenon.spi.state.NewerClusterException;

/** The node does not start with this data; the message says what is wrong and what the operator can do. */
public final class StartRefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    public StartRefusedException(String message) {
        super(message);
    }

    /** The cluster has a newer version than this node. */
    StartRefusedException(String message, NewerClusterException newer) {
        super(message, newer);
    }
}
