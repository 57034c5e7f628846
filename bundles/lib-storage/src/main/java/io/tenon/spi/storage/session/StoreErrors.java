package io.tenon.spi.storage.session;

import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;

/** Errors of a store with what the operator can do about them, in the same words for every engine. */
public final class StoreErrors {

    private StoreErrors() {
    }

    /**
     * Converts a failure to what the contracts of engines promise: returns failures of the environment with what the operator can do, and throws damage
     * ({@link EngineCorruptException}) and bugs as they are.
     *
     * @param what was tried: "commit to", "open"
     */
    public static EngineException of(String what, Path folder, Throwable failure) {
        return switch (failure) {
            case EngineException told -> told;
            case RuntimeException damageOrBug -> throw damageOrBug;
            case Error bug -> throw bug;
            case Throwable environment -> failed(what, folder, environment);
        };
    }

    /**
     * The disk or the system has failed.
     *
     * @param what was tried: "commit to", "open"
     */
    public static EngineException failed(String what, Path folder, Throwable cause) {
        // The message of this exception is only the file's name. The usual cause is a tool that was run as root.
        String advice = cause instanceof AccessDeniedException ? ": permission denied; the files of a member have to belong to the user that runs it"
                : "; check free space, permissions and health of the disk";
        return new EngineException("cannot " + what + " the store in " + folder + ": " + cause.getMessage() + advice, cause);
    }

    /** Another process has the store open. */
    public static EngineException inUse(Path store) {
        return new EngineException("the store in " + store + " is in use: stop the other process that has this data directory open");
    }

    /** The store has other bytes than were written. */
    public static EngineCorruptException corrupt(String damage, Path store) {
        return new EngineCorruptException(withRemedy(damage, store));
    }

    /** As {@link #corrupt(String, Path)}, with the failure that showed it. */
    public static EngineCorruptException corrupt(String damage, Path store, Throwable cause) {
        return new EngineCorruptException(withRemedy(damage, store), cause);
    }

    private static String withRemedy(String damage, Path store) {
        return damage + "; the store " + store + " is damaged: check the disk. If other members serve, remove this member and add it again with an empty "
                + "data directory (a learner with --learner). Otherwise restore a snapshot, a backup or this directory with \"tenon util recover\". If the "
                + "member has a --wal-dir, empty that too when you add it again, and give it to recover. See docs/recovery.md";
    }
}
