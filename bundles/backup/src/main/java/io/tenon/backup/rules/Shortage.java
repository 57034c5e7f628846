package io.tenon.backup.rules;

import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.Timeline;

/**
 * The way out of a full target. Retention needs a new base before it can remove the changes after the last one, and that base needs space. So once these
 * changes have expired, the base goes into the target's reserve, or into the place of the changes. The last base is never removed for it.
 */
sealed interface Shortage {

    /** The target has taken the last upload. */
    record None() implements Shortage {
    }

    /** The target has refused an object. */
    record Full(int refusedBytes) implements Shortage {
    }

    /** A gap is recorded, and the next base may use the reserve. */
    record AwaitingBase() implements Shortage {
    }

    /** The reserve was too small for the base. */
    record ReserveFull(int refusedBytes) implements Shortage {
    }

    /** A removal has freed no space, so nothing more is removed for it until the target takes changes beyond this index. */
    record Stuck(long headIndex) implements Shortage {
    }

    /** @param space that the refused upload could use */
    default Shortage afterRefusal(int refusedBytes, Timeline.Space space) {
        return switch (this) {
            case None _, Full _ -> new Full(refusedBytes);
            case AwaitingBase _, ReserveFull _ -> space == Timeline.Space.RESERVE ? new ReserveFull(refusedBytes) : this;
            case Stuck _ -> this;
        };
    }

    /** The target has taken a file of changes. A marker is too small to show that it has space. */
    default Shortage afterUpload(BackupFile file) {
        if (file.kind() == BackupFile.Kind.GAP) {
            return this;
        }
        return this instanceof Full || this instanceof Stuck(long headIndex) && file.index() > headIndex ? new None() : this;
    }

    /** The space for a base, and for the changes that it waits for. */
    default Timeline.Space baseSpace() {
        return this instanceof AwaitingBase || this instanceof ReserveFull ? Timeline.Space.RESERVE : Timeline.Space.USUAL;
    }
}
