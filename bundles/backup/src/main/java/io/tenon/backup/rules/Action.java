package io.tenon.backup.rules;

import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.Inventory;
import io.tenon.backup.archive.Retention;
import io.tenon.backup.archive.Timeline;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** I/O that the machine asks for. Each action names the {@link Outcome} of its success, and any action may end with {@link Outcome.Failed}. */
public sealed interface Action {

    /** An action of {@link Lane#CHANGES}. */
    sealed interface OfChanges extends Action {
    }

    /** An action of {@link Lane#UPKEEP}. */
    sealed interface OfUpkeep extends Action {
    }

    /** Waits until the member has applied all that is committed: {@link Outcome.Done}. */
    record CatchUp() implements OfChanges {
    }

    /** Lists the timelines, and compares their ends with the member's history: {@link Outcome.Examined}. */
    record Examine() implements OfChanges {
    }

    /** Fails with this reason. */
    record Refuse(String reason) implements OfChanges {
    }

    /** Remembers an existing timeline as the member's own: {@link Outcome.Joined}. */
    record Continue(Timeline.Name timeline, BackupFile head) implements OfChanges {
    }

    /**
     * Claims a timeline, writes its start and remembers it: {@link Outcome.Joined}, {@link Outcome.Contested}, or {@link Outcome.Done} if its folder has files
     * already.
     */
    record Begin(Timeline.Name timeline) implements OfChanges {
    }

    /**
     * Lists the changes from a file on, and compares them with the member's history: {@link Outcome.Looked}.
     *
     * @param known        need no comparison
     * @param withTimelines the outcome also lists the timelines
     */
    record Look(Timeline.Name timeline, BackupFile from, List<BackupFile> known, boolean withTimelines) implements OfChanges {
    }

    /**
     * Uploads what follows the head, as changes, a bridge or a gap: {@link Outcome.Uploaded}.
     *
     * @param lateRevision revisions up to this one were applied at an unknown time after their commit
     */
    record Upload(Timeline.Name timeline, BackupFile head, long lateRevision, Timeline.Space space) implements OfChanges {
    }

    /** Removes this member's own files from a timeline that another cluster continues: {@link Outcome.Done}. */
    record Withdraw(Timeline.Name timeline, List<BackupFile> files) implements OfChanges {
    }

    /**
     * Prepares a full target for a new base, and records a gap: {@link Outcome.RoomMade}.
     *
     * @param base         the newest one, which stays
     * @param triesReserve nothing is removed if the target's reserve can take a base of that size
     */
    record MakeRoom(Timeline.Name timeline, BackupFile base, BackupFile head, int refusedBytes, boolean triesReserve) implements OfChanges {
    }

    /** Reads the ages from the data directory: {@link Outcome.AgesRead}. */
    record ReadAges() implements OfUpkeep {
    }

    /** Writes them: {@link Outcome.Done}. */
    record WriteAges(String text) implements OfUpkeep {
    }

    /**
     * Lists a timeline and shows that it is in use: {@link Outcome.Surveyed}.
     *
     * @param known    if present, the changes before its newest base are not listed again
     * @param unmarked see {@link io.tenon.backup.archive.Catalog#of(Timeline, Set)}
     */
    record Survey(Timeline.Name timeline, Optional<Inventory> known, Set<String> unmarked) implements OfUpkeep {
    }

    /**
     * Opens a view of the store for a base: {@link Outcome.StateHeld}.
     *
     * @param seenIndex is applied already
     */
    record OpenView(long seenIndex) implements OfUpkeep {
    }

    /** Computes the member's hash for a verification: {@link Outcome.StateHeld}. */
    record HashState(long seenIndex, Scope scope) implements OfUpkeep {
    }

    /** Drops the view or the hash, and fails with this reason. */
    record GiveUp(String reason) implements OfUpkeep {
    }

    /** Uploads the view, and closes it: {@link Outcome.BaseSaved}. */
    record SaveBase(Timeline.Name timeline, Timeline.Space space) implements OfUpkeep {
    }

    /** Reads files, recovers the state of the hash, and records the result: {@link Outcome.Verified}. */
    record Verify(Timeline.Name timeline, Scope scope, Set<String> unmarked) implements OfUpkeep {
    }

    /** The files that a verification reads beside those that its recovery needs. */
    sealed interface Scope {

        /** All of them. */
        record AllObjects() implements Scope {
        }

        /** The changes since the last verification. */
        record ChangesAfter(long index, long expectedBytes) implements Scope {
        }
    }

    /** Reads a base: {@link Outcome.BaseChecked}. */
    record CheckBase(Timeline.Name timeline, BackupFile base) implements OfUpkeep {
    }

    /** Removes some bases, and the changes before the kept one: {@link Outcome.Done}. */
    record Remove(Timeline.Name timeline, BackupFile kept, List<BackupFile> bases) implements OfUpkeep {
    }

    /**
     * Removes parts that belong to no file: {@link Outcome.Standing}, with the others.
     *
     * @param due   by {@link Retention.Orphan#key}
     * @param owner the parts of this member's bases are removed, too
     */
    record RemoveOrphans(Timeline.Name timeline, Set<String> due, Optional<Long> owner) implements OfUpkeep {
    }

    /** Gives notice to earlier timelines, and removes those whose notice is due: {@link Outcome.Standing}, with the other notices. */
    record ExpireTimelines(Timeline.Name own, Set<String> due) implements OfUpkeep {
    }
}
