package io.tenon.backup;

import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.rules.Lane;
import io.tenon.backup.rules.Moment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * What a {@link BackupDriver} needs of its process, beside the member. All parts are thread-safe.
 *
 * @param scratch a folder for the temporary file of a verification; it is created if it is missing
 * @param wakeUp  the lane should take its next step now; does not block
 */
public record Surroundings(Clocks clocks, StoreSource store, Peers peers, Memory memory, Path scratch, Consumer<Lane> wakeUp) {

    /** The wall clock, and the monotonic one. */
    public record Clocks(LongSupplier wallMillis, LongSupplier nanos) {

        Moment now() {
            return new Moment(Instant.ofEpochMilli(wallMillis.getAsLong()), nanos.getAsLong());
        }
    }

    /** Returns the target with the member's key. */
    @FunctionalInterface
    public interface StoreSource {
        /** @throws IOException the key file cannot be used; nothing is uploaded without it */
        BackupStore get() throws IOException;
    }

    /** The other members of the cluster. */
    @FunctionalInterface
    public interface Peers {
        /**
         * Passes a question to {@link BackupDriver#answer} of each one. Does not block.
         *
         * @param answers gets those that arrive, on any thread
         */
        void ask(String question, Consumer<String> answers);
    }

    /** Small texts in the data directory. */
    public interface Memory {
        /** Empty if there is none of this name. */
        Optional<String> read(String name) throws IOException;

        /** Durable on return. */
        void write(String name, String text) throws IOException;

        /** One line that stays the same over restarts, and differs for a member that was moved or runs on a copy of the disk. Empty if it is unknown. */
        default String place() throws IOException {
            return "";
        }
    }
}
