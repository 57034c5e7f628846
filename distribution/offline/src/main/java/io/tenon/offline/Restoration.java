package io.tenon.offline;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.config.BootstrapCheck;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Snapshot;
import io.tenon.cluster.SnapshotMessage;
import io.tenon.offline.SnapshotFile.HashCheck;
import io.tenon.runtime.member.bootstrap.FirstStart;
import io.tenon.runtime.member.bootstrap.NewCluster;
import io.tenon.runtime.member.folder.OfflineStore;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.storage.bolt.BoltEngine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Makes a data directory from a snapshot: etcd's database with the members of a new cluster, and the log that this cluster begins with. It is created
 * under another name, so that it is complete or absent.
 */
final class Restoration {
    private final MemberFolder target;
    private final MemberFolder unfinished;
    private final NewCluster cluster;
    private final ProgressLine progress;

    /**
     * @param flags those of the member, by name
     * @throws io.tenon.api.config.BadFlagException they do not fit together
     */
    Restoration(MemberFolder target, Map<String, String> flags, ProgressLine progress) {
        this.target = target;
        this.progress = progress;
        unfinished = new MemberFolder(target.root().resolve(OfflineStore.UNFINISHED_RESTORE), target.walElsewhere());
        NodeConfig config = Flags.parse(flags);
        BootstrapCheck.check(config, FirstStart::address);
        cluster = new NewCluster(config);
    }

    /**
     * What a data directory is made from.
     *
     * @param name     of the source, for messages
     * @param database writes etcd's database
     * @param entries  adds the requests that follow it
     */
    record Content(String name, DatabaseWriter database, Entries entries) {

        static Content of(SnapshotFile snapshot, HashCheck check, ProgressLine progress) {
            return new Content(snapshot.path().toString(), database -> snapshot.copyDatabase(database, progress, check), log -> { });
        }
    }

    /** Writes a database into a new file. */
    @FunctionalInterface
    interface DatabaseWriter {
        void writeTo(Path database) throws IOException;
    }

    /** Adds requests to a log. */
    @FunctionalInterface
    interface Entries {
        void addTo(LogTail log) throws IOException;
    }

    /** Refuses folders that are not empty. */
    void requireEmpty() throws IOException {
        if (Files.exists(unfinished.root())) {
            throw new CommandException("data-dir \"" + target.root() + "\" has a restore that was interrupted or still runs; remove " + unfinished.root()
                    + " and try again");
        }
        if (!MemberFolder.isEmpty(target.root()) && !hasScheduledSnapshotsOnly()) {
            throw new CommandException("data-dir \"" + target.root() + "\" not empty or could not be read");
        }
        if (target.walElsewhere().isPresent() && !MemberFolder.isEmpty(target.wal())) {
            throw new CommandException("wal-dir \"" + target.wal() + "\" not empty or could not be read");
        }
    }

    /** They may be what is restored, and an operator who is told to empty the directory would remove them. */
    private boolean hasScheduledSnapshotsOnly() throws IOException {
        Path snapshots = target.root().resolve("snapshots");
        if (!Files.isDirectory(snapshots)) {
            return false;
        }
        try (Stream<Path> entries = Files.list(target.root())) {
            return entries.allMatch(snapshots::equals);
        }
    }

    /**
     * Durable on return. A failure leaves no files.
     *
     * @param check  of the snapshot's hash
     * @param bump   by how much the latest revision grows; 0 leaves it
     * @param engine to keep the data in from the beginning; without one the first start decides
     */
    void run(SnapshotFile snapshot, HashCheck check, long bump, Optional<StorageEngine> engine) throws IOException {
        run(Content.of(snapshot, check, progress), bump, engine);
    }

    /** As {@link #run(SnapshotFile, HashCheck, long, Optional)}, from another source. */
    void run(Content content, long bump, Optional<StorageEngine> engine) throws IOException {
        requireEmpty();
        boolean rootIsNew = !Files.exists(target.root());
        boolean done = false;
        PrivateFiles.create(unfinished.snap());
        try {
            content.database.writeTo(unfinished.database());
            changeRowsOf(content, bump);
            writeLog(content, engine);
            putInPlace();
            done = true;
        } finally {
            progress.end();
            PrivateFiles.remove(unfinished.root());
            if (!done) {
                undo(rootIsNew);
            }
        }
    }

    private void putInPlace() throws IOException {
        PrivateFiles.sync(unfinished.snap());
        PrivateFiles.sync(unfinished.member());
        Files.move(unfinished.member(), target.member(), StandardCopyOption.ATOMIC_MOVE);
        PrivateFiles.sync(target.root());
        PrivateFiles.sync(target.root().toAbsolutePath().getParent());
    }

    /** Removes all files, which were all created here: the folders were empty before. */
    private void undo(boolean rootIsNew) throws IOException {
        if (target.walElsewhere().isPresent()) {
            PrivateFiles.remove(target.wal());
        }
        if (rootIsNew) {
            Files.deleteIfExists(target.root());
        }
    }

    private void changeRowsOf(Content content, long bump) throws IOException {
        try {
            changeRows(bump);
        } catch (EngineCorruptException damage) {
            // The engine's message names the copy, and gives advice for a member.
            throw new IOException(content.name + ": " + (damage.getCause() == null ? damage : damage.getCause()).getMessage(), damage);
        }
    }

    /** Removes the members of the snapshot's cluster, and its place in the log, which has no meaning in the new one. */
    private void changeRows(long bump) throws IOException {
        progress.begin("checking the database");
        Path companions = unfinished.root().resolve("companions");
        try (EngineSession session = new BoltEngine().openInUse(companions, unfinished.database(), Engines.OPTIONS)) {
            RowChanges changes = new RowChanges();
            try (EngineView view = session.view()) {
                deleteAll(changes, view, Bucket.MEMBERS);
                deleteAll(changes, view, Bucket.MEMBERS_REMOVED);
                if (bump > 0) {
                    RevisionBump.add(changes, view, bump);
                }
            }
            for (ClusterMember member : cluster.members()) {
                changes.put(Bucket.MEMBERS, utf8(MemberIds.hex(member.id())), utf8(MemberJson.write(member)));
            }
            session.commit(changes, place());
            session.flush();
        }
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

    private void writeLog(Content content, Optional<StorageEngine> engine) throws IOException {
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
        if (engine.isPresent()) {
            takeOver(engine.get());
        }
    }

    private void takeOver(StorageEngine engine) throws IOException {
        progress.begin("filling the storage engine");
        try (OfflineLog log = OfflineLog.open(unfinished.log()); OfflineStore member = MemberStore.takeOver(unfinished, log, engine)) {
            member.session().flush();
        }
        Files.deleteIfExists(unfinished.snap().resolve("db.imported"));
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
        static void add(RowChanges changes, EngineView view, long amount) throws CommandException {
            long newest = newest(view);
            if (amount < 0 || newest + amount < newest) {
                throw new CommandException("--bump-revision " + Long.toUnsignedString(amount) + " exceeds the highest possible revision");
            }
            byte[] row = key(newest + amount);
            changes.put(Bucket.KEY, row, NO_VALUE);
            changes.put(Bucket.META, SCHEDULED, row);
        }

        /** Found by bisection: a store is only read forwards. */
        private static long newest(EngineView view) {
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
            view.scan(Bucket.KEY, key(revision), TO_THE_END, (key, value) -> {
                any[0] = true;
                return false;
            });
            return any[0];
        }

        private static byte[] key(long revision) {
            return ByteBuffer.allocate(2 * Long.BYTES + 1).putLong(revision).put((byte) '_').putLong(0).array();
        }
    }
}
