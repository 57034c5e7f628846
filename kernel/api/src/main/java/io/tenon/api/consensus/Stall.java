package io.tenon.api.consensus;

import java.time.Duration;
import java.util.Locale;

/**
 * A part of a member has work and makes no progress (ADR 55).
 *
 * @param duration since its last progress
 */
public record Stall(Cause cause, Duration duration) {

    /** The reason of a stall. Later versions may add constants. */
    public enum Cause {
        /** A write or a sync of the log does not end. */
        LOG("the write-ahead log waits for the disk"),
        /** The raft loop does not end its step, or does not answer the apply loop. */
        RAFT_LOOP("the raft loop does not respond"),
        /** The apply loop does not end its step: it waits in a read of the store, or in a state machine. */
        APPLY_LOOP("the apply loop does not respond"),
        /** The apply loop waits, because the storage engine has not saved earlier rows. */
        STORE("the apply loop waits for the storage engine"),
        /** As {@link #STORE}, while the engine defragments the store or is swapped. */
        STORE_REWRITE("the apply loop waits for a defragmentation or a swap of the store"),
        /** A write of the storage engine does not end. Entries are still applied, but no snapshot can be taken or sent. */
        STORE_WRITE("a write of the storage engine waits for the disk"),
        /** The state is read from the store, or replaced by a snapshot. */
        RESTORE("the state is being restored"),
        /** A state machine or the storage engine is not deployed. */
        MISSING_BUNDLE("the apply loop waits for a bundle"),
        /** No deployed bundle can apply the next entry. */
        UNKNOWN_ENTRY("the apply loop has stopped before an entry that it cannot apply"),
        /** The thread that sends events to watchers and forwards renewals of leases does not end its step. */
        WATCH_LOOP("the watch loop does not respond"),
        /** The next entry may add to a state that has filled its part of the heap. The loop waits for a compaction, or for a restart with a larger heap. */
        HEAP("the apply loop waits, because the state has filled the heap");

        private final String text;

        Cause(String text) {
            this.text = text;
        }

        /** A sentence for operators, without a full stop. */
        public String text() {
            return text;
        }

        /** The name in metrics and logs. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** False if the member still answers its clients. */
        public boolean blocksRequests() {
            return this != STORE_WRITE;
        }
    }

    /** The cause and the duration, for operators. */
    public String text() {
        return cause.text() + " (for " + duration.toSeconds() + " s)";
    }
}
