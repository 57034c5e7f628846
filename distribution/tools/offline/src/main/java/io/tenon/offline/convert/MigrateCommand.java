package io.tenon.offline.convert;

import io.tenon.api.config.Compat;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.MemberStore;
import io.tenon.offline.store.RowChanges;
import io.tenon.offline.store.StoredVersion;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.storage.EngineView;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(name = "migrate", description = "Changes only the storage version of a stopped member, as \"etcdutl migrate\" does.")
public final class MigrateCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Mixin
    private MemberFolder.DirectoryOptions directory;

    @Option(names = "--target-version", required = true, paramLabel = "X.Y", description = "3.5, 3.6, 3.7 or 3.8.")
    private String target;

    @Option(names = "--force", description = "Migrate even if the cluster has a newer version; etcd then refuses to start.")
    private boolean forced;

    @Override
    public Integer call() throws IOException {
        Compat version = StoredVersion.parse("--target-version", target);
        try (MemberStore store = MemberStore.openForChange(directory.forChange())) {
            RowChanges changes = new RowChanges();
            try (EngineView view = store.session().view()) {
                if (StoredVersion.ofStorage(view) == version) {
                    tell("storage version up-to-date: " + version.minorVersion());
                    return 0;
                }
                Optional<Compat> cluster = StoredVersion.ofCluster(view);
                if (!forced && cluster.isPresent() && !version.atLeast(cluster.get())) {
                    throw new CommandException("the cluster has version " + cluster.get().clusterVersion()
                            + ": downgrade it while it runs (etcdctl downgrade enable " + version.minorVersion() + "), or use \"tenon util convert\"");
                }
                if (StoredVersion.ofStorage(view).atLeast(Compat.V3_7) && !version.atLeast(Compat.V3_7)) {
                    store.repairLog();
                }
            }
            StoredVersion.putStorage(changes, version);
            store.session().commit(changes, store.session().applied());
            store.session().flush();
            tell("updated storage version: " + version.minorVersion());
        }
        return 0;
    }

    private void tell(String line) {
        command.commandLine().getOut().println(line);
    }
}
