package io.tenon.offline.rescue;

import io.tenon.offline.choices.ChoiceOptions;
import io.tenon.offline.choices.KeptChoicesCommand;
import io.tenon.offline.choices.SourceChoices;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.snapshot.Restoration;
import io.tenon.offline.store.GivenKeys;
import io.tenon.offline.store.KeyOptions;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.MemberKeys;
import io.tenon.offline.store.PrivateFiles;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.encryption.MasterKey;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "rescue", sortOptions = false, exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:the new directory has all data", "1:nothing could be read or written", "2:data are missing, as printed"},
        footer = {"%nNEW/lost-keys.txt, or the output if NEW is encrypted, marks the keys that may be wrong:",
            "  lost     the key is missing",
            "  older    the key has a value from before its last write",
            "  deleted  the key is present, although it was deleted later",
            "  unsure   the key comes from an older state, and may have been deleted since",
            "The list lacks keys that occur only in lost records, and may have keys of failed requests."},
        description = "Reads what is left of a damaged data directory of Tenon or etcd: its stores, its log and its snapshots. Makes a new directory with the "
                + "most recent state among them, on which a cluster of one member starts. If other members serve, replace this one instead. The damaged "
                + "directory is not changed.")
public final class RescueCommand implements Callable<Integer> {
    private static final int INCOMPLETE = 2;
    private static final String DEFAULT_PEER_URL = "http://localhost:2380";
    private static final int MAX_PRINTED_KEYS = 20;
    private static final String KEYS_FILE = "lost-keys.txt";

    @Spec
    private CommandSpec command;

    @Parameters(paramLabel = "DIR", description = "The damaged data directory. No node may run on it.")
    private Path directory;

    @Option(names = "--to", required = true, paramLabel = "NEW", description = "The data directory to make; it must not exist, or be empty.")
    private Path target;

    @Option(names = "--wal-dir", paramLabel = "DIR", description = "The damaged member's write-ahead log, if it is not in DIR.")
    private Optional<Path> walDirectory;

    @Option(names = "--name", defaultValue = "default", paramLabel = "NAME", description = "Name of the new member (default: ${DEFAULT-VALUE}).")
    private String name;

    @Option(names = "--initial-advertise-peer-urls", defaultValue = DEFAULT_PEER_URL, paramLabel = "URL",
            description = "Its peer URL (default: ${DEFAULT-VALUE}).")
    private String peerUrl;

    @Option(names = "--snapshot", paramLabel = "FILE|DIR", description = "A snapshot of this cluster, or a folder of scheduled snapshots, to use as well; may "
            + "be repeated. Those in DIR/snapshots are always used.")
    private List<Path> snapshots = new ArrayList<>();

    @Option(names = "--key-file", paramLabel = "FILE", description = "The backup's key, for encrypted snapshots.")
    private Optional<Path> keyFile = Optional.empty();

    @Option(names = "--bump-revision", paramLabel = "N", description = "Increase the latest revision by this much, so that watchers and caches notice "
            + "that data are missing. Needs --mark-compacted.")
    private long bump;

    @Option(names = "--mark-compacted", description = "Mark the latest revision as compacted. Only with --bump-revision.")
    private boolean marksCompacted;

    @Mixin(name = ChoiceOptions.MIXIN)
    private ChoiceOptions choiceOptions;

    @Mixin
    private KeyOptions.ForNewMember keyOptions;

    @Override
    public Integer call() throws IOException {
        if (bump != 0 != marksCompacted) {
            throw new CommandException("--bump-revision and --mark-compacted must be given together");
        }
        for (Path snapshot : snapshots) {
            if (!Files.exists(snapshot)) {
                throw new NoSuchFileException(snapshot.toString());
            }
        }
        GivenKeys keys = keyFile.isPresent() ? keyOptions.read().withSealedTemporaryFiles() : keyOptions.read();
        MemberFolder damaged = keys.forRescue(new MemberFolder(directory, walDirectory));
        if (!Files.isDirectory(damaged.member())) {
            throw new CommandException(directory + " is not a data directory: it has no folder member");
        }
        if (isInside(directory)) {
            throw new CommandException(target + " is in the damaged directory, which must not change; choose another place for the new one");
        }
        ProgressLine progress = ProgressLine.onTerminal();
        Restoration restoration = new Restoration(new MemberFolder(target, Optional.empty()), Map.of("name", name, "initial-cluster", name + "=" + peerUrl,
                "initial-cluster-token", "etcd-cluster", "initial-advertise-peer-urls", peerUrl), progress);
        Rescue rescue = new Rescue(damaged, Stream.concat(snapshots.stream(), Stream.of(directory.resolve("snapshots"))).toList(), keyFile, progress);
        restoration.restoreChoices(choiceOptions, SourceChoices.ofMember(directory.toString(), damaged.member()), keys);
        if (keyFile.isPresent()) {
            // Otherwise a file without a key would look like a damaged snapshot.
            MasterKey.read(keyFile.get());
            keys.requireProtection(restoration.keys());
        }
        // The restore removes this folder, also after a failure.
        Path scratch = target.resolve(DataDirectory.UNFINISHED_RESTORE).resolve("rescue");
        long revision = restoration.run(new Restoration.Content(directory.toString(), database -> {
            PrivateFiles.create(scratch);
            rescue.writeTo(database, scratch);
        }, Restoration.Entries.NONE), bump, Optional.empty());
        KeptChoicesCommand.warnIfLeftBehind(damaged.member(), command.commandLine().getErr());
        return report(rescue, restoration, revision);
    }

    /** Whether the new directory would be in this one. */
    private boolean isInside(Path folder) throws IOException {
        Path existing = target.toAbsolutePath().normalize();
        while (!Files.exists(existing)) {
            existing = existing.getParent();
        }
        return existing.toRealPath().startsWith(folder.toRealPath());
    }

    private int report(Rescue rescue, Restoration restoration, long revision) {
        PrintWriter out = command.commandLine().getOut();
        boolean complete = rescue.missing().isEmpty();
        rescue.sources().forEach(out::println);
        rescue.missing().forEach(gap -> out.println("missing  " + gap));
        rescue.lostKeys().ifPresent(keys -> report(keys, restoration.keys(), out));
        restoration.printChoices(out);
        out.println("written  " + target + ", " + (complete ? "complete" : "incomplete") + ", at revision " + revision + "; start it with: bin/tenon --name "
                + name + " --data-dir " + target
                + (peerUrl.equals(DEFAULT_PEER_URL) ? "" : " --initial-advertise-peer-urls " + peerUrl + ", and its flags for listening"));
        return complete ? 0 : INCOMPLETE;
    }

    /** An encrypted directory must not have a list of names, so all of them are printed. */
    private void report(LostKeys keys, MemberKeys member, PrintWriter out) {
        keys.lines().limit(member.isEncrypted() ? Long.MAX_VALUE : MAX_PRINTED_KEYS).forEach(out::println);
        out.println("keys     " + (keys.count() == 0 ? "unknown: the affected keys are named only in the missing records"
                : keys.count() + ", and any that only the missing records name; " + (member.isEncrypted() ? "the list is above" : save(keys))));
        if (bump == 0) {
            out.println("note     clients may have seen later revisions. For Kubernetes and other clients that watch or cache, rescue again with "
                    + "--bump-revision 1000000000 --mark-compacted");
        }
    }

    /** The new directory is in its place by now, so a failure is only reported. */
    private String save(LostKeys keys) {
        Path file = target.resolve(KEYS_FILE);
        try (Writer lines = Files.newBufferedWriter(Files.createFile(file, PrivateFiles.OWNER_FILE))) {
            for (Iterator<String> each = keys.lines().iterator(); each.hasNext();) {
                lines.write(each.next() + "\n");
            }
            return "the list is in " + file;
        } catch (IOException failed) {
            return "the list cannot be written: " + failed;
        }
    }
}
