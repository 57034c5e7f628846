package io.tenon.chaos.swap;

import io.tenon.chaos.load.LoadSettings;
import io.tenon.chaos.network.ProxyNetwork;
import io.tenon.harness.ServerKind;
import io.tenon.servers.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code chaos swap}. */
@Command(name = "swap", mixinStandardHelpOptions = true, sortOptions = false,
        description = "Swaps the storage engine of one member after the other under an open load, and checks everything that clients saw.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:no request failed and no error was found", "1:a request failed or an error was found", "2:bad arguments"})
public final class SwapCommand implements Callable<Integer> {
    private static final Duration AROUND_SWAP = Duration.ofSeconds(2);

    @Option(names = "--members", paramLabel = "N", description = "1, 3 or 5 (default: ${DEFAULT-VALUE})")
    private int members = 3;

    @Option(names = "--engines", split = ",", paramLabel = "ENGINE", description = "engines to swap to, in turn (default: ${DEFAULT-VALUE})")
    private List<String> engines = List.of("rocksdb", "bolt", "mvstore");

    @Option(names = "--keys", paramLabel = "N", description = "keys to write first (default: ${DEFAULT-VALUE})")
    private int keys = 1_000_000;

    @Option(names = "--value-bytes", paramLabel = "N", description = "default: ${DEFAULT-VALUE}")
    private int valueBytes = 256;

    @Option(names = "--rate", paramLabel = "N", description = "requests per second and member, 30 %% of them writes (default: ${DEFAULT-VALUE})")
    private int perSecond = 500;

    @Option(names = "--copy-rate", paramLabel = "MIB", description = "MiB per second that a swap copies (default: ${DEFAULT-VALUE})")
    private int mibPerSecond = 16;

    @Option(names = "--warm-up", paramLabel = "S", description = "seconds of load before the measurement (default: ${DEFAULT-VALUE})")
    private int warmUpSeconds = 60;

    @Option(names = "--before", paramLabel = "S", description = "seconds of load to compare with (default: ${DEFAULT-VALUE})")
    private int beforeSeconds = 30;

    @Option(names = "--seed", paramLabel = "N", description = "seed of the clients' choices (default: random, printed)")
    private Optional<Long> seed = Optional.empty();

    @Option(names = "--flag", paramLabel = "FLAG", description = "flag of etcd for all members; may be repeated")
    private List<String> flags = List.of();

    @Option(names = "--keep", description = "keep data and logs even without an error")
    private boolean keep;

    @Override
    public Integer call() throws IOException, InterruptedException {
        ServerKind.TENON.requireProgram();
        if (members < 1 || keys < 1 || perSecond < 1 || mibPerSecond < 1) {
            throw new IllegalArgumentException("--members, --keys, --rate and --copy-rate take a positive number");
        }
        LoadSettings settings = new LoadSettings(members, members * perSecond, 1_000, 3, 4, 4,
                seed.orElseGet(() -> ThreadLocalRandom.current().nextLong(1L << 40)));
        Path folder = Files.createTempDirectory("tenon-swap");
        SwapUnderLoad.Times times = new SwapUnderLoad.Times(Duration.ofSeconds(warmUpSeconds), Duration.ofSeconds(beforeSeconds), AROUND_SWAP);
        SwapUnderLoad.Report report = new SwapUnderLoad(new SwapUnderLoad.Plan(members, flags, engines, settings, new ConstantKeys(keys, valueBytes), perSecond,
                mibPerSecond, times), folder, System.out).run(new ProxyNetwork());
        report.print(System.out);
        if (report.isClean() && !keep) {
            FileTree.remove(folder);
        }
        return report.isClean() ? 0 : 1;
    }
}
