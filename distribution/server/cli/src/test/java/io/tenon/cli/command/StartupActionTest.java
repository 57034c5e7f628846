package io.tenon.cli.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.Compat;
import io.tenon.api.config.DataVersions;
import io.tenon.api.config.NodeConfig;
import io.tenon.cli.ShippedFlags;
import io.tenon.cli.command.StartupAction.Print;
import io.tenon.cli.command.StartupAction.Refuse;
import io.tenon.cli.command.StartupAction.Start;
import io.tenon.cli.compat.CompatChoice;
import io.tenon.cli.compat.StoredVersions.VersionSource;
import io.tenon.cli.log.LogLine;
import io.tenon.cli.log.LogLine.Severity;
import io.tenon.spi.transport.ClusterLookup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

class StartupActionTest {

    private static final BuildInfo BUILD = new BuildInfo("0.1.0", "abc");

    @Test
    void flagsAndVariablesAreCombined() {
        var start = start(Map.of("ETCD_NAME", "n1", "ETCD_DATA_DIR", "", "PATH", "/bin"), "--max-txn-ops", "5");
        assertEquals("n1", start.config().name());
        assertEquals("n1.etcd", start.config().dataDirectory().toString());
        assertEquals(5, start.config().limits().maxTxnOps());
        assertEquals(List.of(new LogLine(Severity.INFO, "recognized and used environment variable").with("variable-name", "ETCD_NAME")
                .with("variable-value", "n1")), start.notices());
    }

    @Test
    void versionOfTheImageHoldsUnlessAFlagNamesOne(@TempDir Path folder) throws IOException {
        var image = Map.of("TENON_ETCD_VERSION", "3.6");
        Path file = Files.writeString(folder.resolve("etcd.yml"), "name: a\n");
        assertEquals("3.6", start(image).config().compat().minorVersion());
        assertEquals("3.6", start(image, "--config-file", file.toString()).config().compat().minorVersion());
        assertEquals("3.7", start(image, "--tenon-compat=3.7").config().compat().minorVersion());
    }

    @Test
    void passwordsAreNotLogged() {
        var start = start(Map.of("ETCD_DISCOVERY_PASSWORD", "secret", "ETCD_DISCOVERY_USER", "u:secret"), "--tenon-compat=3.6");
        assertEquals("secret", start.config().flags().get("discovery-password"));
        assertEquals(2, start.notices().size());
        assertTrue(start.notices().stream().noneMatch(line -> line.toString().contains("secret")), start.notices().toString());
    }

    @Test
    void clusterTokenIsLogged() {
        var notice = new LogLine(Severity.INFO, "recognized and used environment variable").with("variable-name", "ETCD_INITIAL_CLUSTER_TOKEN");
        assertEquals(List.of(notice.with("variable-value", "blue")), start(Map.of("ETCD_INITIAL_CLUSTER_TOKEN", "blue")).notices());
    }

    @Test
    void flagTogetherWithItsVariableIsFatal() {
        var refuse = refuse(Map.of("ETCD_NAME", "n1"), "--name", "n2");
        assertEquals(new LogLine(Severity.FATAL, "conflicting environment variable is shadowed by corresponding command-line flag"
                + " (either unset environment variable or disable flag))").with("environment-variable", "ETCD_NAME"), refuse.reason());
    }

    @Test
    void unknownVariableIsAWarning() {
        assertEquals(List.of(new LogLine(Severity.WARN, "unrecognized environment variable").with("environment-variable", "ETCD_NOPE=1"),
                new LogLine(Severity.WARN, "unrecognized environment variable").with("environment-variable", "ETCD_VERSION=true")),
                start(Map.of("ETCD_NOPE", "1", "ETCD_VERSION", "true")).notices());
    }

    @Test
    void unsupportedArchitectureNeedsItsVariable() {
        Start start = start(Map.of("ETCD_UNSUPPORTED_ARCH", "riscv64"));
        assertEquals(List.of(), start.notices());
        assertEquals(start, new Architecture("arm64").admit(start, Map.of()));
        assertEquals("ETCD_UNSUPPORTED_ARCH=riscv64",
                assertInstanceOf(Refuse.class, new Architecture("riscv64").admit(start, Map.of("ETCD_UNSUPPORTED_ARCH", "386"))).reason().fields().get("use"));
        var admitted = assertInstanceOf(Start.class, new Architecture("riscv64").admit(start, Map.of("ETCD_UNSUPPORTED_ARCH", "riscv64")));
        assertEquals("running etcd on unsupported architecture since ETCD_UNSUPPORTED_ARCH is set", admitted.notices().getFirst().text());
    }

    @Test
    void numbersAndQuotesOfVariablesAreNormalized() {
        assertEquals(8L << 30, start(Map.of("ETCD_QUOTA_BACKEND_BYTES", "8.589934592e+09")).config().storage().quotaBytes());
        assertEquals("false", start(Map.of("ETCD_PRE_VOTE", "no")).config().flags().get("pre-vote"));
        assertEquals("2s", start(Map.of("ETCD_GRPC_KEEPALIVE_TIMEOUT", "'2s'")).config().flags().get("grpc-keepalive-timeout"));
        assertEquals("\"m1\"", start(Map.of("ETCD_NAME", "\"m1\"")).config().name());
        assertEquals(1_000_000, start(Map.of(), "--max-txn-ops=1e+06").config().limits().maxTxnOps());
        assertEquals(Duration.ofHours(24), start(Map.of(), "--auto-compaction-retention=024").config().compaction().retentionPeriod());
    }

    @Test
    void unreadableVariableIsRefused() {
        assertEquals("invalid value \"abc\" for ETCD_HEARTBEAT_INTERVAL: parse error",
                error(refuse(Map.of("ETCD_HEARTBEAT_INTERVAL", "abc"))));
    }

    @Test
    void compatVersionMayComeFromTheEnvironment() {
        assertEquals(Compat.V3_6, start(Map.of("ETCD_TENON_COMPAT", "3.6", "ETCD_COMPACTION_BATCH_LIMIT", "7")).config().compat());
        assertEquals(Compat.V3_6, start(Map.of("ETCD_TENON_COMPAT", "3.6"), "--compaction-batch-limit=7").config().compat());
    }

    @Test
    void deprecatedFlagNamesWorkWithAWarning() {
        assertEquals(7, start(Map.of(), "--compaction-batch-limit=7").config().compaction().batchLimit());
        assertEquals(List.of(new LogLine(Severity.WARN, "--experimental-compaction-batch-limit is deprecated in v3.6 and will be decommissioned in v3.7. "
                + "Use '--compaction-batch-limit' instead.").with("flag", "experimental-compaction-batch-limit")
                .with("use", "--compaction-batch-limit")),
                start(Map.of(), "--experimental-compaction-batch-limit=7", "--tenon-compat=3.7").notices());
        assertTrue(error(refuse(Map.of("ETCD_FEATURE_GATES", "LeaseCheckpoint=true"), "--experimental-enable-lease-checkpoint"))
                .startsWith("cannot set --experimental-"));
    }

    @Test
    void invalidCommandLineShowsUsageAndExitsWithTwo() {
        for (String argument : List.of("--nope", "--heartbeat-interval=x")) {
            var print = assertInstanceOf(Print.class, of(Map.of(), argument));
            assertEquals(2, print.exitCode());
            assertEquals("", print.out());
            assertTrue(print.err().contains("\nUsage:\n"));
        }
    }

    @Test
    void bootstrapFlagsExcludeOneAnother() {
        assertEquals("multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\", \"discovery\" or \"discovery-srv\"",
                error(refuse(Map.of(), "--initial-cluster=a=http://h:1", "--discovery-srv=d.org")));
        assertEquals("multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\", \"discovery\", \"discovery-endpoints\" or "
                + "\"discovery-srv\"", error(refuse(Map.of("ETCD_DISCOVERY_ENDPOINTS", "h:1"), "--tenon-compat=3.6", "--discovery-token=t",
                "--initial-cluster=a=http://h:1")));
        assertEquals("--discovery-endpoints and --discovery-token must be set together",
                error(refuse(Map.of(), "--tenon-compat=3.6", "--discovery-token=t")));
    }

    @Test
    void helpIsPrintedToOutAndUsageToErr() {
        var print = assertInstanceOf(Print.class, of(Map.of(), "--help"));
        assertEquals(0, print.exitCode());
        assertEquals(HelpText.USAGE, print.err());
        assertTrue(print.out().contains("\n  --data-dir "));
        assertTrue(print.out().contains("\n  --name 'default' "));
        assertTrue(print.out().lines().allMatch(line -> line.length() <= 130), print.out());
    }

    @Test
    void versionPrintsEtcdVersionFirst() {
        var print = assertInstanceOf(Print.class, of(Map.of(), "--version"));
        assertEquals(0, print.exitCode());
        assertEquals("etcd Version: 3.5.33\nTenon Version: 0.1.0\nGit SHA: abc\n", print.out().substring(0, print.out().indexOf("Java Version")));
        var newer = assertInstanceOf(Print.class, of(Map.of("ETCD_TENON_COMPAT", "3.7"), "--version"));
        assertTrue(newer.out().startsWith("etcd Version: 3.7."));
    }

    @Test
    void refusalsNameTheReason() {
        assertEquals("'extra' is not a valid flag", error(refuse(Map.of(), "extra")));
        assertEquals("--heartbeat-interval must be >0 (set to 0ms)", error(refuse(Map.of(), "--heartbeat-interval=0")));
        assertEquals("--tenon-compat must be 3.5, 3.6, 3.7 or 3.8 (set to 2)", error(refuse(Map.of(), "--tenon-compat=2")));
    }

    @Test
    void configurationFileReplacesFlagsAndVariables(@TempDir Path folder) throws IOException {
        String file = Files.writeString(folder.resolve("etcd.yml"), "name: m1\nTenon-Compat: 3.6\nmax-learners: 2\n").toString();
        for (Start start : List.of(start(Map.of("ETCD_NAME", "n1", "ETCD_HEARTBEAT_INTERVAL", "abc", "ETCD_NOPE", "1"), "--config-file", file, "--name=n2"),
                start(Map.of("ETCD_CONFIG_FILE", file), "--max-txn-ops=5"))) {
            assertEquals("m1", start.config().name());
            assertEquals(128, start.config().limits().maxTxnOps());
            assertEquals(Compat.V3_6, start.config().compat());
            assertEquals(List.of(new LogLine(Severity.INFO, "loaded server configuration, other configuration command line flags and environment variables "
                    + "will be ignored if provided").with("path", file)), start.notices());
        }
    }

    @Test
    void fileWithoutAdvertisedClientUrlGetsTheDefault(@TempDir Path folder) throws IOException {
        String file = Files.writeString(folder.resolve("etcd.yml"), "listen-client-urls: http://127.0.0.1:1").toString();
        Start start = start(Map.of(), "--config-file", file);
        assertEquals("[http://localhost:2379]", start.config().urls().advertiseClient().toString());
        assertEquals("http://localhost:2379", start.notices().getLast().fields().get("advertised"));
    }

    @Test
    void invalidConfigurationFileIsRefusedWithItsLine(@TempDir Path folder) throws IOException {
        assertEquals("open /nothere: no such file or directory", error(refuse(Map.of("ETCD_CONFIG_FILE", "/nothere"))));
        String file = Files.writeString(folder.resolve("etcd.yml"), "heartbeat-interval: 0").toString();
        Refuse refuse = refuse(Map.of(), "--config-file=" + file);
        assertEquals("--heartbeat-interval must be >0 (set to 0ms)", error(refuse));
        assertEquals(file, refuse.notices().getFirst().fields().get("path"));
        assertEquals("1", refuse.reason().fields().get("line"));
        Files.writeString(folder.resolve("etcd.yml"), "name: a\nauto-compaction-retention: 1d");
        assertEquals("2", refuse(Map.of(), "--config-file=" + file).reason().fields().get("line"));
        Files.writeString(folder.resolve("etcd.yml"), "name: a\npre-vote: perhaps");
        assertEquals(file + ": line 2: pre-vote: \"perhaps\" is neither true nor false", error(refuse(Map.of(), "--config-file=" + file)));
    }

    @Test
    void undecodableFlagValueIsRefused() {
        String reason = error(refuse(Map.of("ETCD_NAME", "z\ufffd\ufffdrich")));
        assertTrue(reason.startsWith("--name=z\ufffd\ufffdrich is not text in "), reason);
    }

    @Test
    void flagsWithoutEffectAreWarnings() {
        assertEquals(List.of(new LogLine(Severity.WARN, "flag is no longer supported and is ignored").with("flag", "snapshot"),
                new LogLine(Severity.WARN, "flag has no effect in Tenon").with("flag", "backend-bbolt-freelist-type")),
                start(Map.of(), "--snapshot", "5", "--backend-bbolt-freelist-type=array").notices());
    }

    @Test
    void compatVersionDefaultsToThatOfTheData() {
        VersionSource data = folder -> folder.equals(Path.of("n1.etcd")) ? versions("3.6.0") : DataVersions.NONE;
        assertEquals(Compat.V3_6, start(data, Map.of(), "--name=n1").compat());
        assertEquals("3.6", start(data, Map.of(), "--name=n1").flags().get("tenon-compat"));
        assertEquals(Compat.V3_6, start(data, Map.of("ETCD_NAME", "n1")).compat());
        assertEquals(Compat.V3_6, start(data, Map.of("ETCD_DATA_DIR", "n1.etcd"), "--compaction-batch-limit=7").compat());
        assertEquals(Compat.V3_7, start(data, Map.of(), "--name=n1", "--tenon-compat=3.7").compat());
        assertEquals(Compat.V3_5, start(data, Map.of()).compat());
    }

    @Test
    void unsupportedVersionIsOneFatalLine() {
        for (String[] arguments : new String[][] {{"3.6.0", "--tenon-compat=3.5"}, {"3.9.0", "--name=n1"}}) {
            var refuse = assertInstanceOf(Refuse.class, StartupAction.of(List.of(arguments[1]), Map.of(), BUILD, folder -> versions(arguments[0])));
            assertEquals(Severity.FATAL, refuse.reason().severity());
            assertTrue(refuse.reason().fields().get("error").contains(arguments[0]), refuse.reason().toString());
            assertEquals(List.of(), refuse.notices());
        }
    }

    @Test
    void discoveredClusterVersionOverridesThatOfTheData() {
        assertEquals(Compat.V3_7, start(folder -> versions("3.6.0"), Map.of(CompatChoice.CLUSTER_VERSION, "3.7.0")).compat());
        assertInstanceOf(Refuse.class, of(Map.of(CompatChoice.CLUSTER_VERSION, "3.6.0"), "--tenon-compat=3.5"));
    }

    @Test
    void flagsOfNewerVersionsDoNotChangeTheCompatVersion() {
        assertEquals(Compat.V3_5, start(Map.of(), "--initial-cluster-state=existing", "--feature-gates=InitialCorruptCheck=true").config().compat());
    }

    @Test
    void unreadableDataIsOnlyAWarning() {
        var start = assertInstanceOf(Start.class, StartupAction.of(List.of(), Map.of(), BUILD, folder -> {
            throw new IOException("db is damaged");
        }));
        assertEquals(List.of(new LogLine(Severity.WARN, "cannot read the version of the data").with("error", "db is damaged")), start.notices());
    }

    private static DataVersions versions(String cluster) {
        return new DataVersions(Optional.empty(), Optional.of(cluster), Optional.empty());
    }

    private static NodeConfig start(VersionSource data, Map<String, String> environment, String... arguments) {
        return assertInstanceOf(Start.class, StartupAction.of(List.of(arguments), environment, BUILD, data)).config();
    }

    private static StartupAction of(Map<String, String> environment, String... arguments) {
        return StartupAction.of(List.of(arguments), environment, BUILD, folder -> DataVersions.NONE);
    }

    private static Start start(Map<String, String> environment, String... arguments) {
        return assertInstanceOf(Start.class, of(environment, arguments));
    }

    private static Refuse refuse(Map<String, String> environment, String... arguments) {
        return assertInstanceOf(Refuse.class, of(environment, arguments));
    }

    private static String error(Refuse refuse) {
        assertEquals("failed to verify flags", refuse.reason().text());
        return refuse.reason().fields().get("error");
    }

    private record FakeLookup(Optional<String> version) implements ClusterLookup {

        @Override
        public NodeConfig withMembers(NodeConfig config) {
            return config;
        }

        @Override
        public String clusterVersion(NodeConfig config) throws IOException {
            return version.orElseThrow(() -> new IOException("refused"));
        }
    }

    private static StartupAction firstStart(Optional<String> version, String... arguments) {
        Start start = assertInstanceOf(Start.class, StartupAction.of(List.of(arguments), Map.of(), BuildInfo.current(), _ -> DataVersions.NONE));
        return start.asFirstStart(() -> Optional.of(new FakeLookup(version)),
                data -> StartupAction.of(List.of(arguments), Map.of(), BuildInfo.current(), data));
    }

    @Test
    void joiningMemberStartsWithTheVersionOfItsCluster(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("tenon.yml"), "initial-cluster-state: existing\n");
        for (String argument : List.of("--initial-cluster-state=existing", "--config-file=" + file)) {
            Start start = assertInstanceOf(Start.class, firstStart(Optional.of("3.7.0"), argument));
            assertEquals(Compat.V3_7, start.config().compat());
            assertEquals(Optional.empty(), start.versionFixedBy(), "it still follows its peers");
        }
    }

    @Test
    @ExtendWith(ShippedFlags.class)
    void onlyAFounderIsAdvisedToChooseAVersion() {
        Predicate<StartupAction> advises = action -> assertInstanceOf(Start.class, action).notices().toString().contains("--tenon-compat=3.7");
        assertTrue(advises.test(firstStart(Optional.empty(), "--name=a")));
        assertFalse(advises.test(firstStart(Optional.empty(), "--tenon-peers=http://127.0.0.1:1", "--initial-advertise-peer-urls=http://127.0.0.1:1")));
    }

    @Test
    void joinOfUnsupportedClusterIsRefusedBeforeTheStart() {
        String error = assertInstanceOf(Refuse.class, firstStart(Optional.of("3.99.0"), "--initial-cluster-state=existing")).reason().fields().get("error");
        assertTrue(error.contains("the cluster has version 3.99.0") && error.contains("etcdctl member remove"), error);
    }

    @Test
    void joiningMemberStartsAlthoughLookupFails() {
        Start start = assertInstanceOf(Start.class, firstStart(Optional.empty(), "--initial-cluster-state=existing"));
        assertEquals(Compat.V3_5, start.config().compat());
        assertEquals("refused", start.notices().getLast().fields().get("reason"));
    }

    @Test
    void newClusterAsksNoPeerAndNamesTheFlag() {
        Start start = assertInstanceOf(Start.class, firstStart(Optional.of("3.7.0")));
        assertEquals(Compat.V3_5, start.config().compat());
        assertTrue(start.notices().getLast().text().contains("--tenon-compat"));
    }
}
