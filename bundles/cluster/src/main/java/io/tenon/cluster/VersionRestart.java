package io.tenon.cluster;

import io.tenon.api.config.Compat;
import java.util.Optional;

/** Restarts this member's process with another version of etcd. Thread-safe; never blocks. */
public interface VersionRestart {
    /** For a member that no launcher has started. */
    VersionRestart IMPOSSIBLE = new VersionRestart() {

        @Override
        public Optional<String> obstacle() {
            return Optional.of("its version is fixed");
        }

        @Override
        public void begin(Compat version) {
            throw new IllegalStateException("the member cannot restart");
        }
    };

    /** Why the member does not restart by itself; empty if it does. */
    Optional<String> obstacle();

    /** Begins an orderly stop, after which the process starts again. If that start would be refused, the member serves on and has an obstacle. */
    void begin(Compat version);
}
