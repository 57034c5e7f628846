package io.tenon.chaos.soak;

import com.google.common.collect.Range;
import io.tenon.api.text.Durations;
import io.tenon.chaos.machine.DiskThrottle;
import io.tenon.chaos.machine.Disks;
import io.tenon.chaos.machine.LoopDisks;
import io.tenon.chaos.machine.PlainDisks;
import io.tenon.chaos.machine.Sandbox;
import io.tenon.chaos.machine.TestEnvironment;
import io.tenon.harness.ServerKind;
import io.tenon.servers.FileTree;
import io.tenon.testkit.process.TestPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code chaos soak}. */
@Command(name = "soak", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Runs three managed members with TLS, authentication, a backup to S3, the recycle bin, fairness and the audit log, under Kubernetes and checking "
            + "clients. Each round has one fault or operation, and ends with checks of the answers, the watches, the members' keys and choices, and a "
            + "recovery. During maintenance, every request has to succeed. In the end all members are lost, and the cluster is recovered with its choices.",
    "",
    "A run of an hour or more also fails if memory, threads, descriptors or disk use keep growing. It needs root, 6 GiB of memory and 5 GiB of disk.",
    ""}, exitCodeListHeading = "%nExit codes:%n", exitCodeList = {"0:no error was found", "1:an error was found", "2:bad arguments, or an unfit machine"})
public final class SoakCommand implements Callable<Integer> {
    /** The authority of a run lasts 30 days. */
    private static final String MAX_DURATION = "28d";

    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "2h",
            description = "such as 30m or 7d; the run goes on until each event has occurred (default: ${DEFAULT-VALUE})")
    private String duration;

    @Option(names = "--page", paramLabel = "FILE", defaultValue = "soak.html",
            description = "page of charts, written after each round (default: ${DEFAULT-VALUE})")
    private Path page;

    @Option(names = "--upgrade-from", paramLabel = "FOLDER", description = "begin with this installation of an earlier Tenon, and upgrade it under the load")
    private Optional<Path> upgradeFrom = Optional.empty();

    @Option(names = "--events", split = ",", paramLabel = "EVENT", description = "use only these: ${COMPLETION-CANDIDATES}")
    private List<SoakEvent> events = List.of(SoakEvent.values());

    @Option(names = "--round", paramLabel = "TIME", defaultValue = "50s", description = "minimum time of load in a round (default: ${DEFAULT-VALUE})")
    private String round;

    @Option(names = "--per-round", paramLabel = "N", description = "most events in a round, either faults or maintenance (default: ${DEFAULT-VALUE})")
    private int perRound = 1;

    @Option(names = "--delay", paramLabel = "TIME", defaultValue = "2ms", description = "of each packet between members (default: ${DEFAULT-VALUE})")
    private String delay;

    @Option(names = "--seed", paramLabel = "N", description = "seed of the events and of the clients' choices (default: random, printed)")
    private long seed = ThreadLocalRandom.current().nextLong(1L << 40);

    @Option(names = "--keep", description = "keep data and logs even without an error")
    private boolean keep;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (perRound < 1 || perRound > events.size()) {
            throw new IllegalArgumentException("--per-round must be from 1 to " + events.size() + ", the number of events (set to " + perRound + ")");
        }
        SoakPlan plan = new SoakPlan(time("--duration", duration, "1s", MAX_DURATION), time("--round", round, "1s", "2m"), events, perRound, seed,
                time("--delay", delay, "0s", "100ms"), upgradeFrom);
        Optional<Sandbox.Setup> inside = Sandbox.inside();
        if (inside.isPresent()) {
            return runHere(plan, inside.get());
        }
        requireFiles();
        TestEnvironment.Disks disks = events.contains(SoakEvent.SLOW_DISK) ? TestEnvironment.Disks.LOOP : TestEnvironment.Disks.PLAIN;
        Sandbox.Setup setup = new Sandbox.Setup(Sandbox.choose(Optional.of(disks), Optional.of(TestEnvironment.Network.NAMESPACES)),
                Files.createTempDirectory("tenon-soak"));
        int code = Sandbox.enter(setup, spec.root().userObject().getClass(), spec.root().commandLine().getParseResult().originalArgs());
        if (code == 0 && !keep) {
            FileTree.remove(setup.folder());
        }
        return code;
    }

    private static Duration time(String option, String text, String min, String max) {
        return Durations.parse(text).filter(Range.closed(Durations.parse(min).orElseThrow(), Durations.parse(max).orElseThrow()))
                .orElseThrow(() -> new IllegalArgumentException(option + " must be a time with a unit, from " + min + " to " + max + " (set to " + text + ")"));
    }

    private void requireFiles() {
        ServerKind.TENON.requireProgram();
        Stream.of("minio", "kube-apiserver", "kube-controller-manager", "kubectl").forEach(SoakCommand::program);
        if (upgradeFrom.filter(old -> !Files.isExecutable(old.resolve("bin/tenon"))).isPresent()) {
            throw new IllegalArgumentException("--upgrade-from must be a folder with bin/tenon (set to " + upgradeFrom.get() + ")");
        }
        if (Files.isDirectory(page) || !Files.isWritable(page.toAbsolutePath().getParent())) {
            throw new IllegalArgumentException("--page must be a file in a writable folder (set to " + page + ")");
        }
    }

    /** @throws IllegalArgumentException the program has not been fetched */
    static String program(String name) {
        return TestPrograms.find(name).orElseThrow(() -> new IllegalArgumentException(
                name + " is missing: run fetch-kubernetes and fetch-s3 in distribution/tests/programs")).toString();
    }

    private int runHere(SoakPlan plan, Sandbox.Setup setup) throws IOException, InterruptedException {
        // The manual promises an answer within the members' request timeout of 7 s, so the clients must not give up earlier.
        System.setProperty("chaos.call.millis", Long.toString(SoakMembers.CALL_TIMEOUT_MILLIS));
        System.out.println("seed " + seed + "; data and logs in " + setup.folder());
        Disks disks = switch (setup.testEnvironment().disks()) {
            case LOOP -> {
                DiskThrottle throttle = DiskThrottle.here().orElseThrow();
                throttle.enter();
                yield new LoopDisks(throttle);
            }
            case PLAIN -> new PlainDisks(PlainDisks.FirstDisk.LIKE_OTHERS);
        };
        try (SoakRun run = new SoakRun(plan, disks, setup.folder(), page.toAbsolutePath())) {
            return run.run().isEmpty() ? 0 : 1;
        }
    }
}
