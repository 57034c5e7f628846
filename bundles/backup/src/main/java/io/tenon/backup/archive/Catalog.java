package io.tenon.backup.archive;

import io.tenon.api.backup.BackupStatus;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What a timeline has, from the names of its files. Changes are only summed up, because a week may have 300,000 files of them. Used by one thread; listing
 * blocks.
 */
public final class Catalog {
    private final Timeline timeline;
    private List<BackupFile> bases = List.of();
    private List<BackupFile> hashes = List.of();
    /** Ascending, and with a hole between any two. */
    private final List<Run> runs = new ArrayList<>();
    private long changesBytes;

    /** Changes without a hole, from the index at which the first file begins to the end of the last one. */
    record Run(BackupFile first, BackupFile last) {

        boolean contains(BackupFile base) {
            return first.fromIndex() <= base.index() && base.index() <= last.index();
        }
    }

    private Catalog(Timeline timeline) {
        this.timeline = timeline;
    }

    /** Lists the whole timeline. */
    public static Catalog of(Timeline timeline) throws IOException {
        Catalog catalog = new Catalog(timeline);
        catalog.update();
        return catalog;
    }

    /** Adds the files that are newer than the known ones. It does not notice that changes were removed. */
    public void update() throws IOException {
        // In this order, because a base or a hash is stored after the changes up to it.
        hashes = timeline.files(BackupFile.HASHES);
        bases = timeline.files(BackupFile.BASES);
        timeline.changesAfter(runs.isEmpty() ? -1 : runs.getLast().last.index(), file -> {
            add(file);
            return true;
        });
    }

    /** Files of several members may overlap, and a later one may close a hole. */
    private void add(BackupFile file) {
        changesBytes += file.size().totalBytes();
        BackupFile first = file;
        while (!runs.isEmpty() && runs.getLast().last.index() >= first.fromIndex()) {
            BackupFile earlier = runs.removeLast().first;
            first = earlier.fromIndex() <= first.fromIndex() ? earlier : first;
        }
        runs.add(new Run(first, file));
    }

    public Timeline timeline() {
        return timeline;
    }

    /** Oldest first. */
    public List<BackupFile> bases() {
        return bases;
    }

    /** Oldest first. */
    public List<BackupFile> hashes() {
        return hashes;
    }

    public long sizeBytes() {
        return changesBytes + bases.stream().mapToLong(base -> base.size().totalBytes()).sum();
    }

    /** The end of the last changes; -1 if there are none. */
    public long headIndex() {
        return runs.isEmpty() ? -1 : runs.getLast().last.index();
    }

    /** The last index that the newest base and the changes after it reach; -1 without a base. */
    public long recoverableIndex() {
        return allRuns().stream().filter(run -> firstBase(run).isPresent()).mapToLong(run -> run.last.index()).max().orElse(-1);
    }

    /** A base whose changes are all missing is a run of its own. */
    List<Run> allRuns() {
        List<Run> all = new ArrayList<>(runs);
        for (BackupFile base : bases) {
            if (all.stream().noneMatch(run -> run.contains(base))) {
                all.add(new Run(base, base));
            }
        }
        all.sort(Comparator.comparingLong(run -> run.last.index()));
        return all;
    }

    Optional<BackupFile> firstBase(Run run) {
        return bases.stream().filter(run::contains).findFirst();
    }

    private Optional<BackupStatus.Range> range(Run run) {
        return firstBase(run).map(base -> new BackupStatus.Range(base.point(), (run.last.index() > base.index() ? run.last : base).point()));
    }

    /** Oldest first. */
    public List<BackupStatus.Range> ranges() {
        return allRuns().stream().flatMap(run -> range(run).stream()).toList();
    }

    /** One after each range that other changes follow, oldest first. */
    public List<BackupStatus.Gap> gaps() {
        List<Run> all = allRuns();
        List<BackupStatus.Gap> gaps = new ArrayList<>();
        for (int at = 0; at < all.size() - 1; at++) {
            Optional<BackupStatus.Point> until = all.stream().skip(at + 1L).flatMap(run -> range(run).stream()).map(BackupStatus.Range::first).findFirst();
            String reason = isMarker(all.get(at + 1).first) ? "no member could upload these changes in time" : "objects are missing from the target";
            range(all.get(at)).ifPresent(before -> gaps.add(new BackupStatus.Gap(before.last(), until, reason)));
        }
        return gaps;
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
