package io.tenon.bench;

import io.grpc.Status;
import io.tenon.bench.ClusterUnderTest.Security;
import io.tenon.bench.Runner.Turn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/**
 * {@code tenon-bench kubernetes --workloads}: the bytes between three members with TLS, their writes over slow links, and their processor time.
 *
 * <p>Each figure is of one replay of the whole recording. A loop over a part of it would let a compressor find the same values again.
 */
final class LinkMeasurement {
    private static final int MEMBERS = 3;
    private static final long STALL_TIMEOUT_SECONDS = 120;

    @Option(names = "--workloads", description = "measure the links between the members, with the writes of this many different workloads")
    private Optional<Integer> workloads = Optional.empty();

    @Option(names = "--recording", paramLabel = "FILE",
            description = "keep the writes of --workloads in this file. If it exists, they are read from it, and Kubernetes is not needed")
    private Optional<Path> file = Optional.empty();

    @Option(names = "--link-mbits", defaultValue = "20", description = "Mbit/s of a slow link, in each direction (default: ${DEFAULT-VALUE})")
    private int linkMbits;

    @Option(names = "--clients", defaultValue = "64", description = "writes in flight during a replay, over all members (default: ${DEFAULT-VALUE})")
    private int clients;

    @Option(names = "--warmup-replays", defaultValue = "2",
            description = "replays with recorded values, and as many with random ones, before a cluster is measured (default: ${DEFAULT-VALUE})")
    private int warmupReplays;

    /** No replay repeats the random values of another one. */
    private final SplittableRandom random = new SplittableRandom(1);

    /** The costs of a replay, for each of its writes. */
    private record Replay(double perSecond, double linkBytes, double cpuMicros, double generatorCpuMicros) {
    }

    boolean isChosen() {
        return workloads.isPresent() || file.isPresent();
    }

    /** @param apiServer gives the program, if the writes have to be recorded */
    void measure(Runner runner, Supplier<Path> apiServer) throws Exception {
        Preset.requirePositive("--workloads, --link-mbits and --clients", workloads.orElse(1), linkMbits, clients);
        WriteRecording recording = file.filter(Files::exists).isPresent() ? WriteRecording.read(file.get()) : record(runner, apiServer);
        runner.rounds(turn -> {
            ClusterUnderTest cluster = turn.own(new ClusterUnderTest(Collections.nCopies(MEMBERS, turn.server()), Security.TLS, PeerRelay::newAddresses));
            cluster.launch();
            try (PeerRelay relay = new PeerRelay(cluster.members().stream().collect(Collectors.toMap(MemberUnderTest::pid, MemberUnderTest::addresses)))) {
                cluster.awaitFirstAnswers();
                for (int number = 0; number < warmupReplays; number++) {
                    replay(cluster, relay, recording.requests());
                    replay(cluster, relay, recording.withRandomValues(random).requests());
                    cluster.awaitCompilers();
                }
                turn.table(recording.summary(), _ -> measure(turn, cluster, relay, recording));
            }
        });
    }

    private WriteRecording record(Runner runner, Supplier<Path> apiServer) throws Exception {
        Preset.require(workloads.isPresent(), "--recording does not exist, so --workloads is needed");
        Path program = apiServer.get();
        try (ClusterUnderTest cluster = new ClusterUnderTest(runner.servers().getLast(), 1, Security.TLS)) {
            System.err.println("recording the writes of " + workloads.get() + " workloads on " + cluster.name());
            cluster.start();
            WriteRecording recording = WriteRecording.ofWorkloads(program, cluster, workloads.get());
            if (file.isPresent()) {
                recording.write(file.get());
            }
            return recording;
        }
    }

    private void measure(Turn turn, ClusterUnderTest cluster, PeerRelay relay, WriteRecording recording) throws Exception {
        record(turn, "recorded values: ", replay(cluster, relay, recording.requests()));
        record(turn, "random values: ", replay(cluster, relay, recording.withRandomValues(random).requests()));
        relay.limit(linkMbits * 1_000_000L / Byte.SIZE);
        Replay limited = replay(cluster, relay, recording.requests());
        turn.record("recorded values, links of " + linkMbits + " Mbit/s: writes a second", limited.perSecond);
        turn.record("CPU of the generator and the relays a write meanwhile, µs", limited.generatorCpuMicros);
    }

    private static void record(Turn turn, String values, Replay replay) {
        turn.record(values + "bytes between members a write", replay.linkBytes);
        turn.record(values + "CPU of all members a write, µs", replay.cpuMicros);
        turn.record(values + "writes a second", replay.perSecond);
    }

    /** The members get the requests in turn, as from three API servers. */
    private Replay replay(ClusterUnderTest cluster, PeerRelay relay, List<byte[]> requests) throws Exception {
        List<MemberUnderTest> members = cluster.members();
        Semaphore open = new Semaphore(clients);
        AtomicReference<Status> failure = new AtomicReference<>(Status.OK);
        long bytesBefore = relay.bytes();
        double cpuBefore = cluster.cpuSeconds();
        double ownCpuBefore = LoadRun.ownCpuSeconds();
        long fromNanos = System.nanoTime();
        for (int at = 0; at < requests.size() && failure.get().isOk(); at++) {
            acquire(open, 1);
            Connections.call(members.get(at % MEMBERS).connection().channel(0), TxnMixedCommand.TXN, requests.get(at), (status, _) -> {
                failure.compareAndSet(Status.OK, status.isOk() ? Status.OK : status);
                open.release();
            });
        }
        acquire(open, clients);
        double seconds = (System.nanoTime() - fromNanos) / 1e9;
        if (!failure.get().isOk()) {
            throw new IllegalStateException(cluster.name() + ": a write has failed: " + failure.get());
        }
        // A follower may still lack entries, whose bytes count too. It has them when it answers a linearizable read.
        cluster.awaitAll();
        double writes = requests.size();
        return new Replay(writes / seconds, (relay.bytes() - bytesBefore) / writes, 1e6 * (cluster.cpuSeconds() - cpuBefore) / writes,
                1e6 * (LoadRun.ownCpuSeconds() - ownCpuBefore) / writes);
    }

    private static void acquire(Semaphore open, int permits) throws InterruptedException {
        if (!open.tryAcquire(permits, STALL_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("a write has no answer after " + STALL_TIMEOUT_SECONDS + " s");
        }
    }
}
