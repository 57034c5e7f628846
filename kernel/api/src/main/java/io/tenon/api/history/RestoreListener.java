package io.tenon.api.history;

import io.tenon.api.call.ClientCall;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Follows a restore, on its thread. An exception ends the restore; keys that were written stay. */
public interface RestoreListener {

    /** Gets the state about twice a second. */
    void onProgress(RestoreCounts soFar);

    /** Gets a line about twice a second while a backup is read, before the first key. */
    default void onReading(String progress) {
    }

    /** Gets the source of the values, before the first key. It is not called if no source has any. */
    default void onOrigin(RestoreOrigin origin) {
    }

    /** Gets each selected key when its outcome is known. Two dry runs on the same state give the same order. */
    default void onItem(RestoreItem item) {
    }

    /** Gets a sentence about the restore as a whole. */
    default void onNote(String sentence) {
    }

    /** In a dry run: gets a sentence on writes that the operator should check first. */
    default void onRisk(String sentence) {
    }

    /** In a dry run: gets each key that would be overwritten. The supplier works during this call; its lines begin with {@code -}, {@code +} or a blank. */
    default void onOverwrite(RestoreItem item, Supplier<List<String>> diff) {
    }

    /** Gets a conflict for each key that had none so far, and that differs from its state at the start of the span when the undo ends. */
    default void onDifference(RestoreItem item) {
        onItem(item);
    }

    /** All keys are written, and the restore now watches the objects among them. */
    default void onWatch(RestoreCounts written, Duration time) {
    }

    /** The command that has asked for the restore. The filters of calls see each transaction as a write of its client. */
    default Optional<ClientCall> command() {
        return Optional.empty();
    }
}
