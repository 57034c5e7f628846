package io.tenon.shell.client;

import io.tenon.shell.client.ShellArguments.NodeSelector;
import io.tenon.shell.client.ShellArguments.UsageException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * {@code bin/tenon console}: has the bundle {@code console} open a port, for as long as this process is connected to the node's socket. When the node or that
 * bundle starts again, it opens the same port with a new token: another program may have listened there meanwhile, and got the old one from the page.
 */
public final class ConsoleClient {
    static final String USAGE = """
            Usage:
              tenon console [WHERE] [--read-only] [--port PORT]

            Opens the web console of a node on this machine, and prints its address. The address contains a token that gives all rights of the
            node's owner. The console is closed when this command ends.

              --read-only        nothing can be changed; for viewers
              --port PORT        the port on 127.0.0.1, for port forwarding (default: any free one)

            %s
            Examples:
              tenon console                                        the node that was started in this folder
              tenon console --data-dir /var/lib/tenon --port 2389  with "ssh -L 2389:127.0.0.1:2389 HOST" on your machine
            """.formatted(ShellArguments.WHERE);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final int LARGEST_PORT = 65_535;

    private final Options options;
    private int port;
    private boolean wasOpen;

    /** @param port 0 for any */
    record Options(NodeSelector node, String mode, int port) {

        static Options of(List<String> arguments, Map<String, String> environment) throws UsageException {
            ParseResult parsed = ShellArguments.parse("tenon console", USAGE, arguments, OptionSpec.builder("--read-only").arity("0").build(),
                    OptionSpec.builder("--port").type(int.class).paramLabel("PORT").build());
            int port = parsed.matchedOptionValue("--port", 0);
            if (port < 0 || port > LARGEST_PORT) {
                throw new UsageException("tenon console: --port takes a number up to " + LARGEST_PORT + ", not " + port, 2);
            }
            return new Options(ShellArguments.selected(parsed, environment), parsed.hasMatchedOption("--read-only") ? "READ_ONLY" : "READ_WRITE", port);
        }
    }

    private ConsoleClient(Options options) {
        this.options = options;
        port = options.port;
    }

    public static void main(String[] arguments) {
        try {
            new ConsoleClient(Options.of(List.of(arguments), System.getenv())).serve();
        } catch (UsageException usage) {
            (usage.exitCode() == 0 ? System.out : System.err).println(usage.getMessage());
            System.exit(usage.exitCode());
        } catch (IOException failure) {
            System.err.println("tenon console: " + failure.getMessage());
            System.exit(2);
        }
    }

    /** Ends only by an exception, or with the process. */
    private void serve() throws IOException {
        Path socket = ShellClient.socket(options.node);
        // Only once: a console that is left open must not undo a later "stop shell".
        StoppedShell.requestStart(socket, notice -> System.err.println("tenon console: " + notice));
        for (long closedNanos = System.nanoTime();; LockSupport.parkNanos(PAUSE.toNanos())) {
            var answer = new Answer();
            String reason;
            try (NodeConnection connection = ShellClient.connect(socket)) {
                connection.run("console:open " + port + " " + options.mode, answer);
                reason = answer.refusal.contains("Command not found") ? "the bundle console does not run in this node: 'start console' in the shell "
                        + "starts it" : answer.refusal;
            } catch (IOException gone) {
                reason = gone.getMessage();
            }
            if (answer.hasAddress) {
                closedNanos = System.nanoTime();
                System.err.println("the node has closed the console; waiting up to " + PATIENCE.toSeconds() + " s to open it again");
            } else if (!wasOpen || System.nanoTime() - closedNanos > PATIENCE.toNanos()) {
                throw new IOException(reason);
            }
        }
    }

    /** The lines of the node's answer: the address, or why there is none. */
    private final class Answer extends OutputStream {
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();
        private boolean hasAddress;
        private String refusal = "";

        @Override
        public void write(int next) {
            if (next != '\n') {
                line.write(next);
                return;
            }
            String text = line.toString(StandardCharsets.UTF_8);
            line.reset();
            if (text.startsWith("http://")) {
                hasAddress = true;
                wasOpen = true;
                port = URI.create(text).getPort();
                System.out.println(text + "      press Ctrl-C to stop" + (options.mode.equals("READ_ONLY") ? "" : "; --read-only for viewers"));
            } else {
                refusal = text;
            }
        }

        @Override
        public void write(byte[] bytes, int from, int length) {
            for (int at = from; at < from + length; at++) {
                write(bytes[at]);
            }
        }
    }
}
