package io.tenon.simulator.member;

import io.tenon.api.cluster.MemberIds;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.simulator.disk.EngineKind;
import io.tenon.simulator.world.RandomStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The settings of all members of a cluster.
 *
 * @param members       at the beginning
 * @param snapshotCount applied entries between snapshots; small, so that members fall behind what the log keeps
 * @param catchUp       entries kept behind a snapshot
 * @param segmentBytes  of the log
 * @param compactionBatch revisions that a compaction removes in one step
 * @param checkpointed    whether the remaining time of leases is logged
 * @param heartbeatMillis a tenth of the election timeout
 */
public record SimulatedSettings(int members, EngineKind engine, int snapshotCount, int catchUp, long segmentBytes, int compactionBatch, boolean checkpointed,
        int heartbeatMillis) {
    private static final String TOKEN = "simulated";
    private static final int HEARTBEAT_MILLIS = 50;
    private static final int DEFAULT_HEARTBEAT_MILLIS = 100;
    private static final int DEFAULT_SNAPSHOT_COUNT = 100_000;
    private static final int MIN_MAINTENANCE_BATCH = 10;
    private static final int ELECTION_TICKS = 10;

    public static SimulatedSettings drawn(int members, EngineKind engine, RandomStream random) {
        int catchUp = (int) random.between(1, 40);
        return new SimulatedSettings(members, engine, (int) random.between(5, 80), catchUp, random.between(4, 40) * 1024, (int) random.between(1, 40),
                random.happens(0.5), HEARTBEAT_MILLIS);
    }

    /**
     * The settings with which no request may fail. The default timing suits syncs of 250 ms. No member falls behind the log, because a request whose entry
     * is replaced by a snapshot gets no answer. Compactions keep up with the writes, because a physical one is answered only at its end.
     */
    public SimulatedSettings forMaintenance() {
        return new SimulatedSettings(members, engine, DEFAULT_SNAPSHOT_COUNT, catchUp, segmentBytes, Math.max(compactionBatch, MIN_MAINTENANCE_BATCH),
                checkpointed, DEFAULT_HEARTBEAT_MILLIS);
    }

    /** The shortest election timeout. */
    public long electionNanos() {
        return 1_000_000L * ELECTION_TICKS * heartbeatMillis;
    }

    private static String url(String name) {
        return "http://" + name + ":2380";
    }

    static String name(int number) {
        return "m" + number;
    }

    static List<String> peerUrls(int number) {
        return List.of(url(name(number)));
    }

    /** The first members are numbered from 1. */
    long id(int number) {
        return MemberIds.ofBootstrap(peerUrls(number), TOKEN);
    }

    long clusterId() {
        return MemberIds.ofCluster(IntStream.rangeClosed(1, members).mapToObj(this::id).toList());
    }

    /** The configuration of a member; one that joins later starts with an empty log, so the initial cluster does not matter to it. */
    NodeConfig config(int number, Map<String, String> more) {
        Map<String, String> flags = new HashMap<>(more);
        flags.put("name", name(number));
        flags.put("data-dir", "/data");
        flags.put("initial-advertise-peer-urls", url(name(number)));
        flags.put("initial-cluster", IntStream.rangeClosed(1, Math.max(members, number)).mapToObj(SimulatedSettings::name)
                .map(name -> name + "=" + url(name)).collect(Collectors.joining(",")));
        flags.put("initial-cluster-token", TOKEN);
        flags.put("heartbeat-interval", Integer.toString(heartbeatMillis));
        flags.put("election-timeout", Integer.toString(ELECTION_TICKS * heartbeatMillis));
        // A seed lasts only seconds, and its crashes have to meet commits of the engine.
        flags.putIfAbsent("backend-batch-interval", "100ms");
        flags.put("snapshot-count", Integer.toString(snapshotCount));
        flags.put("experimental-snapshot-catchup-entries", Integer.toString(catchUp));
        flags.put("experimental-compaction-batch-limit", Integer.toString(compactionBatch));
        flags.put("experimental-enable-lease-checkpoint", Boolean.toString(checkpointed));
        flags.put("tenon-storage-engine", engine == EngineKind.MVSTORE ? "mvstore" : "simulated");
        return Flags.parse(flags);
    }
}
