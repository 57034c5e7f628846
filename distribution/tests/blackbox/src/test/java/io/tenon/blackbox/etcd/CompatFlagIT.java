package io.tenon.blackbox.etcd;

import static io.tenon.blackbox.EtcdClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.grpc.MethodDescriptor.MethodType;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.GatewayClient;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.OperatorShell;
import io.tenon.servers.FileTree;
import io.tenon.servers.SlowMachine;
import io.tenon.wire.etcdserverpb.DowngradeRequest;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.SnapshotRequest;
import io.tenon.wire.etcdserverpb.SnapshotResponse;
import io.tenon.wire.etcdserverpb.StatusRequest;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Without {@code --tenon-compat}, a node behaves like the version of etcd that its data or its cluster requires. */
class CompatFlagIT {
    private static final String STARTING = "\"msg\":\"starting\"";

    @TempDir
    Path folder;

    private Path data() {
        return folder.resolve("data");
    }

    /** The versions that the starts of this process have logged, in order. */
    private static List<String> played(TenonServer server) {
        return server.log().lines().filter(line -> line.contains(STARTING)).map(line -> line.replaceAll(".*\"compat\":\"(\\d+\\.\\d+)\\..*", "$1")).toList();
    }

    private static void awaitStatus(TenonServer server, String version, String clusterVersion) {
        server.shell().awaitStatus(status -> OperatorShell.line(status, "version").startsWith(version + ".")
                && OperatorShell.line(status, "cluster version").equals(clusterVersion + ".0"));
    }

    private static void assertStorageVersion(TenonServer server, String expected) throws Exception {
        try (EtcdClient client = new EtcdClient(server); GatewayClient http = new GatewayClient(server)) {
            assertEquals(expected, StatusResponse.parseFrom(client.ok("Maintenance/Status", StatusRequest.getDefaultInstance())).getStorageVersion());
            byte[] piece = client.calls().call(MethodType.SERVER_STREAMING, "Maintenance/Snapshot", SnapshotRequest.getDefaultInstance(), "").first();
            assertEquals(expected, SnapshotResponse.parseFrom(piece).getVersion());
            assertEquals(expected, JsonParser.parseString(http.get("/version").body()).getAsJsonObject().get("storage").getAsString());
        }
    }

    private void makeNode(String version, String... flags) throws Exception {
        String[] all = Stream.concat(Stream.of("--tenon-compat=" + version), Stream.of(flags)).toArray(String[]::new);
        try (TenonServer server = TenonServer.start(data(), all); EtcdClient client = new EtcdClient(server)) {
            client.putOk("key", bytes("1"));
            awaitStatus(server, version, version);
            server.stop();
        }
    }

    /** The single line above the level info. */
    private String refused(String... flags) {
        String log = TenonServer.logOfFailedStart(data(), flags);
        List<String> complaints = log.lines().filter(line -> !line.startsWith("{\"level\":\"info\"") && !SlowMachine.explains(line)).toList();
        assertEquals(1, complaints.size(), log);
        return complaints.getFirst();
    }

    private void assertOlderFlagIsRefused() {
        String line = refused("--tenon-compat=3.5");
        assertTrue(line.contains("--tenon-compat=3.5 is older than the cluster, which has version 3.6.0"), line);
    }

    /** Needs the directory of a stopped node of version 3.6. */
    private void versionIsDerivedFromDataWithoutVersion() throws Exception {
        Files.delete(data().resolve("member/tenon/VERSIONS"));
        assertOlderFlagIsRefused();
        try (TenonServer server = TenonServer.start(data()); EtcdClient client = new EtcdClient(server)) {
            assertEquals(List.of("3.5", "3.6"), played(server));
            assertEquals(bytes("1"), client.get("key").getKvs(0).getValue());
            awaitStatus(server, "3.6", "3.6");
            server.stop();
            server.start();
            assertEquals(List.of("3.6"), played(server));
        }
    }

    /** With the engine {@code bolt}, the directory is one of etcd once Tenon's own files are removed. */
    @Test
    void etcdDirectoryKeepsClusterVersion() throws Exception {
        makeNode("3.6", "--tenon-storage-engine=bolt");
        FileTree.remove(data().resolve("member/tenon"));
        try (TenonServer server = TenonServer.start(data(), "--compaction-batch-limit=100"); EtcdClient client = new EtcdClient(server)) {
            assertEquals(List.of("3.6"), played(server));
            assertEquals(bytes("1"), client.get("key").getKvs(0).getValue());
        }
    }

    @Test
    void restartsKeepTheVersionAndAdoptADowngrade() throws Exception {
        makeNode("3.7");
        try (TenonServer server = TenonServer.start(data()); EtcdClient client = new EtcdClient(server)) {
            assertEquals(List.of("3.7"), played(server));
            assertEquals(bytes("1"), client.get("key").getKvs(0).getValue());
            awaitStatus(server, "3.7", "3.7");
            assertStorageVersion(server, "3.7.0");
            client.ok("Maintenance/Downgrade", DowngradeRequest.newBuilder().setAction(DowngradeRequest.DowngradeAction.ENABLE).setVersion("3.6").build());
            awaitStatus(server, "3.7", "3.6");
            assertStorageVersion(server, "3.6.0");
            server.stop();
            server.start();
            assertEquals(List.of("3.6"), played(server));
            awaitStatus(server, "3.6", "3.6");
            server.stop();
            server.start();
            assertEquals(List.of("3.6"), played(server));
            assertEquals(bytes("1"), client.get("key").getKvs(0).getValue());
            awaitStatus(server, "3.6", "3.6");
            server.stop();
        }
        assertOlderFlagIsRefused();
        versionIsDerivedFromDataWithoutVersion();
    }

    @Test
    void joiningMemberAdoptsClusterVersion() throws IOException {
        InitialCluster first = InitialCluster.of("one");
        InitialCluster both = first.with("two");
        try (TenonServer one = TenonServer.start(data(), first.flags("one", "--tenon-compat=3.7")); EtcdClient client = new EtcdClient(one)) {
            client.ok("Cluster/MemberAdd", MemberAddRequest.newBuilder().addPeerURLs(both.urls().get("two")).build());
            try (TenonServer two = TenonServer.start(folder.resolve("two"), both.flags("two", "--initial-cluster-state=existing"))) {
                assertEquals(List.of("3.7"), played(two));
                awaitStatus(two, "3.7", "3.7");
                two.stop();
                two.start();
                assertEquals(List.of("3.7"), played(two));
            }
        }
    }
}
