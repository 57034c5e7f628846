package io.tenon.runtime.member.folder;

import io.tenon.api.config.ManagingBundle;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Snapshot;
import io.tenon.runtime.member.bootstrap.ForceNewCluster;
import io.tenon.runtime.member.bootstrap.ImportedConfState;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.snapshot.EtcdDatabaseFiles;
import io.tenon.runtime.member.snapshot.EtcdDatabaseImport;
import io.tenon.runtime.member.storage.DamageRecorder;
import io.tenon.runtime.member.storage.EngineDirectory;
import io.tenon.runtime.member.storage.EngineGenerations;
import io.tenon.runtime.member.storage.LogFingerprint;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.runtime.member.storage.SplitCommit;
import io.tenon.runtime.member.storage.StoreFormat;
import io.tenon.spi.log.InspectedLog;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.SharedStore;
import io.tenon.spi.storage.StorageEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the engine that MANIFEST names; the configuration only decides for a new directory. */
public final class EngineOpener {
    private static final Logger LOG = LoggerFactory.getLogger(EngineOpener.class);
    private final NodeConfig config;
    private final EngineDirectory directory;
    private final EtcdDatabaseFiles databaseFiles;
    private final EngineGenerations generations;
    private final DirectoryCheck check;

    public EngineOpener(NodeConfig config, EngineDirectory directory, EtcdDatabaseFiles databaseFiles) {
        this.config = config;
        this.directory = directory;
        this.databaseFiles = databaseFiles;
        generations = new EngineGenerations(directory, new EngineOptions(config.storage().cacheBytes(), config.storage().sync()));
        check = new DirectoryCheck(config, directory, databaseFiles);
    }

    public EngineGenerations generations() {
        return generations;
    }

    /** Id of the required engine. */
    public String engineId() throws IOException {
        return directory.manifest().map(Manifest::engine).orElse(config.storage().engine());
    }

    /** Without MANIFEST it is unknown which folder holds the data; a new empty one beside them would hide all of them. */
    private void refuseOtherFolders(Path folder) throws IOException, StartRefusedException {
        if (!directory.folders().isEmpty()) {
            throw new StartRefusedException("MANIFEST is missing in " + folder.getParent() + ", but there is data in " + directory.folders().getFirst()
                    + " and not in " + folder + "; restore MANIFEST from a backup, or run \"tenon util recover\" (docs/recovery.md)");
        }
    }

    /** Called before a log is created: refuses, or moves aside, the data that belong to an earlier log. True if a restored database is left. */
    public boolean beforeNewLog() throws IOException, StartRefusedException {
        return check.beforeNewLog();
    }

    /**
     * A store that fits its log.
     *
     * @param hardState   to start consensus with
     * @param fingerprint the recorded one
     */
    public record CheckedStore(EngineSession session, HardState hardState, LogFingerprint fingerprint) {
    }

    /**
     * Opens the store for a log whose end is not repaired yet, and checks the two against each other. After a refusal the store is closed.
     *
     * @param damage of a member that is to serve
     */
    public CheckedStore openFor(InspectedLog log, StorageEngine engine, Optional<DamageRecorder> damage) throws IOException, StartRefusedException {
        if (!engine.id().equals(config.storage().engine())) {
            // As after a swap: nothing is wrong.
            LOG.info("the data directory keeps its storage engine engine={} of-new-directories={}", engine.id(), config.storage().engine());
        }
        displaceStoreOfOtherLog(log, engine);
        inherit(log, engine);
        if (directory.manifest().isEmpty() && directory.folders().isEmpty()) {
            check.requireCompleteLog(log);
            if (databaseFiles.hasPlaceholder()) {
                LOG.warn("member/snap/db is a placeholder, and its store is missing; a new store is filled from the log, or by the leader. A copy "
                        + "of a member needs member/tenon as well data-dir={} last-index={}", config.dataDirectory(), log.recovery().lastIndex());
            }
        }
        EngineSession session = finishInstallation(log.recovery().snapshot(), engine, open(engine));
        try {
            return checked(log, engine, session, damage);
        } catch (IOException | StartRefusedException | RuntimeException refused) {
            try (session) {
                throw refused;
            }
        }
    }

    /** A member that has reported damage neither serves nor votes while the damage is there. */
    private void requireUndamaged(EngineSession session, DamageRecorder damage) throws IOException, StartRefusedException {
        try {
            damage.checkRecorded(session);
        } catch (EngineCorruptException remains) {
            throw stillDamaged(remains);
        }
    }

    private StartRefusedException stillDamaged(EngineCorruptException damage) {
        String managed = ManagingBundle.of(config.flags()).map(bundle -> ". With --" + bundle.flag() + " and other members that serve, it is enough to "
                + "start this member with an empty data directory" + (config.walDirectory().isPresent() ? " and an empty --wal-dir" : "")).orElse("");
        return new StartRefusedException("the member has reported damage before, and its store is still damaged: " + damage.getMessage() + managed);
    }

    /** A log that came with its own database replaces the store. Any other log that the store was not made from is refused. */
    private void displaceStoreOfOtherLog(InspectedLog log, StorageEngine engine) throws IOException, StartRefusedException {
        Optional<String> mismatch = check.mismatch(log);
        if (mismatch.isEmpty()) {
            return;
        }
        if (!check.hasDatabaseFor(log) || ownsDatabase(engine)) {
            throw check.otherLog(log, mismatch.get());
        }
        check.displace("member/wal and member/snap were replaced: " + mismatch.get(), List.of());
    }

    /** True if the file at etcd's path was written by this member's own engine. */
    private boolean ownsDatabase(StorageEngine engine) throws IOException, StartRefusedException {
        Optional<Manifest> manifest = directory.manifest().filter(named -> directory.exists(directory.folder(named)));
        if (manifest.isEmpty() || !engine.keepsEtcdDatabase()) {
            return manifest.isPresent() && generations.hasReplaced(manifest.get());
        }
        try (EngineSession session = open(engine)) {
            return !(session instanceof SharedStore shared && shared.changedByOthers());
        } catch (EngineCorruptException otherFile) {
            // The engine refuses a file that is older than its checksums. The import checks the file again.
            return false;
        }
    }

    private CheckedStore checked(InspectedLog log, StorageEngine engine, EngineSession session, Optional<DamageRecorder> damage)
            throws IOException, StartRefusedException {
        log.requireSnapshotFile(session);
        long snapshotIndex = log.recovery().snapshot().index();
        Optional<Path> database = databaseFiles.inherited(snapshotIndex);
        // Beside an older generation, the file is that of the previous engine, which a crash kept from being removed.
        if (database.isPresent() && !engine.keepsEtcdDatabase() && !generations.hasReplaced(directory.manifest().orElseThrow())) {
            check.requireImported(log, database.get(), session.applied());
            databaseFiles.setInheritedAside(snapshotIndex);
        }
        check.requireContinued(log, session);
        if (session.applied().index() == 0) {
            check.requireCompleteLog(log);
        }
        HardState state = RecoveryCheck.check(log.recovery(), session.applied(), engine.id());
        if (damage.isPresent()) {
            requireUndamaged(session, damage.get());
        }
        // After the checks, because a rescue needs a refused store as it is.
        SplitCommit.rollBack(session, session.applied().index());
        if (session.applied().index() == 0) {
            check.requireNoRows(session);
        }
        Optional<LogFingerprint> recorded = directory.fingerprint();
        LogFingerprint fingerprint = recorded.orElse(LogFingerprint.of(log.identity()));
        if (recorded.isEmpty()) {
            directory.replaceFingerprint(fingerprint);
        }
        // Without this, --force-new-cluster could discard the fingerprint's entry as one that was never committed.
        return new CheckedStore(session, new HardState(state.term(), state.vote(), Math.max(state.commit(), fingerprint.entry().index())), fingerprint);
    }

    /** Finishes the installation of a snapshot that a crash interrupted: the log already names the snapshot, but MANIFEST does not name its generation yet. */
    private EngineSession finishInstallation(Snapshot logged, StorageEngine engine, EngineSession session) throws IOException {
        if (logged.index() <= session.applied().index()) {
            return session;
        }
        Optional<EngineGenerations.Opened> received = generations.complete(directory.manifest().orElseThrow(),
                new LogMark(logged.term(), logged.index()));
        if (received.isEmpty()) {
            return session;
        }
        session.close();
        directory.replaceManifest(received.get().manifest());
        generations.inUse(engine, received.get().session());
        LOG.info("finished the installation of a snapshot snapshot-index={} generation={}", logged.index(),
                received.get().manifest().generation());
        return received.get().session();
    }

    /**
     * Imports the database of etcd's data directory as the first generation. Once that is complete MANIFEST is written, and then the database
     * is moved aside. A crash before leaves a generation without a log position, which is filled again. An engine that keeps etcd's database
     * format replaces the inherited file with its own.
     */
    private void inherit(InspectedLog log, StorageEngine engine) throws IOException, StartRefusedException {
        long snapshotIndex = log.recovery().snapshot().index();
        Optional<Manifest> there = directory.manifest();
        if (there.isPresent() && engine.keepsEtcdDatabase()) {
            databaseFiles.putReceivedInPlace(snapshotIndex);
            return;
        }
        Optional<Path> database = databaseFiles.inherited(snapshotIndex);
        if (database.isPresent() && there.isEmpty() && snapshotIndex == 0 && directory.folders().isEmpty() && databaseFiles.isUnused(database.get())) {
            // As in etcd, the log has all data.
            databaseFiles.setInheritedAside(snapshotIndex);
            warnOfPlaceholder(engine);
        } else if (database.isPresent() && there.isEmpty()) {
            generations.engine(Optional.of(engine));
            Manifest first = new Manifest(engine.id(), engine.formatVersion(), 1);
            boolean imports = generations.discardUnfinished(first);
            if (imports) {
                importDatabase(log, database.get(), first);
            }
            directory.replaceManifest(first);
            warnOfPlaceholder(engine);
            // Beside a store that was complete already, the file may be another one: that is checked when the store is open.
            if (imports || engine.keepsEtcdDatabase()) {
                databaseFiles.setInheritedAside(snapshotIndex);
            }
        }
    }

    private void warnOfPlaceholder(StorageEngine engine) {
        if (!engine.keepsEtcdDatabase()) {
            LOG.warn("copies of member/snap/db are no backups any more, because the data is in member/tenon now; use \"etcdctl snapshot save\", or copy "
                    + "the whole folder member data-dir={} engine={}", config.dataDirectory(), engine.id());
        }
    }

    /** A refused import leaves no folder. */
    private void importDatabase(InspectedLog log, Path database, Manifest first) throws IOException, StartRefusedException {
        refuseOtherFolders(directory.folder(first));
        directory.create(directory.folder(first));
        try (EngineSession session = generations.open(first)) {
            new EtcdDatabaseImport(database, databaseFiles).into(session, log.recovery().snapshot().data().toStringUtf8(),
                    found -> DirectoryCheck.placeIn(log, found), (mark, members) -> configuration(log, database, mark, members));
            log.requireSnapshotFile(session);
        } catch (IOException failed) {
            generations.discard(first, Optional.empty());
            if (failed.getCause() != null && failed.getCause().getCause() instanceof StartRefusedException refused) {
                throw refused;
            }
            throw failed;
        }
    }

    private ConfState configuration(InspectedLog log, Path database, LogMark mark, Set<Long> members) throws IOException {
        try {
            check.requireOfLog(log, database, mark);
            ConfState found = ImportedConfState.configuration(log, mark, members);
            if (found.voters().isEmpty() && !ForceNewCluster.isAskedFor(config)) {
                throw new StartRefusedException("the log has no members, as in a directory of \"etcdutl backup\"; start once with --force-new-cluster");
            }
            return found;
        } catch (StartRefusedException refused) {
            throw new IOException(refused.getMessage(), refused);
        }
    }

    /** Log and engine agree: no other generation is needed, and {@link #openFor} has refused a database that is not this member's. */
    public void removeLeftovers(StorageEngine engine) throws IOException {
        if (!engine.keepsEtcdDatabase() && directory.etcdDatabase().isPresent()) {
            EngineGenerations.putPlaceholder(directory.etcdDatabase().get());
        }
        generations.removeLeftovers(directory.manifest().orElseThrow());
    }

    public EngineSession open(StorageEngine engine) throws IOException, StartRefusedException {
        generations.engine(Optional.of(engine));
        Optional<Manifest> there = directory.manifest();
        Manifest manifest = there.orElse(new Manifest(engine.id(), engine.formatVersion(), 1));
        StoreFormat format = new StoreFormat(directory, manifest, engine);
        if (format.refusal().isPresent()) {
            throw new StartRefusedException(format.refusal().get());
        }
        Path folder = directory.folder(manifest);
        if (!directory.exists(folder)) {
            if (there.isPresent()) {
                throw new StartRefusedException("MANIFEST names " + folder + ", which is not there; restore it from a backup, replace the member, or run "
                        + "\"tenon util recover\" (docs/recovery.md)");
            }
            refuseOtherFolders(folder);
            directory.create(folder);
        }
        if (there.isPresent()) {
            return format.open(() -> generations.openInUse(manifest));
        }
        EngineSession session = generations.open(manifest);
        directory.replaceManifest(manifest);
        generations.inUse(engine, session);
        return session;
    }
}
