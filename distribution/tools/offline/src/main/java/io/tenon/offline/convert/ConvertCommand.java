package io.tenon.offline.convert;

import io.tenon.api.cluster.ConfStateJson;
import io.tenon.api.config.Compat;
import io.tenon.api.config.DataVersions;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.encryption.KeyRecord;
import io.tenon.api.v2.OmittedV2Keys;
import io.tenon.cluster.SnapshotMessage;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.store.Engines;
import io.tenon.offline.store.GivenKeys;
import io.tenon.offline.store.KeyOptions;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.MemberStore;
import io.tenon.offline.store.OfflineLog;
import io.tenon.offline.store.OfflineStore;
import io.tenon.offline.store.RowChanges;
import io.tenon.offline.store.StoredVersion;
import io.tenon.runtime.member.encryption.EncryptedStore;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "convert", sortOptions = false, description = {
    "Converts a data directory of Tenon or etcd for stock etcd of another version; Tenon can use it, too. Stop the member first, or all members of a "
        + "cluster, and convert each. Files of another storage engine are removed after their rows were copied. Keys of the v2 API are dropped, "
        + "unless the directory is of version 3.5 and stays so."})
public final class ConvertCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Parameters(paramLabel = "DIR", description = "The data directory.")
    private Path directory;

    @Option(names = "--to", required = true, paramLabel = "X.Y", description = "Version of etcd: 3.5, 3.6, 3.7 or 3.8.")
    private String target;

    @Option(names = "--wal-dir", paramLabel = "DIR", description = "The write-ahead log, if it is not in DIR.")
    private Optional<Path> walDirectory;

    @Option(names = "--engine", defaultValue = "bolt", paramLabel = "ENGINE", description = "Storage engine to keep the data in "
            + "(default: ${DEFAULT-VALUE}, etcd's own database file). On any other, only Tenon starts.")
    private String engine;

    @Mixin
    private KeyOptions keyOptions;

    @Override
    public Integer call() throws IOException {
        Compat version = StoredVersion.parse("--to", target);
        MemberFolder found = new MemberFolder(directory, walDirectory);
        StorageEngine keeper = Engines.of(engine, found);
        if (keeper.keepsEtcdDatabase() && KeyRecord.read(found.engines()).describe().isPresent()) {
            throw new CommandException(directory + " is encrypted, and " + EncryptedStore.refusal(keeper) + ". Turn encryption off first (docs/backup.md), "
                    + "or restore the plain result of: tenon util snapshot save FILE --data-dir " + directory + " " + GivenKeys.OPTION + " KEY");
        }
        GivenKeys keys = keyOptions.read();
        MemberFolder folder = keys.forChange(found);
        if (!keys.isEmpty() && !folder.keys().isEncrypted()) {
            throw new CommandException(directory + " has no file member/tenon/" + KeyRecord.FILE + ", and a conversion does not encrypt a directory. Convert "
                    + "it without a key, and start the member with --" + GivenKeys.FLAG);
        }
        Compat cluster = convert(new Conversion(folder, version), keeper);
        PrintWriter out = command.commandLine().getOut();
        out.println(directory + ": " + "is for " + (keeper.keepsEtcdDatabase() ? "etcd " + target + " and " : "") + "Tenon now (cluster version "
                + cluster.minorVersion() + ", storage engine " + engine + ")");
        Path former = folder.snap().resolve("db.imported");
        if (Files.exists(former)) {
            out.println("etcd's former database is kept as " + former + " and may be removed");
        }
        return 0;
    }

    private static Compat convert(Conversion conversion, StorageEngine keeper) throws IOException {
        ProgressLine progress = ProgressLine.onTerminal();
        progress.begin("converting");
        try {
            return conversion.run(keeper);
        } finally {
            progress.end();
        }
    }

    /**
     * Converts a data directory for an etcd of a certain version. The members are read from the log, as at a start of Tenon; they are written to the rows
     * that etcd 3.6 and later read, and to a snapshot at the last applied entry, so that no older entry is read again. etcd 3.5 continues with the log as
     * it is, which has the keys of the v2 API.
     */
    private static final class Conversion {
        private static final byte[] CONF_STATE = "confState".getBytes(StandardCharsets.US_ASCII);
        private static final long MOST_BYTES_AT_ONCE = 4L << 20;

        private final MemberFolder folder;
        private final Compat target;

        Conversion(MemberFolder folder, Compat target) {
            this.folder = folder;
            this.target = target;
        }

        /**
         * Changes the directory in steps; Tenon can start on it after each of them.
         *
         * @param engine to keep the data in
         * @return the cluster's version from now on
         */
        Compat run(StorageEngine engine) throws IOException {
            Optional<Manifest> manifest = MemberStore.manifest(folder);
            if (manifest.flatMap(Manifest::previous).filter(kept -> Files.exists(kept.store().folder(folder.engines()))).isPresent()) {
                throw new CommandException("the storage engine is on trial; first run \"tenon util revert\" and start the member, or run \"storage accept\"");
            }
            if (!Engines.isShippedId(engine.id()) && manifest.filter(now -> now.engine().equals(engine.id())).isEmpty()) {
                throw new CommandException("use \"storage swap " + engine.id() + "\" in tenon shell, which probes an added engine and keeps a way back");
            }
            StorageEngine current = manifest.isPresent() ? Engines.of(manifest.get().engine(), folder) : engine;
            try (OfflineLog log = OfflineLog.open(folder.log()); OfflineStore member = MemberStore.takeOver(folder, log, current)) {
                requireReadable(log, member.session().applied());
                Compat before = version(member, Compat.V3_5);
                boolean keepsSnapshot = before == target && !target.atLeast(Compat.V3_6);
                if (keepsSnapshot && manifest.isPresent() && engine.keepsEtcdDatabase()) {
                    requireV2Keys(log.inspected().recovery().snapshot());
                }
                if (!current.id().equals(engine.id())) {
                    member.moveTo(engine);
                }
                if (before.atLeast(Compat.V3_7)) {
                    log.repair();
                }
                changeVersion(member);
                if (!keepsSnapshot) {
                    log.save(snapshot(member));
                }
                return version(member, target);
            }
        }

        private static void requireV2Keys(Snapshot newest) throws CommandException {
            if (OmittedV2Keys.isMarkedIn(newest.data())) {
                throw new CommandException("the newest snapshot lacks keys of the v2 API, so etcd would start without them: run the member until it logs "
                        + "\"saved snapshot\", stop it and try again. If it logs none, give it more heap (TENON_HEAP), or delete keys of the v2 API");
            }
        }

        /** etcd 3.6 and later crash when they read an entry of the v2 API, also one about the cluster. */
        private void requireReadable(OfflineLog log, LogMark applied) throws IOException {
            long next = applied.index() + 1;
            long end = log.inspected().recovery().lastIndex() + 1;
            while (target.atLeast(Compat.V3_6) && next < end) {
                List<Entry> entries = log.inspected().read(next, end, MOST_BYTES_AT_ONCE);
                if (entries.stream().anyMatch(Conversion::isOfV2)) {
                    throw new CommandException("the log ends with " + (end - applied.index() - 1) + " entries that are not applied, and etcd "
                            + target.minorVersion() + " cannot read them all: start the member once, stop it and try again");
                }
                next += entries.size();
            }
        }

        private static boolean isOfV2(Entry entry) {
            return entry.type() == EntryType.NORMAL && !entry.data().isEmpty() && RequestCodec.parse(entry.data()).hasV2();
        }

        private static Compat version(OfflineStore member, Compat otherwise) throws CommandException {
            try (EngineView view = member.session().view()) {
                return StoredVersion.ofCluster(view).orElse(otherwise);
            }
        }

        private void changeVersion(OfflineStore member) throws IOException {
            RowChanges changes = new RowChanges();
            try (EngineView view = member.session().view()) {
                StoredVersion.fit(changes, view, target);
            }
            member.session().commit(changes, member.session().applied());
            member.session().flush();
            // It describes the previous version, and a start does without it.
            Files.deleteIfExists(DataVersions.file(folder.root()));
        }

        /** Without the tree of the v2 API: etcd 3.6 and later refuse to start if they find any of it, and clusters that were of such a version have none. */
        private static Snapshot snapshot(OfflineStore member) {
            try (EngineView view = member.session().view()) {
                ConfState members = view.get(Bucket.META, CONF_STATE).map(json -> ConfStateJson.read(new String(json, StandardCharsets.UTF_8)))
                        .orElse(ConfState.EMPTY);
                return new Snapshot(view.applied().index(), view.applied().term(), members, SnapshotMessage.of(view));
            }
        }
    }
}
