package io.tenon.offline.snapshot;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.config.BootstrapCheck;
import io.tenon.api.config.Compat;
import io.tenon.api.config.DataVersions;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.UrlAddress;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.disk.DurableFiles;
import io.tenon.cluster.EtcdDatabase;
import io.tenon.cluster.SnapshotMessage;
import io.tenon.offline.choices.ChoiceOptions;
import io.tenon.offline.choices.RestoredChoices;
import io.tenon.offline.choices.SourceChoices;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.snapshot.SnapshotFile.HashCheck;
import io.tenon.offline.store.Engines;
import io.tenon.offline.store.GivenKeys;
import io.tenon.offline.store.LogTail;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.MemberKeys;
import io.tenon.offline.store.MemberStore;
import io.tenon.offline.store.OfflineLog;
import io.tenon.offline.store.OfflineStore;
import io.tenon.offline.store.PrivateFiles;
import io.tenon.offline.store.RowChanges;
import io.tenon.offline.store.StoredVersion;
import io.tenon.runtime.member.bootstrap.NewCluster;
import io.tenon.runtime.member.encryption.EncryptedStore;
import io.tenon.runtime.member.storage.RowCursor;
import io.tenon.runtime.member.storage.SplitCommit;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.storage.export.ExportSource;
import io.tenon.storage.bolt.BoltEngine;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Makes a data directory from a snapshot: etcd's database with the members of a new cluster, and the log that this cluster begins with. An
 * encrypted directory cannot have that database, so its engine is filled from an encrypted temporary one.
 */
public final class Restoration {
    /** Among the flags, names the newest version of etcd that the directory is for. */
    static final String VERSION_FLAG = "tenon-compat";

    private final MemberFolder target;
    private final NewCluster cluster;
    private final Optional<Compat> askedVersion;
    private final ProgressLine progress;
    private final String name;
    private final String defaultEngine;
    private MemberKeys keys;
    private Optional<String> warning = Optional.empty();
    private Optional<RestoredChoices> choices = Optional.empty();

    /**
     * @param target has the keys of the new directory, unless they are selected with the choices
     * @param flags  those of the member, by name
     * @throws io.tenon.api.config.BadFlagException they do not fit together
     */
    public Restoration(MemberFolder target, Map<String, String> flags, ProgressLine progress) {
        this.target = target;
        this.progress = progress;
        NodeConfig config = Flags.parse(flags);
        BootstrapCheck.check(config, UrlAddress::lookUp);
        name = config.name();
        defaultEngine = config.storage().engine();
        keys = target.keys();
        cluster = new NewCluster(config);
        askedVersion = flags.containsKey(VERSION_FLAG) ? Optional.of(config.compat()) : Optional.empty();
    }

    /**
     * What a data directory is made from.
     *
     * @param name     of the source, for messages
     * @param database writes etcd's database
     * @param entries  adds the requests that follow it; they need the version of their cluster, so only a content without them may get another one
     */
    public record Content(String name, DatabaseWriter database, Entries entries) {

        public static Content of(SnapshotFile snapshot, HashCheck check, ProgressLine progress) {
            return new Content(snapshot.path().toString(), database -> snapshot.copyDatabase(database, progress, check), Entries.NONE);
        }

        /** The rows of a stopped member, which must stay open until the content was written. */
        static Content of(String name, EngineView rows, ProgressLine progress) {
            return new Content(name, database -> {
                progress.begin("copying the store");
                export(rows, database);
            }, Entries.NONE);
        }

        /** Writes the rows of a view into a new database of etcd; durable on return. */
        public static void export(EngineView view, Path database) throws IOException {
            try (FileChannel file = FileChannel.open(database, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), PrivateFiles.OWNER_FILE)) {
                new EtcdDatabase().file(ExportSource.of(view)).writeTo(Channels.newOutputStream(file));
                file.force(true);
            }
        }
    }

    /** Writes a database into a new file. */
    @FunctionalInterface
    public interface DatabaseWriter {
        void writeTo(Path database) throws IOException;
    }

    /** Adds requests to a log. */
    @FunctionalInterface
    public interface Entries {
        Entries NONE = log -> { };

        void addTo(LogTail log) throws IOException;
    }

    /** Refuses folders that are not empty. */
    void requireEmpty() throws IOException {
        RestoreTarget.requireEmpty(target);
    }

    /** The members of the new cluster. */
    List<ClusterMember> members() {
        return cluster.members();
    }

    /** Selects the choices of a source for the members of the new cluster, and has the member made with them, and with its key. */
    public void restoreChoices(ChoiceOptions options, SourceChoices source, GivenKeys given) throws IOException {
        restoreChoices(options.selectForMembers(List.of(source), members().stream().flatMap(member -> member.peerUrls().stream()).toList(), Map.of()));
        keys = given.forNewMember(choices.orElseThrow().keySourceOf(name));
    }

    /** Lists the selected choices, and names the key. */
    public void printChoices(PrintWriter out) {
        choices.ifPresent(selected -> selected.lines().forEach(line -> out.println("choices  " + line)));
        keys.describeNew(choices.flatMap(selected -> selected.keySourceOf(name))).ifPresent(line -> out.println("encrypted " + line));
    }

    /** Has the member made with these choices. */
    public void restoreChoices(RestoredChoices selected) {
        choices = Optional.of(selected);
    }

    /** The keys of the new directory. */
    public MemberKeys keys() {
        return keys;
    }

    /** After {@link #run}: a sentence, if etcdutl would give the data another revision. */
    Optional<String> warning() {
        return warning;
    }

    /** The ids of this member and of the new cluster. */
    public LogIdentity identity() {
        return cluster.decide().identity();
    }

    /**
     * Durable on return. A failure leaves no files.
     *
     * @param bump   by how much the latest revision grows; 0 leaves it
     * @param engine to keep the data in from the beginning; without one the first start decides, and an encrypted directory gets the default
     * @return the latest revision in the restored database
     */
    public long run(Content content, long bump, Optional<StorageEngine> engine) throws IOException {
        try (RestoreTarget folders = RestoreTarget.claim(target)) {
            long revision = build(folders.unfinished(), content, bump, engine);
            folders.putInPlace();
            return revision;
        } finally {
            progress.end();
        }
    }

    /** As {@link #run}, in the unfinished folder of a {@link RestoreTarget} that the caller has claimed and puts in place. */
    public long build(MemberFolder unfinished, Content content, long bump, Optional<StorageEngine> engine) throws IOException {
        Path database = keys.isEncrypted() ? beginEncrypted(unfinished, engine) : unfinished.database();
        content.database.writeTo(database);
        long revision = changeRowsOf(unfinished, database, content, bump);
        writeLog(unfinished.with(keys), content);
        if (engine.isPresent() || keys.isEncrypted()) {
            takeOver(unfinished.with(keys), database, engine.isPresent() ? engine.get() : Engines.of(defaultEngine));
        }
        if (choices.isPresent()) {
            choices.get().giveTo(unfinished.member(), name, keys);
        }
        return revision;
    }

    /** Records the key, and returns the path of the temporary database. */
    private Path beginEncrypted(MemberFolder unfinished, Optional<StorageEngine> engine) throws IOException {
        if (engine.isPresent() && engine.get().keepsEtcdDatabase()) {
            throw new CommandException(EncryptedStore.refusal(engine.get()) + "; choose another engine");
        }
        PrivateFiles.create(unfinished.engines());
        keys.recorded().write(unfinished.engines());
        Path folder = unfinished.root().resolve("import");
        PrivateFiles.create(folder);
        return keys.temporary(folder.resolve("db"));
    }

    private long changeRowsOf(MemberFolder unfinished, Path database, Content content, long bump) throws IOException {
        try {
            return changeRows(unfinished, database, content, bump);
        } catch (EngineCorruptException damage) {
            // The engine's message names the copy, and gives advice for a member.
            throw new IOException(content.name + ": " + (damage.getCause() == null ? damage : damage.getCause()).getMessage(), damage);
        }
    }

    /** Removes the members of the snapshot's cluster, and its place in the log, which has no meaning in the new one. */
    private long changeRows(MemberFolder unfinished, Path database, Content content, long bump) throws IOException {
        progress.begin("checking the database");
        Path companions = keys.temporary(unfinished.root().resolve("companions"));
        try (EngineSession session = new BoltEngine().openInUse(companions, database, Engines.OPTIONS)) {
            // The file may be the copy of a running member's database.
            SplitCommit.rollBack(session, session.applied().index());
            RowChanges changes = new RowChanges();
            long revision;
            try (EngineView view = session.view()) {
                deleteAll(changes, view, Bucket.MEMBERS);
                deleteAll(changes, view, Bucket.MEMBERS_REMOVED);
                long newestRow = RevisionBump.newestRow(view);
                revision = Math.max(newestRow, RevisionBump.compacted(view));
                if (bump > 0) {
                    if (newestRow < revision) {
                        warning = Optional.of("the revision " + revision + " of " + content.name + " is only a compaction mark, and etcdutl would raise that "
                                + "of its newest row, " + newestRow + "; restore every member with this command, or their revisions will differ");
                    }
                    RevisionBump.add(changes, revision, bump);
                }
                if (content.entries == Entries.NONE) {
                    allowRollback(unfinished, changes, view);
                }
            }
            for (ClusterMember member : cluster.members()) {
                changes.put(Bucket.MEMBERS, utf8(MemberIds.hex(member.id())), utf8(MemberJson.write(member)));
            }
            session.commit(changes, place());
            session.flush();
            return Math.max(1, revision + Math.max(0, bump));
        }
    }

    /**
     * Lets the new cluster decide on its version, so that an older version of etcd can start on the data; the rows are the same in all versions.
     * Several members keep the snapshot's version unless an older one is asked for: the others may be restored by etcdutl, which keeps it, and a
     * leader that has a version proposes none.
     */
    private void allowRollback(MemberFolder unfinished, RowChanges changes, EngineView view) throws IOException {
        Compat saved = StoredVersion.ofClusterIfSupported(view).orElse(Compat.V3_5);
        Compat version = askedVersion.filter(saved::atLeast).orElse(saved);
        if (saved == Compat.V3_5 || version == saved && cluster.members().size() > 1) {
            return;
        }
        StoredVersion.removeCluster(changes);
        StoredVersion.putStorage(changes, version);
        // A start without --tenon-compat follows this version.
        PrivateFiles.create(unfinished.engines());
        Files.writeString(DataVersions.file(unfinished.root()), new DataVersions(Optional.of(version.minorVersion()), Optional.empty(), Optional.empty()).text(),
                StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
        DurableFiles.sync(unfinished.engines());
    }

    private static void deleteAll(RowChanges changes, EngineView view, Bucket bucket) {
        view.scanVerified(bucket, (key, value) -> {
            changes.delete(bucket, key);
            return true;
        });
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** The place after the first entries. */
    private LogMark place() {
        LogBeginning beginning = cluster.decide();
        return new LogMark(beginning.hardState().term(), beginning.hardState().commit());
    }

    private void writeLog(MemberFolder unfinished, Content content) throws IOException {
        List<Long> ids = cluster.members().stream().map(ClusterMember::id).toList();
        // No member has started, so none has published its name yet.
        List<ClusterMember> silent = cluster.members().stream().map(member -> member.withAttributes("", List.of())).toList();
        LogMark mark = place();
        try (OfflineLog log = OfflineLog.create(unfinished.log(), cluster.decide())) {
            log.save(new Snapshot(mark.index(), mark.term(), ConfState.ofVoters(ids), SnapshotMessage.of(silent)));
            LogTail tail = new LogTail(log, mark);
            content.entries.addTo(tail);
            tail.write();
        }
    }

    private void takeOver(MemberFolder unfinished, Path database, StorageEngine engine) throws IOException {
        progress.begin("filling the storage engine");
        try (OfflineLog log = OfflineLog.open(unfinished.log()); OfflineStore member = MemberStore.takeOver(unfinished, database.getParent(), log, engine)) {
            member.session().flush();
        }
        if (!Engines.isShipped(engine)) {
            progress.begin("checking the storage engine");
            try (OfflineLog log = OfflineLog.open(unfinished.log()); OfflineStore member = MemberStore.takeOver(unfinished, log, engine);
                    EngineView view = member.session().view()) {
                RowCursor.checkAll(view);
            }
        }
        Files.deleteIfExists(database.resolveSibling("db.imported"));
    }

    /**
     * Increases a restored keyspace's revision, so that no watcher and no cache takes a new change for one that it has seen. The new revision is marked as
     * compacted, so that requests for older ones are refused.
     */
    private static final class RevisionBump {
        private static final byte[] SCHEDULED = "scheduledCompactRev".getBytes(StandardCharsets.US_ASCII);
        private static final byte[] NO_VALUE = {};
        private static final byte[] TO_THE_END = {};

        private RevisionBump() {
        }

        /** Adds the row and the mark that etcdutl leaves. */
        static void add(RowChanges changes, long newest, long amount) throws CommandException {
            if (amount < 0 || newest + amount < newest) {
                throw new CommandException("--bump-revision " + Long.toUnsignedString(amount) + " exceeds the highest possible revision");
            }
            byte[] row = RowKeys.first(newest + amount);
            changes.put(Bucket.KEY, row, NO_VALUE);
            changes.put(Bucket.META, SCHEDULED, row);
        }

        /** A compaction of etcd before 3.5.16 may remove all rows of the newest revision. The server then has that of the compaction. */
        static long compacted(EngineView view) {
            return SnapshotStatus.COMPACTION_MARKS.stream().flatMap(name -> view.get(Bucket.META, utf8(name)).stream())
                    .mapToLong(SnapshotStatus::revisionOfMark).max().orElse(0);
        }

        /** Found by bisection: a store is only read forwards. */
        static long newestRow(EngineView view) {
            long low = 0;
            long high = Long.MAX_VALUE;
            while (low < high) {
                long middle = high - (high - low) / 2;
                if (hasAnyFrom(view, middle)) {
                    low = middle;
                } else {
                    high = middle - 1;
                }
            }
            return low;
        }

        private static boolean hasAnyFrom(EngineView view, long revision) {
            boolean[] any = {false};
            view.scan(Bucket.KEY, RowKeys.first(revision), TO_THE_END, (key, value) -> {
                any[0] = true;
                return false;
            });
            return any[0];
        }
    }
}
