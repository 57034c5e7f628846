package io.tenon.chaos.odd;

import io.tenon.chaos.machine.PlainDisks;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.chaos.network.DirectNetwork;
import io.tenon.harness.EtcdVersion;
import io.tenon.harness.ServerKind;
import io.tenon.harness.TokenSigner;
import io.tenon.servers.FileTree;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code chaos odd}. */
@Command(name = "odd", mixinStandardHelpOptions = true, sortOptions = false,
        description = "Sends ordinary and odd requests, generated from the protocol's descriptors, to members of Tenon and etcd in one cluster. Checks that "
                + "all members run, raise no alarm, and have the same data. TENON_ETCD_VERSION selects the version.",
        exitCodeListHeading = "%nExit codes:%n", exitCodeList = {"0:no failure", "1:a check has failed", "2:bad arguments"})
public final class OddCommand implements Callable<Integer> {
    @Option(names = "--members", split = ",", paramLabel = "KIND", description = "kinds of the members: etcd or tenon (default: etcd,etcd,tenon)")
    private List<String> members = List.of("etcd", "etcd", "tenon");

    @Option(names = "--requests", paramLabel = "N", description = "number of requests (default: ${DEFAULT-VALUE})")
    private int requests = 10_000;

    @Option(names = "--seed", paramLabel = "N", description = "seed of the requests (default: random, printed)")
    private Optional<Long> seed = Optional.empty();

    @Option(names = "--check-every", paramLabel = "N", description = "requests between two checks (default: ${DEFAULT-VALUE})")
    private int roundSize = 1_000;

    @Option(names = "--clients", paramLabel = "N", description = "concurrent clients; with 1, a seed repeats the order too (default: ${DEFAULT-VALUE})")
    private int clients = 32;

    @Option(names = "--odd-to", split = ",", paramLabel = "KIND", description = "kinds of the members that get odd requests (default: etcd,tenon)")
    private List<String> oddReceivers = List.of("etcd", "tenon");

    @Option(names = "--flag", paramLabel = "FLAG", description = "flag of etcd for all members; may be repeated")
    private List<String> flags = List.of();

    @Option(names = "--keep", description = "keep data and logs even without a failure")
    private boolean keep;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (requests < 1 || roundSize < 1 || clients < 1) {
            throw new IllegalArgumentException("--requests, --check-every and --clients have to be positive");
        }
        List<ServerKind> kinds = members.stream().map(ServerKind::of).toList();
        kinds.forEach(ServerKind::requireProgram);
        OddRun.Plan plan = new OddRun.Plan(seed.orElseGet(() -> ThreadLocalRandom.current().nextLong(1L << 40)), requests, roundSize, clients,
                oddReceivers.stream().map(ServerKind::of).collect(Collectors.toSet()));
        Path folder = Files.createTempDirectory("tenon-odd");
        System.out.printf("members %s, version %s, seed %d; data and logs in %s%n", kinds, EtcdVersion.tested(), plan.seed(), folder);
        if (run(kinds, plan, folder, System.out).isPresent()) {
            System.out.println("again: " + again(plan));
            return 1;
        }
        System.out.printf(Locale.ROOT, "%,d requests: no failure%n", requests);
        if (!keep) {
            FileTree.remove(folder);
        }
        return 0;
    }

    private Optional<String> run(List<ServerKind> kinds, OddRun.Plan plan, Path folder, PrintStream out) throws InterruptedException {
        try (ProcessCluster cluster = new ProcessCluster(folder, allFlags(folder), new PlainDisks(PlainDisks.FirstDisk.LIKE_OTHERS), new DirectNetwork())) {
            cluster.start(kinds);
            try (OddRun run = new OddRun(cluster, plan, out)) {
                Optional<String> failure = run.run();
                return failure.isEmpty() && EtcdVersion.tested().atLeast(EtcdVersion.V3_6) ? run.downgrade() : failure;
            }
        }
    }

    /**
     * No member is killed, so syncs would only cost time. The long election timeout keeps a busy machine from losing requests in elections. With the check
     * of compaction hashes, a wrong hash raises an alarm.
     */
    private List<String> allFlags(Path folder) {
        List<String> all = new ArrayList<>(TokenSigner.in(folder).flags());
        all.addAll(List.of("--unsafe-no-fsync", "--election-timeout=3000", "--strict-reconfig-check=false", "--log-level=error"));
        all.addAll(EtcdVersion.tested().atLeast(EtcdVersion.V3_6) ? List.of("--feature-gates=CompactHashCheck=true", "--compact-hash-check-time=1s")
                : List.of("--experimental-compact-hash-check-enabled", "--experimental-compact-hash-check-time=1s"));
        all.addAll(flags);
        return all;
    }

    private String again(OddRun.Plan plan) {
        return String.format(Locale.ROOT, "%sdistribution/tests/chaos/chaos odd --members %s --seed %d --requests %d --check-every %d --clients %d --odd-to %s",
                EtcdVersion.tested().commandPrefix(), String.join(",", members), plan.seed(), requests, roundSize, clients, String.join(",", oddReceivers))
                + flags.stream().map(flag -> " --flag=" + flag).collect(Collectors.joining());
    }
}
