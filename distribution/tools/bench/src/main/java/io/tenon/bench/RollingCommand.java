package io.tenon.bench;

import io.tenon.bench.ClusterUnderTest.NamedCommand;
import io.tenon.bench.ClusterUnderTest.Security;
import io.tenon.bench.RollingLoad.Figures;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tenon-bench rolling}: failed requests and waiting times while members are restarted, killed or updated. */
@Command(name = "rolling", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Restarts, kills or updates the members of a cluster of three, one after the other, under an ordinary load. Prints failed requests, p99 and the "
        + "longest wait in Markdown, and checks that every member has applied each acknowledged put exactly once.",
    "",
    "The client knows all members and uses the connected ones in turn. It repeats only requests that were never sent, or that a member refused with "
        + "GOAWAY. A wait counts from the planned time of its request.",
    ""},
        footerHeading = "%nProcedures:%n", footer = {
            "  restart    sends SIGTERM to a member and starts it again",
            "  kill       sends SIGKILL, and starts the member when the others have a leader",
            "  transfer   moves leadership to the next member",
            "  update     updates each of --bundles; needs Tenon with its shell",
            "",
            "Example:",
            "  tenon-bench rolling --server tenon=bin/tenon --server etcd=/usr/bin/etcd \\",
            "      --procedure restart,kill"},
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:the measurement is complete, with or without failed requests", "1:a put was lost or applied twice, or the run failed",
            "2:bad arguments"})
final class RollingCommand implements Callable<Integer> {
    private static final int MEMBERS = 3;

    @Option(names = "--server", required = true, paramLabel = "NAME=COMMAND",
            description = "command that accepts etcd's flags; several servers are measured one after the other")
    private List<String> servers;

    @Option(names = "--procedure", split = ",", paramLabel = "NAME", defaultValue = "restart",
            description = "procedures to run, in this order; see below (default: ${DEFAULT-VALUE})")
    private List<Procedure> procedures;

    @Option(names = "--rounds", paramLabel = "N", defaultValue = "3",
            description = "restarts, kills, transfers, or updates of each bundle (default: ${DEFAULT-VALUE}, one for each member)")
    private int rounds;

    @Option(names = "--leader", description = "act on the leader in every round, instead of on each member in turn")
    private boolean onlyLeader;

    @Option(names = "--together", description = "update all members at the same moment, as a shared deploy folder does")
    private boolean together;

    @Option(names = "--bundles", split = ",", paramLabel = "NAME", description = "bundles to update (default: ${DEFAULT-VALUE})",
            defaultValue = "raft,wal,transport-http,raft-prevote,raft-checkquorum,mvcc,lease,auth,watch,cluster,v2store,storage-mvstore,corruption,"
                    + "discovery,listener,api-grpc,api-json,metrics,history,console")
    private List<String> bundles;

    @Option(names = "--sync-delay", converter = UnitConverter.Millis.class, paramLabel = "MS", defaultValue = "0",
            description = "add this many milliseconds to each fsync and fdatasync of the members; needs strace (default: ${DEFAULT-VALUE})")
    private int syncDelayMillis;

    @Mixin
    private RequestRate rate;

    @Option(names = "--warmup", converter = UnitConverter.Seconds.class, paramLabel = "SECONDS", defaultValue = "15",
            description = "load before the first procedure (default: ${DEFAULT-VALUE})")
    private int warmupSeconds;

    @Option(names = "--pause", converter = UnitConverter.Millis.class, paramLabel = "MS", defaultValue = "1000",
            description = "load after each round, which counts for it (default: ${DEFAULT-VALUE})")
    private int pauseMillis;

    @Option(names = "--overlap", description = "begin the next round without waiting for the open requests; much faster with --sync-delay")
    private boolean overlap;

    @Option(names = "--logs", paramLabel = "FOLDER", description = "copy the members' logs to this folder")
    private Optional<Path> logs = Optional.empty();

    private final List<Row> rows = new ArrayList<>();

    enum Procedure { RESTART, KILL, TRANSFER, UPDATE }

    /** @param errors rounds whose action failed, such as an update that was refused */
    private record Row(String server, String procedure, int rounds, int errors, Figures figures) {
    }

    /** One round of a procedure; returns its error. */
    private interface Action {
        Optional<String> runOn(MemberUnderTest member) throws Exception;
    }

    @Override
    public Integer call() throws Exception {
        rate.validate();
        if (rounds < 1 || warmupSeconds < 0 || pauseMillis < 0 || syncDelayMillis < 0) {
            throw new IllegalArgumentException("--rounds must be positive, and --warmup, --pause and --sync-delay must not be negative");
        }
        List<NamedCommand> commands = servers.stream().map(NamedCommand::parse).toList();
        String prefix = syncDelayMillis == 0 ? "" : slowSyncPrefix();
        List<String> checks = new ArrayList<>();
        boolean exactlyOnce = true;
        for (NamedCommand server : commands) {
            PutLedger.Result puts = measure(server.name() + "=" + prefix + String.join(" ", server.command()));
            checks.add(String.format("%s: %,d puts acknowledged, %,d lost, %,d applied more than once", server.name(), puts.acknowledged(), puts.lost(),
                    puts.repeated()));
            exactlyOnce &= puts.lost() == 0 && puts.repeated() == 0;
        }
        print();
        checks.forEach(line -> System.out.printf("%n%s%n", line));
        return exactlyOnce ? 0 : 1;
    }

    /**
     * strace delays the system calls themselves, so it also works for Go, which does not use the C library. With {@code -D} the server stays the child of
     * this process and gets its signals. With {@code --seccomp-bpf} other system calls do not stop the server.
     */
    private String slowSyncPrefix() {
        String prefix = "strace -D -f --seccomp-bpf -qq -o /dev/null -e signal=none -e trace=fsync,fdatasync -e inject=fsync,fdatasync:delay_exit="
                + TimeUnit.MILLISECONDS.toMicros(syncDelayMillis) + " ";
        CommandResult trial;
        try {
            trial = CommandResult.of((prefix + "true").split(" "));
        } catch (UncheckedIOException missing) {
            throw new IllegalArgumentException("--sync-delay needs strace 5.3 or later on the PATH", missing);
        }
        if (trial.exitCode() != 0 || !trial.err().isBlank()) {
            throw new IllegalArgumentException("--sync-delay needs strace 5.3 or later and the permission to trace processes: " + trial.output().strip());
        }
        return prefix;
    }

    private PutLedger.Result measure(String server) throws Exception {
        try (ClusterUnderTest cluster = new ClusterUnderTest(NamedCommand.parse(server), MEMBERS, Security.CLEARTEXT)) {
            try {
                cluster.start();
                System.err.printf("%s: three members serve; warming up for %d s%n", cluster.name(), warmupSeconds);
                Figures warmup = new Figures();
                rows.add(new Row(cluster.name(), "warm-up", 0, 0, warmup));
                try (RollingLoad load = new RollingLoad(cluster, rate, warmup); RollingSteps steps = new RollingSteps(cluster, load)) {
                    TimeUnit.SECONDS.sleep(warmupSeconds);
                    load.awaitPending();
                    Run run = new Run(cluster, load, steps);
                    for (Procedure procedure : procedures) {
                        run.perform(procedure);
                    }
                    System.err.printf("%s: comparing the acknowledged puts with each member's keys%n", cluster.name());
                    return load.finish();
                }
            } finally {
                copyLogs(cluster);
            }
        }
    }

    private void copyLogs(ClusterUnderTest cluster) throws IOException {
        if (logs.isPresent()) {
            Files.createDirectories(logs.get());
            for (MemberUnderTest member : cluster.members()) {
                if (Files.exists(member.logFile())) {
                    Files.copy(member.logFile(), logs.get().resolve(cluster.name() + "-" + member.name() + ".log"), StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }

    /** The procedures on one cluster. */
    private final class Run {
        private final ClusterUnderTest cluster;
        private final RollingLoad load;
        private final RollingSteps steps;

        Run(ClusterUnderTest cluster, RollingLoad load, RollingSteps steps) {
            this.cluster = cluster;
            this.load = load;
            this.steps = steps;
        }

        void perform(Procedure procedure) throws Exception {
            String name = procedure.name().toLowerCase(Locale.ROOT);
            switch (procedure) {
                case RESTART -> repeat(procedure, name, steps::restart);
                case KILL -> repeat(procedure, name, steps::kill);
                case TRANSFER -> repeat(procedure, name, steps::transfer);
                case UPDATE -> {
                    if (!Files.isDirectory(cluster.members().getFirst().data().resolve("member/tenon"))) {
                        System.err.println(cluster.name() + ": updates are skipped, because this server has no bundles");
                        return;
                    }
                    for (String bundle : bundles) {
                        repeat(procedure, name + " " + bundle, member -> steps.update(together ? cluster.members() : List.of(member), bundle));
                    }
                }
            }
        }

        private void repeat(Procedure procedure, String name, Action action) throws Exception {
            Figures figures = new Figures();
            int errors = 0;
            for (int round = 0; round < rounds; round++) {
                if (procedure == Procedure.UPDATE) {
                    steps.openShells();
                }
                load.countIn(figures);
                MemberUnderTest leader = cluster.leader();
                MemberUnderTest member = onlyLeader || procedure == Procedure.TRANSFER ? leader : cluster.members().get(round % MEMBERS);
                Optional<String> error = action.runOn(member);
                errors += error.isPresent() ? 1 : 0;
                TimeUnit.MILLISECONDS.sleep(pauseMillis);
                if (!overlap || round == rounds - 1) {
                    load.awaitPending();
                }
                boolean all = together && procedure == Procedure.UPDATE;
                System.err.printf("%s: %s, round %d of %d, %s (%s); so far %,d failed, longest wait %,.0f ms%s%n", cluster.name(), name, round + 1, rounds,
                        all ? "all members" : member.name(), all ? "together" : member == leader ? "leader" : "follower", figures.failed.sum(),
                        figures.waits.getMaxValue() / 1e6, error.map(text -> "; this round failed: " + text).orElse(""));
            }
            rows.add(new Row(cluster.name(), name, rounds, errors, figures));
        }
    }

    private void print() {
        System.out.println("| server | procedure | rounds | failed rounds | requests | failed | also failed at the killed member | p99 ms | longest wait ms |");
        System.out.println("|---|---|" + "---:|".repeat(7));
        for (Row row : rows) {
            Figures figures = row.figures;
            System.out.printf("| %s | %s | %d | %d | %,d | %,d | %,d | %,.1f | %,.0f |%n", row.server, row.procedure, row.rounds, row.errors,
                    figures.waits.getTotalCount(), figures.failed.sum(), figures.failedAtKilled.sum(), figures.waits.getValueAtPercentile(99) / 1e6,
                    figures.waits.getMaxValue() / 1e6);
        }
        if (rows.stream().anyMatch(row -> !row.figures.failuresByKind.isEmpty())) {
            System.out.printf("%n| server | procedure | failure | requests |%n|---|---|---|---:|%n");
            rows.forEach(row -> row.figures.failuresByKind
                    .forEach((kind, count) -> System.out.printf("| %s | %s | %s | %,d |%n", row.server, row.procedure, kind, count)));
        }
    }
}
