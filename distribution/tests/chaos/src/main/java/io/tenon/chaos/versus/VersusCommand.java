package io.tenon.chaos.versus;

import io.tenon.chaos.machine.ResourceLimits;
import io.tenon.chaos.versus.PlaySeries.Verdict;
import io.tenon.chaos.versus.TroubleSchedule.Demand;
import io.tenon.chaos.versus.TroubleSchedule.Members;
import io.tenon.chaos.versus.TroubleSchedule.Surge;
import io.tenon.harness.EtcdVersion;
import io.tenon.harness.ServerKind;
import io.tenon.servers.FileTree;
import io.tenon.servers.LocalAuthority;
import io.tenon.tls.NativeCrypto;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code chaos versus}. */
@Command(name = "versus", mixinStandardHelpOptions = true, sortOptions = false,
        description = "Plays seeded schedules of slow disks, slow links, processor limits, restarts, and heavy or suspended clients against a cluster of etcd "
                + "and one of Tenon. Fails if Tenon is clearly worse in failed requests, throughput, time without service, elections, or lost leases, "
                + "watches or processes. Each schedule ends with a line that begins with \"seed\"; to resume a run, give the next seed.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:Tenon is not worse", "1:Tenon is worse in a schedule, or etcd got stuck in one", "2:bad arguments"})
public final class VersusCommand implements Callable<Integer> {
    /** Makes the JVMs of the members and of the clients compile the paths of requests. */
    private static final TroubleSchedule WARM_UP = new TroubleSchedule(0, List.of(), List.of(new Surge(Demand.STEADY_PUTS, Members.LEADER, 0, 256),
            new Surge(Demand.STEADY_GETS, Members.FOLLOWER, 0, 0)), Optional.empty());
    private static final Duration WARM_UP_LENGTH = Duration.ofSeconds(10);

    @Option(names = "--schedules", paramLabel = "N", description = "number of schedules (default: ${DEFAULT-VALUE})")
    private int schedules = 20;

    @Option(names = "--seed", paramLabel = "N", description = "seed of the first schedule; the others count up (default: random, printed)")
    private long seed = ThreadLocalRandom.current().nextLong(1L << 40);

    @Option(names = "--seconds", paramLabel = "S", description = "length of a play of a schedule (default: ${DEFAULT-VALUE})")
    private int seconds = 4;

    @Option(names = "--plays", paramLabel = "N", description = "plays of a schedule that shows no difference (default: ${DEFAULT-VALUE})")
    private int plays = 3;

    @Option(names = "--ignore", split = ",", paramLabel = "MEASURE", description = "measures that are printed but not judged: ${COMPLETION-CANDIDATES}")
    private Set<Harm.Measure> ignored = Set.of();

    @Option(names = "--memory-mib", paramLabel = "N", description = "memory limit of each member of Tenon, which sizes its heap (default: ${DEFAULT-VALUE})")
    private int memoryMebibytes = 1_024;

    @Option(names = "--verbose", description = "print errors, processor times and warnings also for plays without a difference")
    private boolean verbose;

    @Override
    public Integer call() throws IOException, InterruptedException, RivalPair.StuckRivalException {
        checkArguments();
        // With the JDK's ciphers, the clients would be slower than the servers (ADR 49).
        NativeCrypto.install();
        Path folder = Files.createTempDirectory("tenon-versus");
        System.out.printf("version %s; data and logs in %s%n", EtcdVersion.tested(), folder);
        List<TroubleSchedule> all = LongStream.range(0, schedules).mapToObj(done -> TroubleSchedule.of(seed + done)).toList();
        Map<Verdict, List<Long>> seeds = new EnumMap<>(Verdict.class);
        try (RivalPair rivals = new RivalPair(site(folder), folder)) {
            if (!ignored.contains(Harm.Measure.THROUGHPUT) && all.stream().flatMap(one -> one.surges().stream()).anyMatch(one -> one.kind().isSteady())) {
                System.out.println("warming up");
                rivals.play(WARM_UP, WARM_UP_LENGTH);
            }
            for (TroubleSchedule schedule : all) {
                System.out.printf("%d of %d: %s%n", schedule.seed() - seed + 1, schedules, schedule.text());
                seeds.computeIfAbsent(judge(schedule, rivals), _ -> new ArrayList<>()).add(schedule.seed());
            }
        }
        List<Long> worse = seeds.getOrDefault(Verdict.WORSE, List.of());
        System.out.printf("Tenon is worse in %d of %d schedules: %s. Unconfirmed: %s. Not judged: %s%n", worse.size(), schedules, worse,
                seeds.getOrDefault(Verdict.UNCONFIRMED, List.of()), seeds.getOrDefault(Verdict.NOT_JUDGED, List.of()));
        worse.forEach(one -> System.out.printf("again: %sdistribution/tests/chaos/chaos versus --schedules 1 --seed %d --seconds %d --memory-mib %d%n",
                EtcdVersion.tested().commandPrefix(), one, seconds, memoryMebibytes));
        if (seeds.keySet().equals(Set.of(Verdict.NOT_WORSE))) {
            FileTree.remove(folder);
        }
        return worse.isEmpty() && !seeds.containsKey(Verdict.NOT_JUDGED) ? 0 : 1;
    }

    private void checkArguments() throws IOException, InterruptedException {
        if (schedules < 1 || seconds < 1 || plays < 1 || memoryMebibytes < 1) {
            throw new IllegalArgumentException("--schedules, --seconds, --plays and --memory-mib have to be positive");
        }
        Stream.of(ServerKind.values()).forEach(ServerKind::requireProgram);
        if (!ClientPrograms.hasPython()) {
            throw new IllegalArgumentException(ClientPrograms.PYTHON + " needs the module grpc: apt-get install python3-grpcio");
        }
    }

    private RivalCluster.Site site(Path folder) throws IOException {
        boolean hasLimits = ResourceLimits.areAvailable();
        if (!hasLimits) {
            System.out.println("Memory and processor time are not limited, because that needs root and cgroup v1.");
        }
        LocalAuthority authority = LocalAuthority.in(folder);
        // The proxy needs a certificate too, and refuses one with a common name.
        return new RivalCluster.Site(authority.certificate(), authority.issueTo("O=versus", "ip:127.0.0.1"), memoryMebibytes, hasLimits);
    }

    private Verdict judge(TroubleSchedule schedule, RivalPair rivals) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        PlaySeries series = new PlaySeries(plays);
        Verdict verdict;
        String stuckText = "";
        try {
            while (!series.isDecided()) {
                series.add(compare(rivals.play(schedule, Duration.ofSeconds(seconds))));
            }
            verdict = series.verdict();
        } catch (RivalPair.StuckRivalException stuck) {
            verdict = stuck.kind() == ServerKind.TENON ? Verdict.WORSE : Verdict.NOT_JUDGED;
            stuckText = " | " + stuck.getMessage();
        }
        System.out.printf("seed %d %s in %d s | %s%s%s%n", schedule.seed(), verdict, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos),
                schedule.text(), series.text(), stuckText);
        return verdict;
    }

    /** Prints one play, and returns the differences that count. */
    private List<Harm.Difference> compare(Map<ServerKind, ScheduleRun.Outcome> outcomes) {
        List<Harm.Difference> differences = outcomes.get(ServerKind.TENON).harm().beyond(outcomes.get(ServerKind.ETCD).harm());
        outcomes.forEach((kind, outcome) -> {
            System.out.printf("  %-6s %s%n", TroubleSchedule.words(kind), outcome.harm().text());
            if (verbose || !differences.isEmpty()) {
                Stream.concat(outcome.harm().errors(), outcome.evidence().stream()).forEach(line -> System.out.println("           " + line));
            }
        });
        differences.forEach(one -> System.out.printf("  %s: %s%n", ignored.contains(one.measure()) ? "ignored" : "difference", one.text()));
        return differences.stream().filter(one -> !ignored.contains(one.measure())).toList();
    }
}
