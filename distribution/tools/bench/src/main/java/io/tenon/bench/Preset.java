package io.tenon.bench;

import io.tenon.bench.ClusterUnderTest.NamedCommand;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * A command that starts servers, loads them and prints tables. It has its options and its measurement, and the {@link Runner} does the rest. To add one,
 * write a class like this, and name it in {@link Bench}:
 *
 * {@snippet :
 * @Command(name = "puts", description = "Puts keys on three members of each server.")
 * final class PutsCommand extends Preset {
 *     PutsCommand() {
 *         super(3);
 *     }
 *
 *     @Override
 *     void run(Runner runner) throws Exception {
 *         runner.rounds(turn -> turn.record("puts a second", turn.start(3, Security.TLS).load("put --clients 64").measure().perSecond()));
 *     }
 * }
 * }
 */
@Command(mixinStandardHelpOptions = true, sortOptions = false)
abstract class Preset implements Callable<Integer> {
    static final double MIB = 1 << 20;

    @Option(names = "--server", required = true, paramLabel = "NAME=COMMAND",
            description = "command that accepts etcd's flags, and may have arguments: first the server to measure, then the baselines")
    private List<String> servers;

    @Option(names = "--rounds", description = "times that each server is measured, in alternating order (default: ${DEFAULT-VALUE})")
    private int rounds;

    Preset(int defaultRounds) {
        rounds = defaultRounds;
    }

    /** Checks the options and measures. The tables are printed afterwards. */
    abstract void run(Runner runner) throws Exception;

    /** The servers to measure. A preset may leave some out, or compare variants of one. */
    List<NamedCommand> servers(List<NamedCommand> given) {
        return given;
    }

    @Override
    public Integer call() throws Exception {
        requirePositive("--rounds", rounds);
        try (Runner runner = new Runner(servers(servers.stream().map(NamedCommand::parse).toList()), rounds, HostTime::now)) {
            run(runner);
            runner.print(System.out);
        }
        return 0;
    }

    static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }

    static void requirePositive(String options, int... values) {
        require(Arrays.stream(values).allMatch(value -> value > 0), options + " must be positive");
    }

    /** The options of presets that warm each load up, and then measure it. */
    static final class Timing {
        @Option(names = "--seconds", converter = UnitConverter.Seconds.class, description = "measured time of a load (default: ${DEFAULT-VALUE})")
        int seconds;

        @Option(names = "--warmup", converter = UnitConverter.Seconds.class,
                description = "seconds of load before the measurement (default: ${DEFAULT-VALUE})")
        int warmupSeconds;

        Timing(int defaultSeconds, int defaultWarmupSeconds) {
            seconds = defaultSeconds;
            warmupSeconds = defaultWarmupSeconds;
        }

        void validate() {
            require(seconds > 0 && warmupSeconds >= 0, "--seconds must be positive, and --warmup must not be negative");
        }

        /** Adds both to the command line of a load. */
        String of(String load) {
            return load + " --seconds " + seconds + " --warmup " + warmupSeconds;
        }
    }
}
