package io.tenon.offline.recover;

import io.tenon.api.backup.BackupStatus.Point;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.api.encryption.MissingKeyException;
import io.tenon.bolt.BoltFile;
import io.tenon.offline.recover.Source.Kind;
import io.tenon.offline.recover.Source.Reach;
import io.tenon.offline.recover.Source.State;
import io.tenon.offline.recover.Source.Status;
import io.tenon.offline.rescue.RescuedMember.Integrity;
import io.tenon.offline.snapshot.SnapshotFile;
import io.tenon.offline.store.Engines;
import io.tenon.runtime.member.storage.SplitCommit;
import io.tenon.spi.command.BackupReader.Limit;
import io.tenon.spi.encryption.BrokenSealException;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.storage.bolt.BoltEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads a snapshot, or a folder of them. Of a file that precedes an intact one of the same cluster, only a few pages are read, and it is counted. Used once. */
final class SnapshotSurvey {
    private static final Pattern SCHEDULED = Pattern.compile("(.*)-(\\d{8}T\\d{6}Z)\\.db");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    /** Clients may have seen the revision of a damaged file, so the raise counts it. A higher one than this is taken for the damage itself. */
    private static final long MAX_UNCHECKED_REVISION = 1L << 48;

    private final Limit limit;
    private final Optional<Path> keyFile;
    private final Workspace workspace;
    private final List<Source> failed = new ArrayList<>();
    private final List<Newest> newest = new ArrayList<>();

    /** An intact file, and the earlier ones that it makes needless. The state may be that of a copy. */
    private record Newest(SnapshotFile snapshot, State state, boolean isWithinLimit, List<Path> earlier) {

        boolean follows(Contents other) {
            Contents own = state.contents();
            return own.sharesMemberWith(other) && own.revision() >= other.revision() && own.place().index() >= other.place().index();
        }
    }

    SnapshotSurvey(Limit limit, Optional<Path> keyFile, Workspace workspace) {
        this.limit = limit;
        this.keyFile = keyFile;
        this.workspace = workspace;
    }

    static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.filter(file -> file.toString().endsWith(".db") && Files.isRegularFile(file)).toList();
        }
    }

    /** The member in the name of a scheduled snapshot. */
    private static Optional<String> memberOf(Path file) {
        return Optional.of(SCHEDULED.matcher(file.getFileName().toString())).filter(Matcher::matches).map(name -> name.group(1));
    }

    /** A copy keeps the name of a scheduled snapshot, but not always its time of modification. */
    private static Instant timeOf(Path file) {
        Matcher name = SCHEDULED.matcher(file.getFileName().toString());
        Instant modified = Instant.ofEpochMilli(file.toFile().lastModified());
        try {
            return name.matches() ? TIME.parse(name.group(2), Instant::from) : modified;
        } catch (DateTimeParseException noTime) {
            return modified;
        }
    }

    List<Source> read(Path place) throws IOException {
        List<Path> files = Files.isDirectory(place) ? filesIn(place) : List.of(place);
        for (Path file : files.stream().sorted(Comparator.comparing(SnapshotSurvey::timeOf).thenComparing(Path::getFileName).reversed()).toList()) {
            readFile(file);
        }
        return Stream.concat(newest.stream().map(SnapshotSurvey::sourceOf), failed.stream()).toList();
    }

    private void readFile(Path file) {
        SnapshotFile snapshot;
        try {
            Files.newInputStream(file).close();
            snapshot = SnapshotFile.of(file, keyFile);
        } catch (BrokenSealException damaged) {
            failed.add(Source.without(file.toString(), Kind.SNAPSHOT, Status.DAMAGED, damaged.getMessage()));
            return;
        } catch (IOException unreadable) {
            // After a change of the backup's key, the older files must not hold up a recovery. Only the names of one schedule prove which are older.
            // A member that has lost its disk continues the schedule with an empty state, and a plain file does not show that a key was given.
            boolean hasSuccessor = memberOf(file).isPresent() && newest.stream().anyMatch(later -> later.snapshot.content().isEncrypted()
                    && memberOf(later.snapshot.path()).equals(memberOf(file)) && later.state.contents().revision() > 1);
            Optional<Instant> time = Optional.of(timeOf(file)).filter(_ -> hasSuccessor && unreadable.getCause() instanceof MissingKeyException);
            failed.add(Source.without(file.toString(), Kind.SNAPSHOT, Status.UNREADABLE, Workspace.reason(unreadable))
                    .reaching(new Reach(OptionalLong.empty(), 0, 0, time)));
            return;
        }
        Reach reach = Reach.UNKNOWN;
        try {
            EncryptableFile whole = withWholeRevisions(snapshot);
            Contents contents = Contents.of(whole);
            Instant time = timeOf(file);
            if (contents.revision() > 0 && contents.revision() <= MAX_UNCHECKED_REVISION) {
                reach = new Reach(OptionalLong.empty(), contents.revision(), 0, Optional.of(time));
            }
            boolean isWithinLimit = limit.includes(new Point(contents.revision(), time));
            Optional<Newest> later = newest.stream().filter(each -> each.isWithinLimit == isWithinLimit && each.follows(contents)).findFirst();
            if (later.isPresent()) {
                later.get().earlier.add(file);
                return;
            }
            workspace.step("checking " + file);
            snapshot.check(workspace.progress());
            Path plain = whole.isEncrypted() ? copyOf(snapshot) : whole.path();
            try (BoltFile database = BoltFile.open(plain)) {
                database.check();
            }
            newest.add(new Newest(snapshot, new State(plain, contents, time, time, Integrity.INTACT, 0), isWithinLimit, new ArrayList<>()));
        } catch (IOException damaged) {
            String reason = workspace.withOwnNames(Workspace.reason(damaged));
            failed.add(Source.without(file.toString(), Kind.SNAPSHOT, Status.DAMAGED, reason.startsWith("expected sha256") ? "its hash does not match" : reason)
                    .reaching(reach));
        }
    }

    /** The file itself, or a copy without the partial revision that the database of a member has between the commits of a large revision. */
    private EncryptableFile withWholeRevisions(SnapshotFile snapshot) throws IOException {
        try (BoltFile database = BoltFile.open(snapshot.content().open())) {
            if (database.value(Contents.bytes(Bucket.META.bucketName()), Contents.bytes(SplitCommit.MARKER_NAME)).isEmpty()) {
                return snapshot.content();
            }
        }
        Path copy = copyOf(snapshot);
        try (EngineSession session = new BoltEngine().openInUse(copy.resolveSibling(copy.getFileName() + ".companions"), copy, Engines.OPTIONS)) {
            SplitCommit.rollBack(session, session.applied().index());
        } catch (EngineCorruptException damage) {
            throw new IOException(damage.getMessage(), damage);
        }
        return EncryptableFile.plain(copy);
    }

    private Path copyOf(SnapshotFile snapshot) throws IOException {
        Path copy = workspace.newFile(snapshot.path().toString());
        snapshot.copyDatabase(copy, workspace.progress(), SnapshotFile.HashCheck.SKIPPED);
        return copy;
    }

    private static Source sourceOf(Newest file) {
        State state = file.state;
        List<String> notes = new ArrayList<>();
        if (!file.isWithinLimit) {
            notes.add("it is later than the chosen point");
        }
        if (!file.snapshot.hashed()) {
            notes.add("it has no hash, so a changed value would not be noticed");
        }
        if (!file.earlier.isEmpty()) {
            notes.add("earlier snapshots of this cluster in the folder: " + file.earlier.size());
        }
        return new Source(file.snapshot.path().toString(), Kind.SNAPSHOT, file.isWithinLimit ? Status.USABLE : Status.EXCLUDED,
                Optional.of(state).filter(_ -> file.isWithinLimit), new Reach(OptionalLong.empty(), state.contents().revision(), 0, Optional.of(state.time())), notes);
    }
}
