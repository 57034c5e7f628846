package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.GatewayClient;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.V2Client;
import io.tenon.blackbox.V2Client.Call;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import io.tenon.servers.LocalAuthority;
import io.tenon.servers.LocalAuthority.Issued;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Names that are longer than the keys of etcd's database may be do not stop a node that uses such a database. */
class LongNamesIT {
    private static final String BOLT = "--tenon-storage-engine=bolt";
    private static final String LONG = "n".repeat(40_000);
    private static final String FILE = "/dir/" + LONG + "/file";
    private static final String EMPTY_DIRECTORY = "\"nodes\":[{\"key\":\"/dir\",\"dir\":true,\"modifiedIndex\"";

    private static LocalAuthority authority;
    private static Issued certificate;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @BeforeAll
    static void issueCertificate(@TempDir Path certificates) throws IOException {
        authority = LocalAuthority.in(certificates);
        certificate = authority.issue("server", "ip:127.0.0.1");
    }

    /** etcd with TLS on its client port, which accepts such long paths. */
    private static final class SecuredEtcd implements AutoCloseable {
        private final String url = "https://127.0.0.1:" + FreePorts.next();
        private final EtcdServer server;

        SecuredEtcd(Path data, String... flags) {
            List<String> all = new ArrayList<>(List.of("--enable-v2", "--listen-client-urls=" + url, "--advertise-client-urls=" + url,
                    "--cert-file=" + certificate.certificate(), "--key-file=" + certificate.key()));
            all.addAll(List.of(flags));
            server = EtcdServer.start(data, all.toArray(String[]::new));
        }

        /** A command of the v2 API. */
        void run(String... words) {
            List<String> command = new ArrayList<>(List.of(EtcdPrograms.program("etcdctl").toString(), "--no-sync", "--ca-file=" + authority.certificate(),
                    "--endpoints=" + url, "--timeout=30s", "--total-timeout=60s"));
            command.addAll(List.of(words));
            CommandResult.of(command, Map.of("ETCDCTL_API", "2"), "").ok();
        }

        @Override
        public void close() {
            server.close();
        }
    }

    @Test
    void longPathLoggedByEtcdIsServed() throws Exception {
        InitialCluster cluster = InitialCluster.of("one", "other");
        try (TenonServer tenon = TenonServer.launch(folder.resolve("one"), cluster.flags("one", BOLT, "--enable-v2"));
                SecuredEtcd etcd = new SecuredEtcd(folder.resolve("other"), cluster.flags("other"))) {
            tenon.awaitReady();
            for (String value : List.of("first", "second")) {
                etcd.run("set", FILE, value);
                awaitTree(tenon, fileWith(value));
            }
            restart(tenon);
            awaitTree(tenon, fileWith("second"));
            etcd.run("rm", "--recursive", "/dir/" + LONG);
            awaitTree(tenon, EMPTY_DIRECTORY);
            restart(tenon);
            awaitTree(tenon, EMPTY_DIRECTORY);
        }
    }

    /** etcd has written no snapshot, so the tree is only in its log. */
    @Test
    void longPathIsImportedAndLongAuthNamesAreRefused() throws Exception {
        Path data = folder.resolve("data");
        try (SecuredEtcd etcd = new SecuredEtcd(data)) {
            etcd.run("set", FILE, "before");
            etcd.server.stop();
        }
        try (TenonServer tenon = TenonServer.start(data, BOLT, "--enable-v2")) {
            awaitTree(tenon, fileWith("before"));
            restart(tenon);
            awaitTree(tenon, fileWith("before"));
            longUserAndRoleNamesAreRefused(tenon);
        }
    }

    private static String fileWith(String value) {
        return "{\"key\":\"" + FILE + "\",\"value\":\"" + value + "\",";
    }

    private static void restart(TenonServer server) {
        server.stop();
        server.start();
    }

    /** The member may be behind the one that answered. */
    private static void awaitTree(TenonServer server, String part) {
        try (V2Client client = new V2Client(server.endpoint())) {
            Await.until("a tree with " + part, () -> {
                assertTrue(server.isAlive(), "the server ended");
                return client.send(Call.get("/v2/keys/?recursive=true")).body().contains(part);
            });
        }
    }

    /** Such names would stop members of etcd. */
    private static void longUserAndRoleNamesAreRefused(TenonServer server) throws Exception {
        try (GatewayClient gateway = new GatewayClient(server)) {
            Etcdctl client = new Etcdctl(server);
            assertSays("request is too large", client.run("user", "add", "--no-password", LONG).err());
            assertSays("request is too large", client.run("role", "add", LONG).err());
            for (String kind : List.of("user", "role")) {
                assertSays("request is too large", gateway.outcome("/v3/auth/" + kind + "/add", "{\"name\":\"" + LONG + "\"}"));
                assertSays(kind + " name is empty", gateway.outcome("/v3/auth/" + kind + "/add", "{}"));
            }
            assertEquals("OK", client.run("put", "still", "serving").ok());
        }
    }

    private static void assertSays(String reason, String answer) {
        assertTrue(answer.contains(reason), answer);
    }
}
