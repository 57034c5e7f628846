package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.harness.ManyProcessors;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import io.tenon.servers.JarSigning;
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
 * Takes three members from the previous archive to this build, back and forth again, with the commands of {@code docs/upgrading.md}. Each host is a folder
 * with its own {@code opt} and {@code var}, and the test plays {@code systemctl}. Each member has another storage engine.
 */
@Tag("long")
class ArchiveRollbackIT extends UpgradeStory {
    private static final List<String> ENGINES = List.of("mvstore", "rocksdb", "bolt");
    /** The operator keeps this fix of {@code lease} on the previous release. The next release supersedes it, and going back runs it again. */
    private static final String FIX = PreviousRelease.VERSION + ".fix1";
    /** The cluster's choice for {@code watch}. No release supersedes it, but it runs only on the release that it was built for. */
    private static final String OWN_VERSION = "99.0.0";

    @TempDir
    private Path folder;
    private final List<Host> hosts = new ArrayList<>();
    private JarSigning key;

    private record Host(Path root, String clientUrl, ServerProcess member) {
    }

    /**
     * The state of a member that {@link #makeChoices} changes. The rollouts choose the first three, and the first member keeps the others by itself.
     *
     * @param zstd the version of the bundle, or an empty text if it does not run. The same holds for the other bundles.
     */
    private record Effects(String maxTxnOps, String watch, String zstd, String quotaBytes, String lease, String console) {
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
        key = JarSigning.newKey("test");
        key.writeSignersFile(signersFile());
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
                "--tenon-rollout-signers-file=" + signersFile(), "--peer-cert-allowed-cn=root",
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
            makeChoices();
            assertChoicesHold("200", PreviousRelease.VERSION, OWN_VERSION, FIX);
            deleteAndCompact("/before/");
            String status = run(upgrade.getFirst().replace("https://10.0.0.1:2379", hosts.getFirst().clientUrl()));
            String leader = find("\\| (https://\\S+) .* true \\|", status);
            changeEach(hosts.stream().sorted(Comparator.comparing(each -> each.clientUrl().equals(leader))).toList(), upgrade.subList(1, 3), load);
            assertAllRun(Packages.VERSION);
            assertHashesAgree(run(upgrade.getLast()));
            assertUndoneFromTheBin("/before/");
            assertChoicesHold("200", Packages.VERSION, Packages.VERSION, Packages.VERSION);
            rollOut("set max-txn-ops=300");
            deleteAndCompact("/upgraded/");
            // The previous release then has to recover from a base that this build has written.
            tenon("shell", "-c", "backup save").ok();

            changeEach(hosts.subList(0, 1), back, load);
            awaitTransports(hosts.get(1), Map.of("mvstore", "zstd", "bolt", "zstd"));
            changeEach(hosts.subList(1, 3), back, load);
            assertAllRun(PreviousRelease.VERSION);
            assertChoicesHold("300", PreviousRelease.VERSION, OWN_VERSION, FIX);
            assertHashesAgree(run(upgrade.getLast()));
            assertUndoneFromTheBin("/upgraded/");
            load.assertNothingIsLost();
            assertEquals(List.of(), load.failures());
        }
        assertBackupRecovers(backupUrl(), "load/", folder + "/recovered.db");
        assertSecondUpgradeKeepsChoices(upgrade);
    }

    /** The last rollout can still be undone after two changes of the release. */
    private void assertSecondUpgradeKeepsChoices(List<String> upgrade) {
        // The new load writes the same keys.
        etcdctl("del", "--prefix", "load/").ok();
        try (WriteLoad load = new WriteLoad(arguments -> etcdctl(arguments.toArray(String[]::new)))) {
            changeEach(hosts, upgrade.subList(1, 3), load);
            assertAllRun(Packages.VERSION);
            assertChoicesHold("300", Packages.VERSION, Packages.VERSION, Packages.VERSION);
            rollOut("undo");
            assertChoicesHold("200", Packages.VERSION, Packages.VERSION, Packages.VERSION);
            assertHashesAgree(run(upgrade.getLast()));
            load.assertNothingIsLost();
            assertEquals(List.of(), load.failures());
        }
    }

    /** @param blocks the commands for a host, and those that then wait on the workstation */
    private void changeEach(List<Host> order, List<String> blocks, WriteLoad load) {
        for (Host host : order) {
            runOn(host, blocks.getFirst());
            run(blocks.getLast());
            load.awaitProgress();
        }
    }

    private void makeChoices() throws IOException {
        rollOut("set max-txn-ops=200");
        rollOut("deploy " + patch("watch", OWN_VERSION));
        rollOut("start transport-zstd");
        tenon("shell", "-c", "config set quota-backend-bytes=1GiB --keep").ok();
        tenon("shell", "-c", "update lease " + patch("lease", FIX) + " --keep").ok();
        tenon("shell", "-c", "stop console --keep").ok();
    }

    private Path patch(String bundle, String version) throws IOException {
        Path shipped = hosts.getFirst().root().resolve("opt/tenon/bundles/3-state/tenon-" + bundle + "-" + PreviousRelease.VERSION + ".jar");
        return key.signAs(shipped, version, Files.createTempFile(folder, bundle, ".jar"));
    }

    /** Each member first has to learn that the others are ready. */
    private void rollOut(String change) {
        hosts.forEach(host -> Await.value("rollouts on " + host.root(), () -> tenon(host, "shell", "-c", "rollout status").output(),
                status -> status.lines().filter(line -> line.strip().endsWith("takes part")).count() == hosts.size()));
        tenon("shell", "-c", "rollout " + change + " --yes --observe 1s").ok();
    }

    private void assertChoicesHold(String maxTxnOps, String version, String watch, String lease) {
        awaitEffects(hosts.getFirst(), new Effects(maxTxnOps, watch, version, "1073741824", lease, ""));
        hosts.subList(1, 3).forEach(host -> awaitEffects(host, new Effects(maxTxnOps, watch, version, "0", version, version)));
        awaitTransports(hosts.get(1), Map.of("mvstore", "zstd", "bolt", "zstd"));
    }

    /** A member starts its console after it serves. */
    private void awaitEffects(Host host, Effects expected) {
        Await.value(expected + " on " + host.root(), () -> effects(host), expected::equals);
    }

    private Effects effects(Host host) {
        Map<String, String> flags = column(rows(host, "config --all", "flags"), "flag", "value");
        Map<String, String> running = column(rows(host, "bundles", "bundles").filter(row -> row.get("state").getAsString().equals("active")),
                "name", "version");
        return new Effects(flags.get("max-txn-ops"), running.getOrDefault("watch", ""), running.getOrDefault("transport-zstd", ""),
                flags.get("quota-backend-bytes"), running.getOrDefault("lease", ""), running.getOrDefault("console", ""));
    }

    private void awaitTransports(Host host, Map<String, String> expected) {
        Await.value(expected + " from " + host.root(), () -> column(rows(host, "members", "members"), "name", "transport"), expected::equals);
    }

    /** The rows of a table in the answer of a command; none while the shell starts. */
    private static Stream<JsonObject> rows(Host host, String command, String table) {
        CommandResult result = tenon(host, "shell", "-c", command + " --json");
        return result.exitCode() != 0 ? Stream.empty()
                : JsonParser.parseString(result.out()).getAsJsonObject().getAsJsonArray(table).asList().stream().map(JsonElement::getAsJsonObject);
    }

    private static Map<String, String> column(Stream<JsonObject> rows, String key, String value) {
        return rows.filter(row -> !row.get(value).isJsonNull())
                .collect(Collectors.toMap(row -> row.get(key).getAsString(), row -> row.get(value).getAsString()));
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
                playSystemctl(host, line);
            } else {
                run(line.replace(" /", " " + host.root() + "/"));
            }
        }
    }

    private void playSystemctl(Host host, String line) {
        ServerProcess member = host.member();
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

    private Path signersFile() {
        return folder.resolve("signers.pem");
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
        return tenon(hosts.getFirst(), arguments);
    }

    private static CommandResult tenon(Host host, String... arguments) {
        Path root = host.root();
        return CommandResult.of(Stream.concat(Stream.of(root + "/opt/tenon/bin/tenon"), Stream.of(arguments)).toList(),
                Map.of("ETCD_DATA_DIR", root + "/var/lib/tenon"), "");
    }
}
