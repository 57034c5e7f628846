package io.tenon.embedded;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The process that runs clusters, and the pipes to it; {@code HostProcess} in the module {@code embedded-host} describes the lines. The process ends when its
 * input does, so it needs no shutdown hook here, and ends even if this JVM is killed. Thread-safe.
 */
final class HostConnection implements Function<List<String>, List<String>> {
    /** Longer than all waits of the process together; it is reached only if the process hangs. */
    private static final long ANSWER_SECONDS = 300;
    private static final long EXIT_SECONDS = 60;
    /** A small heap that is collected quickly, and the compiler that is done soonest: most clusters live for seconds. */
    private static final List<String> OPTIONS = List.of("-Xmx1g", "-Xmn48m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
            "-XX:+ExitOnOutOfMemoryError", "-Xlog:disable", "--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED",
            "-Dio.netty.jfr.enabled=false", "-Dio.netty.leakDetection.level=disabled", "-Djava.locale.providers=SPI", "-Djdk.reflect.useNativeAccessorOnly=true");

    private final ServerLog log;
    private final ClassCache cache;
    private final Process process;
    private final PrintStream input;
    private final Thread reader = new Thread(this::read, "tenon-host-output");
    private final AtomicLong numbers = new AtomicLong();
    private final Map<String, CompletableFuture<List<String>>> waiting = new ConcurrentHashMap<>();
    private volatile boolean ended;

    HostConnection(Path javaHome, Path server, ServerLog log) throws IOException {
        this.log = log;
        List<String> options = new ArrayList<>(OPTIONS);
        options.addAll(Stream.of(System.getProperty("tenon.embedded.options", "").split("\\s+")).filter(option -> !option.isEmpty()).toList());
        List<Path> jars = UnpackedFiles.classPath(server);
        cache = new ClassCache(javaHome, server, jars, options);
        List<String> command = new ArrayList<>(List.of(javaHome.resolve("bin").resolve("java").toString()));
        command.addAll(options);
        command.addAll(cache.options());
        Path libraries = server.resolve("lib/native");
        command.addAll(List.of("-Djava.library.path=" + libraries + File.pathSeparator + libraries.resolve(System.getProperty("os.arch")), "-cp",
                jars.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)),
                "io.tenon.embedded.host.HostProcess", server.toString()));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        // Agents and debuggers that these name are meant for the application.
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        process = builder.start();
        input = new PrintStream(process.getOutputStream(), true, StandardCharsets.US_ASCII);
        reader.setDaemon(true);
        reader.start();
    }

    boolean isAlive() {
        return !ended && process.isAlive();
    }

    /** A start or a close is awaited even by an interrupted thread: the caller would not know whether it has a cluster. */
    @Override
    public List<String> apply(List<String> words) {
        String number = Long.toString(numbers.incrementAndGet());
        CompletableFuture<List<String>> answer = new CompletableFuture<>();
        waiting.put(number, answer);
        boolean interrupted = false;
        try {
            if (ended) {
                throw endedFailure();
            }
            input.print(Stream.concat(Stream.of(number), words.stream()).map(word -> URLEncoder.encode(word, StandardCharsets.UTF_8))
                    .collect(Collectors.joining(" ", "", "\n")));
            input.flush();
            while (true) {
                try {
                    return answer.get(ANSWER_SECONDS, TimeUnit.SECONDS);
                } catch (InterruptedException stop) {
                    interrupted = true;
                    if (!List.of("start", "close").contains(words.get(0))) {
                        throw new IllegalStateException("interrupted", stop);
                    }
                }
            }
        } catch (ExecutionException failed) {
            throw new IllegalStateException(failed.getCause().getMessage(), failed);
        } catch (TimeoutException late) {
            process.destroyForcibly();
            throw new IllegalStateException("the process of the server did not answer within " + ANSWER_SECONDS + " s, and was killed", late);
        } finally {
            waiting.remove(number);
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void read() {
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                take(line);
            }
            process.waitFor(1, TimeUnit.SECONDS);
        } catch (IOException | InterruptedException failure) {
            log.accept("WARN", "cannot read the output of the server's process: " + failure);
        } finally {
            ended = true;
            waiting.values().forEach(answer -> answer.completeExceptionally(endedFailure()));
        }
    }

    private void take(String line) {
        if (!line.startsWith("@")) {
            // From the JVM, or from a library that logs by itself.
            log.accept("WARN", line);
            return;
        }
        List<String> words = Stream.of(line.substring(1).split(" ", -1)).map(word -> URLDecoder.decode(word, StandardCharsets.UTF_8)).toList();
        CompletableFuture<List<String>> answer = waiting.getOrDefault(words.get(1), new CompletableFuture<>());
        switch (words.get(0)) {
            case "log" -> log.accept(words.get(1), words.get(2));
            case "ok" -> answer.complete(words.subList(2, words.size()));
            default -> answer.completeExceptionally(new IllegalStateException(words.get(2)));
        }
    }

    private IllegalStateException endedFailure() {
        return new IllegalStateException("the process of the server has ended" + (process.isAlive() ? "" : " with code " + process.exitValue()));
    }

    /** Ends the process and waits for it. */
    void close() {
        boolean interrupted = Thread.interrupted();
        input.close();
        try {
            if (!process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS)) {
                log.accept("WARN", "the process of the server did not end, and is killed");
                process.destroyForcibly().waitFor();
            }
            reader.join(TimeUnit.SECONDS.toMillis(EXIT_SECONDS));
        } catch (InterruptedException stop) {
            interrupted = true;
            process.destroyForcibly();
        }
        try {
            cache.afterExit(!process.isAlive() && process.exitValue() == 0 ? ClassCache.Exit.ORDERLY : ClassCache.Exit.FAILED);
        } catch (IOException failure) {
            log.accept("WARN", "cannot keep the classes of the server for later starts: " + failure);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
