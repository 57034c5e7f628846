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
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
    private static final String PROTECTED = "/app/";
    /** The first member gets this value as its flag together with the new release, and loses it when it goes back. */
    private static final String PROTECTED_BY_FLAG = "/app/,/more/";
    /** An added bundle that was built against the previous release. */
    private static final Path NOTES = Path.of("../tests/blackbox/src/test/resources/released/863b0cd7/notes.jar");

    @TempDir
    private Path folder;
    private final List<Host> hosts = new ArrayList<>();
    private JarSigning key;
    /** The cluster's choice for {@code max-txn-ops}. */
    private int maxTxnOps;

    private record Host(Path root, String clientUrl, ServerProcess member) {
        String name() {
            return root.getFileName().toString();
        }

        boolean isUpgraded() {
            try {
                return root.resolve("opt/tenon").toRealPath().endsWith("tenon-" + Packages.VERSION);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }

    /**
     * The state of a member that {@link #makeChoices} changes. The rollouts choose the first five, and the first member keeps the others by itself. The
     * quota of the second member is an exception.
     *
     * @param zstd the version of the bundle, or an empty text if it does not run. The same holds for the other bundles.
     */
    private record Effects(String maxTxnOps, String protect, String notes, String watch, String zstd, String quotaBytes, String lease, String console) {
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
            assertChoicesHold();
            deleteAndCompact("/before/");
            lead(hosts.getLast());
            String status = run(upgrade.getFirst().replace("https://10.0.0.1:2379", hosts.getFirst().clientUrl()));
            assertEquals(hosts.getLast().clientUrl(), find("\\| (https://\\S+) .* true \\|", status));
            changeEach(hosts.subList(0, 1), upgrade.subList(1, 3), load);
            rollOutUnderEachRelease();
            changeEach(hosts.subList(1, 3), upgrade.subList(1, 3), load);
            assertAllRun(Packages.VERSION);
            assertHashesAgree(run(upgrade.getLast()));
            assertUndoneFromTheBin("/before/");
            chooseMaxTxnOps(hosts.getFirst(), 300);
            deleteAndCompact("/upgraded/");
            // The previous release then has to recover from a base that this build has written.
            tenon("shell", "-c", "backup save").ok();

            changeEach(hosts, back, load);
            assertAllRun(PreviousRelease.VERSION);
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
            rollOut(hosts.getFirst(), "undo");
            maxTxnOps = 220;
            assertChoicesHold();
            assertHashesAgree(run(upgrade.getLast()));
            load.assertNothingIsLost();
            assertEquals(List.of(), load.failures());
        }
    }

    /** Only the first member has the new release. Each command comes from a member of the other release than the leader's. */
    private void rollOutUnderEachRelease() {
        lead(hosts.getFirst());
        chooseMaxTxnOps(hosts.getLast(), 210);
        assertChoicesHold();
        lead(hosts.getLast());
        chooseMaxTxnOps(hosts.getFirst(), 220);
        assertChoicesHold();
    }

    private void lead(Host host) {
        String id = find("(?m)^(\\w+), started, " + host.name() + ",", etcdctl("member", "list").ok());
        Await.value("the leadership of " + host.name(), () -> etcdctl("move-leader", id), result -> result.exitCode() == 0);
    }

    /** @param blocks the commands for a host, and those that then wait on the workstation */
    private void changeEach(List<Host> order, List<String> blocks, WriteLoad load) {
        for (Host host : order) {
            runOn(host, blocks.getFirst());
            run(blocks.getLast());
            load.awaitProgress();
            assertChoicesHold();
        }
    }

    private void makeChoices() throws IOException {
        Host first = hosts.getFirst();
        chooseMaxTxnOps(first, 200);
        rollOut(first, "set tenon-protect=" + PROTECTED);
        rollOut(first, "set quota-backend-bytes=2GiB --member " + hosts.get(1).name());
        rollOut(first, "deploy " + patch("watch", OWN_VERSION) + " " + key.signAs(NOTES, "1.0.0", folder.resolve("notes.jar")));
        rollOut(first, "start transport-zstd");
        tenon("shell", "-c", "config set quota-backend-bytes=1GiB --keep").ok();
        tenon("shell", "-c", "update lease " + patch("lease", FIX) + " --keep").ok();
        tenon("shell", "-c", "stop console --keep").ok();
    }

    private Path patch(String bundle, String version) throws IOException {
        Path shipped = hosts.getFirst().root().resolve("opt/tenon/bundles/3-state/tenon-" + bundle + "-" + PreviousRelease.VERSION + ".jar");
        return key.signAs(shipped, version, Files.createTempFile(folder, bundle, ".jar"));
    }

    private void chooseMaxTxnOps(Host shell, int value) {
        rollOut(shell, "set max-txn-ops=" + value);
        maxTxnOps = value;
    }

    /** Each member first has to learn that the others are ready. */
    private void rollOut(Host shell, String change) {
        hosts.forEach(host -> Await.value("rollouts on " + host.root(), () -> tenon(host, "shell", "-c", "rollout status").output(),
                status -> status.lines().filter(line -> line.strip().endsWith("takes part")).count() == hosts.size()));
        tenon(shell, "shell", "-c", "rollout " + change + " --yes --observe 1s").ok();
    }

    private void assertChoicesHold() {
        for (Host host : hosts) {
            Effects expected = expectedEffects(host);
            // A member starts its console after it serves.
            Await.value(expected + " on " + host.root(), () -> effects(host), expected::equals);
            for (String prefix : expected.protect().split(",", -1)) {
                run("""
                        export ETCDCTL_ENDPOINTS=%s
                        etcdctl put %2$sa kept
                        etcdctl put %2$sb kept
                        (etcdctl del --prefix %2$s 2>&1 || true) | grep 'allows single keys only'""".formatted(host.clientUrl(), prefix));
            }
        }
        awaitTransports(hosts.get(1), Map.of("mvstore", "zstd", "bolt", "zstd"));
    }

    private Effects expectedEffects(Host host) {
        String version = host.isUpgraded() ? Packages.VERSION : PreviousRelease.VERSION;
        String watch = host.isUpgraded() ? version : OWN_VERSION;
        String chosen = String.valueOf(maxTxnOps);
        if (!host.equals(hosts.getFirst())) {
            return new Effects(chosen, PROTECTED, "1.0.0", watch, version, host.equals(hosts.get(1)) ? "2147483648" : "0", version, version);
        }
        return new Effects(chosen, host.isUpgraded() ? PROTECTED_BY_FLAG : PROTECTED, "1.0.0", watch, version, "1073741824",
                host.isUpgraded() ? version : FIX, "");
    }

    private Effects effects(Host host) {
        Map<String, String> flags = column(rows(host, "config --all", "flags"), "flag", "value");
        Map<String, String> running = column(rows(host, "bundles", "bundles").filter(row -> row.get("state").getAsString().equals("active")),
                "name", "version");
        return new Effects(flags.get("max-txn-ops"), flags.get("tenon-protect"), running.getOrDefault("notes", ""), running.getOrDefault("watch", ""),
                running.getOrDefault("transport-zstd", ""), flags.get("quota-backend-bytes"), running.getOrDefault("lease", ""),
                running.getOrDefault("console", ""));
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
            member.launch(host.equals(hosts.getFirst()) && host.isUpgraded() ? List.of("--tenon-protect=" + PROTECTED_BY_FLAG) : List.of());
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
