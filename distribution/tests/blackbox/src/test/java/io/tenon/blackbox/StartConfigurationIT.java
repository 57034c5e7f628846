package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.ServerKind;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node starts with the usual configurations of etcd: a package's unit, a compose file, a configuration file. */
class StartConfigurationIT {

    /** The keys of the sample that comes with etcd 3.5, most of them with their defaults or empty. */
    private static final String SAMPLE = """
            # This is the configuration file for the etcd server.
            name: 'größe-1'
            data-dir: DATA
            wal-dir:
            snapshot-count: 10000
            heartbeat-interval: 100
            election-timeout: 1000
            quota-backend-bytes: 0
            listen-peer-urls: PEER
            listen-client-urls: CLIENT
            max-snapshots: 5
            max-wals: 5
            cors:
            initial-advertise-peer-urls: PEER
            advertise-client-urls: CLIENT
            discovery:
            discovery-fallback: 'proxy'
            discovery-proxy:
            discovery-srv:
            initial-cluster:
            initial-cluster-token: 'etcd-cluster'
            initial-cluster-state: 'new'
            strict-reconfig-check: false
            enable-pprof: false
            proxy: 'off'
            proxy-failure-wait: 5000
            proxy-refresh-interval: 30000
            proxy-dial-timeout: 1000
            proxy-write-timeout: 5000
            proxy-read-timeout: 0
            client-transport-security:
              cert-file:
              key-file:
              client-cert-auth: false
              trusted-ca-file:
              auto-tls: false
            peer-transport-security:
              cert-file:
              key-file:
              client-cert-auth: false
              trusted-ca-file:
              auto-tls: false
              allowed-cn:
              allowed-hostname:
            self-signed-cert-validity: 1
            log-level: info
            logger: zap
            log-outputs: [stderr]
            force-new-cluster: false
            auto-compaction-mode: periodic
            auto-compaction-retention: "1"
            """;

    @TempDir
    Path folder;
    private final String client = "http://127.0.0.1:" + FreePorts.next();
    private final String peer = "http://127.0.0.1:" + FreePorts.next();

    /** Runs while the node serves. */
    private interface Check {
        void run() throws IOException, InterruptedException;
    }

    /** Starts a node, checks that it serves, and returns its log. */
    private String logOfAStart(Map<String, String> environment, String... arguments) throws IOException, InterruptedException {
        return logOfAStart(environment, () -> { }, arguments);
    }

    private String logOfAStart(Map<String, String> environment, Check check, String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("env", "--chdir", folder.toString(), ServerKind.image().resolve("bin/tenon").toString()));
        command.addAll(List.of(arguments));
        try (ServerProcess node = new ServerProcess(command, environment, folder.resolve("log")); HttpClient http = HttpClient.newHttpClient()) {
            node.start();
            var answer = http.send(HttpRequest.newBuilder(URI.create(client + "/health")).build(), HttpResponse.BodyHandlers.ofString());
            assertEquals(200, answer.statusCode(), answer.body());
            check.run();
            String log = node.log();
            node.stop();
            return log;
        }
    }

    private static List<String> warnings(String log) {
        return log.lines().filter(line -> line.startsWith("{\"level\":\"warn\"") && line.contains("launcher")).toList();
    }

    private static void assertStarted(String log, String name) {
        assertTrue(log.contains("\"msg\":\"starting\",\"name\":\"" + name + "\""), log);
        assertEquals(List.of(), warnings(log));
    }

    /** Debian's unit sets three variables and reads more from /etc/default/etcd. */
    @Test
    void systemdUnitOfPackage() throws Exception {
        String log = logOfAStart(Map.of("DAEMON_ARGS", "", "ETCD_NAME", "host-1", "ETCD_DATA_DIR", folder.resolve("default").toString(),
                "ETCD_LISTEN_CLIENT_URLS", client, "ETCD_ADVERTISE_CLIENT_URLS", client, "ETCD_LISTEN_PEER_URLS", peer,
                "ETCD_INITIAL_ADVERTISE_PEER_URLS", peer, "ETCD_ENABLE_V2", "false"));
        assertStarted(log, "host-1");
        assertTrue(Files.isDirectory(folder.resolve("default/member")));
    }

    /** Combines flags of the newest kubeadm with variables of a compose file. */
    @Test
    void containerVariablesAndFlags() throws Exception {
        var environment = new HashMap<>(Map.of("ETCD_NAME", "etcd1", "ETCD_INITIAL_CLUSTER", "etcd1=" + peer, "ETCD_INITIAL_CLUSTER_STATE", "new",
                "ETCD_INITIAL_CLUSTER_TOKEN", "tkn", "ETCD_LISTEN_CLIENT_URLS", client, "ETCD_ADVERTISE_CLIENT_URLS", client));
        environment.putAll(Map.of("ETCD_LISTEN_PEER_URLS", peer, "ETCD_INITIAL_ADVERTISE_PEER_URLS", peer, "ETCD_AUTO_COMPACTION_MODE", "revision",
                "ETCD_AUTO_COMPACTION_RETENTION", "1000", "ETCD_QUOTA_BACKEND_BYTES", "4294967296", "ALLOW_NONE_AUTHENTICATION", "yes"));
        assertStarted(logOfAStart(environment, "--data-dir=" + folder.resolve("data"), "--feature-gates=InitialCorruptCheck=true",
                "--watch-progress-notify-interval=5s", "--snapshot-count=10000"), "etcd1");
    }

    private String sample() {
        return SAMPLE.replace("DATA", folder.resolve("data").toString()).replace("CLIENT", client).replace("PEER", peer);
    }

    /** The output of a command of the shell, which is started in this folder. */
    private static String shell(Path place, String... options) {
        var command = new ArrayList<>(List.of("env", "--chdir", place.toString(), ServerKind.image().resolve("bin/tenon").toString(), "shell", "-c", "status"));
        command.addAll(List.of(options));
        return CommandResult.of(command).output();
    }

    @Test
    void nodeStartsWithSampleFileAndShellFindsIt() throws Exception {
        Path file = Files.writeString(folder.resolve("etcd.conf.yml"), sample());
        Path elsewhere = Files.createDirectory(folder.resolve("elsewhere"));
        String log = logOfAStart(Map.of("ETCD_NAME", "nobody"), () -> {
            assertTrue(shell(folder).contains("größe-1"));
            assertTrue(shell(elsewhere, "--config-file", "../etcd.conf.yml").contains("größe-1"));
            assertTrue(shell(elsewhere).startsWith("tenon shell: no node answers at " + elsewhere + "/default.etcd/"));
            assertEquals("tenon shell: no running node was started with other.yml; --data-dir names another one\n", shell(folder, "--config-file=other.yml"));
        }, "--config-file", file.getFileName().toString());
        assertStarted(log, "größe-1");
    }
}
