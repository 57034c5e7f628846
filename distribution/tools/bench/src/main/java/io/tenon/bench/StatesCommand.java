package io.tenon.bench;

import io.tenon.bench.Runner.Turn;
import java.util.Set;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tenon-bench states}: three members under the load of a control plane when they are new, warm, and after a restart of one. */
@Command(name = "states", description = {
    "Measures three members of each server under the load of control-plane: new, warm, and after one member's restart. Prints a table in Markdown for each "
            + "state, with the latency of all requests and the work of all members for a request.",
    "",
    "A round in which the host of a virtual machine steals over a tenth of the processor time is marked."})
final class StatesCommand extends Preset {

    private static final int MEMBERS = 3;
    private static final int OPEN_IN_WARMUP = 32;
    private static final int MAX_GENERATOR_WARMUP_REQUESTS = 30_000;

    @Mixin
    private ControlPlaneOptions options;

    @Option(names = "--states", split = ",", defaultValue = "new,warm,restarted", paramLabel = "STATE",
            description = "the states to measure (default: ${DEFAULT-VALUE})")
    private Set<State> states;

    @Option(names = "--seconds", converter = UnitConverter.Seconds.class, defaultValue = "30",
            description = "length of a window. A new cluster has two, and the one after a restart is twice as long (default: ${DEFAULT-VALUE})")
    private int seconds;

    @Option(names = "--warmup-requests", defaultValue = "150000", description = "requests that make a cluster warm (default: ${DEFAULT-VALUE})")
    private int warmupRequests;

    @Option(names = "--together", description = "run all clusters at the same time with the same windows, so that the host disturbs them alike. "
            + "With few cores they also delay each other")
    private boolean together;

    private enum State { NEW, WARM, RESTARTED }

    StatesCommand() {
        super(1);
    }

    @Override
    void run(Runner runner) throws Exception {
        options.validate();
        requirePositive("--seconds and --warmup-requests", seconds, warmupRequests);
        runner.warmGenerator(turn -> ControlPlaneLoad.warmGenerator(turn.start(1, options.security()), options,
                Math.min(warmupRequests, MAX_GENERATOR_WARMUP_REQUESTS), OPEN_IN_WARMUP));
        if (together) {
            runner.roundsTogether(this::measureStates);
        } else {
            runner.rounds(this::measureStates);
        }
    }

    /** With {@code --together}, all clusters begin each step at the same time. */
    private void measureStates(Turn turn) throws Exception {
        ClusterUnderTest cluster = turn.start(MEMBERS, options.security());
        ControlPlaneLoad ended;
        try (ControlPlaneLoad load = new ControlPlaneLoad(options, cluster.access())) {
            load.create();
            load.watch();
            if (states.contains(State.NEW)) {
                window(turn, "New, seconds 0 to " + seconds + " of the load", measurement(cluster, load, seconds));
                window(turn, "New, seconds " + seconds + " to " + 2 * seconds, measurement(cluster, load, seconds));
            }
            if (states.contains(State.WARM) || states.contains(State.RESTARTED)) {
                turn.awaitOthers();
                load.run(warmupRequests, OPEN_IN_WARMUP).printFailures(cluster.name());
            }
            if (states.contains(State.WARM)) {
                window(turn, "Warm", measurement(cluster, load, seconds));
            }
            turn.awaitOthers();
            ended = load;
        }
        // The load rests during the restart, because its connections do not move to other members.
        if (states.contains(State.RESTARTED)) {
            MemberUnderTest follower = cluster.followers().getFirst();
            follower.stop();
            cluster.relaunchSeconds(follower);
            try (ControlPlaneLoad load = new ControlPlaneLoad(ended)) {
                load.watch();
                window(turn, "The first " + 2 * seconds + " s after a follower's restart", measurement(cluster, load, 2 * seconds));
                turn.awaitOthers();
            }
        }
    }

    private static void window(Turn turn, String title, Runner.Step measurement) throws Exception {
        turn.awaitOthers();
        turn.table(title, measurement);
    }

    private static Runner.Step measurement(ClusterUnderTest cluster, ControlPlaneLoad load, int lengthSeconds) {
        return turn -> {
            WorkMeter work = new WorkMeter(cluster);
            ControlPlaneTimes times = load.runFor(lengthSeconds);
            Histogram nanos = times.requests();
            turn.record("p50, µs", nanos.getValueAtPercentile(50) / 1e3);
            turn.record("p99, ms", nanos.getValueAtPercentile(99) / 1e6);
            turn.record("watch delay p99, ms", times.millis(ControlPlaneTimes.Kind.WATCH, 99));
            work.figures((double) nanos.getTotalCount()).forEach(turn::record);
            turn.record("failures", (double) times.printFailures(cluster.name()));
        };
    }
}
