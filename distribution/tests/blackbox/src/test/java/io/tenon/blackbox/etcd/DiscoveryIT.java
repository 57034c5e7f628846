package io.tenon.blackbox.etcd;

import static io.tenon.blackbox.EtcdClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members of a new cluster find each other through a running etcd. */
class DiscoveryIT {
    private static final String WAITING = "waiting for members of the new cluster";
    private final List<ServerProcess> running = new ArrayList<>();
    @TempDir
    private Path directory;

    @AfterEach
    void endAll() {
        running.forEach(ServerProcess::close);
    }

    private static String[] flags(String name, EtcdServer registry) {
        String peers = "http://127.0.0.1:" + FreePorts.next();
        return new String[] {"--tenon-compat=3.6", "--name=" + name, "--listen-peer-urls=" + peers, "--initial-advertise-peer-urls=" + peers,
                "--discovery-token=blue", "--discovery-endpoints=127.0.0.1:" + FreePorts.refusing() + ",http://" + registry.endpoint()};
    }

    private TenonServer launch(String name, EtcdServer registry) {
        TenonServer server = TenonServer.launch(directory.resolve(name), flags(name, registry));
        running.add(server);
        return server;
    }

    @Test
    void twoMembersDiscoverEachOtherAndThirdIsRefused() throws Exception {
        // Store the size before any member starts: a member that finds a registry without a size gives up.
        EtcdServer registry = EtcdServer.start(directory.resolve("registry"));
        running.add(registry);
        Etcdctl.ok(registry.endpoint(), "--dial-timeout=30s", "put", "/_etcd/registry/blue/_config/size", "2");
        registry.kill();
        TenonServer first = launch("m0", registry);
        first.awaitPrinted("the discovery cluster does not answer");
        registry.launch();
        first.awaitPrinted(WAITING);
        assertEquals(143, first.stop(), first.log());
        first.launch();
        first.awaitPrinted(WAITING);
        List<TenonServer> members = List.of(first, launch("m1", registry));
        members.forEach(TenonServer::awaitReady);

        String late = TenonServer.logOfFailedStart(directory.resolve("m2"), flags("m2", registry));
        assertTrue(late.contains("discovery: cluster is full"), late);
        try (EtcdClient writer = new EtcdClient(members.getLast())) {
            writer.putOk("k", bytes("v"));
        }
        registry.kill();
        assertEquals(143, first.stop(), first.log());
        first.start();
        try (EtcdClient reader = new EtcdClient(first)) {
            assertEquals(bytes("v"), reader.get("k").getKvs(0).getValue());
        }
    }
}
