package io.tenon.bench;

import io.tenon.bench.ClusterUnderTest.NamedCommand;
import io.tenon.servers.ChildProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench report}: runs the usual comparisons one after the other and writes their tables to one page. */
@Command(name = "report", mixinStandardHelpOptions = true, sortOptions = false,
        description = "Runs the comparisons that the manual publishes, one after the other, and writes their tables, with machine and "
                + "date, as one page in Markdown. Run nothing else on the machine meanwhile, and give this generator memory: TENON_BENCH_HEAP=4g.")
final class ReportCommand implements Callable<Integer> {
    private static final List<Section> SECTIONS = List.of(
            new Section("Other interfaces", "One warm member without TLS gets one request at a time. The programs are `tenon util` and `etcdutl`.",
                    "interfaces --rounds %1$d"),
            new Section("An idle member", "A new member with TLS, 30 s after its start. Private memory is the resident memory that no file backs.",
                    "start --tls --members 1 --idle 30 --rounds %1$d"),
            new Section("A restart on a core of its own", """
                    225 requests of a control plane each second, with TLS. CPU is that of the restarted member.
                    Tenon has to follow the version of the baseline from its first start, by `--tenon-compat`.""",
                    "restart --pods 1000 --nodes 500 --load 0.15 --compact-every 30 --windows 1 --warmup-requests 30000 --rounds %1$d"),
            new Section("Control plane, three members", "New clusters with 0.3 GB of pods and a fifth of the requests of 5,000 nodes. Lower is better.",
                    "control-plane --pods 30000 --load 0.2 --seconds 15 --compact-every 5 --rounds %1$d"),
            new Section("A heavy client, three members", "The latencies of a quiet user, who calls a follower. The heavy client calls the leader.",
                    "noisy --tls --members 3 --follower --priority normal --seconds 8 --warmup 30 --loads small-puts,large-puts,none,lists --rounds %1$d"),
            new Section("Starts", "From the start of the processes of a new cluster until every member has answered a linearizable read.",
                    "start --tls --rounds %1$d"),
            new Section("Memory and restart", "A million keys are put, listed with one request, and the server is started again.", "footprint"));
    /**
     * These need a special command of the server, or up to half an hour for each round and much disk space. Each runs only if {@code --only} has its whole
     * title.
     */
    private static final List<Section> LARGE_SECTIONS = List.of(
            new Section("Control plane, 10 GB", "One member with a million pods, and half of the requests of 5,000 nodes.",
                    "control-plane --members 1 --pods 1000000 --load 0.5 --seconds 30 --compact-every 10 --rounds %1$d"),
            new Section("Control plane, 10 GB in 2 GiB", "All requests of 5,000 nodes. The command of the server sets a memory limit of 2 GiB.",
                    "control-plane --members 1 --pods 1000000 --seconds 50 --compact-every 20 --rounds %1$d"),
            new Section("A warm member with TENON_TUNING=small", "The command of the server sets `TENON_TUNING=small`. The member has a core of its own, and TLS.",
                    "restart --parts warm --pods 1000 --nodes 500 --load 0.15 --compact-every 30 --warmup-requests 5000 --rounds %1$d"),
            new Section("Control plane, 30 GB", "One member with three million pods, under load, and the operations that read the whole store.",
                    "control-plane --members 1 --pods 3000000 --load 0.5 --seconds 30 --compact-every 10 --maintenance --rounds %1$d"));
    private static final Section API_SERVER = new Section("kube-apiserver",
            "Clusters of three that have just started, with TLS. CPU is that of all members.", "kubernetes --seconds 20 --rounds %1$d");
    private static final Section LINKS = new Section("Links between members", """
            Three members with TLS get what kube-apiserver has written for 50 different workloads. Relays between the members
            count the bytes, and limit each link in each direction.""", "kubernetes --workloads 50 --rounds %1$d");
    private static final List<Section> BY_ETCD = List.of(
            new Section("Three warm members", """
                    The members use TLS, and share the machine with etcd's `benchmark`. CPU is that of all members, for each request or
                    watcher.""", "benchmark --rounds %1$d"),
            new Section("The first 80,000 puts", "The same client calls a new cluster.", "benchmark --cold --rounds %1$d"));

    @Option(names = "--server", required = true, paramLabel = "NAME=COMMAND",
            description = "first the server to measure, then the baselines. The last one should be etcd")
    private List<String> servers;

    @Option(names = "--output", required = true, paramLabel = "PAGE", description = "the page to write, such as docs/reference/performance-figures.md")
    private Path output;

    @Option(names = "--rounds", defaultValue = "3", description = "times each load is run on each server (default: ${DEFAULT-VALUE})")
    private int rounds;

    @Option(names = "--only", defaultValue = "", description = "measure only the sections whose title contains this text, and keep the page's others. "
            + "The sections with 10 GB, 30 GB and TENON_TUNING are measured only if their whole title is given here")
    private String only;

    @Option(names = "--kube-apiserver", paramLabel = "PROGRAM", description = "adds a section with this kube-apiserver as the client")
    private Optional<Path> apiServer = Optional.empty();

    @Option(names = "--kubernetes", paramLabel = "DIR", description = "adds that section, and one about the links between members. The folder, or its folder "
            + "bin, has kube-apiserver, kube-controller-manager and kube-scheduler")
    private Optional<Path> kubernetes = Optional.empty();

    @Option(names = "--etcd-benchmark", paramLabel = "PROGRAM", description = "adds the sections with etcd's tools/benchmark as the client")
    private Optional<Path> etcdBenchmark = Optional.empty();

    /** @param command a format string for the number of rounds; the servers are added to it */
    private record Section(String title, String note, String command) {

        String line(int rounds) {
            return String.format(Locale.ROOT, command, rounds);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        FiguresPage page = only.isEmpty() || Files.notExists(output) ? new FiguresPage(head()) : FiguresPage.parse(Files.readString(output));
        List<Section> usual = Stream.of(etcdBenchmark.stream().flatMap(_ -> BY_ETCD.stream()), SECTIONS.stream(), apiServer().stream().map(_ -> API_SERVER),
                kubernetes.stream().map(_ -> LINKS)).flatMap(sections -> sections).toList();
        List<Section> chosen = only.isEmpty() ? usual : named(usual);
        // The head of a page that is kept may name another day, machine or baseline.
        String measured = only.isEmpty() ? "" : "\n\nMeasured on " + LocalDate.now(ZoneOffset.UTC) + ": " + machine() + "." + baselines();
        for (int at = 0; at < chosen.size(); at++) {
            Section section = chosen.get(at);
            System.err.printf("%n%s (%d of %d)%n", section.title, at + 1, chosen.size());
            page.put(section.title, "`tenon-bench " + section.line(rounds) + "`" + measured + "\n\n" + section.note + "\n\n" + table(section));
            // A later section that fails does not cost the earlier ones.
            Files.writeString(output, page.text());
        }
        System.err.println("written to " + output);
        return 0;
    }

    /** The section with the title of {@code --only}, or else all whose title contains it. */
    private List<Section> named(List<Section> usual) {
        List<Section> all = Stream.concat(usual.stream(), LARGE_SECTIONS.stream()).toList();
        List<Section> named = all.stream().filter(section -> section.title.equals(only)).findFirst().map(List::of)
                .orElseGet(() -> usual.stream().filter(section -> section.title.contains(only)).toList());
        if (named.isEmpty()) {
            throw new IllegalArgumentException("--only matches none of the sections: " + String.join("; ", all.stream().map(Section::title).toList()));
        }
        return named;
    }

    /** The command lines of all sections, without the servers. */
    static List<String> lines(int rounds) {
        return Stream.of(BY_ETCD, SECTIONS, LARGE_SECTIONS, List.of(API_SERVER, LINKS)).flatMap(List::stream).map(one -> one.line(rounds)).toList();
    }

    private Optional<Path> apiServer() {
        return apiServer.or(() -> kubernetes.map(KubernetesCommand::apiServerIn));
    }

    /** A line for each baseline. With several of them, the first server's flags may be what is compared, so it gets a line too. */
    private String baselines() throws IOException, InterruptedException {
        StringBuilder lines = new StringBuilder();
        for (String text : servers.subList(servers.size() > 2 ? 0 : 1, servers.size())) {
            NamedCommand server = NamedCommand.parse(text);
            List<String> flags = server.command().subList(1, server.command().size());
            lines.append(servers.size() > 2 ? "\n`" + server.name() + "` is " : "\nThe baseline is ").append(version(text).replace(" Version:", ""))
                    .append(flags.isEmpty() ? "." : " with `" + String.join(" ", flags) + "`.");
        }
        return lines.toString();
    }

    private String head() throws IOException, InterruptedException {
        StringBuilder head = new StringBuilder("""
                # Performance figures

                Written by `tenon-bench report`; [Measuring](measuring.md) has the methods. With several rounds, the order of the
                servers alternates, and a figure is the median, with the lowest and the highest round in brackets.

                """);
        head.append("* ").append(LocalDate.now(ZoneOffset.UTC)).append(", ").append(machine()).append(", clients and servers together on loopback.\n");
        for (String server : servers) {
            head.append("* ").append(server, 0, server.indexOf('=')).append(": ").append(version(server)).append('\n');
        }
        if (apiServer().isPresent()) {
            head.append("* ").append(version("=" + apiServer().get())).append('\n');
        }
        return head.toString();
    }

    /** What a command prints: its table. Progress goes to standard error. */
    private String table(Section section) throws IOException {
        List<String> words = new ArrayList<>(List.of(section.line(rounds).split(" ")));
        servers.forEach(server -> words.addAll(List.of("--server", server)));
        if (words.getFirst().equals("kubernetes")) {
            words.add("--kube-apiserver=" + apiServer().orElseThrow());
        } else if (BY_ETCD.contains(section)) {
            words.add("--program=" + etcdBenchmark.orElseThrow());
        }
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream before = System.out;
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        int code;
        try {
            code = new CommandLine(new Bench()).setCaseInsensitiveEnumValuesAllowed(true).execute(words.toArray(String[]::new));
        } finally {
            System.setOut(before);
        }
        if (code != 0) {
            throw new IOException("tenon-bench " + section.line(rounds) + " failed with exit code " + code);
        }
        return printed.toString(StandardCharsets.UTF_8);
    }

    /** The value of the first line with this name in a file of {@code /proc}. */
    private static Optional<String> systemFact(String file, String name) throws IOException {
        Path path = Path.of("/proc", file);
        return Files.exists(path) ? Files.readAllLines(path).stream().filter(line -> line.startsWith(name)).findFirst()
                .map(line -> line.substring(line.indexOf(':') + 1).strip()) : Optional.empty();
    }

    private static String machine() throws IOException {
        long memoryKib = systemFact("meminfo", "MemTotal").map(text -> Long.parseLong(text.replaceAll("\\D", ""))).orElse(0L);
        return String.format(Locale.ROOT, "%d cores (%s), %.0f GiB, %s", Runtime.getRuntime().availableProcessors(),
                systemFact("cpuinfo", "model name").orElse(System.getProperty("os.arch")), memoryKib / 1048576.0, System.getProperty("os.name"));
    }

    private static String version(String server) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(server.substring(server.indexOf('=') + 1).strip().split("\\s+")));
        words.add("--version");
        Process process = ChildProcess.builder(words).redirectErrorStream(true).start();
        List<String> printed = process.inputReader().readAllLines();
        process.waitFor();
        return versionIn(printed);
    }

    /** The first line of {@code --version}, or Tenon's own version and commit: its first line names the version of etcd that it imitates. */
    static String versionIn(List<String> printed) {
        List<String> ofTenon = printed.stream().dropWhile(line -> !line.startsWith("Tenon Version:")).limit(2).toList();
        return ofTenon.isEmpty() ? printed.stream().filter(line -> !line.isBlank()).findFirst().orElse("unknown version") : String.join(", ", ofTenon);
    }
}
