package io.tenon.backup.rules;

import io.tenon.api.backup.BackupStatus;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.Inventory;
import io.tenon.backup.archive.Timeline;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** The result of an {@link Action}. */
public sealed interface Outcome {

    /** The action has succeeded, and has nothing to tell. */
    record Done() implements Outcome {
    }

    /** @param refusedBytes the size of the object for which the target was too full; empty for any other failure */
    record Failed(String reason, OptionalInt refusedBytes) implements Outcome {

        public Failed(String reason) {
            this(reason, OptionalInt.empty());
        }
    }

    /**
     * What the target and the data directory say of timelines.
     *
     * @param keyId      of this member; empty without a key
     * @param candidates the timelines of {@link TimelineChoice#toExamine} that have changes, in that order
     */
    record Examined(String keyId, List<Timeline.Name> all, Optional<Remembered> remembered, List<Candidate> candidates) implements Outcome {
    }

    /**
     * The timeline that the member has used last, perhaps under another URL.
     *
     * @param mayBeCopy the disk was in another place then, where the original may still run
     */
    record Remembered(Timeline.Name timeline, boolean isInThisTarget, boolean mayBeCopy) {
    }

    /** A timeline and its last changes. */
    record Candidate(Timeline.Name timeline, BackupFile head, Evidence.Match match) {
    }

    /** Another process has a claim to begin this timeline. */
    record Contested(Timeline.Name timeline) implements Outcome {
    }

    /** The member is on this timeline now. */
    record Joined(Timeline.Name timeline, BackupFile head) implements Outcome {
    }

    /**
     * @param files     in the order of their ends
     * @param isPartial more files follow
     */
    record Looked(List<Seen> files, boolean isPartial, List<Timeline.Name> timelines) implements Outcome {
    }

    /** A listed file of changes. */
    record Seen(BackupFile file, Evidence.Match match) {
    }

    /** The new head. */
    record Uploaded(BackupFile file) implements Outcome {
    }

    /** What {@link Action.MakeRoom} has done. */
    enum RoomMade implements Outcome {
        /** The reserve suffices, and the gap is recorded. */
        RESERVE,
        /** The changes after the base are removed, and the gap is recorded. */
        REMOVED,
        /** The base is damaged, or a removal has freed no space. */
        NONE
    }

    /** @param text as {@link Action.WriteAges} had it; empty if there is none */
    record AgesRead(String text) implements Outcome {
    }

    /** @param timelines all of the target */
    record Surveyed(Inventory inventory, List<Timeline.Name> timelines) implements Outcome {
    }

    /** The executor holds a view or a hash of the state at this index. */
    record StateHeld(long index) implements Outcome {
    }

    /** The base is complete. */
    record BaseSaved(BackupFile base) implements Outcome {
    }

    /**
     * A fault of the backup is no failure of the action.
     *
     * @param isStateRight the newest base and the changes after it give the member's state
     * @param unmarked     the marks of damage that the target has not taken
     */
    record Verified(BackupStatus.Verification result, boolean isStateRight, Inventory inventory, Set<String> unmarked) implements Outcome {
    }

    /** @param unmarked as in {@link Verified} */
    record BaseChecked(boolean isIntact, Set<String> unmarked) implements Outcome {
    }

    /** The orphans or notices that stay for now. */
    record Standing(Set<String> names) implements Outcome {
    }
}
