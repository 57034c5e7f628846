package io.tenon.shell.client;

import io.tenon.shell.client.ShellArguments.NodeSelector;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jline.reader.Candidate;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/**
 * Sends commands to a node on this machine, from the command line, a terminal or standard input. The exit code is 0 if all of
 * them succeeded, 1 if one failed, 2 if the node cannot be reached.
 */
public final class ShellClient {
    private static final int UNREACHABLE = 2;

    private ShellClient() {
    }

    public static void main(String[] arguments) {
        System.exit(run(List.of(arguments)));
    }

    private static int run(List<String> arguments) {
        ShellArguments asked;
        try {
            asked = ShellArguments.of(arguments, System.getenv());
        } catch (ShellArguments.UsageException usageException) {
            (usageException.exitCode() == 0 ? System.out : System.err).println(usageException.getMessage());
            return usageException.exitCode();
        }
        NodeConnection connection;
        Path socket;
        try {
            socket = socket(asked.nodeSelector());
            StoppedShell.requestStart(socket, notice -> System.err.println("tenon shell: " + notice));
            connection = connect(socket);
        } catch (IOException unreachable) {
            System.err.println("tenon shell: " + unreachable.getMessage());
            return UNREACHABLE;
        }
        try (connection) {
            if (!asked.commands().isEmpty()) {
                connection.offerInput(System.in);
                return all(connection, asked.commands().iterator(), asked.afterFailure());
            }
            // Only a terminal needs the editor and its classes.
            boolean hasTerminal = System.console() != null && System.console().isTerminal();
            return hasTerminal ? InteractiveShell.run(connection, socket) : read(connection, asked.afterFailure());
        } catch (IOException gone) {
            System.err.println("tenon shell: " + gone.getMessage());
            return UNREACHABLE;
        }
    }

    static NodeConnection connect(Path socket) throws IOException {
        try {
            return NodeConnection.open(socket, NodeConnection.PATIENCE);
        } catch (IOException unreachable) {
            throw new IOException("no node answers at " + socket + " (" + unreachable.getMessage() + "); --data-dir names another one",
                    unreachable);
        }
    }

    static Path socket(NodeSelector nodeSelector) throws IOException {
        return switch (nodeSelector) {
            case NodeSelector.Socket socket -> socket.path();
            case NodeSelector.ConfigFile file -> {
                List<RunningNode> with = RunningNode.all().stream()
                        .filter(node -> node.configFile().filter(its -> RunningNode.isSame(its, file.path())).isPresent()).toList();
                yield only(with, "started with " + file.path()).orElseThrow(
                        () -> new IOException("no running node was started with " + file.path() + "; --data-dir names another one"));
            }
            case NodeSelector.ThisFolder _ -> {
                Path usual = NodeSelector.Socket.in("default.etcd").path();
                List<RunningNode> here = RunningNode.all().stream().filter(node -> RunningNode.isSame(node.folder(), Path.of(""))).toList();
                boolean isUsual = here.stream().anyMatch(node -> NodeSelector.Socket.in(node.dataDirectory().toString()).path().equals(usual));
                yield isUsual ? usual : only(here, "started in this folder").orElse(usual);
            }
        };
    }

    private static Optional<Path> only(List<RunningNode> nodes, String which) throws IOException {
        if (nodes.size() > 1) {
            throw new IOException("several nodes were " + which + "; select one with --data-dir: "
                    + nodes.stream().map(node -> node.dataDirectory().toString()).sorted().collect(Collectors.joining(", ")));
        }
        return nodes.stream().findFirst().map(node -> NodeSelector.Socket.in(node.dataDirectory().toString()).path());
    }

    private static int all(NodeConnection connection, Iterator<String> commands, ShellArguments.AfterFailure afterFailure) throws IOException {
        int worst = 0;
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        while ((worst == 0 || afterFailure == ShellArguments.AfterFailure.CONTINUE) && commands.hasNext()) {
            worst = Math.max(worst, connection.run(commands.next(), out) ? 0 : 1);
        }
        return worst;
    }

    /** Runs the commands from standard input, until its end or {@code exit}. */
    private static int read(NodeConnection connection, ShellArguments.AfterFailure afterFailure) throws IOException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try {
            return all(connection, input.lines().takeWhile(line -> !InteractiveShell.isFarewell(line))
                    .filter(line -> !line.isBlank() && !line.stripLeading().startsWith("#")).iterator(), afterFailure);
        } catch (UncheckedIOException unreadable) {
            throw unreadable.getCause();
        }
    }

    /**
     * The prompt at a terminal. Ctrl-C ends the line or the command, never the session; Ctrl-D and {@code exit} end the session. Used by one thread,
     * except for Ctrl-C.
     */
    private static final class InteractiveShell {
        private static final int HISTORY_LINES = 2_000;
        private static final int USUAL_COLUMNS = 120;
        private static final int USUAL_ROWS = 40;

        private final NodeConnection connection;
        private final Terminal terminal;
        private final LineReader lines;
        private final String prompt;

        private InteractiveShell(NodeConnection connection, Terminal terminal) throws IOException {
            this.connection = connection;
            this.terminal = terminal;
            prompt = connection.beginPrompt(this::confirm) + "> ";
            if (terminal.getColumns() == 0) {
                // A terminal that a program emulates may not know its size.
                terminal.setSize(Size.of(USUAL_COLUMNS, USUAL_ROWS));
            }
            // Gogo parses the command line: no character is special here.
            DefaultParser parser = new DefaultParser().escapeChars(new char[0]).quoteChars(new char[0]);
            LineReaderBuilder builder = LineReaderBuilder.builder().terminal(terminal).appName("tenon").parser(parser)
                    .completer((_, line, candidates) -> complete(line.line().substring(0, line.cursor()), candidates))
                    .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true).variable(LineReader.HISTORY_SIZE, HISTORY_LINES)
                    .variable(LineReader.HISTORY_FILE_SIZE, HISTORY_LINES);
            lines = builder.build();
        }

        /** @throws IOException the node closed the connection */
        static int run(NodeConnection connection, Path socket) throws IOException {
            // The terminal sends the signal for Ctrl-C. If JLine raised one too, a single key could also discard the next line.
            System.setProperty(TerminalBuilder.PROP_SOFTWARE_SIGNALS, "false");
            // Asking the terminal whether it supports grapheme clusters would delay the prompt, and read the keys that were typed ahead.
            try (Terminal terminal = TerminalBuilder.builder().system(true).encoding(StandardCharsets.UTF_8).graphemeCluster(false).build()) {
                Path home = Path.of(Optional.ofNullable(System.getenv("HOME")).orElse(System.getProperty("user.home", "")));
                new InteractiveShell(connection, terminal).readAll(new PromptHistory(home, socket));
                return 0;
            } catch (UncheckedIOException gone) {
                throw gone.getCause();
            }
        }

        static boolean isFarewell(String line) {
            return List.of("exit", "quit").contains(line.strip());
        }

        private void readAll(PromptHistory history) throws IOException {
            terminal.handle(Terminal.Signal.INT, _ -> interrupt());
            Optional<Path> file = history.file();
            while (true) {
                // The last command may have turned encryption on. The commands since then stay unsaved also if a later one turns it off.
                file = file.isPresent() ? history.file() : file;
                file.ifPresentOrElse(path -> lines.setVariable(LineReader.HISTORY_FILE, path), () -> lines.getVariables().remove(LineReader.HISTORY_FILE));
                try {
                    String line = lines.readLine(prompt);
                    if (isFarewell(line)) {
                        return;
                    }
                    if (!line.isBlank()) {
                        connection.run(line, terminal.output());
                    }
                } catch (UserInterruptException _) {
                    // Ctrl-C discards the line.
                } catch (EndOfFileException leaves) {
                    return;
                }
            }
        }

        /** Interrupts the running command. At the prompt, the line reader handles Ctrl-C itself. */
        private void interrupt() {
            try {
                connection.interrupt();
            } catch (IOException gone) {
                // The thread that waits for the answer reports it.
                return;
            }
        }

        private void complete(String line, List<Candidate> candidates) {
            try {
                connection.complete(line).forEach(word -> candidates.add(candidate(word)));
            } catch (IOException gone) {
                throw new UncheckedIOException(gone);
            }
        }

        /** A path is listed by its last name, and a folder gets no space after it. */
        private static Candidate candidate(String word) {
            return new Candidate(word, word.substring(word.lastIndexOf('/', word.length() - 2) + 1), null, null, null, null, !word.endsWith("/"));
        }

        /** Has a reader of its own, because the reply needs neither the history nor completion by the node, which is busy. */
        private boolean confirm() {
            try {
                return LineReaderBuilder.builder().terminal(terminal).build().readLine("Continue? [y/N] ").strip().matches("(?i)y|yes");
            } catch (UserInterruptException | EndOfFileException declined) {
                return false;
            }
        }
    }
}
