package io.tenon.runtime.member.folder;

import io.tenon.api.cluster.MemberIds;
import io.tenon.api.config.ManagingBundle;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.maintenance.SnapshotTrailer;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.snapshot.EtcdDatabaseFiles;
import io.tenon.runtime.member.storage.EngineDirectory;
import io.tenon.runtime.member.storage.LogFingerprint;
import io.tenon.spi.log.InspectedLog;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogRecovery;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.SharedStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that parts of a data directory were replaced or removed. Runbooks for etcd treat {@code member/wal} and {@code member/snap} as the whole state, and
 * leave the store in {@code member/tenon} as it is. Where the operator's intent is certain, that store is moved aside; otherwise the start is refused with the
 * commands for each intent. No check removes a file. See ADR 44.
 */
final class DirectoryCheck {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryCheck.class);
    /** The term of a new cluster's first entries, and so of every restored database. Leaders have later terms. */
    private static final long BOOTSTRAP_TERM = 1;

    private final NodeConfig config;
    private final DataDirectory data;
    private final EngineDirectory directory;
    private final EtcdDatabaseFiles databaseFiles;

    DirectoryCheck(NodeConfig config, EngineDirectory directory, EtcdDatabaseFiles databaseFiles) {
        this.config = config;
        this.directory = directory;
        this.databaseFiles = databaseFiles;
        data = DataDirectory.of(config);
    }

    /**
     * Called before a log is created: no data of an earlier log may be left.
     *
     * @return true if there is a restored database, with which the new log begins
     */
    boolean beforeNewLog() throws IOException, StartRefusedException {
        Optional<Path> database = databaseFiles.inherited(0);
        boolean hasStore = directory.manifest().isPresent() || !directory.folders().isEmpty();
        boolean joins = config.bootstrap().state() == NodeConfig.Bootstrap.State.EXISTING;
        String noLog = "there is no log in " + data.wal() + ", but there is ";
        String removal = "rm " + quoted(data.database());
        if (hasStore || database.isPresent() ? joins : directory.fingerprint().isPresent()) {
            // The cluster has accepted this member as one without data, or only the fingerprint is left.
            displace("the log was removed", database.stream().toList());
        } else if (hasStore) {
            throw new StartRefusedException(noLog + "a store in " + data.engines() + ". If the log is elsewhere, give its --wal-dir. If it is lost, run: "
                    + recovery() + ". To start without the old data, run: " + moveStoreAway() + (databaseFiles.hasPlaceholder() ? " && " + removal : ""));
        } else if (database.isPresent()) {
            // The other founders of a managed cluster have no data.
            boolean restored = databaseFiles.placeOf(database.get()).term() == BOOTSTRAP_TERM && ManagingBundle.of(config.flags()).isEmpty();
            if (!restored && !databaseFiles.isUnused(database.get())) {
                throw new StartRefusedException(noLog + "a database " + database.get() + ". If the log is elsewhere, give its --wal-dir. To start a new "
                        + "cluster with the data of the database, run: " + restore(database.get()));
            }
            return restored;
        }
        if (databaseFiles.hasPlaceholder() && !joins) {
            throw new StartRefusedException(noLog + "the placeholder " + data.database() + ". It has no data, and its store is missing in " + data.engines()
                    + ". If the log is elsewhere, give its --wal-dir. Otherwise restore a snapshot, or a copy of the whole folder member. "
                    + "To start without data, run: " + removal);
        }
        return false;
    }

    /**
     * The position at which a database continues a log. That of a restored database only counts the members that the restore was given, so it becomes that of
     * the log's snapshot, if the log has nothing else yet.
     */
    static LogMark placeIn(InspectedLog log, LogMark database) {
        LogRecovery found = log.recovery();
        return database.term() == BOOTSTRAP_TERM && found.lastTerm() == BOOTSTRAP_TERM && found.snapshot().index() == found.lastIndex()
                ? new LogMark(BOOTSTRAP_TERM, found.lastIndex()) : database;
    }

    /** Why a log is not the one that the store was made from; empty if it is, or if that is not recorded. */
    Optional<String> mismatch(InspectedLog log) throws IOException {
        Optional<LogFingerprint> recorded = directory.fingerprint();
        if (recorded.isEmpty()) {
            return Optional.empty();
        }
        long index = recorded.get().entry().index();
        if (!recorded.get().identity().equals(log.identity())) {
            return Optional.of("the log is that of " + text(log.identity()) + ", and the store that of " + text(recorded.get().identity()));
        }
        if (index > log.recovery().lastIndex()) {
            return Optional.of("the log ends at " + log.recovery().lastIndex() + ", but entry " + index + " was committed");
        }
        boolean differs = index >= log.recovery().firstIndex() && !recorded.get().matches(log.read(index, index + 1, 0).getFirst());
        return differs ? Optional.of("entry " + index + " of the log is not the one that the store has applied") : Optional.empty();
    }

    private static String text(LogIdentity identity) {
        return "member " + MemberIds.hex(identity.memberId()) + " of cluster " + MemberIds.hex(identity.clusterId());
    }

    /** True if there is a database of etcd that this log can continue, as after a copy of both {@code member/wal} and {@code member/snap}. */
    boolean hasDatabaseFor(InspectedLog log) throws IOException {
        LogRecovery found = log.recovery();
        Optional<Path> database = databaseFiles.inherited(found.snapshot().index());
        if (database.isEmpty()) {
            return false;
        }
        long index = databaseFiles.placeOf(database.get()).index();
        return index >= Math.max(found.snapshot().index(), found.firstIndex() - 1) && index <= found.lastIndex();
    }

    /** Moves the store aside, together with these other files. */
    void displace(String reason, List<Path> others) throws IOException {
        Path kept = directory.displace(others);
        LOG.warn("the previous store is not used any more, and may be removed reason=\"{}\" kept-in={}", reason, kept);
    }

    StartRefusedException otherLog(InspectedLog log, String mismatch) throws IOException {
        return new StartRefusedException("the log in " + data.wal() + " does not belong to the store in " + data.engines() + ": " + mismatch
                + ". A copy of a member needs member/tenon as well as member/wal and member/snap, all from one moment. Put the right folders in place, or "
                + "give the right --wal-dir. " + (gap(log).isEmpty() ? "To use this log without the store, run: " + moveStoreAway() + ". " : "")
                + "To keep the store's data, run: " + recovery());
    }

    /** Refuses a database in {@code member/snap} that the store was not imported from: it would be ignored, and the old data served. */
    void requireImported(InspectedLog log, Path database, LogMark store) throws IOException, StartRefusedException {
        // The first fingerprint is written after the import has ended.
        if (directory.fingerprint().isPresent() || !placeIn(log, databaseFiles.placeOf(database)).equals(store)) {
            throw copiedDatabase(database, "this member keeps its data in " + data.engines() + ". To keep those, remove the file (see docs/recovery.md)");
        }
    }

    /** Refuses a database that another program has put in the place of the engine's own: the log's entries would be applied to the wrong state. */
    void requireContinued(InspectedLog log, EngineSession session) throws IOException, StartRefusedException {
        if (!(session instanceof SharedStore shared && shared.changedByOthers())) {
            return;
        }
        LogMark place = session.applied();
        boolean restored = place.term() == BOOTSTRAP_TERM && directory.fingerprint().filter(known -> known.entry().term() > BOOTSTRAP_TERM).isPresent();
        if (restored || place.index() < log.recovery().snapshot().index()) {
            throw copiedDatabase(data.database(), "it is at entry " + place.index() + " of another log, or is an older copy. " + putBack());
        }
        requireOfLog(log, data.database(), place);
    }

    /**
     * Refuses a database of etcd that is a snapshot or a restored file, if this log has entries to apply to it. The rows are not compared with the log: a
     * member whose rows are corrupt has to start, so that the cluster's checks can name it.
     */
    void requireOfLog(InspectedLog log, Path database, LogMark place) throws IOException, StartRefusedException {
        if (log.recovery().lastTerm() <= BOOTSTRAP_TERM || place.index() >= log.recovery().lastIndex()) {
            return;
        }
        if (SnapshotTrailer.isPresent(Files.size(database))) {
            throw copiedDatabase(database, "it is a snapshot. " + putBack());
        }
        if (place.term() == BOOTSTRAP_TERM && !log.beginsWithRestore() && databaseFiles.hasKeys(database)) {
            throw copiedDatabase(database, "it is from a restore. " + putBack());
        }
    }

    private String putBack() {
        return "To keep this member's data, put its own file back, or run: " + recovery();
    }

    private StartRefusedException copiedDatabase(Path database, String otherwise) {
        return new StartRefusedException.CopiedDatabase("the database " + database + " was put there without its log, and " + otherwise
                + ". To restore the cluster from the file, run on each member, with its --name, --initial-cluster and --initial-advertise-peer-urls: "
                + restore(database));
    }

    /** The reason why the entries of a log do not contain all data; empty if they do. */
    private Optional<String> gap(InspectedLog log) throws IOException {
        if (log.beginsWithRestore() || log.recovery().firstIndex() > 1) {
            return Optional.of(log.beginsWithRestore() ? "begins with a restored snapshot" : "begins at entry " + log.recovery().firstIndex());
        }
        // A backup may also come without data in a database, as one of the v2 API does. Its first start takes a snapshot.
        boolean hadStore = !log.recovery().snapshot().isEmpty() || (directory.manifest().isEmpty() && databaseFiles.hasPlaceholder());
        return hadStore && log.isFromBackup() ? Optional.of("was made by \"etcdctl backup\"") : Optional.empty();
    }

    /** Refuses to fill an empty store from a log that does not have all data. */
    void requireCompleteLog(InspectedLog log) throws IOException, StartRefusedException {
        Optional<String> gap = gap(log);
        if (gap.isPresent()) {
            throw new StartRefusedException("the store in " + data.engines() + " is missing or empty, and the log in " + data.wal() + " " + gap.get()
                    + ", so it does not have all data. A copy of a member needs member/tenon as well as member/wal and member/snap. If other members "
                    + "serve, remove this member and add it again (a learner with --learner). Otherwise run: " + recovery());
        }
    }

    /** Refuses the rows of an import that was interrupted: they have no place in the log. */
    void requireNoRows(EngineSession session) throws StartRefusedException {
        try (EngineView view = session.view()) {
            if (view.count(Bucket.KEY) > 0) {
                throw new StartRefusedException("the store in " + data.engines() + " is an incomplete import, and the database "
                        + data.database() + " is gone. Put the database back, and run: " + moveStoreAway() + ". Without it, run: " + recovery());
            }
        }
    }

    private String recovery() {
        return "tenon util recover " + quoted(data.root())
                + config.walDirectory().filter(Files::isDirectory).map(wal -> " --source-wal-dir " + quoted(data.root()) + "=" + quoted(wal)).orElse("")
                + " (add your backups as further sources; see docs/recovery.md)";
    }

    private String moveStoreAway() {
        return "mv " + quoted(data.engines()) + " " + quoted(data.engines().resolveSibling("tenon.old"));
    }

    private static String restore(Path database) {
        return "tenon util snapshot restore " + quoted(database) + " --skip-hash-check --data-dir NEW-DATA-DIR";
    }

    /** A path as one word of a shell command. */
    private static String quoted(Path path) {
        String text = path.toString();
        return text.matches("[\\w./@%+=:,][\\w./@%+=:,-]*") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
