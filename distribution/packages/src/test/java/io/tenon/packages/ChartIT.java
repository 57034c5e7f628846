package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.Flags;
import io.tenon.harness.ServerKind;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the chart renders, and which values it refuses. */
class ChartIT {
    private static final String ISSUERS = "tls.certManager.issuerRef.name=clients,tls.certManager.peerIssuerRef.name=members";
    private static final List<String> ALL_OPTIONS = List.of("console.enabled=true", "monitoring.podMonitor=true", "monitoring.alertRules=true",
            "extraBundles.volume.configMap.name=jars", "extraBundles.names={shell}", "backup.url=s3://backups/prod", "backup.keySecret=key",
            "backup.credentialsSecret=aws", "backup.snapshots.every=6h", ISSUERS, "tls.client.requireCertificates=true",
            "podAntiAffinity=required", "profile=minimal", "storageEngine=rocksdb", "runAsUser=null", "networkPolicy.enabled=true",
            "restore.from=s3://backups/prod", "rollout.accept=insecure", "rollout.locked={audit}", "rollout.signersConfigMap=keys",
            "encryption.existingSecret=at-rest", "encryption.oldKeyEntry=first");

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
    void extraBundlesTakeGroupsAndExclusions() {
        Manifests chart = Manifests.render(List.of("extraBundles.names={-raft-checkquorum,@shell,top}"));
        assertTrue(chart.arguments().contains("--tenon-bundles=api-json,metrics,-raft-checkquorum,@shell,top,storage-mvstore"), chart.arguments()::toString);
    }

    @Test
    void rolloutValuesBecomeFlagsAndAVolume() {
        assertEquals(List.of(), Manifests.render(List.of()).arguments().stream().filter(flag -> flag.startsWith("--tenon-rollout")).toList());
        Manifests chart = Manifests.render(List.of("rollout.accept=false", "rollout.locked={audit,storage}", "rollout.signersConfigMap=keys"));
        assertTrue(chart.arguments().containsAll(List.of("--tenon-rollout=off", "--tenon-rollout-locked=audit,storage",
                "--tenon-rollout-signers-file=/etc/tenon/signers/signers.pem")), chart.arguments()::toString);
        assertTrue(Manifests.list(chart.pod(), "volumes").contains(Map.of("name", "signers", "configMap", Map.of("name", "keys"))));
        assertTrue(Manifests.list(chart.container(), "volumeMounts").contains(Map.of("name", "signers", "mountPath", "/etc/tenon/signers", "readOnly", true)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            maintenance=false                                  | key-file=/etc/tenon/encryption/key
            encryption.keyEntry=two,encryption.oldKeyEntry=key | key-file=/etc/tenon/encryption/two old-key-file=/etc/tenon/encryption/key
            encryption.keyEntry=,encryption.oldKeyEntry=two    | old-key-file=/etc/tenon/encryption/two
            """)
    void encryptionMountsTheWholeSecretAndNamesItsEntries(String values, String flags) {
        Manifests chart = Manifests.render(List.of("encryption.existingSecret=at-rest", values));
        assertEquals(Stream.of(flags.split(" ")).map("--tenon-encryption-"::concat).toList(),
                chart.arguments().stream().filter(flag -> flag.contains("encryption")).toList());
        Object volume = Manifests.list(chart.pod(), "volumes").stream().filter(one -> Manifests.at(one, "name").equals("encryption")).findFirst().orElseThrow();
        assertEquals("at-rest", Manifests.at(volume, "secret.secretName"));
        assertFalse(volume.toString().contains("items"), volume::toString);
        assertTrue(Manifests.list(chart.container(), "volumeMounts")
                .contains(Map.of("name", "encryption", "mountPath", "/etc/tenon/encryption", "readOnly", true)));
        assertEquals(List.of(chart.one("StatefulSet")), chart.objects().stream().filter(object -> object.toString().contains("at-rest")).toList(),
                "the Job neither reads nor makes the key");
    }

    @Test
    void snapshotsOfEncryptedVolumesGetTheKeyOfTheBackup() {
        assertTrue(Manifests.render(List.of("encryption.existingSecret=at-rest,backup.snapshots.every=6h,backup.keySecret=key")).arguments()
                .contains("--tenon-backup-key-file=/etc/tenon/backup-key/key"));
    }

    @Test
    void scalingLeavesThePodsAsTheyAre() {
        assertEquals(Manifests.render(List.of()).pod(), Manifests.render(List.of("replicaCount=5", "members=4")).pod());
    }

    /** With {@code --reuse-values}, Helm takes the values of the installed chart, which lack every newer key. */
    @Test
    void valuesOfAnOlderChartRenderTheDefaults(@TempDir Path folder) throws IOException {
        Path chart = Manifests.copyChart(folder.resolve("tenon"));
        Files.copy(Path.of("src/test/resources/chart/older-values.yaml"), chart.resolve("values.yaml"), StandardCopyOption.REPLACE_EXISTING);
        for (String values : List.of("monitoring.alertRules=true,auth.existingSecret=root," + ISSUERS, "encryption.existingSecret=at-rest")) {
            assertEquals(Manifests.helm("template", List.of(values)).ok(), Helm.run("template", Manifests.RELEASE, chart.toString(), "--set=" + values).ok());
        }
    }

    @Test
    void foundedFileComesFromAnOptionalConfigMap() {
        Manifests chart = Manifests.render(List.of());
        assertTrue(chart.arguments().contains("--tenon-founded-file=/etc/tenon/state/founded"));
        assertTrue(Manifests.list(chart.container(), "volumeMounts").contains(Map.of("name", "state", "mountPath", "/etc/tenon/state", "readOnly", true)));
        assertTrue(Manifests.list(chart.pod(), "volumes").contains(Map.of("name", "state", "configMap", Map.of("name", "tenon-state", "optional", true))));
    }

    @Test
    void membersWithoutTheJobRelyOnNoFoundedFile() {
        List<String> flags = Manifests.render(List.of("setup.enabled=false")).arguments();
        assertEquals(List.of(), flags.stream().filter(flag -> flag.startsWith("--tenon-founded-file")).toList());
    }

    @Test
    void restoreGetsItsVolumeTimeAndKey() {
        String values = "restore.volume.persistentVolumeClaim.claimName=saved,restore.time=2026-12-25T14:02:00Z,restore.options={--skip-unreadable}";
        Manifests chart = Manifests.render(List.of(values, "restore.from=prod", "backup.keySecret=key"));
        assertTrue(chart.arguments().containsAll(List.of("--tenon-found-from=/etc/tenon/restore/prod",
                "--tenon-found-options=--skip-unreadable,--at=2026-12-25T14:02:00Z,--key-file=/etc/tenon/backup-key/key")), chart.arguments()::toString);
        assertTrue(Manifests.list(chart.container(), "volumeMounts").contains(Map.of("name", "restore", "mountPath", "/etc/tenon/restore", "readOnly", true)));
        assertTrue(Manifests.list(chart.pod(), "volumes").contains(Map.of("name", "restore", "persistentVolumeClaim", Map.of("claimName", "saved"))));
        assertEquals(Manifests.render(List.of()).pod(), Manifests.render(List.of(values)).pod(), "without restore.from");
    }

    /** A ResourceQuota on this limit refuses each pod without one. */
    @Test
    void jobHasAProcessorLimitIfTheMembersHaveOne() {
        Object job = Manifests.render(List.of("resources.limits.cpu=1500m")).one("Job");
        assertEquals("1500m", Manifests.at(Manifests.list(job, "spec.template.spec.containers").getFirst(), "resources.limits.cpu"));
    }

    @Test
    void podMayStopForDaysUnlessItHangs() {
        Manifests chart = Manifests.render(List.of());
        assertEquals(3 * 24 * 3600, Manifests.at(chart.pod(), "terminationGracePeriodSeconds"));
        assertTrue(chart.arguments().contains("--tenon-stop-wait=" + (3 * 24 * 3600 - 30) + "s"), chart.arguments()::toString);
        assertEquals(60, Manifests.at(chart.container(), "livenessProbe.terminationGracePeriodSeconds"));
        assertEquals(60, Manifests.at(chart.container(), "startupProbe.terminationGracePeriodSeconds"));
    }

    @Test
    void networkPolicyAdmitsOnlyMembersAndSetupAsPeers() {
        Manifests chart = Manifests.render(List.of("networkPolicy.enabled=true", "networkPolicy.clients[0].podSelector.matchLabels.app=apisix"));
        assertEquals(Manifests.parse("""
                - ports: [{port: 2379}, {port: 2380}]
                  from:
                    - podSelector: {matchLabels: {app.kubernetes.io/name: tenon, app.kubernetes.io/instance: tenon, tenon.io/cluster: tenon}}
                    - podSelector: {matchLabels: {tenon.io/setup-of: tenon}}
                - {ports: [{port: 2379}], from: [{podSelector: {matchLabels: {app: apisix}}}]}
                - {ports: [{port: 2381}]}
                """).objects().getFirst(), Manifests.at(chart.one("NetworkPolicy"), "spec.ingress"));
    }

    @Test
    void globalValuesOfAParentChartApply() {
        Manifests chart = Manifests.render(List.of("global.imageRegistry=mirror.example:5000", "image.repository=registry.example/team/tenon", "image.tag=v1",
                "global.imagePullSecrets[0].name=mirror", "image.pullSecrets={own}", "global.storageClass=fast"));
        assertEquals("mirror.example:5000/team/tenon:v1", Manifests.at(chart.container(), "image"));
        assertEquals(List.of(Map.of("name", "mirror"), Map.of("name", "own")), Manifests.at(chart.pod(), "imagePullSecrets"));
        assertEquals("fast", Manifests.at(Manifests.list(chart.one("StatefulSet"), "spec.volumeClaimTemplates").getFirst(), "spec.storageClassName"));
    }

    @Test
    void serviceVolumesAndAffinityTakeTheirValues() {
        Manifests chart = Manifests.render(List.of("service.type=LoadBalancer", "service.annotations.scheme=internal", "extraVolumes[0].name=backups",
                "extraVolumeMounts[0].name=backups,extraVolumeMounts[0].mountPath=/backups",
                "affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].weight=1"));
        assertEquals("LoadBalancer", Manifests.at(chart.named("Service", "tenon"), "spec.type"));
        assertEquals("internal", Manifests.at(chart.named("Service", "tenon"), "metadata.annotations.scheme"));
        assertTrue(Manifests.list(chart.pod(), "volumes").contains(Map.of("name", "backups")));
        assertTrue(Manifests.list(chart.container(), "volumeMounts").contains(Map.of("name", "backups", "mountPath", "/backups")));
        assertEquals(Set.of("nodeAffinity", "podAntiAffinity"), ((Map<?, ?>) Manifests.at(chart.pod(), "affinity")).keySet());
    }

    @Test
    void certManagerMakesTheSecretsThatPodsMount() {
        Manifests chart = Manifests.render(ALL_OPTIONS);
        List<Object> made = chart.all("Certificate").stream().map(certificate -> Manifests.at(certificate, "spec.secretName")).toList();
        assertEquals(List.of("tenon-peer-tls", "tenon-client-tls"), made);
        assertEquals(List.of("members", "clients"), chart.all("Certificate").stream().map(each -> Manifests.at(each, "spec.issuerRef.name")).toList());
        made.forEach(secret -> assertTrue(Manifests.list(chart.pod(), "volumes").toString().contains("secretName=" + secret)));
        assertTrue(chart.arguments().contains("--peer-cert-allowed-cn=" + Manifests.at(chart.one("Certificate"), "spec.commonName")));
        assertEquals(List.of(), chart.all("Secret"));
        assertFalse(chart.one("Role").toString().contains("-tls"), "the Job reads only the password");
    }

    @Test
    void renderingIsTheSameEachTime() {
        assertEquals(Manifests.render(List.of()), Manifests.render(List.of()));
    }

    @Test
    void trustedAuthoritiesComeFromConfigMaps() {
        Manifests chart = Manifests.render(List.of(ISSUERS, "tls.client.requireCertificates=true",
                "tls.peer.trustedConfigMap=members", "tls.client.trustedConfigMap=clients"));
        assertTrue(chart.arguments().containsAll(List.of("--peer-trusted-ca-file=/etc/tenon/peer-trust/ca.crt",
                "--trusted-ca-file=/etc/tenon/client-trust/ca.crt")));
        Map.of("peer-trust", "members", "client-trust", "clients").forEach((volume, map) -> {
            assertTrue(Manifests.list(chart.pod(), "volumes").contains(Map.of("name", volume, "configMap", Map.of("name", map))));
            assertTrue(Manifests.list(chart.container(), "volumeMounts").contains(Map.of("name", volume, "mountPath", "/etc/tenon/" + volume,
                    "readOnly", true)));
        });
    }

    /** The tag is that of the image for this version, and that version accepts all flags. */
    @ParameterizedTest
    @ValueSource(strings = {"3.5", "3.6", "3.7", "3.8"})
    void eachVersionHasItsTagAndItsFlags(String version) {
        Manifests chart = Manifests.render(Stream.concat(ALL_OPTIONS.stream(), Stream.of("etcdVersion=" + version)).toList());
        String tenon = ServerKind.image().resolve("bin/tenon").toString();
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
            setup.rotation.clientsTrust=1          | an authority that does not exist yet
            setup.rotation.peer=1,tls.peer.existingSecret=own | only for a generated Secret
            members=4                              | must not be greater than replicaCount
            console.enabled=true,auth.enabled=false | needs auth.enabled
            tls.client.requireCertificates=true    | an authority that can sign for your clients
            tls.certManager.issuerRef.name=ca      | in tls.certManager.peerIssuerRef
            tls.peer.existingSecret=own,tls.client.existingSecret=own | Set tls.peer.allowedCommonName
            restore.from=saved.db                  | a path in restore.volume
            extraBundles.names={-metrics}          | cannot leave out metrics
            extraBundles.names={-storage-mvstore}  | cannot leave out storage-mvstore
            extraBundles.names={@}                 | /extraBundles/names
            rollout.accept=all                     | /rollout/accept
            encryption.oldKeyEntry=key             | needs encryption.existingSecret
            encryption.keyEntry=../root/password   | /encryption/keyEntry
            encryption.existingSecret=k,encryption.keyEntry= | To turn encryption off
            encryption.existingSecret=k,storageEngine=bolt | etcd's own format
            encryption.existingSecret=k,backup.url=s3://b/c | need backup.keySecret
            encryption.existingSecret=k,backup.snapshots.every=6h | need backup.keySecret
            backup.url=backups                     | /backup/url
            """)
    void unusableValuesAreRefused(String values, String reason) {
        CommandResult refused = Manifests.helm("template", List.of(values));
        assertNotEquals(0, refused.exitCode());
        assertTrue(refused.err().contains(reason), refused.err());
    }
}
