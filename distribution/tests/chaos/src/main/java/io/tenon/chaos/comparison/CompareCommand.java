package io.tenon.chaos.comparison;

import io.tenon.harness.EtcdVersion;
import io.tenon.harness.ServerKind;
import io.tenon.servers.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code chaos compare}. */
@Command(name = "compare", mixinStandardHelpOptions = true, sortOptions = false,
        description = "Sends random requests of every service to members of Tenon and etcd in one cluster, and compares their data.",
        exitCodeListHeading = "%nExit codes:%n", exitCodeList = {"0:no difference", "1:members differ, or one has ended", "2:bad arguments"})
public final class CompareCommand implements Callable<Integer> {
    @Option(names = "--members", split = ",", paramLabel = "KIND", description = "kinds of the members: etcd or tenon (default: etcd,etcd,tenon)")
    private List<String> members = List.of("etcd", "etcd", "tenon");

    @Option(names = "--minutes", paramLabel = "M", description = "duration; fractions allowed (default: ${DEFAULT-VALUE})")
    private double minutes = 5;

    @Option(names = "--seed", paramLabel = "N", description = "seed of the first script; each next one has the next number (default: random, printed)")
    private Optional<Long> seed = Optional.empty();

    @Option(names = "--scripts", paramLabel = "N", description = "end after this many scripts (default: when time is over)")
    private int scripts = Integer.MAX_VALUE;

    @Option(names = "--only", split = ",", paramLabel = "N", description = "send only the requests with these numbers")
    private Set<Integer> only = Set.of();

    @Option(names = "--subjects", split = ",", paramLabel = "SUBJECT", description = "subjects of requests: ${COMPLETION-CANDIDATES} (default: all)")
    private Set<Subject> subjects = EnumSet.allOf(Subject.class);

    @Option(names = "--no-subject", split = ",", paramLabel = "SUBJECT", description = "not these")
    private Set<Subject> without = Set.of();

    @Option(names = "--shrink-minutes", paramLabel = "M",
            description = "how long to look for fewer requests that show the same difference (default: ${DEFAULT-VALUE})")
    private double shrinkMinutes = 10;

    @Option(names = "--flag", paramLabel = "FLAG", description = "flag of etcd for all members; may be repeated")
    private List<String> flags = List.of();

    @Option(names = "--show", description = "print every request and its answer")
    private boolean show;

    @Option(names = "--keep", description = "keep data and logs even without a difference")
    private boolean keep;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<ServerKind> kinds = members.stream().map(ServerKind::of).toList();
        for (ServerKind kind : kinds) {
            kind.requireProgram();
        }
        long first = seed.orElseGet(() -> ThreadLocalRandom.current().nextLong(1L << 40));
        Set<Subject> wanted = EnumSet.copyOf(subjects);
        wanted.removeAll(without);
        Path folder = Files.createTempDirectory("tenon-compare");
        ComparisonRun.Plan plan = new ComparisonRun.Plan(kinds, flags, first, first + scripts, minutes(minutes), minutes(shrinkMinutes),
                show ? ComparisonRun.Plan.Verbosity.REQUESTS : ComparisonRun.Plan.Verbosity.PROGRESS);
        ComparisonRun.Report report = new ComparisonRun(plan, number -> script(number, wanted), folder, System.out).run();
        report.print(System.out);
        report.finding().ifPresent(found -> System.out.println("again: " + again(found)));
        if (report.finding().isEmpty() && !keep) {
            FileTree.remove(folder);
        }
        return report.finding().isEmpty() ? 0 : 1;
    }

    private Script script(long number, Set<Subject> wanted) {
        Script whole = Script.of(number, wanted);
        return only.isEmpty() ? whole : whole.with(whole.steps().stream().filter(step -> only.contains(step.number())).toList());
    }

    private static Duration minutes(double minutes) {
        return Duration.ofMillis((long) (minutes * 60_000));
    }

    private String again(ComparisonRun.Report.Finding found) {
        return String.format("%sdistribution/tests/chaos/chaos compare --members %s --seed %d --scripts 1 --only %s", EtcdVersion.tested().commandPrefix(),
                String.join(",", members), found.seed(), found.numbers());
    }
}
