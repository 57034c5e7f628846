package io.tenon.backup.archive;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.BackupStatus;
import io.tenon.api.history.KeyVersion;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Chooses the base and the changes that lead to a point, and reads them. It never passes a hole. Used by one thread; blocks. */
public final class Recovery {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ssXXX");
    /** The total size of the values in a list of versions. */
    private static final long MAX_VERSIONS_BYTES = 16 << 20;
    private static final int VERSION_BYTES = 1 << 10;

    /** The clocks of two members may differ by this much, and a base is younger than the changes before it. */
    private static final long MAX_CLOCK_STEP_MILLIS = 10_000;
    /** The names of a recovery's objects take about 600 bytes each, and may have a quarter of the heap. */
    private static final long MAX_OBJECTS = Runtime.getRuntime().maxMemory() / 4 / 600;

    private final Timeline timeline;
    private final Path scratch;
    private final Progress progress;

    /**
     * Changes that continue one another.
     *
     * @param last   the last of them, or the base if there is none
     * @param beyond the first file behind a hole at their end
     */
    private record Chain(List<BackupFile> changes, BackupFile last, Optional<BackupFile> beyond) {
    }

    /** Decides what a row means; empty for a row that is of no interest. */
    private interface Roles {
        Optional<RowIndex.Role> of(Replay.KeyRow row);
    }

    /** @param scratch a folder for a temporary file of about 60 bytes for each row */
    public Recovery(Timeline timeline, Path scratch, Progress progress) {
        this.timeline = timeline;
        this.scratch = scratch;
        this.progress = progress;
    }

    /** A time in the local zone, as commands take it. */
    public static String text(Instant time) {
        return TIME.format(time.atZone(ZoneId.systemDefault()));
    }

    /** A point for messages. */
    public static String text(BackupStatus.Point point) {
        return "revision " + point.revision() + " (" + text(point.time()) + ")";
    }

    /**
     * Recovers the keys with a prefix. If a base is damaged, an older one is used, with a warning.
     *
     * @throws IOException the point cannot be recovered; the message names the gap or the object, and what can be recovered
     */
    public RecoveredState stateAt(RecoveryPoint point, ByteString prefix) throws IOException {
        List<String> warnings = new ArrayList<>();
        List<BadObjectException> damages = new ArrayList<>();
        for (BackupFile base : basesFor(point).reversed()) {
            try {
                Chain chain = chain(base, point);
                requireReached(chain, point);
                List<String> clock = point instanceof RecoveryPoint.Time time ? clockWarnings(base, chain, time) : List.of();
                RecoveredState state = read(files(base, chain), point, RowIndex.Choice.NEWEST, row -> Optional.of(row.isTombstone() ? RowIndex.Role.DELETION
                        : RowIndex.Role.PUT).filter(_ -> row.key().startsWith(prefix)));
                state.warn(warnings);
                state.warn(clock);
                return state;
            } catch (BadObjectException damage) {
                if (base.objects().stream().noneMatch(object -> timeline.fullName(object.name()).equals(damage.name()))) {
                    throw damage;
                }
                damages.add(damage);
                warnings.add(damage.getMessage() + "; an older base was used");
            } catch (UnreachableException unreachable) {
                throw damages.isEmpty() ? unreachable : damages.getFirst();
            }
        }
        throw damages.getFirst();
    }

    /** Looks for a clock that went back: up to the point, in the next files, and in the later bases. */
    private List<String> clockWarnings(BackupFile base, Chain chain, RecoveryPoint.Time point) throws IOException {
        List<BackupFile> files = new ArrayList<>(files(base, chain));
        int end = files.size();
        timeline.changesAfter(chain.last.index(), file -> files.add(file) && files.size() < end + BackupTarget.MAX_LISTED);
        timeline.files(BackupFile.BASES).stream().filter(later -> later.index() > files.getLast().index()).toList().forEach(files::add);
        for (int at = 1; at < files.size(); at++) {
            if (files.get(at).epochMillis() < files.get(at - 1).epochMillis() - MAX_CLOCK_STEP_MILLIS && (at < end || point.includes(files.get(at)))) {
                return List.of("the clock of the member went back between " + text(files.get(at - 1).point()) + " and " + text(files.get(at).point())
                        + ", so this may not be the state of the chosen time; --revision does not depend on clocks");
            }
        }
        return List.of();
    }

    /** The point is not in the backup. */
    public static final class UnreachableException extends IOException {
        private static final long serialVersionUID = 1L;

        UnreachableException(String message) {
            super(message);
        }
    }

    /** Oldest first; not empty. */
    private List<BackupFile> basesFor(RecoveryPoint point) throws IOException {
        List<BackupFile> all = timeline.files(BackupFile.BASES);
        List<BackupFile> before = point instanceof RecoveryPoint.Time(Instant time) ? Catalog.basesUntil(all, time)
                : all.stream().filter(point::includes).toList();
        if (before.isEmpty()) {
            throw new UnreachableException(all.isEmpty() ? "the timeline " + timeline.name() + " has no complete object in " + BackupFile.BASES
                    + ": its first base is still being saved, or is missing" : "the backup begins later, at " + text(all.getFirst().point()));
        }
        return before;
    }

    private static List<BackupFile> files(BackupFile base, Chain chain) {
        return Stream.concat(Stream.of(base), chain.changes.stream()).toList();
    }

    /** Ends with the first file that goes beyond the point, or at a hole. */
    private Chain chain(BackupFile base, RecoveryPoint point) throws IOException {
        List<BackupFile> files = new ArrayList<>(List.of(base));
        List<BackupFile> beyond = new ArrayList<>();
        AtomicLong objects = new AtomicLong(base.size().parts());
        timeline.changesAfter(base.index(), file -> {
            if (file.fromIndex() > files.getLast().index()) {
                // A file of another member that ends later may still close the hole.
                if (beyond.isEmpty()) {
                    beyond.add(file);
                }
            } else if (file.index() > files.getLast().index()) {
                files.add(file);
                beyond.clear();
                if (objects.addAndGet(1L + file.size().parts()) > MAX_OBJECTS) {
                    throw new IOException("more than " + MAX_OBJECTS + " objects follow the base of " + text(base.point())
                            + ", too many for the heap; raise TENON_HEAP, and lower --tenon-backup-base-every");
                }
            }
            return point.includes(files.getLast());
        });
        return new Chain(files.subList(1, files.size()), files.getLast(), beyond.stream().findFirst());
    }

    private void requireReached(Chain chain, RecoveryPoint point) throws IOException {
        BackupFile last = chain.last;
        boolean isReached = !point.includes(last) || switch (point) {
            case RecoveryPoint.Revision wanted -> last.revision() == wanted.revision();
            case RecoveryPoint.Entry wanted -> last.index() == wanted.index();
            case RecoveryPoint.Time _, RecoveryPoint.Newest _ -> false;
        };
        if (isReached) {
            return;
        }
        String before = "; the last state before is " + text(last.point());
        if (chain.beyond.isPresent()) {
            Optional<BackupFile> next = timeline.files(BackupFile.BASES).stream().filter(base -> base.index() > last.index()).findFirst();
            throw new UnreachableException(Catalog.holeBefore(timeline, chain.beyond.get()).getMessage() + before
                    + next.map(base -> ", and the first one after is " + text(base.point())).orElse("") + "; --revision takes that number");
        }
        // Only a later hash shows that the newest changes were removed.
        Optional<BackupFile> hash = timeline.files(BackupFile.HASHES).stream().filter(file -> file.index() > last.index()).findFirst();
        if (hash.isPresent() && timeline.head().filter(head -> head.index() >= hash.get().index()).isEmpty()) {
            throw new UnreachableException("the objects that follow " + timeline.fullName(last.name()) + " are missing" + before
                    + "; --revision takes that number");
        }
        if (point instanceof RecoveryPoint.Revision || point instanceof RecoveryPoint.Entry) {
            throw new UnreachableException("the backup ends earlier, at " + text(last.point()));
        }
    }

    private RecoveredState read(List<BackupFile> files, RecoveryPoint point, RowIndex.Choice choice, Roles roles) throws IOException {
        RowIndex index = new RowIndex(scratch);
        try {
            Replay replay = new Replay(timeline, files.getFirst(), point, row -> {
                Optional<RowIndex.Role> role = roles.of(row);
                if (role.isPresent()) {
                    index.add(row, role.get());
                }
            });
            replay.read(files, progress);
            index.choose(choice);
            return new RecoveredState(timeline, replay, index, progress);
        } catch (IOException | RuntimeException failure) {
            index.close();
            throw failure;
        }
    }

    /** The values before a deletion. The changes up to the next base are read, too, to find keys that were deleted again. */
    public RecoveredState deleted(HistoryArchive.Deletion deletion) throws IOException {
        BackupFile base = basesFor(new RecoveryPoint.Revision(deletion.firstRevision() - 1)).getLast();
        RecoveryPoint end = timeline.files(BackupFile.BASES).stream().filter(later -> later.revision() >= deletion.lastRevision()).findFirst()
                .<RecoveryPoint>map(later -> new RecoveryPoint.Revision(later.revision())).orElseGet(RecoveryPoint.Newest::new);
        Chain chain = chain(base, end);
        requireReached(chain, new RecoveryPoint.Revision(deletion.lastRevision()));
        return read(files(base, chain), end, RowIndex.Choice.DELETED, row -> {
            if (!row.isTombstone()) {
                return Optional.of(RowIndex.Role.PUT).filter(_ -> row.revision() <= deletion.lastRevision());
            }
            return Optional.of(row.revision() >= deletion.firstRevision() && row.revision() <= deletion.lastRevision()
                    && deletion.members().contains(row.revision(), row.key()) ? RowIndex.Role.CHOSEN_DELETION : RowIndex.Role.DELETION);
        });
    }

    /** The newest versions of a key, newest first. Reads the changes from one base to the next, from the newest back, until it has enough. */
    public List<KeyVersion> versions(ByteString key, int maxVersions) throws IOException {
        Versions found = new Versions(maxVersions);
        Replay.Visitor visitor = row -> {
            if (row.key().equals(key)) {
                found.add(new KeyVersion(row.revision(), row.time(), row.isTombstone() ? Optional.empty()
                        : Optional.of(KeyValue.parseFrom(row.kv()).getValue()), row.lease(), List.of()));
            }
        };
        Optional<BackupFile> later = Optional.empty();
        for (BackupFile base : timeline.files(BackupFile.BASES).reversed()) {
            RecoveryPoint end = later.<RecoveryPoint>map(next -> new RecoveryPoint.Entry(next.index(), next.revision())).orElseGet(RecoveryPoint.Newest::new);
            Chain chain = chain(base, end);
            if (later.isPresent() && chain.last.index() < later.get().index()) {
                // Only the base after a hole has the version that was written in it.
                new Replay(timeline, later.get(), end, visitor).read(List.of(later.get()), progress);
            }
            new Replay(timeline, base, end, visitor).read(chain.changes, progress);
            later = Optional.of(base);
            if (found.isFull()) {
                return found.list();
            }
        }
        if (later.isPresent()) {
            new Replay(timeline, later.get(), new RecoveryPoint.Newest(), visitor).read(List.of(later.get()), progress);
        }
        return found.list();
    }

    /** The newest versions, within limits of their number and their size. */
    private static final class Versions {
        private final NavigableMap<Long, KeyVersion> byRevision = new TreeMap<>();
        private final int maxVersions;
        private long sizeBytes;
        /** Versions up to this one are left out, so that the list has no holes. */
        private long droppedRevision = -1;

        Versions(int maxVersions) {
            this.maxVersions = maxVersions;
        }

        void add(KeyVersion version) {
            if (version.revision() > droppedRevision && byRevision.putIfAbsent(version.revision(), version) == null) {
                sizeBytes += sizeBytes(version);
            }
            while (byRevision.size() > maxVersions || sizeBytes > MAX_VERSIONS_BYTES && byRevision.size() > 2) {
                KeyVersion oldest = byRevision.pollFirstEntry().getValue();
                sizeBytes -= sizeBytes(oldest);
                droppedRevision = oldest.revision();
            }
        }

        private static long sizeBytes(KeyVersion version) {
            return (long) VERSION_BYTES + version.value().map(ByteString::size).orElse(0);
        }

        boolean isFull() {
            return droppedRevision >= 0 || byRevision.size() == maxVersions;
        }

        List<KeyVersion> list() {
            return List.copyOf(byRevision.descendingMap().values());
        }
    }
}
