package io.tenon.spi.encryption;

import java.io.IOException;

/** A bundle that keeps clients' data in a folder of the data directory registers this service, so that a change of the key includes its files. */
public interface KeyFollower {

    /** The name of that folder in {@code member/tenon}. */
    String folder();

    /**
     * Rewrites or removes each file that has bytes of another key than the {@linkplain io.tenon.api.encryption.Keyring#current current} one. Plain data
     * count as such bytes if there is a key. Durable on return: the former keys may then be lost. Called on a thread that may block, one call at a time, and
     * again after a failure or a restart.
     */
    void rewrite() throws IOException;
}
