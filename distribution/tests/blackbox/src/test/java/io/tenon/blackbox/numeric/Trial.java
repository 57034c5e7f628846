package io.tenon.blackbox.numeric;

import io.tenon.blackbox.EtcdPrograms;
import io.tenon.harness.ServerKind;
import io.tenon.servers.FileTree;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Starts a server with some flags, uses it, stops it, and returns the effects of the flags. */
record Trial(ServerKind kind, Path folder) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(20);
    private static final long WINDOW_MILLIS = 300;
    /** A busy loop takes all of a processor, and a heartbeat in each millisecond a few percent. */
    private static final double MAX_IDLE_LOAD = 0.25;
    private static final int LINES_BEFORE_CRASH = 5;
    private static final int MAX_CRASH_LINES = 300;
    /** A stack trace of Java or a panic of Go. */
    private static final Pattern CRASH = Pattern.compile("java\\.[a-z.]+[A-Za-z]*(Exception|Error)|\\\\tat |^panic: |\"level\":\"panic\"", Pattern.MULTILINE);

    /** @param detail the message of a refusal, or the fault */
    record Outcome(Set<Effect> effects, String detail) {
        static Outcome fault(String detail) {
            return new Outcome(Set.of(Effect.FAULT), detail);
        }
    }

    /** The flags that turn on the features which numeric flags tune. */
    Map<String, String> features() {
        var flags = new LinkedHashMap<>(Map.of("auto-tls", "true", "enable-v2", "true", "experimental-compact-hash-check-enabled", "true",
                "experimental-enable-distributed-tracing", "true", "experimental-distributed-tracing-address", "127.0.0.1:" + FreePorts.refusing()));
        if (kind == ServerKind.TENON) {
            flags.putAll(Map.of("tenon-backup-url", folder.resolve("trial/backup").toString(), "tenon-snapshot-every", "1s", "tenon-audit", "true"));
        }
        return flags;
    }

    /** @param expected the trial waits for these effects, and looks only briefly for the others */
    Outcome of(List<FlagCase> cases, Set<Effect> expected) throws IOException, InterruptedException {
        Path place = Files.createDirectories(folder.resolve("trial"));
        ServerAddresses addresses = ServerAddresses.loopback();
        Map<String, String> flags = features();
        cases.forEach(each -> flags.put(each.flag().name(), each.value()));
        Path program = kind == ServerKind.ETCD ? EtcdPrograms.program("etcd") : kind.requireProgram();
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(addresses.soleMemberFlags(place.resolve("data")));
        command.add("--listen-client-urls=" + addresses.clientUrl() + ",https://127.0.0.1:" + FreePorts.next());
        flags.forEach((name, value) -> command.add("--" + name + "=" + value));
        try (var server = new ServerProcess(command, Map.of(), place.resolve("log"))) {
            Outcome outcome = run(server, addresses, expected);
            return crashIn(server.log()).map(Outcome::fault).orElse(outcome);
        } finally {
            FileTree.remove(place);
        }
    }

    /** The first stack trace, with the lines before it. A trace on the standard error has one line of the log for each frame. */
    private static Optional<String> crashIn(String log) {
        List<String> lines = log.lines().toList();
        return lines.stream().filter(CRASH.asPredicate()).findFirst().map(lines::indexOf)
                .map(first -> String.join("\n", lines.subList(Math.max(0, first - LINES_BEFORE_CRASH), Math.min(lines.size(), first + MAX_CRASH_LINES))));
    }

    private Outcome run(ServerProcess server, ServerAddresses addresses, Set<Effect> expected) throws InterruptedException {
        server.launch();
        try {
            server.awaitReady(TIMEOUT);
        } catch (IllegalStateException notReady) {
            return server.isAlive() ? Outcome.fault(notReady.getMessage()) : new Outcome(Set.of(Effect.REFUSED_START), server.log());
        }
        try {
            Set<Effect> effects = new Workload(server, addresses, expected).run();
            // A busy loop or a slow stop of etcd is no behaviour that Tenon should have, so only Tenon is checked for them.
            if (kind == ServerKind.TENON) {
                if (!becomesIdle(server)) {
                    return Outcome.fault("a busy loop");
                }
                server.stop();
            }
            return new Outcome(effects, "");
        } catch (IOException | IllegalStateException | AssertionError failed) {
            return Outcome.fault(failed.toString());
        }
    }

    /** On a busy machine a busy loop gets little processor time, but its thread is always runnable. So an idle server has to show both. */
    private static boolean becomesIdle(ServerProcess server) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < IDLE_TIMEOUT.toNanos()) {
            double before = server.usage().cpuSeconds();
            TimeUnit.MILLISECONDS.sleep(WINDOW_MILLIS);
            if (server.usage().cpuSeconds() - before < MAX_IDLE_LOAD * WINDOW_MILLIS / 1000 && !hasRunnableThread(server)) {
                return true;
            }
        }
        return false;
    }

    /** The JVM's compiler has a low priority, and may wait for a processor for long. */
    private static boolean hasRunnableThread(ServerProcess server) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(server.pid()), "task"))) {
            return threads.flatMap(thread -> stat(thread).stream()).anyMatch(stat -> stat.contains(") R ") && !stat.contains("Compiler"));
        }
    }

    private static Optional<String> stat(Path thread) {
        try {
            return Optional.of(Files.readString(thread.resolve("stat")));
        } catch (IOException threadEnded) {
            return Optional.empty();
        }
    }
}
