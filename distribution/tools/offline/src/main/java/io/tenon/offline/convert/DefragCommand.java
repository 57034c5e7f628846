package io.tenon.offline.convert;

import io.tenon.api.text.Sizes;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.MemberStore;
import io.tenon.spi.storage.EngineSize;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(name = "defrag", description = "Rewrites the store of a stopped member without unused space. Needs disk space for a second store.")
public final class DefragCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Mixin
    private MemberFolder.DirectoryOptions directory;

    @Override
    public Integer call() throws IOException {
        MemberFolder folder = directory.forChange();
        ProgressLine progress = ProgressLine.onTerminal();
        progress.begin("rewriting the store");
        try (MemberStore store = MemberStore.openForChange(folder)) {
            EngineSize before = store.session().size();
            store.session().defragment();
            store.session().flush();
            progress.end();
            command.commandLine().getOut()
                    .println("Finished defragmenting directory " + folder.root() + ": " + Sizes.format(before.allocatedBytes()) + " before, "
                    + Sizes.format(store.session().size().allocatedBytes()) + " now");
        } finally {
            progress.end();
        }
        return 0;
    }
}
