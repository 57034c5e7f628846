package io.tenon.offline;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.Compat;
import io.tenon.api.config.Flags;
import io.tenon.offline.added.AddedCommands;
import io.tenon.offline.choices.ChoiceOptions;
import io.tenon.offline.choices.KeptChoicesCommand;
import io.tenon.offline.command.CommandGroup;
import io.tenon.offline.command.OutputFormat;
import io.tenon.offline.convert.ConvertCommand;
import io.tenon.offline.convert.DefragCommand;
import io.tenon.offline.convert.MigrateCommand;
import io.tenon.offline.convert.MigrateV2Command;
import io.tenon.offline.convert.RevertCommand;
import io.tenon.offline.recover.RecoverCommand;
import io.tenon.offline.rescue.CheckCommand;
import io.tenon.offline.rescue.RescueCommand;
import io.tenon.offline.snapshot.BackupCommand;
import io.tenon.offline.snapshot.HashKvCommand;
import io.tenon.offline.snapshot.SnapshotCommand;
import io.tenon.offline.store.StoredVersion;
import io.tenon.runtime.member.folder.EngineOpener;
import io.tenon.spi.command.CommandCall;
import io.tenon.spi.command.CommandException;
import io.tenon.wal.disk.FileInUseException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** {@code tenon util}: the commands of etcdutl, for data directories of Tenon and of etcd. */
@Command(name = "tenon util", scope = ScopeType.INHERIT, mixinStandardHelpOptions = true,
        resourceBundle = "tenon-version", version = "tenon util ${bundle:tenon.version}",
        synopsisSubcommandLabel = "COMMAND",
        description = "Works on snapshots, on continuous backups, and on data directories of stopped members of Tenon or etcd.")
public final class Util extends CommandGroup {
    private static final int WIDTH = 100;
    private static final long RETRY_MILLIS = 100;
    private static final List<Class<?>> COMMANDS = List.of(RecoverCommand.class, SnapshotCommand.class, HashKvCommand.class, DefragCommand.class,
            MigrateCommand.class, ConvertCommand.class, MigrateV2Command.class, BackupCommand.class, RescueCommand.class, CheckCommand.class,
            RevertCommand.class, KeptChoicesCommand.class, VersionCommand.class, CompletionCommand.class, HelpCommand.class);

    /** {@link OutputFormat#chosen} checks it when it is used: a command without figures ignores it. */
    @SuppressWarnings("UnusedVariable") // That method reads it through picocli.
    @Option(names = {"-w", OutputFormat.OPTION}, paramLabel = "FORMAT", defaultValue = "simple", scope = ScopeType.INHERIT,
            description = "Output format: simple, json, table or fields (default: ${DEFAULT-VALUE}).")
    private String format;

    @Option(names = "--timeout", paramLabel = "DURATION", defaultValue = "0s", scope = ScopeType.INHERIT,
            description = "How long to wait while another process uses the data directory, such as 5s (default: ${DEFAULT-VALUE}).")
    private String timeout;

    /** @param arguments as on the command line */
    public static void main(String[] arguments) {
        var streams = new AddedCommands.Streams(System.in, new PrintWriter(System.out, true, System.out.charset()),
                new PrintWriter(System.err, true, System.err.charset()));
        System.exit(run(Path.of(System.getProperty("tenon.home", ".")), List.of(arguments), streams));
    }

    /** Runs a command line in the installation at {@code home}. No jar of a bundle is searched for a command of this module or of a tool. */
    static int run(Path home, List<String> arguments, AddedCommands.Streams streams) {
        try {
            AddedCommands added = new AddedCommands(home, streams);
            // Before the first logger exists, because the gateway sets up the log of a node.
            OptionalInt ofTool = added.runWithOwnArguments(arguments);
            if (ofTool.isPresent()) {
                return ofTool.getAsInt();
            }
            logWarnings();
            List<Class<?>> commands = namedBy(arguments);
            CommandLine line = parser(added, commands);
            if (EtcdutlSyntax.commandOf(line, arguments).filter(Util::needsNoBundle).isEmpty()) {
                line = commands.equals(COMMANDS) ? line : parser(added, COMMANDS);
                added.addBundles(line);
            }
            // Again, because a setting reaches only the commands that a parser has at that time.
            configure(line).setOut(streams.out()).setErr(streams.err());
            OptionalInt ofBundle = added.runWithOwnArguments(arguments);
            return ofBundle.isPresent() ? ofBundle.getAsInt() : line.execute(arguments.toArray(String[]::new));
        } catch (IOException | RuntimeException | Error failed) {
            // An error of an added bundle must end the process too, which the threads of its framework would keep alive.
            return tell(streams.err(), CommandError.of(failed));
        }
    }

    /** The command that is the first word, or else all. Reading the options of all takes longer than most commands. */
    private static List<Class<?>> namedBy(List<String> arguments) {
        List<Class<?>> named = COMMANDS.stream()
                .filter(type -> !arguments.isEmpty() && type.getAnnotation(Command.class).name().equals(arguments.getFirst())).toList();
        return named.isEmpty() ? COMMANDS : named;
    }

    private static CommandLine parser(AddedCommands added, List<Class<?>> commands) {
        CommandLine line = line(commands);
        added.addTools(line);
        offerBundles(line, added.callWithoutArguments());
        return line;
    }

    private static void offerBundles(CommandLine command, CommandCall call) {
        if (command.getCommand() instanceof RecoverCommand recover) {
            recover.useBundles(call);
        }
        if (command.getMixins().get(ChoiceOptions.MIXIN) instanceof ChoiceOptions options) {
            options.useBundles(call);
        }
        command.getSubcommands().values().forEach(below -> offerBundles(below, call));
    }

    private static boolean needsNoBundle(CommandLine command) {
        Object top = command.getParent() == null || command.getParent().getParent() == null ? command.getCommand() : command.getParent().getCommand();
        return !AddedCommands.isGroup(command) && !(top instanceof HelpCommand || top instanceof CompletionCommand);
    }

    /** The parser of the commands of this module. */
    static CommandLine line() {
        return line(COMMANDS);
    }

    private static CommandLine line(List<Class<?>> commands) {
        CommandLine line = EtcdutlSyntax.parserOf(new Util());
        commands.forEach(line::addSubcommand);
        return configure(line);
    }

    private static CommandLine configure(CommandLine line) {
        EtcdutlSyntax.configure(line).setUsageHelpWidth(WIDTH);
        line.setParameterExceptionHandler((wrong, given) -> {
            CommandLine command = wrong.getCommandLine();
            CommandError commandError = CommandError.of(wrong);
            return tell(command.getErr(), commandError.isOfArguments() ? commandError.withHint("see " + command.getCommandSpec().qualifiedName() + " --help")
                    : commandError);
        });
        line.setExecutionStrategy(Util::runWhenUnlocked);
        line.setExecutionExceptionHandler((thrown, command, parsed) -> tell(command.getErr(), CommandError.of(thrown)));
        return line;
    }

    /** A command takes the lock of a data directory before it changes anything, so it can simply run again. */
    private static int runWhenUnlocked(ParseResult parsed) {
        CommandLine line = parsed.commandSpec().commandLine();
        try {
            long end = System.nanoTime() + duration(((Util) parsed.commandSpec().userObject()).timeout).toNanos();
            while (true) {
                try {
                    return new CommandLine.RunLast().execute(parsed);
                } catch (ExecutionException failed) {
                    boolean isLocked = failed.getCause() instanceof FileInUseException || failed.getCause() instanceof KeptChoicesCommand.MemberRunsException;
                    if (!isLocked || System.nanoTime() - end >= 0) {
                        throw failed;
                    }
                }
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            }
        } catch (IOException refused) {
            throw new ExecutionException(line, refused.getMessage(), refused);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new ExecutionException(line, "interrupted", stop);
        }
    }

    /** Reads Go's notation. */
    static Duration duration(String text) throws CommandException {
        try {
            return Flags.etcdDuration(text.toLowerCase(Locale.ROOT));
        } catch (BadFlagException malformed) {
            throw new CommandException("--timeout must be a duration such as 5s (set to " + text + ")");
        }
    }

    private static int tell(PrintWriter err, CommandError commandError) {
        err.println("Error: " + commandError.text());
        return commandError.exitCode();
    }

    /**
     * Prints warnings of the node's code; its other log lines are for a running node. Netty and gRPC also warn of a failed connection, on their own threads and
     * at any time. The call fails with the same cause and the command reports that, so only their errors are printed.
     */
    static void logWarnings() {
        LoggerContext logback = (LoggerContext) LoggerFactory.getILoggerFactory();
        logback.reset();
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(logback);
        encoder.setPattern("Warning: %msg%n%nopex");
        encoder.start();
        ConsoleAppender<ILoggingEvent> errors = new ConsoleAppender<>();
        errors.setContext(logback);
        errors.setTarget("System.err");
        errors.setEncoder(encoder);
        errors.start();
        Logger root = logback.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.WARN);
        root.addAppender(errors);
        // Its warnings are about the start of a member, and would name the scratch folders of a command.
        logback.getLogger(EngineOpener.class).setLevel(Level.ERROR);
        logback.getLogger("io.netty").setLevel(Level.ERROR);
        GrpcLog.LOGGER.setLevel(java.util.logging.Level.SEVERE);
    }

    /** Keeps gRPC's logger, because the JDK forgets the level of a logger without a reference. It is not made before a tool has set up its own log. */
    private static final class GrpcLog {
        private static final java.util.logging.Logger LOGGER = java.util.logging.Logger.getLogger("io.grpc");
    }

    @Command(name = "version", description = "Prints the version of etcdutl that this tool follows, and its own.")
    static final class VersionCommand implements Runnable {
        @Spec
        private CommandSpec command;

        @Override
        public void run() {
            PrintWriter out = command.commandLine().getOut();
            Compat compat = StoredVersion.ofTool();
            out.println("etcdutl version: " + compat.serverVersion());
            out.println("API version: " + compat.minorVersion());
            out.println("Tenon version: " + command.root().version()[0].replaceAll(".* ", ""));
        }
    }

    @Command(name = "help", description = "Prints the help of a command, such as \"help snapshot status\".")
    static final class HelpCommand implements Runnable {
        @Spec
        private CommandSpec command;

        @Parameters(paramLabel = "COMMAND", arity = "0..*", description = "Its name, and that of the command below it.")
        private List<String> names = List.of();

        @Override
        public void run() {
            CommandLine topic = command.root().commandLine();
            for (String name : names) {
                CommandLine below = topic.getSubcommands().get(name);
                if (below == null) {
                    command.commandLine().getErr().println("unknown command \"" + name + "\" for \"" + topic.getCommandSpec().qualifiedName() + "\"");
                    break;
                }
                topic = below;
            }
            topic.usage(command.commandLine().getOut());
        }
    }
}
