package io.tenon.offline.added;

import io.tenon.cli.image.InstalledFlags;
import io.tenon.cli.image.InstalledJars;
import io.tenon.offline.command.CommandGroup;
import io.tenon.spi.command.CommandArgument;
import io.tenon.spi.command.CommandCall;
import io.tenon.spi.command.OfflineCommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The commands that jars add to {@code tenon util}. The tools are the jars in {@code lib/offline}, which are on the class path. The bundles are the jars below
 * {@code bundles} and the trusted ones in {@code deploy}; they are read only when they are needed, and each has a class loader of its own. Used by one thread.
 */
public final class AddedCommands {
    /** This command of etcdutl has none below it, and takes those of the continuous backup. */
    private static final String OPEN_GROUP = "backup";

    private final Path home;
    private final Streams streams;
    private final Set<String> warned = new HashSet<>();
    /** The jar of each added command and group, by name. */
    private final Map<List<String>, Path> owners = new HashMap<>();
    private final List<AddedCommand> tools;
    private final List<AddedCommand> runnable;
    private Optional<BundleJars> bundles = Optional.empty();

    /** The standard streams. */
    public record Streams(InputStream in, PrintWriter out, PrintWriter err) {
    }

    /** Finds the commands of the tools, without using the log. */
    public AddedCommands(Path home, Streams streams) {
        this.home = home;
        this.streams = streams;
        tools = commandsOf(new JarServices(toolJars(), _ -> AddedCommands.class.getClassLoader(), this::warn).load(OfflineCommand.class));
        runnable = new ArrayList<>(tools);
    }

    private List<Path> toolJars() {
        Path folder = home.resolve("lib").resolve("offline");
        if (Files.notExists(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
        } catch (IOException unreadable) {
            warn(folder + " cannot be read: " + unreadable);
            return List.of();
        }
    }

    private BundleJars bundles() {
        if (bundles.isEmpty()) {
            try {
                bundles = Optional.of(new BundleJars(InstalledJars.of(home), this::warn));
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        }
        return bundles.get();
    }

    /** The code of a bundle finds its flags in {@code FlagTable}, as in a node. */
    private void declareFlags() {
        try {
            InstalledFlags.declare(home);
        } catch (IOException unusable) {
            warn("the flags of bundles are unknown: " + unusable.getMessage());
        }
    }

    private List<AddedCommand> commandsOf(List<JarServices.Provided<OfflineCommand>> found) {
        List<AddedCommand> commands = new ArrayList<>();
        for (JarServices.Provided<OfflineCommand> provided : found) {
            try {
                commands.add(new AddedCommand(provided.jar(), provided.instance()));
            } catch (RuntimeException | LinkageError broken) {
                warn(provided.jar() + ": the command of " + provided.instance().getClass().getName() + " is left out: " + reason(broken));
            }
        }
        return commands;
    }

    /**
     * Runs the command that the line begins with, if it reads its own arguments. It is a tool's or, after {@link #addBundles}, a bundle's.
     *
     * @return its exit code
     */
    public OptionalInt runWithOwnArguments(List<String> line) throws IOException {
        for (AddedCommand command : runnable) {
            Optional<List<String>> words = command.ownWords(line);
            if (words.isPresent()) {
                return OptionalInt.of(command.run(new AddedCall(Map.of(), words.get(), streams, this::bundles)));
            }
        }
        return OptionalInt.empty();
    }

    /** For a command of this module that uses a contract of bundles. Their jars are read when it first asks for providers. */
    public CommandCall callWithoutArguments() {
        return new AddedCall(Map.of(), List.of(), streams, this::bundles);
    }

    /** Adds the commands of the tools to a parser. */
    public void addTools(CommandLine root) {
        tools.forEach(command -> add(root, command));
    }

    /** Adds the commands of the bundles to a parser. Of two commands with one name, the earlier one stays. */
    public void addBundles(CommandLine root) {
        declareFlags();
        for (AddedCommand command : commandsOf(bundles().load(OfflineCommand.class))) {
            if (add(root, command)) {
                runnable.add(command);
            }
        }
    }

    /** True if other commands may be added below this one. */
    public static boolean isGroup(CommandLine command) {
        return !command.getSubcommands().isEmpty() || (command.getCommandName().equals(OPEN_GROUP) && command.getParent().getParent() == null);
    }

    private boolean add(CommandLine root, AddedCommand command) {
        try {
            requireFreeNames(root, command);
            CommandSpec spec = command.spec((values, words) -> {
                Map<CommandArgument, Optional<String>> all = new HashMap<>(values);
                all.put(AddedCall.WRITE_OUT, Optional.ofNullable(root.getCommandSpec().findOption(AddedCall.WRITE_OUT.names().getFirst()))
                        .map(option -> option.<String>getValue()));
                return new AddedCall(all, words, streams, this::bundles);
            });
            CommandLine parser = new CommandLine(spec);
            (command.name().size() == 1 ? root : group(root, command)).addSubcommand(spec.name(), parser);
            owners.put(command.name(), command.jar());
            return true;
        } catch (RuntimeException unusable) {
            warn(command.jar() + ": the command \"" + String.join(" ", command.name()) + "\" is left out: " + reason(unusable));
            return false;
        }
    }

    private void requireFreeNames(CommandLine root, AddedCommand command) {
        List<String> name = command.name();
        CommandLine first = root.getSubcommands().get(name.getFirst());
        if (first != null && (name.size() == 1 || !isGroup(first))) {
            throw taken(name.subList(0, 1));
        }
        if (first != null && first.getSubcommands().containsKey(name.getLast())) {
            throw taken(name);
        }
        for (String option : command.optionNames()) {
            if (root.getCommandSpec().optionsMap().containsKey(option)) {
                throw new IllegalArgumentException("the option " + option + " is taken by tenon util");
            }
        }
    }

    private IllegalArgumentException taken(List<String> name) {
        return new IllegalArgumentException("the name \"" + String.join(" ", name) + "\" is taken by " + (owners.containsKey(name) ? owners.get(name) : "tenon util"));
    }

    private CommandLine group(CommandLine root, AddedCommand first) {
        String name = first.name().getFirst();
        if (!root.getSubcommands().containsKey(name)) {
            CommandSpec group = CommandSpec.forAnnotatedObject(new Group()).name(name);
            group.usageMessage().description("Has further commands, which \"help " + name + "\" lists.");
            root.addSubcommand(name, group);
            owners.put(List.of(name), first.jar());
        }
        return root.getSubcommands().get(name);
    }

    @CommandLine.Command
    private static final class Group extends CommandGroup {
    }

    private static String reason(Throwable failure) {
        return failure instanceof IllegalArgumentException && failure.getMessage() != null ? failure.getMessage() : JarServices.reason(failure);
    }

    /** Names and messages come from files of others, so their control characters must not reach the terminal. */
    private void warn(String text) {
        if (warned.add(text)) {
            streams.err().println("Warning: " + text.replaceAll("\\p{Cc}", "?"));
        }
    }
}
