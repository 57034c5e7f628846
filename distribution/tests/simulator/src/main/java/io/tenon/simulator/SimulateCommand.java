package io.tenon.simulator;

import io.tenon.simulator.disk.EngineKind;
import io.tenon.testkit.RunTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Runs many seeds, or one of them to examine. */
@Command(name = "simulate", mixinStandardHelpOptions = true, sortOptions = false,
        resourceBundle = "tenon-version", version = "tenon simulator ${bundle:tenon.version}",
        description = "Runs whole clusters on one thread, in virtual time. A seed decides cluster, load and faults; every violation of an invariant is "
                + "reported with the command that runs it again.",
        exitCodeListHeading = "%nExit codes:%n", exitCodeList = {"0:nothing was violated", "1:a violation was found", "2:bad arguments"})
final class SimulateCommand implements Callable<Integer> {

    @Option(names = "--seed", paramLabel = "N", description = "run this one seed and print its outcome")
    private Optional<Long> seed = Optional.empty();

    @Option(names = "--trace", description = "with --seed: print everything that happens")
    private boolean trace;

    @Option(names = "--from", paramLabel = "N", description = "first seed of a campaign (default: random, printed)")
    private Optional<Long> from = Optional.empty();

    @Option(names = "--count", paramLabel = "N", description = "how many seeds (default: ${DEFAULT-VALUE})")
    private long count = 1_000;

    @Option(names = "--minutes", paramLabel = "M", description = "stop after this time instead of a number of seeds; fractions allowed")
    private Optional<Double> minutes = Optional.empty();

    @Option(names = "--threads", paramLabel = "N", description = "simulations at once (default: ${DEFAULT-VALUE})")
    private int threads = 1;

    @Option(names = "--engine", paramLabel = "KIND", description = "storage engine: strict keeps exactly the promises of the contract, mvstore "
            + "is the real one on disks whose power fails, encrypted is strict with changing keys (default: strict)")
    private EngineKind engine = EngineKind.STRICT;

    @Option(names = "--managed", description = "members with --tenon-peers found and change the cluster, while disks, addresses and its size change")
    private boolean managed;

    @Option(names = "--versions", description = "members of Tenon, and members that stand for etcd 3.4 to 3.8, are upgraded and downgraded in random orders")
    private boolean versions;

    @Option(names = "--backup", description = "members upload a continuous backup to a target with faults, and the checks recover from it")
    private boolean backup;

    @Option(names = "--keep-going", description = "do not stop at the first violation")
    private boolean keepGoing;

    @Option(names = "--record", paramLabel = "PAGE", description = "write the run into the table of this Markdown page, which is created if necessary")
    private Optional<Path> record = Optional.empty();

    /** @param arguments as on the command line */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new SimulateCommand()).setCaseInsensitiveEnumValuesAllowed(true).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        // An idle carrier would be woken at each change between two virtual threads of a simulation.
        System.setProperty("jdk.virtualThreadScheduler.parallelism", Integer.toString(threads));
        if (seed.isPresent()) {
            return runOne(seed.get());
        }
        long first = from.orElseGet(() -> ThreadLocalRandom.current().nextLong(1L << 40));
        SeedRunner.Extent extent = minutes.isPresent() ? SeedRunner.Extent.lasting(first, variant(), Duration.ofMillis((long) (minutes.get() * 60_000)))
                : SeedRunner.Extent.of(first, variant(), count);
        SeedRunner runner = new SeedRunner(extent, threads, keepGoing ? SeedRunner.OnViolation.GO_ON : SeedRunner.OnViolation.STOP, System.out);
        boolean isClean = runner.run();
        if (record.isPresent()) {
            RunTable.record(record.get(), "simulate --from " + first + " --count " + runner.seeds() + variant().options(),
                    String.format(Locale.ROOT, "%,d seeds, %,d events", runner.seeds(), runner.events()), runner.violations());
        }
        return isClean ? 0 : 1;
    }

    private SeedRunner.Variant variant() {
        if (managed && versions || backup && (managed || versions)) {
            throw new ParameterException(new CommandLine(this), "--managed, --versions and --backup are different simulations: choose one");
        }
        if (backup) {
            if (engine != EngineKind.STRICT) {
                throw new ParameterException(new CommandLine(this), "--backup runs only with the engine strict");
            }
            return new SeedRunner.Variant(SeedRunner.Membership.BACKUP, engine);
        }
        return new SeedRunner.Variant(managed ? SeedRunner.Membership.MANAGED : versions ? SeedRunner.Membership.VERSIONS : SeedRunner.Membership.STATIC,
                engine);
    }

    private int runOne(long number) {
        SimulationResult simulationResult = variant().run(number, trace ? Optional.of(System.out::println) : Optional.empty());
        System.out.println(simulationResult.text());
        simulationResult.work().counts().forEach((what, times) -> System.out.printf("  %,9d  %s%n", times, what));
        simulationResult.violation().ifPresent(violation -> violation.printStackTrace(System.out));
        return simulationResult.violation().isPresent() ? 1 : 0;
    }
}
