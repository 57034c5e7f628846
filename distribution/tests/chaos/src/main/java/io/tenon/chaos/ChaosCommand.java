package io.tenon.chaos;

import io.tenon.chaos.comparison.CompareCommand;
import io.tenon.chaos.load.LoadSettings;
import io.tenon.chaos.machine.Sandbox;
import io.tenon.chaos.machine.TestEnvironment;
import io.tenon.chaos.odd.OddCommand;
import io.tenon.chaos.shape.ShapesCommand;
import io.tenon.chaos.soak.SoakCommand;
import io.tenon.chaos.soak.UpdatesCommand;
import io.tenon.chaos.swap.SwapCommand;
import io.tenon.chaos.versus.VersusCommand;
import io.tenon.harness.EtcdVersion;
import io.tenon.harness.ServerKind;
import io.tenon.servers.FileTree;
import io.tenon.testkit.RunTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code chaos}. */
@Command(name = "chaos", subcommands = {SwapCommand.class, CompareCommand.class, OddCommand.class, SoakCommand.class, UpdatesCommand.class,
    VersusCommand.class, ShapesCommand.class},
        mixinStandardHelpOptions = true, sortOptions = false, resourceBundle = "tenon-version", version = "tenon chaos ${bundle:tenon.version}",
        description = "Starts a cluster, puts it under load and faults, and checks everything that its clients saw.",
        exitCodeListHeading = "%nExit codes:%n", exitCodeList = {"0:no error was found", "1:an error was found", "2:bad arguments"})
final class ChaosCommand implements Callable<Integer> {
    @Option(names = "--members", split = ",", paramLabel = "KIND", description = "kinds of the members: etcd or tenon (default: three of tenon)")
    private List<String> members = List.of("tenon", "tenon", "tenon");

    @Option(names = "--minutes", paramLabel = "M", description = "duration; fractions allowed (default: ${DEFAULT-VALUE})")
    private double minutes = 5;

    @Option(names = "--seed", paramLabel = "N", description = "seed of the faults and of the clients' choices (default: random, printed)")
    private Optional<Long> seed = Optional.empty();

    @Option(names = "--round-seconds", paramLabel = "S", description = "length of a round, after which all results are checked (default: ${DEFAULT-VALUE})")
    private int roundSeconds = 60;

    @Option(names = "--maintenance", description = "only update bundles, swap engines, move leadership, restart members and slow syncs down, and require "
            + "that every read and write of keys succeeds exactly once. Beside members of etcd, their own clients' requests may fail, and so may writes "
            + "while one of them loses leadership")
    private boolean maintenance;

    @Option(names = "--kills", description = "with --maintenance: also kill members; only requests to the killed member may fail")
    private boolean kills;

    @Option(names = "--transports", description = "also swap the transport between transport-http and transport-zstd")
    private boolean transports;

    @Option(names = "--faults", split = ",", paramLabel = "KIND", description = "use only these faults: ${COMPLETION-CANDIDATES} (default: all up to CHURN, "
            + "or those of --maintenance)")
    private List<FaultKind> faults = List.of();

    @Option(names = "--no-fault", split = ",", paramLabel = "KIND", description = "not these")
    private List<FaultKind> without = List.of();

    @Option(names = "--clients", paramLabel = "N", description = "default: ${DEFAULT-VALUE}")
    private int clients = 20;

    @Option(names = "--rate", paramLabel = "N", description = "most operations per second (default: ${DEFAULT-VALUE})")
    private int perSecond = 400;

    @Option(names = "--keys", paramLabel = "N", description = "keys that clients compete for (default: ${DEFAULT-VALUE})")
    private int keys = 8;

    @Option(names = "--disks", paramLabel = "KIND", description = "disks of members: loop (one for each, which can be slow or full) or plain "
            + "(folders); default: loop where it is allowed")
    private Optional<TestEnvironment.Disks> disks = Optional.empty();

    @Option(names = "--network", paramLabel = "KIND", description = "network of members: namespaces (packets are lost) or proxy (connections wait); "
            + "default: namespaces where they are allowed")
    private Optional<TestEnvironment.Network> network = Optional.empty();

    @Option(names = "--flag", paramLabel = "FLAG", description = "flag of etcd for all members, such as --flag=--snapshot-count=100; may be repeated")
    private List<String> flags = List.of();

    @Option(names = "--keep", description = "keep data and logs even without an error")
    private boolean keep;

    @Option(names = "--record", paramLabel = "PAGE", description = "write the run into the table of this Markdown page, which is created if necessary")
    private Optional<Path> record = Optional.empty();

    @Spec
    private CommandSpec spec;

    /** @param arguments as on the command line */
    public static void main(String[] arguments) {
        CommandLine line = new CommandLine(new ChaosCommand()).setCaseInsensitiveEnumValuesAllowed(true);
        line.setExecutionExceptionHandler((failure, command, parsed) -> {
            if (failure instanceof IllegalArgumentException) {
                command.getErr().println("chaos: " + failure.getMessage());
                return 2;
            }
            throw failure;
        });
        System.exit(line.execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        validateFaults();
        Optional<Sandbox.Setup> inside = Sandbox.inside();
        if (inside.isPresent()) {
            return runHere(inside.get());
        }
        TestEnvironment testEnvironment = Sandbox.choose(disks, network);
        Sandbox.Setup setup = new Sandbox.Setup(testEnvironment, Files.createTempDirectory("tenon-chaos"));
        int code = testEnvironment.needsSandbox()
                ? Sandbox.enter(setup, ChaosCommand.class, spec.commandLine().getParseResult().originalArgs()) : runHere(setup);
        if (code == 0 && !keep) {
            FileTree.remove(setup.folder());
        }
        return code;
    }

    /** The faults that the mode allows, which are also its default. */
    private List<FaultKind> faultsOfMode() {
        List<FaultKind> kinds = new ArrayList<>(maintenance ? FaultKind.MAINTENANCE : FaultKind.FAULTS);
        if (kills) {
            kinds.addAll(FaultKind.KILLS);
        }
        if (transports) {
            kinds.add(FaultKind.SWAP_TRANSPORT);
        }
        return kinds;
    }

    private void validateFaults() {
        if (kills && !maintenance) {
            throw new IllegalArgumentException("--kills needs --maintenance");
        }
        if (!faultsOfMode().containsAll(faults)) {
            throw new IllegalArgumentException("--faults accepts only " + faultsOfMode() + " here; see --maintenance, --kills and --transports for the others");
        }
        if (maintenance && members.size() < 3) {
            throw new IllegalArgumentException("--maintenance needs three or more members: the others must serve while one is down");
        }
    }

    private String modeOptions() {
        return (maintenance ? " --maintenance" : "") + (kills ? " --kills" : "") + (transports ? " --transports" : "");
    }

    private int runHere(Sandbox.Setup setup) throws IOException, InterruptedException {
        long number = seed.orElseGet(() -> ThreadLocalRandom.current().nextLong(1L << 40));
        ChaosRun.Report report = new ChaosRun(plan(number, setup.testEnvironment()), setup.folder(), System.out).run();
        report.print(System.out);
        if (!report.isClean()) {
            System.out.println("again: " + EtcdVersion.tested().commandPrefix() + "distribution/tests/chaos/chaos " + again(number, setup.testEnvironment()));
        }
        if (record.isPresent()) {
            String extent = String.format(Locale.ROOT, "%,d operations, %,d faults", report.operations(),
                    report.faults().values().stream().mapToLong(Integer::longValue).sum());
            RunTable.record(record.get(), String.format(Locale.ROOT, "chaos --minutes %s --seed %d --members %s", minutes, number, String.join(",", members))
                    + modeOptions(), extent, report.anomalies().size());
        }
        return report.isClean() ? 0 : 1;
    }

    private ChaosRun.Plan plan(long number, TestEnvironment testEnvironment) {
        List<ServerKind> kinds = members.stream().map(ServerKind::of).toList();
        for (ServerKind kind : kinds) {
            kind.requireProgram();
        }
        LoadSettings usual = LoadSettings.usual(number);
        LoadSettings load = new LoadSettings(clients, perSecond, keys, usual.recorders(), usual.keyWatchers(), usual.leases(), number);
        // Maintenance runs with etcd's defaults. With the usual flags a slow follower soon gets a snapshot, which may fail its requests (ADR 46).
        List<String> allFlags = new ArrayList<>(maintenance ? List.of() : ChaosRun.Plan.usualFlags());
        allFlags.addAll(flags);
        List<FaultKind> wanted = faultsOfMode().stream().filter(kind -> (faults.isEmpty() || faults.contains(kind)) && !without.contains(kind)).toList();
        return new ChaosRun.Plan(kinds, allFlags, wanted, load, Duration.ofMillis((long) (minutes * 60_000)), Duration.ofSeconds(roundSeconds),
                testEnvironment, maintenance ? ChaosRun.Mode.MAINTENANCE : ChaosRun.Mode.FAULTS);
    }

    private String again(long number, TestEnvironment testEnvironment) {
        StringBuilder line = new StringBuilder(String.format("--members %s --minutes %s --seed %d --round-seconds %d --clients %d --rate %d --keys %d",
                String.join(",", members), minutes, number, roundSeconds, clients, perSecond, keys));
        line.append(" --disks ").append(testEnvironment.disks().name().toLowerCase(Locale.ROOT));
        line.append(" --network ").append(testEnvironment.network().name().toLowerCase(Locale.ROOT));
        line.append(modeOptions());
        faults.forEach(kind -> line.append(" --faults ").append(kind));
        without.forEach(kind -> line.append(" --no-fault ").append(kind));
        flags.forEach(flag -> line.append(" --flag=").append(flag));
        return line.toString();
    }
}
