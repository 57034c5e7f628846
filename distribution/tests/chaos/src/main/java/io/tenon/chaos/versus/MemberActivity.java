package io.tenon.chaos.versus;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenon.chaos.member.MemberProcess;
import io.tenon.servers.ProcessUsage;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a member has done since this object was made: its processor time, the counters of its protections, and its warnings. They explain a difference. */
final class MemberActivity {
    private static final Pattern COUNTER = Pattern.compile(
            "^tenon_(?!top_)\\w*((refused|delayed|throttled|exceeded|too_large|dropped|transfers)_total|wait_seconds_count)");
    private static final Pattern WARNING = Pattern.compile("\"level\":\"(warn|error|fatal|panic)\"|^Exception in thread|OutOfMemoryError");
    private static final Pattern MESSAGE = Pattern.compile("^.*?\"msg\":\"");
    private static final int MAX_WARNINGS = 4;
    private static final int MAX_WARNING_CHARS = 260;
    private static final double TICKS_PER_SECOND = 100;

    private final RivalCluster.Machine machine;
    private final long logBytes;
    private final Counts before;

    /** Figures since the start of the process. */
    private record Counts(long pid, double processorSeconds, double compilerSeconds, Map<String, Double> counters) {
    }

    /** @param lines the first one has the figures, and each other one a kind of warning */
    record Report(double processorSeconds, List<String> lines) {
    }

    MemberActivity(RivalCluster.Machine machine) throws IOException {
        this.machine = machine;
        logBytes = Files.size(machine.member().logFile());
        before = count();
    }

    /** The member has to run. */
    Report report(String role) throws IOException {
        Counts now = count();
        Counts base = now.pid == before.pid ? before : new Counts(now.pid, 0, 0, Map.of());
        Map<String, Long> risen = new TreeMap<>();
        now.counters.forEach((name, value) -> risen.put(name, Math.round(value - base.counters.getOrDefault(name, 0.0))));
        risen.values().removeIf(rise -> rise <= 0);
        MemberProcess member = machine.member();
        Instant started = ProcessHandle.of(now.pid).flatMap(process -> process.info().startInstant()).orElseGet(Instant::now);
        double seconds = now.processorSeconds - base.processorSeconds;
        double compiling = now.compilerSeconds - base.compilerSeconds;
        List<String> lines = new ArrayList<>(List.of(String.format(Locale.ROOT, "%s %s: %.1f s of processor time%s, running for %d s %s", role, member.name(),
                seconds, compiling > 0 ? String.format(Locale.ROOT, " (%.1f s to compile)", compiling) : "",
                Duration.between(started, Instant.now()).toSeconds(), risen.isEmpty() ? "" : risen).strip()));
        try (InputStream log = Files.newInputStream(member.logFile())) {
            log.skipNBytes(logBytes);
            lines.addAll(warnings(new String(log.readAllBytes(), UTF_8)));
        }
        return new Report(seconds, lines);
    }

    /** The most frequent kinds of warnings in a log, each with its number and its first example. */
    static List<String> warnings(String log) {
        Map<String, List<String>> byMessage = log.lines().filter(WARNING.asPredicate()).map(line -> MESSAGE.matcher(line).replaceFirst(""))
                .collect(Collectors.groupingBy(line -> line.split("\"", 2)[0].replaceAll("\\d+", ""), LinkedHashMap::new, Collectors.toList()));
        return byMessage.values().stream().sorted(Comparator.comparingInt(lines -> -lines.size())).limit(MAX_WARNINGS)
                .map(lines -> "  " + lines.size() + " x " + lines.getFirst().substring(0, Math.min(MAX_WARNING_CHARS, lines.getFirst().length()))).toList();
    }

    private Counts count() throws IOException {
        URLConnection scrape = machine.metrics().toURL().openConnection();
        scrape.setReadTimeout((int) RivalCluster.SETUP_TIMEOUT_MILLIS);
        Map<String, Double> counters = new TreeMap<>();
        try (InputStream text = scrape.getInputStream()) {
            new String(text.readAllBytes(), UTF_8).lines().filter(COUNTER.asPredicate())
                    .forEach(line -> counters.put(line.substring(0, line.lastIndexOf(' ')), Double.valueOf(line.substring(line.lastIndexOf(' ') + 1))));
        }
        long pid = machine.member().pid();
        return new Counts(pid, new ProcessUsage(pid).cpuSeconds(), compilerSeconds(pid), counters);
    }

    /** The time of the JVM's compiler threads that still run. */
    private static double compilerSeconds(long pid) throws IOException {
        long ticks = 0;
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            for (Path thread : threads.toList()) {
                try {
                    String stat = Files.readString(thread.resolve("stat"));
                    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
                    ticks += stat.contains("Compiler") ? Long.parseLong(fields[11]) + Long.parseLong(fields[12]) : 0;
                } catch (IOException unreadable) {
                    if (Files.exists(thread)) {
                        throw unreadable;
                    }
                }
            }
        }
        return ticks / TICKS_PER_SECOND;
    }

    /** The user and system time of all processes of this machine since its start. */
    static double machineSeconds() throws IOException {
        String[] fields = Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +");
        return Arrays.stream(fields, 1, 4).mapToLong(Long::parseLong).sum() / TICKS_PER_SECOND;
    }
}
