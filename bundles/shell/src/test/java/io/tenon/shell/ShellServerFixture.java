package io.tenon.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.shell.command.AddedCommand;
import io.tenon.shell.command.Command;
import io.tenon.shell.command.CommandArguments;
import io.tenon.shell.command.CommandRegistry;
import io.tenon.spi.call.FilterChain;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.felix.gogo.runtime.CommandProcessorImpl;
import org.apache.felix.gogo.runtime.threadio.ThreadIOImpl;
import org.apache.felix.service.command.CommandProcessor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A server with the real Gogo and a few commands, outside a framework. */
abstract class ShellServerFixture {
    @TempDir
    Path directory;
    private final ThreadIOImpl streams = new ThreadIOImpl();
    CommandProcessorImpl processor;
    Path socket;
    ShellServer server;
    final FilterChain calls = new FilterChain();
    final Mover mover = new Mover();
    private final AddedCommand added = new AddedCommand(mover, Map.of("tenon.command.name", "move"));

    /** The service of another bundle. */
    public static final class Mover {
        final CountDownLatch moved = new CountDownLatch(1);

        public String run(List<String> words, String user, Consumer<String> progress, Consumer<String> detach) throws InterruptedException {
            if (words.isEmpty()) {
                throw new IllegalArgumentException("what?");
            } else if (words.contains("far")) {
                detach.accept("it goes on");
                progress.accept("moving");
                moved.await();
            }
            return words.contains("--json") ? "[\"\u202e\"]" : "WHAT\tBY\n" + words.getFirst() + "\033\t" + user.substring(0, "unix:".length());
        }

        public List<String> candidates(List<String> before) {
            return List.of("far", "*.yaml");
        }

        public List<String> withoutSecrets(List<String> words) {
            return List.of("hidden");
        }
    }

    /** Commands of the test; Gogo finds them by name. */
    public static final class Commands {

        public String greet(String name) {
            return "hello " + name;
        }

        public void print(String text) {
            System.out.println(text);
        }

        public int count() throws IOException {
            return System.in.readAllBytes().length;
        }

        public void fail() {
            throw new IllegalStateException("does not work");
        }

        public void rest() throws InterruptedException {
            System.out.println("resting");
            System.out.flush();
            new CountDownLatch(1).await();
        }

        public String zero() {
            return "a" + (char) 0 + "b";
        }
    }

    @BeforeEach
    void open() {
        streams.start();
        processor = new CommandProcessorImpl(streams);
        for (String function : List.of("greet", "print", "count", "fail", "rest", "zero")) {
            processor.addCommand("test", new Commands(), function);
        }
        processor.addCommand("tenon", added, "move");
        socket = directory.resolve("shell/socket");
        server = server(processor, Optional.of(socket));
    }

    ShellServer server(CommandProcessor processor, Optional<Path> socket) {
        return new ShellServer(processor, new CommandRegistry(() -> List.of(new Greeting(), new Settings(), added)), calls,
                new ShellServer.Entrance("m1", socket));
    }

    /** Completes the words after {@code greet}. */
    @Command.Name(function = "greet")
    private static final class Greeting extends Command {
        Greeting() {
            super(new Help("greets", List.of("greet NAME"), "greet you"));
        }

        @Override
        protected String run(CommandArguments arguments) {
            throw new AssertionError("only completed");
        }

        @Override
        public List<String> candidates(List<String> before) {
            return before.isEmpty() ? List.of("you", "me", "your-neighbour") : List.of();
        }
    }

    @Command.Name(function = "config")
    static final class Settings extends Command {
        Settings() {
            super(new Help("sets", List.of("config"), "config"));
        }

        @Override
        protected String run(CommandArguments arguments) {
            return "";
        }
    }

    @AfterEach
    void close() {
        server.close();
        // A command that has not ended yet would restore Gogo's streams afterwards.
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (isGogoAtWork()) {
            assertTrue(System.nanoTime() - until < 0, "a command does not end");
        }
        streams.stop();
    }

    private static boolean isGogoAtWork() {
        return Thread.getAllStackTraces().values().stream().flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getClassName().startsWith("org.apache.felix.gogo.runtime."));
    }

    SocketChannel connect() throws IOException {
        return SocketChannel.open(UnixDomainSocketAddress.of(socket));
    }

    static String ask(SocketChannel channel, String command) throws IOException {
        channel.write(ByteBuffer.wrap((command + "\n").getBytes(StandardCharsets.UTF_8)));
        InputStream in = Channels.newInputStream(channel);
        var answer = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n' || answer.size() < 2 || answer.toByteArray()[answer.size() - 2] != 0; next = in.read()) {
            if (next < 0) {
                return answer.toString(StandardCharsets.UTF_8) + "<closed>";
            }
            answer.write(next);
        }
        return answer.toString(StandardCharsets.UTF_8).replace((char) 0, '|');
    }

    static void awaitPrinted(SocketChannel channel, String text) throws IOException {
        InputStream in = Channels.newInputStream(channel);
        assertEquals(text, new String(in.readNBytes(text.length()), StandardCharsets.UTF_8));
    }
}
