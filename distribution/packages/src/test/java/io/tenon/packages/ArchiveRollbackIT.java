package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.ManyProcessors;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes three members from the previous archive to this build and back, with the commands of {@code docs/upgrading.md}. Each host is a folder with its own
 * {@code opt} and {@code var}, and the test plays {@code systemctl}. Each member has another storage engine, and that of {@code bolt} keeps a real database
 * at the path of the placeholder.
 */
@Tag("long")
class ArchiveRollbackIT extends UpgradeStory {
    private static final List<String> ENGINES = List.of("mvstore", "rocksdb", "bolt");

    @TempDir
    private Path folder;
    private final List<Host> hosts = new ArrayList<>();

    private record Host(Path root, String clientUrl, ServerProcess member) {
    }

    @BeforeEach
    void startPreviousRelease() throws IOException {
        Packages.requirePrograms("openssl", "curl");
        Path previous = PreviousRelease.archive();
        Files.copy(Packages.ofArchive(".tar.gz"), folder.resolve("tenon-" + Packages.VERSION + "-linux-x64.tar.gz"));
        run("""
                key='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
                openssl req -x509 $key -subj /CN=ca -keyout ca.key -out ca.crt
                openssl req $key -subj /CN=root -keyout tls.key |
                    openssl x509 -req -CA ca.crt -CAkey ca.key -CAcreateserial -extfile <(echo subjectAltName=IP:127.0.0.1) -out tls.crt""");
        Map<String, String> peerUrls = ENGINES.stream().collect(Collectors.toMap(engine -> engine, _ -> "https://127.0.0.1:" + FreePorts.next()));
        for (String engine : ENGINES) {
            Host host = host(engine, peerUrls);
            hosts.add(host);
            CommandResult.of("tar", "-xzf", previous.toString(), "-C", Files.createDirectories(host.root().resolve("opt")).toString()).ok();
            linkPreviousRelease(host);
            host.member().launch();
        }
        hosts.forEach(host -> host.member().awaitReady(ChartRelease.TIMEOUT));
    }

    private Host host(String engine, Map<String, String> peerUrls) {
        Path root = folder.resolve(engine);
        String clientUrl = "https://127.0.0.1:" + FreePorts.next();
        List<String> command = new ArrayList<>(List.of(root + "/opt/tenon/bin/tenon", "--name=" + engine, "--data-dir=" + root + "/var/lib/tenon",
                "--listen-client-urls=" + clientUrl, "--advertise-client-urls=" + clientUrl, "--listen-peer-urls=" + peerUrls.get(engine),
                "--initial-advertise-peer-urls=" + peerUrls.get(engine), "--tenon-storage-engine=" + engine, "--tenon-backup-url=" + backupUrl(),
                "--initial-cluster=" + ENGINES.stream().map(name -> name + "=" + peerUrls.get(name)).collect(Collectors.joining(","))));
        for (String side : List.of("--", "--peer-")) {
            command.addAll(List.of(side + "cert-file=" + folder + "/tls.crt", side + "key-file=" + folder + "/tls.key",
                    side + "trusted-ca-file=" + folder + "/ca.crt", side + "client-cert-auth"));
        }
        Map<String, String> environment = ManyProcessors.addToFirst(ENGINES.indexOf(engine), Map.of("TENON_JAVA_OPTS", JAVA_OPTIONS));
        return new Host(root, clientUrl, new ServerProcess(command, environment, root.resolve("log")));
    }

    @AfterEach
    void endMembers() {
        hosts.forEach(host -> host.member().close());
    }

    @Test
    void clusterGoesBackWithoutALostWrite() throws IOException {
        List<String> upgrade = blocks("Upgrading on hosts", 4);
        List<String> back = blocks("Going back on hosts", 2);
        try (WriteLoad load = new WriteLoad(arguments -> etcdctl(arguments.toArray(String[]::new)))) {
            deleteAndCompact("/before/");
            String status = run(upgrade.getFirst().replace("https://10.0.0.1:2379", hosts.getFirst().clientUrl()));
            String leader = find("\\| (https://\\S+) .* true \\|", status);
            for (Host host : hosts.stream().sorted(Comparator.comparing(each -> each.clientUrl().equals(leader))).toList()) {
                runOn(host, upgrade.get(1));
                run(upgrade.get(2));
                load.awaitProgress();
            }
            assertAllRun(Packages.VERSION);
            assertHashesAgree(run(upgrade.getLast()));
            assertUndoneFromTheBin("/before/");
            deleteAndCompact("/upgraded/");
            // The previous release then has to recover from a base that this build has written.
            tenon("shell", "-c", "backup save").ok();

            assertPlaceholderIsRefused(hosts.getFirst());
            for (Host host : hosts) {
                runOn(host, back.getFirst());
                run(back.getLast());
                load.awaitProgress();
            }
            assertAllRun(PreviousRelease.VERSION);
            assertHashesAgree(run(upgrade.getLast()));
            assertUndoneFromTheBin("/upgraded/");
            load.assertNothingIsLost();
            assertEquals(List.of(), load.failures());
        }
        assertBackupRecovers(backupUrl(), "load/", folder + "/recovered.db");
    }

    /** An operator changes only the link. */
    private void assertPlaceholderIsRefused(Host host) {
        host.member().stop();
        linkPreviousRelease(host);
        host.member().launch();
        assertNotEquals(0, host.member().awaitExit());
        assertTrue(host.member().log().contains(REFUSAL), host.member()::log);
    }

    private void linkPreviousRelease(Host host) {
        runOn(host, "ln -sfn /opt/tenon-" + PreviousRelease.VERSION + " /opt/tenon");
    }

    private void assertAllRun(String version) {
        hosts.forEach(host -> assertVersion(version,
                run("curl --silent --fail --noproxy '*' --cacert ca.crt --cert tls.crt --key tls.key " + host.clientUrl() + "/metrics")));
    }

    private void runOn(Host host, String commands) {
        for (String line : commands.replace("systemctl restart tenon", "systemctl stop tenon\nsystemctl start tenon").lines().toList()) {
            if (line.startsWith("systemctl")) {
                playSystemctl(host.member(), line);
            } else {
                run(line.replace(" /", " " + host.root() + "/"));
            }
        }
    }

    private static void playSystemctl(ServerProcess member, String line) {
        if (line.equals("systemctl start tenon")) {
            member.launch();
            member.awaitReady(ChartRelease.TIMEOUT);
            return;
        }
        assertEquals("systemctl stop tenon", line);
        if (member.isAlive()) {
            member.stop();
        }
    }

    private String run(String commands) {
        return CommandResult.of(List.of("env", "--chdir=" + folder, "bash", "-e", "-o", "pipefail", "-c", commands), variables(), "").ok();
    }

    private Map<String, String> variables() {
        return Map.of("PATH", Packages.etcdProgram("etcdctl").getParent() + ":" + System.getenv("PATH"),
                "ETCDCTL_ENDPOINTS", hosts.stream().map(Host::clientUrl).collect(Collectors.joining(",")),
                "ETCDCTL_CACERT", folder + "/ca.crt", "ETCDCTL_CERT", folder + "/tls.crt", "ETCDCTL_KEY", folder + "/tls.key",
                "ETCDCTL_DIAL_TIMEOUT", "15s", "ETCDCTL_COMMAND_TIMEOUT", "15s");
    }

    private String backupUrl() {
        return folder.resolve("backup").toString();
    }

    @Override
    CommandResult etcdctl(String... arguments) {
        return CommandResult.of(Stream.concat(Stream.of(Packages.etcdProgram("etcdctl").toString()), Stream.of(arguments)).toList(), variables(), "");
    }

    @Override
    CommandResult tenon(String... arguments) {
        Path root = hosts.getFirst().root();
        return CommandResult.of(Stream.concat(Stream.of(root + "/opt/tenon/bin/tenon"), Stream.of(arguments)).toList(),
                Map.of("ETCD_DATA_DIR", root + "/var/lib/tenon"), "");
    }
}
