package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.ServerKind;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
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
        server = TenonServer.start(folder.resolve("node.etcd"));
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
}
