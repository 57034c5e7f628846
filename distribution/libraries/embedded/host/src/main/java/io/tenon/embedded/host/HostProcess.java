package io.tenon.embedded.host;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * A {@link ClusterHost} as a process. Each line of its standard input is a number and a command, each line of its output {@code @ok} or {@code @error} with
 * that number, or {@code @log} with a level; words are URL-encoded. The input ends when the application ends, in whatever way, and this process with it.
 */
public final class HostProcess {
    /** Not {@code System.out}, which the shell's bundles replace. */
    private static final PrintStream OUT = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.US_ASCII);

    private HostProcess() {
    }

    /** @param arguments the folder of the unpacked server */
    public static void main(String[] arguments) throws IOException {
        System.setOut(System.err);
        var inputEnded = new CompletableFuture<Void>();
        var host = new ClusterHost(Path.of(arguments[0]), (level, text) -> send("log", level, List.of(text)), inputEnded);
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            List<String> words = Stream.of(line.split(" ", -1)).map(word -> URLDecoder.decode(word, StandardCharsets.UTF_8)).toList();
            Thread.ofPlatform().daemon().name("tenon-command").start(() -> answer(host, words));
        }
        inputEnded.complete(null);
        System.exit(0);
    }

    private static void answer(ClusterHost host, List<String> words) {
        try {
            send("ok", words.getFirst(), host.apply(words.subList(1, words.size())));
        } catch (RuntimeException | Error failure) {
            LoggerFactory.getLogger(HostProcess.class).info("the command {} failed", words.get(1), failure);
            send("error", words.getFirst(), List.of(failure instanceof RuntimeException && failure.getMessage() != null ? failure.getMessage()
                    : failure.toString()));
        }
    }

    private static void send(String kind, String subject, List<String> words) {
        OUT.println(Stream.concat(Stream.of(kind, subject), words.stream()).map(word -> URLEncoder.encode(word, StandardCharsets.UTF_8))
                .collect(Collectors.joining(" ", "@", "")));
    }
}
