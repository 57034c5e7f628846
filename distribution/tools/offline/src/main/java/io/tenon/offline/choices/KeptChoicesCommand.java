package io.tenon.offline.choices;

import io.tenon.api.deploy.ChoiceStatus;
import io.tenon.api.deploy.ChoiceStatus.Standing;
import io.tenon.api.disk.DurableFiles;
import io.tenon.offline.command.OutputFormat;
import io.tenon.offline.store.MemberFolder;
import io.tenon.runtime.plan.ChoiceStore;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.RankedChoice;
import io.tenon.spi.command.CommandException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "choices", sortOptions = false, customSynopsis = "tenon util choices [reset NAME | reset --all] --data-dir=DIR", description = {
    "Lists or resets the choices of bundles and settings that were made with --keep or by a rollout.",
    "A reset needs a stopped member. For a running one, use \"choices\" in tenon shell."})
public final class KeptChoicesCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Parameters(paramLabel = "reset NAME", hideParamSyntax = true, description = "Remove the choices for this bundle or flag.")
    private List<String> words = new ArrayList<>();

    @Option(names = "--all", description = "With reset: remove all choices, also if their file is damaged.")
    private boolean all;

    @Option(names = "--data-dir", required = true, paramLabel = "DIR", description = "Data directory of the member.")
    private Path root;

    /** A process holds a lock of the data directory, and nothing was changed. */
    public static final class MemberRunsException extends IOException {
        private static final long serialVersionUID = 1L;

        MemberRunsException(Path root) {
            super("a member runs on " + root + "; stop it, or use \"choices reset\" in tenon shell");
        }
    }

    /** For a command that has made a new member from this one. It never copies choices, because they may bring in code. */
    public static void warnIfLeftBehind(Path member, PrintWriter err) {
        ChoiceStore store = storeOf(member);
        try {
            if (shown(store.read().without(choice -> choice.scope().isRolledOut())).isEmpty()) {
                return;
            }
            err.println("Warning: the kept choices of bundles and settings are not copied. Make them again on the new member; to list them, run: "
                    + "tenon util choices --data-dir " + member);
        } catch (IOException unreadable) {
            err.println("Warning: the kept choices of bundles and settings are not copied, and " + store.file() + " is unreadable");
        }
    }

    /** The folder {@code member} may have been renamed. */
    private static ChoiceStore storeOf(Path member) {
        Path usual = ChoiceStore.in(Path.of("")).folder();
        return new ChoiceStore(member.resolve(usual.subpath(1, usual.getNameCount())));
    }

    private static List<ChoiceStatus> shown(Choices choices) {
        return choices.all().stream().filter(choice -> choice.shownSubject().isPresent()).map(choice -> new RankedChoice(choice, Standing.COUNTS, "").status())
                .sorted(Comparator.comparing(status -> status.subject().name())).toList();
    }

    @Override
    public Integer call() throws IOException {
        boolean lists = words.isEmpty() && !all;
        if (!lists && (words.size() != (all ? 1 : 2) || !words.getFirst().equals("reset"))) {
            throw CommandException.badArguments("choices takes no argument, \"reset NAME\" or \"reset --all\"");
        }
        OutputFormat format = OutputFormat.chosen(command);
        MemberFolder folder = MemberFolder.find(root, Optional.empty());
        if (!Files.isDirectory(folder.member())) {
            throw new CommandException(root + " is not a data directory: it has no folder member");
        }
        // Otherwise a folder that this user cannot enter would seem to have no choices.
        if (!Files.notExists(folder.engines()) && !Files.isExecutable(folder.engines())) {
            throw new CommandException(folder.engines() + " cannot be read; run this command as the member's user or as root");
        }
        List<ChoiceStatus> choices = lists ? shown(storeOf(folder.member()).read()) : resetWhileLocked(folder);
        print(choices, lists ? "" : "removed: ", format);
        return 0;
    }

    private void print(List<ChoiceStatus> choices, String prefix, OutputFormat format) {
        PrintWriter out = command.commandLine().getOut();
        List<String> rows = choices.stream().map(kept -> format.text(List.of(OutputFormat.Figure.ofText("name", "Name", "NAME", kept.subject().name()),
                OutputFormat.Figure.ofText("choice", "Choice", "CHOICE", kept.command())))).toList();
        if (format == OutputFormat.JSON) {
            out.println("{\"choices\":[" + String.join(",", rows) + "]}");
        } else if (rows.isEmpty()) {
            out.println("no choices are kept");
        } else {
            rows.forEach(row -> out.println(format == OutputFormat.SIMPLE ? prefix + row : row));
        }
    }

    /** Takes the launcher's locks and not the log's: a member whose start waits has not opened its log, and the log may be in another folder. */
    private List<ChoiceStatus> resetWhileLocked(MemberFolder folder) throws IOException {
        if (Files.notExists(folder.engines())) {
            return reset(storeOf(folder.member()));
        }
        List<FileChannel> locks = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder.engines(), "felix-*.lock")) {
            for (Path file : files) {
                locks.add(FileChannel.open(file, StandardOpenOption.WRITE));
                if (locks.getLast().tryLock() == null) {
                    throw new MemberRunsException(root);
                }
            }
            return reset(storeOf(folder.member()));
        } finally {
            for (FileChannel lock : locks) {
                lock.close();
            }
        }
    }

    /** Returns the removed choices. The node's own records stay, because they name the jar of the engine that has the data. */
    private List<ChoiceStatus> reset(ChoiceStore store) throws IOException {
        Choices before;
        try {
            before = store.read();
        } catch (IOException unreadable) {
            if (!all || unreadable instanceof FileSystemException) {
                throw unreadable;
            }
            setAside(store);
            return List.of();
        }
        Choices after = before.without(choice -> all ? choice.shownSubject().isPresent() : choice.isCalled(words.getLast()));
        List<ChoiceStatus> removed = shown(before.without(after.all()::contains));
        if (!removed.isEmpty()) {
            writeAsOwner(store, after);
            if (removed.stream().anyMatch(choice -> choice.scope().isRolledOut())) {
                command.commandLine().getErr().println("Note: the member adopts the choices of rollouts again, unless --tenon-rollout-locked names them");
            }
        } else if (!all) {
            throw new CommandException("no choice is kept for " + words.getLast() + "; without \"reset\", this command lists them");
        }
        return removed;
    }

    /** The folder may have the only copy of a jar that the member needs. */
    private void setAside(ChoiceStore store) throws IOException {
        Path aside = Files.createTempDirectory(store.folder().getParent(), "bundles.damaged-");
        DurableFiles.rename(store.folder(), aside);
        command.commandLine().getErr().println("Warning: the damaged choices and their jars were moved to " + aside
                + ". If the member needs one of these jars, copy it to the folder deploy");
    }

    /** Root may run this command for a member of another user. */
    private static void writeAsOwner(ChoiceStore store, Choices choices) throws IOException {
        if (Stream.of(store.folder(), store.file(), store.rolledOutFile()).anyMatch(Files::isSymbolicLink)) {
            throw new CommandException(store.file() + " is reached through a symbolic link, and is not changed");
        }
        PosixFileAttributes before = Files.readAttributes(store.file(), PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        try {
            store.write(choices);
        } finally {
            for (Path written : Stream.of(store.file(), store.rolledOutFile()).filter(Files::exists).toList()) {
                PosixFileAttributeView file = Files.getFileAttributeView(written, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
                if (!file.getOwner().equals(before.owner())) {
                    file.setOwner(before.owner());
                    file.setGroup(before.group());
                    DurableFiles.sync(written);
                }
            }
        }
    }
}
