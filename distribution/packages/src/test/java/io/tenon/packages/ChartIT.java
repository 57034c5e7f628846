package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.Flags;
import io.tenon.servers.CommandResult;
import io.tenon.servers.ServerProcess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the chart renders, and which values it refuses. */
class ChartIT {
    private static final List<String> ALL_OPTIONS = List.of("console.enabled=true", "monitoring.podMonitor=true", "monitoring.alertRules=true",
            "extraBundles.volume.configMap.name=jars", "extraBundles.names={shell}", "backup.url=s3://backups/prod", "backup.keySecret=key",
            "backup.credentialsSecret=aws", "backup.snapshots.every=6h", "tls.certManager.issuerRef.name=ca", "tls.client.requireCertificates=true",
            "podAntiAffinity=required", "profile=minimal", "storageEngine=rocksdb", "runAsUser=null");

    @Test
    void lintPassesWithDefaultsAndWithAllOptions() {
        Manifests.helm("lint", List.of()).ok();
        Manifests.helm("lint", ALL_OPTIONS).ok();
    }

    @Test
    void defaultsHaveTlsAuthenticationAndNoPrivileges() {
        Manifests chart = Manifests.render(List.of());
        assertTrue(chart.arguments().containsAll(List.of("--listen-client-urls=https://0.0.0.0:2379", "--listen-peer-urls=https://0.0.0.0:2380",
                "--peer-client-cert-auth", "--tenon-root-password-file=/etc/tenon/root/password")), chart.arguments()::toString);
        assertEquals(true, Manifests.at(chart.pod(), "securityContext.runAsNonRoot"));
        assertEquals(true, Manifests.at(chart.container(), "securityContext.readOnlyRootFilesystem"));
        assertEquals(1, Manifests.at(chart.one("PodDisruptionBudget"), "spec.maxUnavailable"));
    }

    @Test
    void scalingLeavesThePodsAsTheyAre() {
        assertEquals(Manifests.render(List.of()).pod(), Manifests.render(List.of("replicaCount=5", "members=4")).pod());
    }

    @Test
    void certManagerMakesTheSecretsThatPodsMount() {
        Manifests chart = Manifests.render(ALL_OPTIONS);
        List<Object> made = chart.all("Certificate").stream().map(certificate -> Manifests.at(certificate, "spec.secretName")).toList();
        assertEquals(List.of("tenon-peer-tls", "tenon-client-tls"), made);
        made.forEach(secret -> assertTrue(Manifests.list(chart.pod(), "volumes").toString().contains("secretName=" + secret)));
        assertTrue(chart.arguments().contains("--peer-cert-allowed-cn=" + Manifests.at(chart.one("Certificate"), "spec.commonName")));
        assertEquals(1, chart.all("Secret").size(), "only the password");
    }

    /** The tag is that of the image for this version, and that version accepts all flags. */
    @ParameterizedTest
    @ValueSource(strings = {"3.5", "3.6", "3.7"})
    void eachVersionHasItsTagAndItsFlags(String version) {
        Manifests chart = Manifests.render(Stream.concat(ALL_OPTIONS.stream(), Stream.of("etcdVersion=" + version)).toList());
        String tenon = ServerProcess.tenonHome().resolve("bin/tenon").toString();
        String printed = CommandResult.of(Stream.of(Stream.of(tenon), chart.arguments().stream(), Stream.of("--version")).flatMap(words -> words).toList())
                .ok();
        String tag = "v" + printed.lines().findFirst().orElseThrow().replace("etcd Version: ", "") + "-nonroot";
        assertEquals("localhost/tenon:" + tag, Manifests.at(chart.container(), "image"));
        Map<String, String> flags = new HashMap<>();
        chart.arguments().stream().map(word -> (word.contains("=") ? word : word + "=true").replace("$(POD_NAME)", "tenon-0").substring(2).split("=", 2))
                .forEach(flag -> flags.put(flag[0], flag[1]));
        assertEquals("tenon-0", Flags.parse(flags).name());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas=5                             | replicas
            replicaCount=0                         | minimum
            members=4                              | must not be greater than replicaCount
            console.enabled=true,auth.enabled=false | needs auth.enabled
            tls.client.requireCertificates=true    | an authority that can sign for your clients
            backup.url=backups                     | /backup/url
            """)
    void unusableValuesAreRefused(String values, String reason) {
        CommandResult refused = Manifests.helm("template", List.of(values));
        assertNotEquals(0, refused.exitCode());
        assertTrue(refused.err().contains(reason), refused.err());
    }
}
