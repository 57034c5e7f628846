package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.RawCalls;
import io.tenon.harness.ServerKind;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tenon's gateway, and etcd's gRPC proxy, which is the alternative for all that the gateway does not do. */
class ProxiesIT {
    @TempDir
    private static Path folder;
    private static TenonServer server;

    private final String address = "127.0.0.1:" + FreePorts.next();

    @BeforeAll
    static void start() {
        server = TenonServer.startWith(Map.of("TENON_HEAP", "256m"), folder.resolve("node.etcd"));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private ServerProcess proxy(Path program, String command, String... flags) {
        var proxy = new ServerProcess(List.of(program.toString(), command, "start", "--listen-addr", address), Map.of(), folder.resolve("proxy.log"));
        proxy.launch(List.of(flags));
        return proxy;
    }

    @ParameterizedTest
    @ValueSource(strings = {"gateway", "grpc-proxy"})
    void clientReachesTheMemberThatServes(String command) {
        try (var gateway = proxy(ServerKind.TENON.requireProgram(), command, "--endpoints=127.0.0.1:" + FreePorts.refusing() + "," + server.endpoint())) {
            gateway.awaitPrinted("ready to proxy client requests");
            Etcdctl.ok(address, "put", command, "v");
            assertEquals("v", Etcdctl.ok(server.endpoint(), "get", command, "--print-value-only"));
        }
    }

    @Test
    void proxyOfEtcdAddsItsNamespace() {
        try (var proxy = proxy(EtcdPrograms.program("etcd"), "grpc-proxy", "--endpoints=" + server.endpoint(), "--namespace=team/")) {
            proxy.awaitPrinted("started gRPC proxy");
            Etcdctl.ok(address, "put", "k", "v");
            assertEquals("v", Etcdctl.ok(server.endpoint(), "get", "team/k", "--print-value-only"));
        }
    }

    /** The proxy asks for previous values on every watch, and does not replace a watch that the server has cancelled. */
    @Test
    void watchThroughProxyOfEtcdOutlivesALargeDeletion() throws Exception {
        int keys = 20;
        ByteString first = EtcdClient.bytes("/app/");
        ByteString end = EtcdClient.bytes("/app0");
        try (var proxy = proxy(EtcdPrograms.program("etcd"), "grpc-proxy", "--endpoints=" + server.endpoint());
                EtcdClient client = new EtcdClient(server); RawCalls proxied = new RawCalls(address)) {
            ByteString value = ByteString.copyFrom(new byte[1_000_000]);
            long revision = 0;
            for (int key = 0; key < keys; key++) {
                revision = client.putOk("/app/" + key, value);
            }
            proxy.awaitPrinted("started gRPC proxy");
            RawCalls.Stream watch = proxied.stream("Watch/Watch");
            watch.send(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(first).setRangeEnd(end).setPrevKv(true)
                    .setStartRevision(revision + 1)).build().toByteArray());
            assertTrue(WatchResponse.parseFrom(watch.next()).getCreated());
            client.ok("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(first).setRangeEnd(end).build());
            assertEquals(keys, WatchResponse.parseFrom(watch.next()).getEventsList().stream().filter(one -> one.getPrevKv().getValue().equals(value)).count());
            long later = client.putOk("/app/later", first);
            assertEquals(later, WatchResponse.parseFrom(watch.next()).getEvents(0).getKv().getModRevision());
        }
    }
}
