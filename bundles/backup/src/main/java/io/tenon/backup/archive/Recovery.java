package io.tenon.backup.archive;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.backup.BackupStatus;
import io.tenon.api.history.KeyVersion;
import io.tenon.backup.archive.ChainFinder.Chain;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Reads the base and the changes that lead to a point. Damage costs only the points that no other files lead to. Used by one thread; blocks. */
public final class Recovery {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX");
    /** The total size of the values in a list of versions. */
    private static final long MAX_VERSIONS_BYTES = 16 << 20;
    private static final int VERSION_BYTES = 1 << 10;

    /** The clocks of two members may differ by this much, and a base is younger than the changes before it. */
    private static final long MAX_CLOCK_STEP_MILLIS = 10_000;

    private final Timeline timeline;
    private final Path scratch;
    private final Progress progress;

    /** Decides what a row means; empty for a row that is of no interest. */
    private interface Roles {
        Optional<RowIndex.Role> of(Replay.KeyRow row);
    }

    /** The rows that a recovery takes. */
    private record Rows(RowIndex.Choice choice, Roles roles) {
    }

    /** @param scratch a folder for a temporary file of about 60 bytes for each row */
    public Recovery(Timeline timeline, Path scratch, Progress progress) {
        this.timeline = timeline;
        this.scratch = scratch;
        this.progress = progress;
    }

    /** A time in the local zone, as commands take it. It has milliseconds, so that it selects the same state again. */
    public static String text(Instant time) {
        return TIME.format(time.atZone(ZoneId.systemDefault()));
    }

    /** A point for messages. */
    public static String text(BackupStatus.Point point) {
        return "revision " + point.revision() + " (" + text(point.time()) + ")";
    }

    /**
     * Recovers the keys with a prefix. In the place of a damaged object it uses an older base or the changes of another member, with a warning.
     *
     * @throws UnreachableException the point cannot be recovered; the message names the gap or the object, and what can be recovered
     * @throws IOException          the target or the scratch folder has failed
     */
    public RecoveredState stateAt(RecoveryPoint point, ByteString prefix) throws IOException {
        ChainFinder finder = new ChainFinder(timeline, progress);
        Rows rows = new Rows(RowIndex.Choice.NEWEST, row -> Optional.of(row.isTombstone() ? RowIndex.Role.DELETION : RowIndex.Role.PUT)
                .filter(_ -> row.key().startsWith(prefix)));
        while (true) {
            Chain chain = finder.find(point, point, point);
            List<String> clock = point instanceof RecoveryPoint.Time time ? clockWarnings(chain, time) : List.of();
            Optional<RecoveredState> state = read(finder, chain, point, rows);
            if (state.isPresent()) {
                state.get().doubtTime(clock);
                return state.get();
            }
        }
    }

    /** Looks for a clock that went back: up to the point, in the next files, and in the later bases. */
    private List<String> clockWarnings(Chain chain, RecoveryPoint.Time point) throws IOException {
        List<BackupFile> files = new ArrayList<>(chain.files());
        int end = files.size();
        timeline.changesAfter(files.getLast().index(), file -> files.add(file) && files.size() < end + BackupTarget.MAX_LISTED);
        timeline.files(BackupFile.BASES).stream().filter(later -> later.index() > files.getLast().index()).toList().forEach(files::add);
        for (int at = 1; at < files.size(); at++) {
            if (files.get(at).epochMillis() < files.get(at - 1).epochMillis() - MAX_CLOCK_STEP_MILLIS && (at < end || point.includes(files.get(at)))) {
                return List.of("the clock of the member went back between " + text(files.get(at - 1).point()) + " and " + text(files.get(at).point())
                        + ", so this may not be the state of the chosen time; --revision does not depend on clocks");
            }
        }
        return List.of();
    }

    /** The point is not in the backup, or depends on a damaged object. */
    public static final class UnreachableException extends IOException {
        private static final long serialVersionUID = 1L;

        private final transient Optional<BackupStatus.Point> before;
        private final transient Optional<BackupStatus.Point> after;

        UnreachableException(String message, Optional<BackupStatus.Point> before, Optional<BackupStatus.Point> after) {
            super(message);
            this.before = before;
            this.after = after;
        }

        /** The last usable state before the point. */
        public Optional<BackupStatus.Point> before() {
            return before;
        }

        /** The first usable state after the point. */
        public Optional<BackupStatus.Point> after() {
            return after;
        }
    }

    /** Empty if a file is damaged, which the finder then avoids. */
    private Optional<RecoveredState> read(ChainFinder finder, Chain chain, RecoveryPoint point, Rows rows) throws IOException {
        RowIndex index = new RowIndex(scratch);
        try {
            Replay replay = new Replay(timeline, chain.base(), chain.stop(point), row -> {
                Optional<RowIndex.Role> role = rows.roles.of(row);
                if (role.isPresent()) {
                    index.add(row, role.get());
                }
            });
            if (!finder.read(replay, chain.files())) {
                index.close();
                return Optional.empty();
            }
            index.choose(rows.choice);
            RecoveredState state = new RecoveredState(timeline, replay, index, progress);
            state.warn(finder.warnings(chain));
            return Optional.of(state);
        } catch (IOException | RuntimeException failure) {
            index.close();
            throw failure;
        }
    }

    /** The values before a deletion. The later changes are read, too, to find keys that were deleted again. */
    public RecoveredState deleted(HistoryArchive.Deletion deletion) throws IOException {
        ChainFinder finder = new ChainFinder(timeline, progress);
        RecoveryPoint end = new RecoveryPoint.Revision(deletion.endRevision());
        Rows rows = new Rows(RowIndex.Choice.DELETED, row -> {
            if (!row.isTombstone()) {
                return Optional.of(RowIndex.Role.PUT).filter(_ -> row.revision() <= deletion.lastRevision());
            }
            return Optional.of(row.revision() >= deletion.firstRevision() && row.revision() <= deletion.lastRevision()
                    && deletion.members().contains(row.revision(), row.key()) ? RowIndex.Role.CHOSEN_DELETION : RowIndex.Role.DELETION);
        });
        Optional<RecoveredState> state = Optional.empty();
        while (state.isEmpty()) {
            Chain chain = finder.find(new RecoveryPoint.Revision(deletion.firstRevision() - 1), new RecoveryPoint.Revision(deletion.lastRevision()), end);
            state = read(finder, chain, end, rows);
        }
        return state.get();
    }

    /** See {@link HistoryArchive#replay}. */
    public void replay(long firstRevision, long lastRevision, HistoryArchive.Rows rows) throws IOException {
        visit(firstRevision, lastRevision, row -> pass(row, rows));
    }

    static void pass(Replay.KeyRow row, HistoryArchive.Rows rows) {
        if (row.isTombstone()) {
            rows.onDeletion(row.revision(), row.key());
        } else {
            rows.onPut(row.revision(), row.key(), () -> parse(row));
        }
    }

    /** As {@link #replay}, with the encoded rows. */
    void visit(long firstRevision, long lastRevision, Replay.Visitor visitor) throws IOException {
        ChainFinder finder = new ChainFinder(timeline, progress);
        RecoveryPoint end = new RecoveryPoint.Revision(lastRevision);
        for (boolean isRead = false; !isRead;) {
            Chain chain = finder.find(new RecoveryPoint.Revision(firstRevision - 1), end, end);
            isRead = finder.read(new Replay(timeline, chain.base(), chain.stop(end), visitor), chain.files());
        }
    }

    private static KeyValue parse(Replay.KeyRow row) {
        try {
            return KeyValue.parseFrom(row.kv().duplicate());
        } catch (InvalidProtocolBufferException malformed) {
            throw new UncheckedIOException("the backup has a malformed row at revision " + row.revision(), malformed);
        }
    }

    /** The newest versions of a key, newest first. Reads the changes from one base to the next, from the newest back, until it has enough. */
    public List<KeyVersion> versions(ByteString key, int maxVersions) throws IOException {
        Versions found = new Versions(maxVersions);
        addVersions(key, Long.MAX_VALUE, found);
        return found.list();
    }

    void addVersions(ByteString key, long lastRevision, Versions found) throws IOException {
        visitBackwards(row -> {
            if (row.key().equals(key) && row.revision() <= lastRevision) {
                found.add(new KeyVersion(row.revision(), row.time(), row.isTombstone() ? Optional.empty()
                        : Optional.of(KeyValue.parseFrom(row.kv()).getValue()), row.lease(), List.of(), Optional.empty()));
            }
        }, found::isFull);
    }

    /** See {@link HistoryArchive#search}. */
    HistoryArchive.Search search(Predicate<ByteString> keys, Predicate<KeyValue> versions) throws IOException {
        boolean[] isFound = {false};
        long lastRevision = visitBackwards(row -> isFound[0] = isFound[0] || !row.isTombstone() && keys.test(row.key()) && versions.test(parse(row)),
                () -> isFound[0]);
        return new HistoryArchive.Search(isFound[0], lastRevision);
    }

    /** Visits the changes from one base to the next, from the newest back, and last the oldest base. Returns the newest revision. */
    private long visitBackwards(Replay.Visitor visitor, BooleanSupplier hasEnough) throws IOException {
        ChainFinder finder = new ChainFinder(timeline, progress);
        Optional<BackupFile> later = Optional.empty();
        long lastRevision = 0;
        for (BackupFile base : finder.bases().reversed()) {
            RecoveryPoint end = later.<RecoveryPoint>map(next -> new RecoveryPoint.Entry(next.index(), next.revision())).orElseGet(RecoveryPoint.Newest::new);
            Chain chain = finder.from(base, end);
            while (!finder.read(new Replay(timeline, base, end, visitor), chain.changes())) {
                chain = finder.from(base, end);
            }
            boolean isCut = later.isEmpty() || chain.end().position().index() < later.get().index();
            Optional<BadObjectException> damage = chain.obstacle().flatMap(finder::damageOf);
            if (isCut && damage.isPresent()) {
                // The list could not show that versions are missing.
                throw damage.get();
            }
            if (isCut && later.isPresent()) {
                // Only the base after a hole has the version that was written in it.
                new Replay(timeline, later.get(), end, visitor).read(List.of(later.get()), progress);
            }
            later = Optional.of(base);
            lastRevision = Math.max(lastRevision, chain.end().position().revision());
            if (hasEnough.getAsBoolean()) {
                return lastRevision;
            }
        }
        if (later.isPresent()) {
            new Replay(timeline, later.get(), new RecoveryPoint.Newest(), visitor).read(List.of(later.get()), progress);
        }
        return lastRevision;
    }

    /** The newest versions, within limits of their number and their size. */
    static final class Versions {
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
            } else if (version.time().isPresent()) {
                // The first base of a later timeline has the same version without its time.
                byRevision.replace(version.revision(), version);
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
