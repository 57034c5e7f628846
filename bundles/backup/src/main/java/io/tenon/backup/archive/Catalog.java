package io.tenon.backup.archive;

import io.tenon.api.backup.BackupStatus;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A listing of a whole timeline. Immutable. */
public final class Catalog {
    private final Timeline timeline;
    /** With the files that are marked as damaged, which a verification reads again. */
    private final Inventory all;
    private final Inventory usable;

    /** Changes without a hole, from the index at which the first file begins to the end of the last one. */
    public record Run(BackupFile first, BackupFile last) {

        boolean contains(BackupFile base) {
            return first.fromIndex() <= base.index() && base.index() <= last.index();
        }
    }

    private Catalog(Timeline timeline, Inventory all, Inventory usable) {
        this.timeline = timeline;
        this.all = all;
        this.usable = usable;
    }

    /** Lists the whole timeline; blocks. */
    public static Catalog of(Timeline timeline) throws IOException {
        return of(timeline, Set.of());
    }

    /** @param unmarked the {@link BackupFile#damageMark}s that the target has refused */
    public static Catalog of(Timeline timeline, Set<String> unmarked) throws IOException {
        Inventory.Builder all = new Inventory.Builder(Set.of());
        Inventory.Builder usable = new Inventory.Builder(marks(timeline, unmarked));
        list(timeline, -1, List.of(all, usable));
        return new Catalog(timeline, all.build(), usable.build());
    }

    /** Lists all but the changes before the newest base, of which a week may have 300 pages. It notices only that the oldest of those were removed. */
    public static Inventory update(Timeline timeline, Inventory known, Set<String> unmarked) throws IOException {
        Set<String> marks = marks(timeline, unmarked);
        Inventory.Builder usable = new Inventory.Builder(marks);
        long afterIndex = -1;
        if (marks.isEmpty() && known.damaged().isEmpty() && !known.settled().isEmpty()) {
            List<BackupFile> oldest = new ArrayList<>();
            timeline.changesAfter(-1, file -> oldest.add(file) && oldest.size() < 2);
            afterIndex = usable.resume(known.settled(), oldest);
        }
        list(timeline, afterIndex, List.of(usable));
        return usable.build();
    }

    private static Set<String> marks(Timeline timeline, Set<String> unmarked) throws IOException {
        Set<String> marks = new TreeSet<>(unmarked);
        marks.addAll(DamageCheck.marks(timeline));
        return marks;
    }

    private static void list(Timeline timeline, long afterIndex, List<Inventory.Builder> builders) throws IOException {
        BackupStore.Visitor<Timeline.Listed> add = listed -> {
            builders.forEach(builder -> builder.add(listed));
            return true;
        };
        // In this order, because a base or a hash is stored after the changes up to it.
        timeline.visitListed(BackupFile.HASHES, BackupFile.HASHES, add);
        timeline.visitListed(BackupFile.BASES, BackupFile.BASES, add);
        timeline.visitListed(BackupFile.CHANGES, BackupFile.changesAfter(afterIndex), add);
    }

    public Timeline timeline() {
        return timeline;
    }

    /** Leaves out the files that are marked as damaged. */
    public Inventory inventory() {
        return usable;
    }

    /** Oldest first. */
    public List<BackupFile> bases() {
        return all.bases();
    }

    /** Oldest first. */
    public List<BackupFile> hashes() {
        return all.hashes();
    }

    public long sizeBytes() {
        return all.sizeBytes();
    }

    /** A base whose changes are missing is a run of its own, unless retention has kept it alone. */
    List<Run> allRuns() {
        return all.runs();
    }

    /** See {@link Inventory#ranges}. */
    public List<BackupStatus.Range> ranges() {
        return usable.ranges();
    }

    /** See {@link Inventory#gaps}. */
    public List<BackupStatus.Gap> gaps() {
        return usable.gaps();
    }

    /**
     * The oldest bases, up to a time. A base that a wrong clock has dated back does not count while an older one is later than the time. One that is dated in
     * the future does not count at all.
     */
    public static List<BackupFile> basesUntil(List<BackupFile> bases, Instant time) {
        Instant future = Instant.now().plus(Duration.ofHours(1));
        return bases.stream().filter(base -> base.point().time().isBefore(future)).takeWhile(base -> !base.point().time().isAfter(time)).toList();
    }

    static boolean isMarker(BackupFile file) {
        return file.kind() == BackupFile.Kind.GAP || file.kind() == BackupFile.Kind.START;
    }

    /** Explains the hole before a file: a recorded gap with its reason, or a missing object by its name. */
    static IOException holeBefore(Timeline timeline, BackupFile file) throws IOException {
        if (file.kind() == BackupFile.Kind.BASE) {
            return new BadObjectException(timeline.fullName(file.name()), "lacks the changes before it");
        }
        ByteBuffer records = ObjectReader.beginningOf(timeline, file);
        String note;
        try {
            note = records.get() == Records.NOTE ? new String(Records.bytes(records), StandardCharsets.UTF_8).replaceAll("\\p{Cntrl}", "?") : "";
        } catch (BufferUnderflowException | IndexOutOfBoundsException malformed) {
            return new BadObjectException(timeline.fullName(file.name()), "has a malformed record");
        }
        return isMarker(file) ? new IOException("the backup has a gap until " + Recovery.text(file.point()) + ": " + note)
                : new BadObjectException(timeline.fullName(note), "is missing");
    }
}
