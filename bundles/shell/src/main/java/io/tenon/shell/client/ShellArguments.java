package io.tenon.shell.client;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * The parsed command line.
 *
 * @param nodeSelector    the node
 * @param commands run one after the other; if empty, they are read from the terminal or standard input
 */
record ShellArguments(NodeSelector nodeSelector, List<String> commands, AfterFailure afterFailure) {
    static final String WHERE = """
            WHERE selects a node on this machine:

              --data-dir DIR     the node with this data directory (default: $ETCD_DATA_DIR)
              --name NAME        the node of this name, started in this folder (default: $ETCD_NAME)
              --config-file FILE the node that was started with this configuration file (default: $ETCD_CONFIG_FILE)
              --socket PATH      the node with this socket

            Without any of them it is the node that was started in this folder.
            """;
    static final String USAGE = """
            Usage:

              tenon shell [WHERE]                 commands as you type them: history, completion with TAB, Ctrl-D leaves
              tenon shell [WHERE] -c COMMAND      runs a command, prints its answer; more than one -c may be given
              tenon shell [WHERE] < FILE          runs the commands of a file, a line each
              tenon shell [WHERE] -e ...          ends at the first command that fails

            %s
            Only root and the user that runs the node may use its shell. The exit code is 0 if every command succeeded, 1 if one did not, and
            2 if the node cannot be reached.

            Before a command stops a part that the member needs, the prompt asks. A script only gets a warning, but after a failed command
            such a stop is refused.

            Examples:

              tenon shell -c status                                the state of the node
              tenon shell -c 'storage swap rocksdb --wait'         another storage engine, while the node serves
              tenon shell --data-dir m1.etcd -c 'members --json'   for programs
              tenon shell -c help                                  every command, with an example of each
            """.formatted(WHERE);
    private static final String DATA_DIR = "--data-dir";
    private static final String NAME = "--name";
    private static final String SOCKET = "--socket";
    private static final String CONFIG_FILE = "--config-file";

    /** What a script does when a command has failed. */
    enum AfterFailure { CONTINUE, EXIT }

    /** How the command line selects a node. */
    sealed interface NodeSelector {

        /** By its socket. */
        record Socket(Path path) implements NodeSelector {

            static Socket in(String dataDirectory) {
                return new Socket(Path.of(dataDirectory).toAbsolutePath().normalize().resolve("member/tenon/shell/socket"));
            }
        }

        /** By the file that it was started with. */
        record ConfigFile(Path path) implements NodeSelector {
        }

        /** By the folder that it was started in, which is the present one. */
        record ThisFolder() implements NodeSelector {
        }
    }

    /** The command line is wrong, or asks for help: the message is the text to print. */
    static final class UsageException extends Exception {
        private static final long serialVersionUID = 1L;
        private final int exitCode;

        UsageException(String message, int exitCode) {
            super(message);
            this.exitCode = exitCode;
        }

        int exitCode() {
            return exitCode;
        }
    }

    /** @param environment the source of defaults, as for {@code bin/tenon} */
    static ShellArguments of(List<String> arguments, Map<String, String> environment) throws UsageException {
        ParseResult parsed = parse("tenon shell", USAGE, arguments, OptionSpec.builder("-c").type(String[].class).paramLabel("COMMAND").build(),
                OptionSpec.builder("-e").arity("0").build(), PositionalParamSpec.builder().type(String[].class).build());
        if (parsed.hasMatchedPositional(0)) {
            throw new UsageException("tenon shell: give a command with -c; --help tells more", 2);
        }
        return new ShellArguments(selected(parsed, environment), List.of(parsed.matchedOptionValue("-c", new String[0])),
                parsed.hasMatchedOption("-e") ? AfterFailure.EXIT : AfterFailure.CONTINUE);
    }

    /** Reads the options of {@link #WHERE}, which may have one hyphen as the node's flags may, and those of one program. */
    static ParseResult parse(String program, String usage, List<String> arguments, ArgSpec... own) throws UsageException {
        CommandSpec spec = CommandSpec.create().addOption(OptionSpec.builder("-h", "-help", "--help").usageHelp(true).build());
        Map.of(DATA_DIR, "DIR", NAME, "NAME", SOCKET, "PATH", CONFIG_FILE, "FILE")
                .forEach((name, label) -> spec.addOption(OptionSpec.builder(name, name.substring(1)).type(String.class).paramLabel(label).build()));
        List.of(own).forEach(spec::add);
        spec.parser().expandAtFiles(false).posixClusteredShortOptionsAllowed(false).overwrittenOptionsAllowed(true);
        try {
            ParseResult parsed = new CommandLine(spec).parseArgs(arguments.toArray(String[]::new));
            if (parsed.isUsageHelpRequested()) {
                throw new UsageException(usage.stripTrailing(), 0);
            }
            return parsed;
        } catch (ParameterException wrong) {
            throw new UsageException(program + ": " + wrong.getMessage() + "; --help tells more", 2);
        }
    }

    /** A node's own command line may be repeated here, with its name beside its data directory. */
    static NodeSelector selected(ParseResult parsed, Map<String, String> environment) {
        Function<String, Optional<String>> given = option -> Optional.ofNullable(parsed.matchedOptionValue(option, null));
        return given.apply(SOCKET).<NodeSelector>map(path -> new NodeSelector.Socket(Path.of(path)))
                .or(() -> given.apply(CONFIG_FILE).map(file -> new NodeSelector.ConfigFile(Path.of(file))))
                .or(() -> given.apply(DATA_DIR).or(() -> given.apply(NAME).map(name -> name + ".etcd")).map(NodeSelector.Socket::in))
                .orElseGet(() -> byVariables(environment));
    }

    /** Beside a configuration file, a node ignores the other variables. */
    private static NodeSelector byVariables(Map<String, String> environment) {
        return set(environment.get("ETCD_CONFIG_FILE")).<NodeSelector>map(file -> new NodeSelector.ConfigFile(Path.of(file)))
                .or(() -> set(environment.get("ETCD_DATA_DIR")).map(NodeSelector.Socket::in))
                .or(() -> set(environment.get("ETCD_NAME")).map(name -> NodeSelector.Socket.in(name + ".etcd")))
                .orElse(new NodeSelector.ThisFolder());
    }

    private static Optional<String> set(String value) {
        return Optional.ofNullable(value).filter(text -> !text.isEmpty());
    }
}
