package io.tenon.offline.rescue;

import static io.tenon.offline.rescue.EngineFolders.engineOf;

import io.tenon.api.config.DatabasePlaceholder;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.encryption.MissingKeyException;
import io.tenon.bolt.DamagedBoltFile;
import io.tenon.bolt.Meta;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.snapshot.SnapshotFile;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.StoreCopy;
import io.tenon.runtime.member.storage.LogFingerprint;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineSession;
import io.tenon.storage.bolt.file.Companion;
import io.tenon.storage.bolt.file.DatabaseLock;
import io.tenon.storage.bolt.file.PageChecksums;
import io.tenon.wal.DamagedLog;
import io.tenon.wal.DamagedLog.Span;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The stores of a damaged data directory: that in use, what is left of others, and snapshots. Changes none of them: engines get a {@link StoreCopy}. One
 * thread.
 */
final class DamagedStores implements Closeable {
    /** Old states of a file whose metas are lost. */
    private static final int MOST_ROOTS = 3;

    private final MemberFolder folder;
    private final Path scratch;
    private final EngineFolders engines;
    private final List<Closeable> open = new ArrayList<>();
    private final List<Found> found = new ArrayList<>();
    private final List<String> unusable = new ArrayList<>();
    private final List<String> refusedSnapshots = new ArrayList<>();
    /** What is missing whichever store is chosen. */
    private final List<String> missing = new ArrayList<>();
    /** Why the first snapshot whose key is missing was not read. It may have what the other files lack. */
    private Optional<String> lockedSnapshot = Optional.empty();
    private DamagedLog log;
    /** The last entry that the member is known to have had, by any of its files. */
    private long lastKnownIndex;

    /** A way to get at stores. */
    private interface Opening {
        List<DamagedStore> open() throws IOException;
    }

    /**
     * A store that was read.
     *
     * @param place    its last entry in the member's log; empty if that is unknown
     * @param snapshot its file, if it is a snapshot
     */
    private record Found(DamagedStore store, StoreFindings findings, OptionalLong place, Optional<Path> snapshot) {
    }

    /** A store, and the entries of the log that follow it. */
    record Choice(DamagedStore store, StoreFindings findings, Rest rest) {

        boolean isComplete() {
            return findings.isComplete() && rest.missing.isEmpty();
        }

        /** For a choice among incomplete ones. */
        long size() {
            return findings.rows() + Math.max(0, rest.last - rest.first + 1);
        }

        String describe() {
            return store instanceof DamagedStore.Empty ? "the data are made again from " + store.name() : store.name() + ": " + findings.summary();
        }
    }

    /**
     * Entries {@code [first, last]} of the log, which are applied to the store.
     *
     * @param missing entries that follow and cannot be added, a line each
     */
    record Rest(long first, long last, List<String> missing, String summary) {

        private static String entries(long first, long last) {
            return first == last ? "entry " + first : "entries " + first + " to " + last;
        }

        /**
         * @param place          the last entry that the store has applied; if that is unknown no entry can follow
         * @param lastKnownIndex the last entry that the log has had
         */
        static Rest behind(OptionalLong place, DamagedLog log, long lastKnownIndex) {
            if (place.isEmpty()) {
                return new Rest(1, 0,
                        List.of("log: all changes after this store, whose place in the log is unknown; it may also be from before a restore"), "not used");
            }
            long applied = place.getAsLong();
            List<Span> spans = log.spans();
            List<String> missing = new ArrayList<>();
            long last = applied;
            long known = applied;
            for (Span span : spans) {
                if (span.last() <= last) {
                    continue;
                }
                if (last == applied && span.first() <= applied + 1) {
                    last = span.last();
                } else {
                    missing.add(span.first() > known + 1 ? "log: " + entries(known + 1, span.first() - 1)
                            : "log: entries that may have replaced the last ones before " + span.first());
                    missing.add("log: " + entries(span.first(), span.last()) + ", which can be read, but not applied without those before");
                }
                known = span.last();
            }
            if (lastKnownIndex > known) {
                missing.add("log: " + entries(known + 1, lastKnownIndex));
            }
            if (!log.endIsKnown() || Math.max(log.last().index(), log.commit()) < lastKnownIndex) {
                missing.add("log: entries after " + Math.max(known, lastKnownIndex) + ", if there were any");
            }
            if (!missing.isEmpty()) {
                log.damage().forEach(damage -> missing.add("log: " + damage));
            }
            String read = spans.isEmpty() ? "no entries" : "entries " + spans.getFirst().first() + " to " + spans.getLast().last();
            return new Rest(applied + 1, last, missing, read + (last > applied ? ", of which " + (applied + 1) + " to " + last + " are applied" : "")
                    + (last > Math.max(applied, log.commit()) ? "; the last " + (last - Math.max(applied, log.commit()))
                    + " may not have been acknowledged to clients" : ""));
        }
    }

    /** @param scratch for copies */
    DamagedStores(MemberFolder folder, Path scratch, DamagedLog log) {
        this.folder = folder;
        this.scratch = scratch;
        this.log = log;
        engines = new EngineFolders(folder, unusable::add);
    }

    /**
     * Reads the member's own stores, and the snapshots that are undamaged and do not contradict them.
     *
     * @param snapshots files, and folders of which the newest such snapshot is read
     * @param keyFile   has the key of encrypted snapshots
     */
    void readAll(List<Path> snapshots, Optional<Path> keyFile, ProgressLine progress) throws IOException {
        List<Path> generations = engines.list();
        for (Path generation : generations) {
            if (!engineOf(generation).equals("bolt")) {
                read(() -> engine(generation));
            }
        }
        List<Path> files = new ArrayList<>(snapshots);
        List<Path> databases = new ArrayList<>(databases(generations));
        boolean otherEngine = !generations.isEmpty() && generations.stream().noneMatch(generation -> engineOf(generation).equals("bolt"));
        if (databases.contains(folder.database()) && (otherEngine || isSnapshot(folder.database()))) {
            // No engine of this member has written the file, so it was copied there.
            databases.remove(folder.database());
            files.add(folder.database());
        }
        compareWithFingerprint(databases);
        for (Path file : databases) {
            read(() -> states(file, generations));
        }
        if (reachesBack()) {
            read(() -> List.of(new DamagedStore.Empty()));
        }
        if (found.stream().noneMatch(store -> store.findings.isComplete() && store.findings.rows() > 0)) {
            for (Path file : databases) {
                read(() -> roots(file, generations));
            }
        }
        for (Path place : files) {
            for (Path file : SnapshotSources.in(place)) {
                if (readSnapshot(file, keyFile, progress)) {
                    break;
                }
            }
        }
        if (choices().noneMatch(Choice::isComplete)) {
            engines.requireCurrentStoreRead();
            if (lockedSnapshot.isPresent()) {
                throw new CommandException(lockedSnapshot.get() + ", or move the file away to do without it");
            }
        }
    }

    /** True if the file ends with the hash of its content. */
    private static boolean isSnapshot(Path file) {
        try {
            SnapshotFile snapshot = SnapshotFile.of(file);
            snapshot.check(ProgressLine.onTerminal());
            return snapshot.hashed();
        } catch (IOException other) {
            // It is read as a database then, which reports a lock or damage.
            return false;
        }
    }

    private void read(Opening way) throws IOException {
        try {
            for (DamagedStore store : way.open()) {
                StoreFindings findings = findingsOf(store);
                if (store instanceof DamagedStore.Database database && database.test() == DamagedBoltFile.PageTest.NONE && !mayBeOwn(database, findings)) {
                    return;
                }
                found.add(new Found(store, findings, findings.applied(), Optional.empty()));
                lastKnownIndex = Math.max(lastKnownIndex, findings.applied().orElse(0));
                if (findings.isComplete()) {
                    // The others are earlier states of the same file.
                    return;
                }
            }
        } catch (CommandException refused) {
            throw refused;
        } catch (IOException damaged) {
            unusable.add(String.valueOf(damaged.getMessage()));
        }
    }

    /**
     * A database without Tenon's checksums may have been copied in from a snapshot or a restore. False if the log shows that. If it is only likely, the result
     * is not called complete.
     */
    private boolean mayBeOwn(DamagedStore.Database database, StoreFindings findings) throws IOException {
        if (findings.applied().isEmpty() || findings.newestPut().isEmpty() || log.spans().isEmpty() || SnapshotSources.isOfLog(findings, log)) {
            return true;
        }
        long place = findings.applied().getAsLong();
        if (reachesBack() && place <= log.spans().getFirst().last()) {
            unusable.add(database.name() + ": it has keys that the log has not written");
            return false;
        }
        // After a start of Tenon, an own file without checksums is one that Go etcd has continued.
        boolean replaced = database.name().equals(nameOf(folder.database())) && !engines.list().isEmpty();
        if (replaced || log.entry(place).filter(entry -> entry.term() != findings.term()).isPresent()) {
            findings.lost("unknown, because the log does not confirm that " + database.name() + " is this member's own file");
        }
        return true;
    }

    private static StoreFindings findingsOf(DamagedStore store) throws IOException {
        StoreFindings findings = new StoreFindings((_, _, _) -> { });
        store.read(findings);
        return findings;
    }

    /** The entries of another log must not be applied to this member's stores. */
    private void compareWithFingerprint(List<Path> databases) throws IOException {
        Optional<LogFingerprint> fingerprint = LogFingerprint.read(folder.engines());
        if (fingerprint.isPresent()) {
            long index = fingerprint.get().entry().index();
            lastKnownIndex = Math.max(lastKnownIndex, index);
            if (log.identity().filter(identity -> !identity.equals(fingerprint.get().identity())).isPresent()
                    || log.entry(index).filter(entry -> !fingerprint.get().matches(entry)).isPresent()) {
                missing.add("log: " + folder.wal() + " is not the log that the store was made from");
                log = found.isEmpty() && databases.isEmpty() ? log : DamagedLog.none();
            }
        }
        lastKnownIndex = Math.max(lastKnownIndex, log.lastKnownIndex());
    }

    /** False if the file cannot be used. */
    private boolean readSnapshot(Path file, Optional<Path> keyFile, ProgressLine progress) {
        try {
            SnapshotFile snapshot = SnapshotFile.of(file, keyFile);
            snapshot.check(progress);
            Path pages = snapshot.content().isEncrypted() ? temporaryCopy(snapshot, progress) : file;
            DamagedBoltFile database = DamagedBoltFile.open(pages);
            open.add(database);
            Meta state = database.states().stream().findFirst().orElseThrow(() -> new IOException("it is not a database of etcd"));
            DamagedStore store = new DamagedStore.Database(file.toString(), database, state, DamagedBoltFile.PageTest.NONE, List.of());
            StoreFindings findings = findingsOf(store);
            if (!findings.isComplete()) {
                throw new IOException("it is damaged: " + String.join("; ", findings.losses()));
            }
            Optional<Found> own = found.stream().max(Comparator.comparingLong(each -> each.findings.lastRevision()));
            if (own.isPresent() && SnapshotSources.relation(pages, own.get().store) == SnapshotSources.Relation.CONFLICTS) {
                throw new IOException("it is from another cluster, or from before a restore");
            }
            // Without its hash, a changed byte of a value would go unnoticed.
            boolean continues = snapshot.hashed() && SnapshotSources.isOfLog(findings, log);
            OptionalLong place = continues ? findings.applied() : OptionalLong.empty();
            if (found.isEmpty() && !continues && log.beginsWithRestore() && log.entry(1).isPresent() && !SnapshotSources.hasNewestPut(findings, log)) {
                // No store is left, and the log has every change since the restore.
                findings.lost("unknown, because " + file + " is from before the restore of this cluster, and may not be the file that was restored; "
                        + "name that one with --snapshot");
                place = OptionalLong.of(0);
            }
            found.add(new Found(store, findings, place, Optional.of(pages)));
            return true;
        } catch (IOException damaged) {
            String reason = String.valueOf(damaged.getMessage());
            if (damaged.getCause() instanceof MissingKeyException && lockedSnapshot.isEmpty()) {
                lockedSnapshot = Optional.of(reason);
            }
            refusedSnapshots.add(file + ": " + (reason.startsWith("expected sha256") ? "its hash does not match" : reason));
            return false;
        }
    }

    private Path temporaryCopy(SnapshotFile snapshot, ProgressLine progress) throws IOException {
        Path copy = folder.keys().temporary(Files.createTempDirectory(scratch, "snapshot")).resolve("db");
        snapshot.copyDatabase(copy, progress, SnapshotFile.HashCheck.SKIPPED);
        return copy;
    }

    /** The log whose entries follow the stores. */
    DamagedLog log() {
        return log;
    }

    private Choice choice(Found store) {
        Rest rest = Rest.behind(store.place, log, lastKnownIndex);
        return new Choice(store.store, store.findings, new Rest(rest.first, rest.last, Stream.concat(rest.missing.stream(), missing.stream()).toList(),
                rest.summary));
    }

    /** The member's own stores, and a snapshot that the log continues; in the order in which they were read. */
    private Stream<Choice> choices() {
        return found.stream().filter(store -> store.snapshot.isEmpty() || store.place.isPresent()).map(this::choice);
    }

    /**
     * The first complete choice, or else the most recent one. Of several, an undamaged one, or else the latest store: the pages of an earlier state may have
     * been used again, and have rows that its entries would write a second time.
     */
    Choice best() throws IOException {
        return bestOf(choices().toList())
                .or(() -> unplacedSnapshot().map(this::choice))
                .orElseThrow(() -> new CommandException("nothing can be read in " + folder.root()
                        + Stream.concat(unusable.stream(), refusedSnapshots.stream()).map(each -> "; " + each).reduce("", String::concat)));
    }

    /** As {@link #best}, but no snapshot that the log does not confirm; empty if the member's own files give no state. */
    Optional<Choice> bestOfMember() {
        return bestOf(choices().filter(choice -> choice.findings.isComplete()
                || found.stream().anyMatch(store -> store.store == choice.store && store.snapshot.isEmpty())).toList());
    }

    private Optional<Choice> bestOf(List<Choice> choices) {
        return choices.stream().filter(Choice::isComplete).findFirst()
                .or(() -> choices.stream().filter(choice -> choice.size() > 0).max(Comparator.comparingLong(this::lastEntry)
                        .thenComparing(choice -> choice.findings.isComplete()).thenComparingLong(choice -> choice.rest.first)
                        .thenComparingLong(Choice::size)));
    }

    /** Forgets the snapshots that neither the log nor a row of the base confirms, so that another cluster with the same ids cannot fill its gaps. */
    void forgetUnconfirmedSnapshots(Choice base) throws IOException {
        for (Found store : List.copyOf(found)) {
            if (store.snapshot.isPresent() && store.place.isEmpty() && !SnapshotSources.sharesRow(store.snapshot.get(), base.store)) {
                found.remove(store);
            }
        }
    }

    long lastKnownIndex() {
        return lastKnownIndex;
    }

    private Optional<Found> unplacedSnapshot() {
        return found.stream().filter(store -> store.snapshot.isPresent() && store.place.isEmpty())
                .max(Comparator.comparingLong(store -> store.findings.lastRevision()));
    }

    /** The most recent undamaged state, to fill the gaps of a damaged one. */
    Optional<Choice> olderState(Choice damaged) {
        return found.stream().filter(store -> store.findings.isComplete() && store.store != damaged.store).map(this::choice)
                .filter(choice -> choice.size() > 0)
                .max(Comparator.comparingLong(choice -> Math.max(choice.rest.last, choice.findings.applied().orElse(0))));
    }

    /**
     * A snapshot with a higher revision than the result of a choice. A result that is complete by the member's own files gives way only to a snapshot that has
     * its newest row: any other may be from before a restore.
     */
    Optional<Choice> snapshotBeyond(Choice chosen, Path result) throws IOException {
        Optional<Found> snapshot = unplacedSnapshot().filter(store -> store.store != chosen.store);
        if (snapshot.isEmpty()) {
            return Optional.empty();
        }
        try (DamagedBoltFile file = DamagedBoltFile.open(result)) {
            DamagedStore rescued = new DamagedStore.Database("", file, file.states().getFirst(), DamagedBoltFile.PageTest.NONE, List.of());
            boolean newer = snapshot.get().findings.lastRevision() > findingsOf(rescued).lastRevision()
                    && switch (SnapshotSources.relation(snapshot.get().snapshot.orElseThrow(), rescued)) {
                        case CONTAINS -> true;
                        case UNKNOWN -> !chosen.isComplete();
                        case CONFLICTS -> false;
                    };
            return snapshot.filter(_ -> newer).map(this::choice);
        }
    }

    /**
     * The last entry that a choice includes. A store that has lost its place in the log is compared with others by its revision: an entry makes one at most, so
     * it is at least as many entries ahead.
     */
    private long lastEntry(Choice choice) {
        if (choice.findings.applied().isPresent()) {
            return choice.rest.last;
        }
        return found.stream().filter(other -> other.place.isPresent())
                .mapToLong(other -> other.place.getAsLong() + choice.findings.lastRevision() - other.findings.lastRevision()).max().orElse(0);
    }

    /** The stores that were read or tried in vain, a line each. */
    List<String> notUsed(List<DamagedStore> used) {
        return Stream.concat(found.stream().filter(store -> !used.contains(store.store) && store.findings.rows() > 0)
                .map(store -> store.store.name() + ": " + store.findings.summary()),
                Stream.of(unusable, unread(), refusedSnapshots).flatMap(List::stream)).toList();
    }

    /** The member's own stores that are damaged and were passed over, a line each. */
    Stream<String> damagedBeside(List<DamagedStore> used) {
        return Stream.concat(unusable.stream(), found.stream()
                .filter(store -> store.snapshot.isEmpty() && !used.contains(store.store) && !store.findings.losses().isEmpty())
                .map(store -> store.store.name() + ", which lacks " + store.findings.losses().getFirst()));
    }

    /** The stores whose engine is missing or has failed, a line each. */
    List<String> unread() {
        return engines.unread();
    }

    private String nameOf(Path path) {
        return folder.root().relativize(path).toString();
    }

    private List<DamagedStore> engine(Path generation) throws IOException {
        Optional<EngineSession> opened = engines.open(generation, scratch.resolve(generation.getFileName()));
        opened.ifPresent(session -> open.add(session::close));
        // A snapshot from the leader has no place in the log before it is complete.
        return opened.filter(session -> session.applied().index() != 0).flatMap(session -> engines.withKey(generation, session)).stream().toList();
    }

    /** Databases of etcd: that in use, snapshots from a leader, the one from before a change to Tenon. */
    private List<Path> databases(List<Path> generations) throws IOException {
        List<Path> files = new ArrayList<>(List.of(folder.database()));
        generations.stream().filter(generation -> engineOf(generation).equals("bolt")).forEach(generation -> files.add(generation.resolve("db")));
        if (Files.isDirectory(folder.snap())) {
            try (Stream<Path> others = Files.list(folder.snap())) {
                others.filter(file -> file.toString().endsWith(".snap.db")).sorted(Comparator.reverseOrder()).forEach(files::add);
            }
        }
        files.add(folder.snap().resolve("db.imported"));
        return files.stream().filter(file -> Files.isRegularFile(file) && !DatabasePlaceholder.isAt(file)).toList();
    }

    private List<DamagedStore> states(Path file, List<Path> generations) throws IOException {
        DamagedBoltFile database = DamagedBoltFile.open(file);
        open.add(database);
        if (Files.isWritable(file)) {
            try {
                open.add(DatabaseLock.take(file));
            } catch (DatabaseLock.LockedException running) {
                throw new CommandException(running.getMessage() + "; stop it first");
            }
        }
        List<DamagedStore> states = new ArrayList<>();
        boolean hasChecksums = false;
        for (Meta state : database.states()) {
            Optional<DamagedBoltFile.PageTest> test = checksums(state, generations);
            // Without its checksums, an earlier state would hide the damage that those of the newest have shown.
            if ((test.isPresent() || !hasChecksums) && !isOfOtherLog(database, state)) {
                states.add(new DamagedStore.Database(nameOf(file) + (states.isEmpty() ? "" : ", one transaction earlier"), database, state,
                        test.orElse(DamagedBoltFile.PageTest.NONE), List.of()));
            }
            hasChecksums |= test.isPresent();
        }
        return states;
    }

    /** The last entry that a state has applied; empty if that cannot be read. */
    private static OptionalLong place(DamagedBoltFile database, Meta state) throws IOException {
        Optional<byte[]> index = database.value(state, ascii(Bucket.META.bucketName()), ascii("consistent_index")).filter(value -> value.length == Long.BYTES);
        return index.isPresent() ? OptionalLong.of(ByteBuffer.wrap(index.get()).getLong()) : OptionalLong.empty();
    }

    /** Whether a state is from before the file was restored: its place, which is behind that of the newest state, is one in the log of another cluster. */
    private static boolean isOfOtherLog(DamagedBoltFile database, Meta state) throws IOException {
        List<Meta> states = database.states();
        OptionalLong newest = states.isEmpty() ? OptionalLong.empty() : place(database, states.getFirst());
        return newest.isPresent() && place(database, state).orElse(0) > newest.getAsLong();
    }

    /** The checksums that Tenon keeps of this state. */
    private static Optional<DamagedBoltFile.PageTest> checksums(Meta state, List<Path> generations) throws IOException {
        for (Path generation : generations) {
            for (String name : List.of("sums.0", "sums.1")) {
                Path file = generation.resolve(name);
                Optional<Companion> companion = Files.isRegularFile(file) ? Companion.of(Files.readAllBytes(file)) : Optional.empty();
                if (companion.isPresent() && companion.get().belongsTo(state)) {
                    PageChecksums sums = companion.get().sums();
                    return Optional.of((page, content) -> PageChecksums.of(content, 0, content.length) == sums.at(page));
                }
            }
        }
        return Optional.empty();
    }

    private List<DamagedStore> roots(Path file, List<Path> generations) throws IOException {
        DamagedBoltFile database = DamagedBoltFile.open(file);
        open.add(database);
        for (Meta state : database.states()) {
            if (checksums(state, generations).isPresent()) {
                return List.of(); // as above
            }
        }
        record Root(Meta state, long applied) {
        }
        List<Root> roots = new ArrayList<>();
        for (Meta state : database.roots()) {
            OptionalLong applied = place(database, state);
            if (applied.isPresent() && !isOfOtherLog(database, state)) {
                roots.add(new Root(state, applied.getAsLong()));
            }
        }
        return roots.stream().sorted(Comparator.comparingLong(Root::applied).reversed()).limit(MOST_ROOTS)
                .<DamagedStore>map(root -> new DamagedStore.Database(nameOf(file) + ", by the tree in page " + root.state.root(), database, root.state,
                        DamagedBoltFile.PageTest.NONE, List.of("the pages that name the newest tree, so there may have been a newer one"))).toList();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Whether the log alone gives a state: it goes back to its first entry, and the cluster did not begin with a restore or a backup. */
    private boolean reachesBack() throws IOException {
        List<Span> spans = log.spans();
        if (spans.isEmpty() || spans.getFirst().first() != 1 || log.beginsWithRestore()) {
            return false;
        }
        // Every log begins with a change of members. "etcdctl backup" blanks that, and the requests of the v3 API.
        if (log.entry(1).filter(entry -> entry.type() == EntryType.NORMAL).isPresent()) {
            return false;
        }
        // The record of the restore follows the first entries. It may be in a gap, unless the first leader's entry is reached without one.
        return log.entry(spans.getFirst().last()).filter(entry -> entry.term() > 1).isPresent() || log.damage().isEmpty();
    }

    @Override
    public void close() throws IOException {
        for (Closeable each : open.reversed()) {
            each.close();
        }
    }
}
