package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdClient;
import io.tenon.harness.OperatorShell;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveRequest;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Bundles are updated repeatedly while clients work: no request fails, no stream breaks, no answer is stale, no write is lost or duplicated, and no old
 * version stays in memory. {@link EdgeUpdateIT} updates the bundles that end connections. The long form is {@code -Dtenon.swap.rounds=100}.
 */
class BundleUpdateIT {
    private static final List<String> UPDATED = List.of(System.getProperty("tenon.swap.bundles",
            "io.tenon.mvcc,io.tenon.lease,io.tenon.auth,io.tenon.watch,io.tenon.cluster,io.tenon.v2store,io.tenon.corruption,io.tenon.discovery,"
                    + "io.tenon.storage.mvstore,io.tenon.raft,io.tenon.wal,io.tenon.raft.prevote,io.tenon.raft.checkquorum,io.tenon.transport.http,"
                    + "io.tenon.shell,io.tenon.history,io.tenon.console").split(","));
    private static final List<String> ENGINES = List.of("memory", "rocksdb", "bolt");

    @TempDir
    private Path directory;

    @Test
    void bundleUpdatesDoNotAffectClients() throws Exception {
        Map<String, Long> acknowledged;
        long lease;
        try (EmbeddedNode node = EmbeddedNode.start(directory.resolve("cache-1"), directory.resolve("node.etcd"))) {
            node.addTools();
            try (UpdateLoad load = new UpdateLoad(node.endpoint())) {
                load.findings.awaitProgress();
                UpdateRounds rounds = new UpdateRounds(node, load.findings);
                for (String bundle : UPDATED) {
                    rounds.update(bundle);
                }
                load.finish();
                assertEquals(List.of(), load.findings.wrong());
                acknowledged = load.acknowledged;
                lease = load.leaseId();
            }
        }
        try (EmbeddedNode node = EmbeddedNode.start(directory.resolve("cache-2"), directory.resolve("node.etcd"))) {
            assertHolds(node, acknowledged, lease);
        }
    }

    /** The bundle of an engine is updated while it holds the state. */
    @Test
    void engineUpdatesDoNotAffectClients() throws Exception {
        Path data = directory.resolve("node.etcd");
        try (EmbeddedNode node = EmbeddedNode.launch(directory.resolve("cache"), data, Map.of("tenon.flag.tenon-storage-engine", ENGINES.getFirst()))) {
            node.awaitPort();
            node.addTools();
            OperatorShell shell = new OperatorShell(data);
            try (UpdateLoad load = new UpdateLoad(node.endpoint())) {
                UpdateRounds rounds = new UpdateRounds(node, load.findings);
                for (String engine : ENGINES) {
                    if (!engine.equals(ENGINES.getFirst())) {
                        rounds.change("swap to " + engine, () -> shell.run("storage swap", engine, "--wait").ok());
                    }
                    assertEquals(engine, OperatorShell.line(shell.run("storage").ok(), "engine"));
                    load.findings.awaitProgress();
                    rounds.update("io.tenon.storage." + engine);
                }
                load.finish();
                assertEquals(List.of(), load.findings.wrong());
            }
        }
    }

    private static void assertHolds(EmbeddedNode node, Map<String, Long> acknowledged, long lease) throws Exception {
        try (EtcdClient client = new EtcdClient(node.endpoint())) {
            Map<String, Long> found = new HashMap<>();
            client.all().getKvsList().forEach(kv -> found.put(kv.getKey().toStringUtf8(), kv.getModRevision()));
            acknowledged.forEach((key, revision) -> assertEquals(revision, found.get(key), key));
            byte[] left = client.ok("Lease/LeaseTimeToLive", LeaseTimeToLiveRequest.newBuilder().setID(lease).build());
            assertTrue(LeaseTimeToLiveResponse.parseFrom(left).getTTL() > 0);
        }
    }
}
