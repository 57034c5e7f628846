package io.tenon.offline;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(name = "backup", sortOptions = false, description = {
    "Copies the data directory of a stopped member to a new one, whose member is the first of another cluster. Keys of the v2 API are not copied. "
        + "For a running member use \"snapshot save\"."})
final class BackupCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Mixin
    private MemberFolder.DirectoryOptions directory;

    @Option(names = "--backup-dir", required = true, paramLabel = "DIR", description = "The data directory to make; it must not exist, or be empty.")
    private Path backup;

    @Option(names = "--backup-wal-dir", paramLabel = "DIR", description = "Directory for its write-ahead log (default: inside --backup-dir).")
    private Optional<Path> backupWal;

    /** Without them nothing would be left to copy. */
    @Option(names = "--with-v3", arity = "0..1", defaultValue = "true", fallbackValue = "true", hidden = true)
    private boolean withV3;

    @Override
    public Integer call() throws IOException {
        if (!withV3) {
            throw new CommandException("--with-v3=false is not available in this version of Tenon: only keys of the v3 API are copied");
        }
        String url = "http://localhost:2380";
        ProgressLine progress = ProgressLine.onTerminal();
        Restoration restoration = new Restoration(new MemberFolder(backup, backupWal), Map.of("name", "default", "initial-cluster", "default=" + url,
                "initial-cluster-token", "etcd-cluster", "initial-advertise-peer-urls", url), progress);
        try (MemberStore store = MemberStore.open(directory.folder())) {
            restoration.run(Restoration.Content.of(directory.folder().root().toString(), store, progress), 0, Optional.empty());
            SnapshotCommand.warnOfEntriesBehind(store, command.commandLine().getErr());
        }
        return 0;
    }
}
