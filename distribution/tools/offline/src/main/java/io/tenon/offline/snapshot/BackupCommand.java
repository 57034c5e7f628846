package io.tenon.offline.snapshot;

import io.tenon.offline.choices.ChoiceOptions;
import io.tenon.offline.choices.KeptChoicesCommand;
import io.tenon.offline.choices.SourceChoices;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.store.GivenKeys;
import io.tenon.offline.store.KeyOptions;
import io.tenon.offline.store.MemberFolder;
import io.tenon.spi.command.CommandException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(name = "backup", sortOptions = false, synopsisSubcommandLabel = "[COMMAND]", description = {
    "Lists, verifies or restores a continuous backup, with one of the commands below.",
    "Without a command, copies the data directory of a stopped member to a new one, whose member is the first of another cluster. Keys of the v2 API are "
        + "not copied. For a running member use \"snapshot save\"."})
public final class BackupCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    /** This and the next one are required only without a command. */
    @Option(names = "--data-dir", paramLabel = "DIR", description = "Data directory of a stopped member.")
    private Optional<Path> root = Optional.empty();

    @Option(names = "--backup-dir", paramLabel = "DIR", description = "The data directory to make; it must not exist, or be empty.")
    private Optional<Path> backup = Optional.empty();

    @Option(names = "--wal-dir", paramLabel = "DIR", description = "The member's write-ahead log, if it is not in --data-dir.")
    private Optional<Path> wal = Optional.empty();

    @Option(names = "--backup-wal-dir", paramLabel = "DIR", description = "Directory for the new write-ahead log (default: inside --backup-dir).")
    private Optional<Path> backupWal;

    @Mixin(name = ChoiceOptions.MIXIN)
    private ChoiceOptions choiceOptions;

    @Mixin
    private KeyOptions.ForNewMember keyOptions;

    /** Without them nothing would be left to copy. */
    @Option(names = "--with-v3", arity = "0..1", defaultValue = "true", fallbackValue = "true", hidden = true)
    private boolean withV3;

    @Override
    public Integer call() throws IOException {
        if (root.isEmpty() || backup.isEmpty()) {
            throw new ParameterException(command.commandLine(), "backup needs --data-dir and --backup-dir, or one of the commands list, restore and verify"
                    + (command.subcommands().isEmpty() ? ", which are missing: the bundle backup is not installed, or an older one is in deploy/" : ""));
        }
        GivenKeys keys = keyOptions.read();
        MemberFolder folder = keys.forReading(new MemberFolder(root.get(), wal));
        if (!withV3) {
            throw new CommandException("--with-v3=false is not available in this version of Tenon: only keys of the v3 API are copied");
        }
        String url = "http://localhost:2380";
        ProgressLine progress = ProgressLine.onTerminal();
        Restoration restoration = new Restoration(new MemberFolder(backup.get(), backupWal), Map.of("name", "default", "initial-cluster", "default=" + url,
                "initial-cluster-token", "etcd-cluster", "initial-advertise-peer-urls", url), progress);
        return AppliedStore.read(folder, progress, rows -> {
            restoration.restoreChoices(choiceOptions, SourceChoices.ofMember(folder.root().toString(), folder.member()), keys);
            restoration.run(Restoration.Content.of(folder.root().toString(), rows, progress), 0, Optional.empty());
            restoration.printChoices(command.commandLine().getErr());
            KeptChoicesCommand.warnIfLeftBehind(folder.member(), command.commandLine().getErr());
            return 0;
        });
    }
}
