package io.tenon.offline.convert;

import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.store.Engines;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.MemberStore;
import io.tenon.offline.store.OfflineLog;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.runtime.member.folder.LocalEngineDirectory;
import io.tenon.runtime.member.storage.EngineGenerations;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.spi.command.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(name = "revert", description = {"Returns a stopped member from an added storage engine to the store that was kept at the swap.",
    "The added engine is not used, and its files may be lost. The next start applies the writes since the swap from the log."})
public final class RevertCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;
    @Mixin
    private MemberFolder.DirectoryOptions directory;

    @Override
    public Integer call() throws IOException {
        MemberFolder folder = directory.forChange();
        Manifest previous = MemberStore.manifest(folder).flatMap(Manifest::previous)
                .orElseThrow(() -> new CommandException(folder.root() + " keeps no previous store, because no engine is on trial")).store();
        // The new MANIFEST and the files that an engine creates would belong to this user, and the member could not use them.
        UserPrincipal owner = Files.getOwner(folder.engines().resolve(Manifest.FILE));
        if (!owner.equals(currentUser())) {
            throw new CommandException("run this command as the user " + owner.getName() + ", who owns the member's files");
        }
        var files = new LocalEngineDirectory(new DataDirectory(folder.root(), folder.wal(), folder.snap(), folder.engines()), folder.keys().keyring());
        ProgressLine progress = ProgressLine.onTerminal();
        progress.begin("checking the previous store");
        try (OfflineLog log = OfflineLog.open(folder.log())) {
            new EngineGenerations(files, Engines.OPTIONS).revert(Engines.of(previous.engine(), folder), log.inspected().recovery().snapshot().index());
        } finally {
            progress.end();
        }
        command.commandLine().getOut()
                .println(folder.root() + " uses the engine " + previous.engine() + " again; its next start applies the writes since the swap");
        return 0;
    }

    private static UserPrincipal currentUser() throws IOException {
        Path own = Files.createTempFile("tenon-util", "");
        try {
            return Files.getOwner(own);
        } finally {
            Files.delete(own);
        }
    }
}
