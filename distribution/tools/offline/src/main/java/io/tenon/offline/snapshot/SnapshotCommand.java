package io.tenon.offline.snapshot;

import io.tenon.api.backup.ChoiceFiles;
import io.tenon.api.backup.SavedChoices;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.cluster.EtcdDatabase;
import io.tenon.offline.choices.ChoiceOptions;
import io.tenon.offline.choices.SourceChoices;
import io.tenon.offline.command.CommandGroup;
import io.tenon.offline.command.OutputFormat;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.remote.ConnectionOptions;
import io.tenon.offline.remote.Endpoint;
import io.tenon.offline.remote.RemoteMember;
import io.tenon.offline.snapshot.Restoration.Content;
import io.tenon.offline.snapshot.SnapshotFile.HashCheck;
import io.tenon.offline.store.Engines;
import io.tenon.offline.store.GivenKeys;
import io.tenon.offline.store.KeyOptions;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.MemberStore;
import io.tenon.offline.store.StoredVersion;
import io.tenon.runtime.member.bootstrap.StartRefusedException.CopiedDatabase;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.storage.export.DatabaseForm.DatabaseFile;
import io.tenon.spi.storage.export.ExportSource;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "snapshot", description = "Saves, checks and restores snapshots.",
        subcommands = {SnapshotCommand.Save.class, SnapshotCommand.Status.class, SnapshotCommand.Restore.class})
public final class SnapshotCommand extends CommandGroup {

    @Command(name = "status", description = "Prints hash, revision, total keys and total size of a snapshot, and checks that the file is complete.")
    static final class Status implements Callable<Integer> {
        @Spec
        private CommandSpec command;

        @Parameters(paramLabel = "FILE", description = "The snapshot, or a database copied from a data directory.")
        private Path file;

        @Option(names = "--key-file", paramLabel = "FILE", description = "The backup's key, for an encrypted snapshot.")
        private Optional<Path> keyFile = Optional.empty();

        @Override
        public Integer call() throws IOException {
            OutputFormat format = OutputFormat.chosen(command);
            ProgressLine progress = ProgressLine.onTerminal();
            SnapshotFile snapshot = SnapshotFile.of(file, keyFile);
            command.commandLine().getOut().println(format.text(snapshot.checkedStatus(progress).figures(snapshot.content(), StoredVersion.ofTool())));
            return 0;
        }
    }

    @Command(name = "save", sortOptions = false, description = {
        "Saves a snapshot of a running member of Tenon or etcd, or with --data-dir of a stopped one. The file has etcd's format, which is not encrypted."})
    static final class Save implements Callable<Integer> {
        @Spec
        private CommandSpec command;

        @Parameters(paramLabel = "FILE", description = "The file to create.")
        private Path file;

        @Option(names = "--endpoints", paramLabel = "URL", defaultValue = "${env:ETCDCTL_ENDPOINTS:-127.0.0.1:2379}",
                description = "Client port of the member (default: ${DEFAULT-VALUE}).")
        private String endpoint;

        @Mixin
        private ConnectionOptions connectionOptions;

        @Option(names = "--data-dir", paramLabel = "DIR", description = "Data directory of a stopped member.")
        private Optional<Path> dataDirectory;

        @Option(names = "--wal-dir", paramLabel = "DIR", description = "Its write-ahead log, if it is not in --data-dir.")
        private Optional<Path> walDirectory;

        @Mixin
        private KeyOptions keyOptions;

        @Override
        public Integer call() throws IOException {
            if (dataDirectory.isPresent()) {
                MemberFolder folder = keyOptions.read().forReading(new MemberFolder(dataDirectory.get(), walDirectory));
                saveStore(folder, file);
                if (folder.keys().isEncrypted()) {
                    command.commandLine().getErr().println("Note: " + SnapshotWriter.plainNote(file));
                }
                SourceChoices origin = SourceChoices.ofMember(dataDirectory.get().toString(), dataDirectory.get().resolve("member"));
                origin.failure().ifPresent(reason -> command.commandLine().getErr().println("Warning: the cluster's choices " + reason));
                ChoiceFiles.write(ChoiceFiles.beside(file), origin.choices().map(SavedChoices::encode));
            } else {
                Endpoint from = Endpoint.of(endpoint);
                try (SnapshotWriter snapshot = SnapshotWriter.at(file); RemoteMember member = RemoteMember.connect(from, connectionOptions)) {
                    snapshot.received(stream -> member.snapshot(stream, ProgressLine.onTerminal()));
                }
            }
            command.commandLine().getOut().println("Snapshot saved at " + file);
            return 0;
        }

        private static void saveStore(MemberFolder folder, Path file) throws IOException {
            ProgressLine progress = ProgressLine.onTerminal();
            try (SnapshotWriter snapshot = SnapshotWriter.at(file)) {
                AppliedStore.read(folder, progress, rows -> {
                    DatabaseFile database = new EtcdDatabase().file(ExportSource.of(rows));
                    progress.begin("saving", database.sizeBytes());
                    snapshot.database(stream -> database.writeTo(new Counted(stream, progress)));
                    progress.end();
                    return file;
                });
            }
        }

        /** Reports the written bytes. */
        private static final class Counted extends FilterOutputStream {
            private final ProgressLine progress;

            Counted(OutputStream target, ProgressLine progress) {
                super(target);
                this.progress = progress;
            }

            @Override
            public void write(byte[] bytes, int from, int count) throws IOException {
                out.write(bytes, from, count);
                progress.advance(count);
            }
        }
    }

    @Command(name = "restore", sortOptions = false, description = {
        "Makes a data directory from a snapshot. Its member starts a new cluster, so restore every member of the cluster from the same snapshot, "
            + "each with its own --name and --initial-advertise-peer-urls."})
    static final class Restore implements Callable<Integer> {
        @Spec
        private CommandSpec command;

        @Parameters(paramLabel = "FILE", description = "The snapshot, or DIR/member/snap/db of a stopped member.")
        private Path file;

        @Option(names = "--data-dir", required = true, paramLabel = "DIR", description = "The data directory to make; it must not exist, or be empty.")
        private Path dataDirectory;

        @Option(names = "--wal-dir", paramLabel = "DIR", description = "Directory for the write-ahead log (default: inside --data-dir).")
        private Optional<Path> walDirectory;

        @Option(names = "--name", defaultValue = "default", description = "Name of this member (default: ${DEFAULT-VALUE}).")
        private String name;

        @Option(names = "--initial-cluster", defaultValue = "default=http://localhost:2380", paramLabel = "NAME=URL,...",
                description = "All members of the new cluster (default: ${DEFAULT-VALUE}).")
        private String initialCluster;

        @Option(names = "--initial-cluster-token", defaultValue = "etcd-cluster", paramLabel = "TOKEN",
                description = "Makes the ids of this cluster differ from those of others (default: ${DEFAULT-VALUE}).")
        private String token;

        @Option(names = "--initial-advertise-peer-urls", defaultValue = "http://localhost:2380", paramLabel = "URL,...",
                description = "Peer URLs of this member (default: ${DEFAULT-VALUE}).")
        private String peerUrls;

        @Option(names = "--skip-hash-check", description = "Restore a file whose hash is wrong or missing, such as a database copied from a data directory.")
        private boolean skipsHashCheck;

        @Option(names = "--key-file", paramLabel = "FILE", description = "The backup's key, for an encrypted snapshot.")
        private Optional<Path> keyFile = Optional.empty();

        @Option(names = "--bump-revision", paramLabel = "N", description = "Increase the latest revision by this much, so that watchers and caches notice "
                + "the restore. Needs --mark-compacted.")
        private long bump;

        @Option(names = "--mark-compacted", description = "Mark the latest revision as compacted. Only with --bump-revision.")
        private boolean marksCompacted;

        @Option(names = "--engine", paramLabel = "ENGINE", description = "Storage engine to fill now: bolt, mvstore, rocksdb, memory or a deployed one. "
                + "Without it, etcd 3.5 and Tenon can both start on the directory; Tenon then converts it to its own --tenon-storage-engine. An "
                + "encrypted directory gets mvstore.")
        private Optional<String> engine;

        @Option(names = "--tenon-compat", paramLabel = "X.Y", defaultValue = "${env:TENON_ETCD_VERSION:-}",
                description = "Version of etcd to roll back to, if it is older than the snapshot's (default: that of the container image).")
        private String version;

        @Mixin(name = ChoiceOptions.MIXIN)
        private ChoiceOptions choiceOptions;

        @Mixin
        private KeyOptions.ForNewMember keyOptions;

        /** Accepted for scripts that were written for etcdutl: the database is not mapped into memory here. */
        @Option(names = "--initial-memory-map-size", hidden = true)
        void ignoreMapSize(long bytes) {
            // Has no effect.
        }

        @Override
        public Integer call() throws IOException {
            if (dataDirectory.toString().isEmpty()) {
                // As in etcdutl, an empty value stands for the directory that a member of this name uses by default.
                dataDirectory = Path.of(name + ".etcd");
            }
            if (bump != 0 != marksCompacted) {
                throw CommandException.badArguments("--mark-compacted required if --revision-bump > 0");
            }
            if (initialCluster.isEmpty() || peerUrls.isEmpty()) {
                // With the defaults, a script with an unset variable would restore each member as a cluster of its own.
                throw new CommandException("--initial-cluster and --initial-advertise-peer-urls must not be empty");
            }
            Optional<StorageEngine> filled = engine.isPresent() ? Optional.of(Engines.of(engine.get())) : Optional.empty();
            GivenKeys keys = keyOptions.read();
            MemberFolder target = new MemberFolder(dataDirectory, walDirectory);
            ProgressLine progress = ProgressLine.onTerminal();
            Restoration restoration = new Restoration(target, flags(), progress);
            Optional<Path> member = SnapshotFile.memberWithOwnStore(file).filter(folder -> folder.endsWith("member") && Files.exists(folder.resolve("wal")));
            if (member.isEmpty()) {
                SnapshotFile snapshot = SnapshotFile.of(file, keyFile);
                Content content = Content.of(snapshot, skipsHashCheck ? HashCheck.SKIPPED : HashCheck.REQUIRED, progress);
                requireLastWrites(snapshot);
                Path database = file.toAbsolutePath().normalize();
                restoration.restoreChoices(choiceOptions, database.endsWith(Path.of("member", "snap", "db"))
                        ? SourceChoices.ofMember(file.toString(), database.getParent().getParent()) : SourceChoices.ofSnapshot(file), keys);
                if (snapshot.content().isEncrypted()) {
                    keys.requireProtection(restoration.keys());
                }
                report(restoration, content, target, restoration.run(content, bump, filled));
                return 0;
            }
            // A runbook for etcd takes this path for the data of the member.
            return AppliedStore.read(keys.forReading(new MemberFolder(member.get().getParent(), Optional.empty())), progress, rows -> {
                Content content = Content.of(member.get().resolve("tenon").toString(), rows, progress);
                restoration.restoreChoices(choiceOptions, SourceChoices.ofMember(file.toString(), member.get()), keys);
                report(restoration, content, target, restoration.run(content, bump, filled));
                return 0;
            });
        }

        /**
         * Refuses the store of the engine {@code bolt} unless its log shows that it has all entries. Applying them would be wrong: the other members of the
         * new cluster may be restored from copies of the file. A snapshot, and the database of a member of etcd, are restored as by etcdutl.
         */
        private void requireLastWrites(SnapshotFile snapshot) throws CommandException {
            Path database = file.toAbsolutePath().normalize();
            if (snapshot.hashed() || !database.endsWith(Path.of("member", "snap", "db"))) {
                return;
            }
            MemberFolder folder = new MemberFolder(database.getParent().getParent().getParent(), Optional.empty());
            long behind = 0;
            try {
                if (MemberStore.manifest(folder).filter(manifest -> manifest.engine().equals("bolt")).isPresent()) {
                    behind = MemberStore.read(folder, MemberStore::entriesBehind);
                }
            } catch (IOException unusable) {
                // The refused start of a member advises this command for a database that was copied to this path.
                if (Stream.<Throwable>iterate(unusable, Objects::nonNull, Throwable::getCause).noneMatch(CopiedDatabase.class::isInstance)) {
                    throw new CommandException(file + " may lack the last writes, and cannot be compared with the member's log: " + unusable.getMessage()
                            + ". If the log is elsewhere, restore all members from the result of: tenon util snapshot save FILE --data-dir " + folder.root()
                            + " --wal-dir WAL-DIR. To do without the log, copy the file to another place, and restore that copy");
                }
            }
            if (behind > 0) {
                throw new CommandException(file + " lacks the last " + behind + " entries of the member's log. Restore all members from the result of: "
                        + "tenon util snapshot save FILE --data-dir " + folder.root());
            }
        }

        /** Prints to the standard error, where etcdutl logs. Scripts search for its texts "added member" and "restored snapshot". */
        private void report(Restoration restoration, Content content, MemberFolder target, long revision) {
            PrintWriter err = command.commandLine().getErr();
            restoration.warning().ifPresent(warning -> err.println("Warning: " + warning));
            LogIdentity self = restoration.identity();
            for (ClusterMember member : restoration.members()) {
                err.println("added member name=" + member.name() + " id=" + MemberIds.hex(member.id()) + " peer-urls=" + String.join(",", member.peerUrls()));
            }
            restoration.printChoices(err);
            err.println("restored snapshot path=" + content.name() + " revision=" + revision + " data-dir=" + target.root() + " wal-dir=" + target.wal()
                    + " member=" + MemberIds.hex(self.memberId()) + " cluster=" + MemberIds.hex(self.clusterId()));
        }

        private Map<String, String> flags() {
            Map<String, String> flags = new HashMap<>(Map.of("name", name, "initial-cluster", initialCluster, "initial-cluster-token", token,
                    "initial-advertise-peer-urls", peerUrls));
            if (!version.isEmpty()) {
                flags.put(Restoration.VERSION_FLAG, version);
            }
            return flags;
        }
    }
}
