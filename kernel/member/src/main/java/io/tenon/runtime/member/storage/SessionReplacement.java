package io.tenon.runtime.member.storage;

import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import java.util.Optional;
import java.util.function.IntSupplier;

/** Work that runs in the place of the engine's loop, and may replace the session. */
public interface SessionReplacement {

    /**
     * Nothing is committed meanwhile, but entries are applied. Called on the engine's thread; blocks.
     *
     * @param serving the current session; a swap that replaces it must close it, after {@link #released}
     * @return the session to use from now on, with the same rows; empty to keep the current one
     */
    Optional<EngineSession> run(ServingSession serving) throws EngineException;

    /** Called on the apply loop after a replacement, once new reads use the new session. */
    void released();

    /** Called on any thread instead of {@link #run}, if the engine went away first. */
    void dropped();

    /**
     * A session that serves, or has just been replaced.
     *
     * @param openViews counts the views that are read for long; those of requests are not included
     */
    record ServingSession(EngineSession session, IntSupplier openViews) {
    }
}
