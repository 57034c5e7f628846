package io.tenon.offline;

import io.tenon.api.consensus.EntryType;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.wal.DamagedLog;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "rescue", sortOptions = false, exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:the new directory has all data", "1:nothing could be read or written", "2:data are missing, as printed"},
        description = "Reads what is left of a damaged data directory of Tenon or etcd, and makes a new one from it, on which a cluster of one member starts. "
                + "The last resort: if other members serve, replace this one; if there is a snapshot, restore it. The damaged directory is not changed.")
final class RescueCommand implements Callable<Integer> {
    private static final int INCOMPLETE = 2;
    private static final String V2_KEYS = "keys of the v2 API, which are not copied";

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

    @Option(names = "--initial-advertise-peer-urls", defaultValue = "http://localhost:2380", paramLabel = "URL",
            description = "Its peer URL (default: ${DEFAULT-VALUE}).")
    private String peerUrl;

    @Override
    public Integer call() throws IOException {
        MemberFolder damaged = new MemberFolder(directory, walDirectory);
        if (!Files.isDirectory(damaged.member())) {
            throw new CommandException(directory + " is not a data directory: it has no folder member");
        }
        if (isInside(directory)) {
            throw new CommandException(target + " is in the damaged directory, which must not change; choose another place for the new one");
        }
        ProgressLine progress = ProgressLine.onTerminal();
        Restoration restoration = new Restoration(new MemberFolder(target, Optional.empty()), Map.of("name", name, "initial-cluster", name + "=" + peerUrl,
                "initial-cluster-token", "etcd-cluster", "initial-advertise-peer-urls", peerUrl), progress);
        restoration.requireEmpty();
        progress.begin("reading the log");
        DamagedLog log = DamagedLog.read(damaged.wal());
        // Beside the new directory, where there is enough space.
        Path parent = Optional.ofNullable(target.toAbsolutePath().getParent()).orElse(Path.of("/"));
        PrivateFiles.create(parent);
        Path scratch = Files.createTempDirectory(parent, "tenon-rescue");
        try (Closeable _ = log.lock().orElse(() -> { }); DamagedStores stores = DamagedStores.in(damaged, scratch)) {
            progress.begin("reading the store");
            DamagedStores.Choice best = stores.best(log);
            // All that can fail comes before the new directory is in its place.
            Optional<String> v2Keys = v2KeysIn(damaged.snap());
            Copy copy = new Copy(log, best);
            restoration.run(new Restoration.Content(best.store().name(), copy::writeTo, copy::appendTo), 0, Optional.empty());
            return report(stores, copy, v2Keys);
        } finally {
            progress.end();
            PrivateFiles.remove(scratch);
        }
    }

    /** Whether the new directory would be in this one. */
    private boolean isInside(Path folder) throws IOException {
        Path existing = target.toAbsolutePath().normalize();
        while (!Files.exists(existing)) {
            existing = existing.getParent();
        }
        return existing.toRealPath().startsWith(folder.toRealPath());
    }

    /** The line about keys of the v2 API in etcd's newest snapshot file. */
    private static Optional<String> v2KeysIn(Path snapshots) {
        try {
            return DamagedLog.newestSnapshot(snapshots).filter(CheckCommand.V2Store::isIn).map(_ -> V2_KEYS);
        } catch (IOException unreadable) {
            return Optional.of("keys of the v2 API, if there were any: a snapshot file cannot be read (" + unreadable.getMessage() + ")");
        }
    }

    private int report(DamagedStores stores, Copy copy, Optional<String> v2Keys) {
        DamagedStores.Choice best = copy.source;
        List<String> missing = new ArrayList<>(best.findings().losses());
        if (copy.leftOut > 0) {
            missing.add("store: " + copy.leftOut + " earlier versions of keys, which cannot be kept without the later ones that are missing");
        }
        missing.addAll(best.rest().missing());
        (best.findings().hasV2Keys() || copy.v2Writes > 0 ? Optional.of(V2_KEYS) : v2Keys).ifPresent(missing::add);
        PrintWriter out = command.commandLine().getOut();
        out.println("store    " + best.store().name() + ": " + best.findings().summary());
        out.println("log      " + best.rest().summary());
        stores.notUsed(best).forEach(other -> out.println("not used " + other));
        missing.forEach(each -> out.println("missing  " + each));
        out.println("written  " + target + (missing.isEmpty() ? ", complete" : ", incomplete") + "; start it with: bin/tenon --name " + name + " --data-dir "
                + target);
        return missing.isEmpty() ? 0 : INCOMPLETE;
    }

    /** Copies the store, and the entries that follow it: without those about the members of the old cluster. */
    private static final class Copy {
        private final DamagedLog log;
        private final DamagedStores.Choice source;
        private long leftOut;
        private long v2Writes;

        Copy(DamagedLog log, DamagedStores.Choice source) {
            this.log = log;
            this.source = source;
        }

        void writeTo(Path database) throws IOException {
            leftOut = source.store().writeTo(database);
        }

        void appendTo(LogTail tail) throws IOException {
            DamagedStores.Rest rest = source.rest();
            if (rest.last() < rest.first()) {
                return;
            }
            log.forEach(rest.first(), rest.last(), entry -> {
                if (entry.type() != EntryType.NORMAL || entry.data().isEmpty()) {
                    return;
                }
                var request = RequestCodec.parse(entry.data());
                switch (RequestCodec.kindOf(request).orElseThrow(() -> new IOException("entry " + entry.index() + " is of a later version of etcd"))) {
                    case V2 -> v2Writes += CheckCommand.V2Store.isKey(request.getV2().getPath()) ? 1 : 0;
                    case CLUSTER_VERSION_SET, CLUSTER_MEMBER_ATTR_SET, DOWNGRADE_INFO_SET -> { }
                    case RANGE, PUT, DELETE_RANGE, TXN, COMPACTION, LEASE_GRANT, LEASE_REVOKE, LEASE_CHECKPOINT, ALARM, AUTH -> tail.add(entry.data());
                }
            });
        }
    }
}
