package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** The chart under Helm, a real control plane, containerd, and a kubelet with its default timing. */
@Tag("long")
class ChartKubeletIT extends ChartStory {
    private static final String JARS = "jars";
    private static final String MEMBERS = "--selector=app.kubernetes.io/name=tenon";
    private static final String NEEDS_OPERATOR = "membership needs an operator";
    private static final String STOP_WAITS = "was asked to stop, but serves on";
    private static final String OTHER_FLAG = "extraArgs={--max-txn-ops=256}";
    /** The chart's own checks are only early messages. Without them, the members have to protect themselves. */
    private static final String UNCHECKED = "skipReadinessChecks=true";
    private static final String RELEASED_CHART = Path.of("src/test/resources/released-charts/f4b029e7.tgz").toAbsolutePath().toString();

    @TempDir
    private Path folder;
    private KubernetesNode node;
    private ChartRelease release;

    @BeforeEach
    void startNode(TestInfo test) throws IOException {
        Packages.requireContainers("umoci", "busybox");
        node = new KubernetesNode(folder.resolve("node"), KubernetesNode.Store.ETCD);
        System.out.println("The logs of " + test.getDisplayName() + " are in " + node.logs());
        node.importImage(Packages.image());
        node.kubectl("label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted").ok();
        release = new ChartRelease(node, Manifests.RELEASE);
    }

    @AfterEach
    void endNode() throws IOException {
        if (node != null) {
            try (KubernetesNode started = node) {
                Files.writeString(started.logs().resolve("pods.log"), started.kubectl("describe", "pods").output()
                        + started.kubectl("logs", MEMBERS, "--prefix", "--tail=300").output());
            }
        }
    }

    @Test
    void releaseLosesNoWriteAndNeedsNoPerson() throws IOException {
        play();
        assertEquals("0 0 0", node.kubectl("get", "pods", MEMBERS, "--output=jsonpath={.items[*].status.containerStatuses[*].restartCount}").ok());
        // The volume of pod 3 has the data of a removed member.
        upgrade(OTHER_FLAG, "replicaCount=4");
        awaitVoters(4);
        assertTrue(release.exec(3, "ls", "data").ok().contains("member.removed-"));
        assertRefused("replicaCount=2 is no majority of the 4 members", release.helm(OTHER_FLAG, "replicaCount=2"));
        assertRefused("authority of the members", release.helm("replicaCount=4", "tls.peer.enabled=false"));
        assertTrue(release.exec(3, "etcdctl", "endpoint", "status").ok().contains("3.6"));
        release.exec(3, "sh", "-ec", "etcdctl snapshot save /tmp/s.db; etcdutl snapshot status /tmp/s.db").ok();
        assertTrue(release.exec(3, "tenon", "shell", "-c", "members").ok().contains("tenon-0"));
    }

    /** Pod 0 misses a scale-up, two disks are lost, and only pod 3, which starts last, has the last writes. */
    @Test
    void adviceAfterTwoLostDisksKeepsEveryWrite() throws IOException {
        upgrade();
        try (LongLivedClients clients = new LongLivedClients(node, release)) {
            release.takeDown(0);
            release.helm("replicaCount=4").ok();
            awaitVoters(4);
            clients.awaitProgress();
            release.breakVolume(3);
            Stream.of(1, 2).forEach(release::loseVolume);
            release.kill(3);
            release.bringBack(0);

            release.awaitLog(0, NEEDS_OPERATOR + ".*tenon-3");
            assertTrue(release.needsOperator(0));
            Stream.of(0, 1, 2).forEach(pod -> assertFalse(release.log(pod).contains("force-new-cluster in"), release.log(pod)));
            release.bringBack(3);
            assertEquals("tenon-3", release.awaitLog(0, "force-new-cluster in the data directory of (\\S+) alone").group(1));
            release.exec(3, "touch", "data/force-new-cluster").ok();
            release.delete(3);
            awaitVoters(4);
            clients.assertNothingIsLost();
        }
    }

    @Test
    void oneListedMemberWithAnEmptyDiskFoundsNothing() throws IOException {
        upgrade();
        String cluster = release.clusterId();
        try (LongLivedClients clients = new LongLivedClients(node, release)) {
            release.takeDown(2);
            release.loseVolume(0);
            release.helm("members=1", UNCHECKED).ok();
            Await.value(ChartRelease.TIMEOUT, "pod 0 to get the short list", () -> release.exec(0, "cat", "/etc/tenon/peers/list").out().lines().count(),
                    peers -> peers == 1);
            // A new process remembers nothing but what its disk has.
            release.delete(0);
            release.awaitLog(0, NEEDS_OPERATOR);
            assertFalse(release.isReady(0));

            release.helm(UNCHECKED).ok();
            release.bringBack(2);
            release.awaitRollout();
            awaitVoters(3);
            assertEquals(cluster, release.clusterId());
            clients.assertNothingIsLost();
        }
    }

    @Test
    void twoAliasesInOneReleaseShareNoService() throws IOException {
        Path parent = ParentChart.write(folder.resolve("app"), "a", "b");
        Files.writeString(parent.resolve("values.yaml"), "{a: {fullnameOverride: tenon-a, replicaCount: 1}, b: {fullnameOverride: tenon-b, replicaCount: 1}}");
        node.helm("install", "app", parent.toString()).ok();
        List<ChartRelease> clusters = List.of(new ChartRelease(node, "tenon-a"), new ChartRelease(node, "tenon-b"));
        clusters.forEach(ChartRelease::awaitRollout);
        for (String service : List.of("tenon-a", "tenon-a-members", "tenon-b", "tenon-b-members")) {
            assertEquals(service.replace("-members", "") + "-0", node.kubectl("get", "endpointslices", "--selector=kubernetes.io/service-name=" + service,
                    "--output=jsonpath={.items[*].endpoints[*].targetRef.name}").ok());
        }
        try (LongLivedClients clients = new LongLivedClients(node, clusters.getFirst())) {
            clients.assertUndisturbed();
            assertEquals("", clusters.getLast().etcdctl("get", "--prefix", SteadyWriter.PREFIX).ok());
        }
    }

    @Test
    void rolloutHaltsWhileAnotherPodIsDown() throws IOException {
        upgrade();
        try (LongLivedClients clients = new LongLivedClients(node, release)) {
            release.takeDown(0);
            assertRefused("ready", release.helm(OTHER_FLAG));
            release.helm(OTHER_FLAG, UNCHECKED).ok();
            release.awaitLog(2, STOP_WAITS);
            // The wait outlasts the default of --tenon-stop-wait, and then asks for a person.
            clients.awaitProgress(Duration.ofMinutes(2));
            assertTrue(release.needsOperator(2));
            release.bringBack(0);
            release.awaitRollout();
            clients.assertUndisturbed();
        }
    }

    @Test
    void misspelledFlagStopsOnePodAndIsRolledBack() {
        upgrade();
        try (LongLivedClients clients = new LongLivedClients(node, release)) {
            release.helm("extraArgs={--max-txn-opps=256}").ok();
            release.awaitLog(2, "max-txn-opps");
            // Kubernetes does not replace a pod that has never been ready, so an operator is tempted to delete the others.
            node.kubectl("delete", "pod", release.pod(1), "--wait=false").ok();
            release.awaitLog(1, STOP_WAITS);
            clients.awaitProgress();
            node.helm("rollback", Manifests.RELEASE).ok();
            release.delete(2);
            release.awaitRollout();
            clients.assertUndisturbed();
        }
    }

    @Test
    void hastyScaleDownKeepsTheQuorum() {
        upgrade();
        try (LongLivedClients clients = new LongLivedClients(node, release)) {
            node.kubectl("scale", "statefulset/tenon", "--replicas=1").ok();
            Await.value(ChartRelease.TIMEOUT, "one pod to stop and one to wait", this::pods, pods -> pods.size() == 2
                    && release.log(pods.contains("tenon-1") ? 1 : 2).contains(STOP_WAITS));
            clients.awaitProgress();
            node.kubectl("scale", "statefulset/tenon", "--replicas=3").ok();
            Await.value(ChartRelease.TIMEOUT, "no pod to be stopping", () -> node.kubectl("get", "pods", MEMBERS).ok(), pods -> !pods.contains("Terminating"));
            release.awaitRollout();

            release.helm("members=1", "--wait", "--force-conflicts").ok();
            release.helm("replicaCount=1", UNCHECKED, "--force-conflicts").ok();
            awaitVoters(1);
            Await.value(ChartRelease.TIMEOUT, "the other pods to end", this::pods, List.of("tenon-0")::equals);
            clients.assertUndisturbed();
        }
    }

    /** Argo CD renders the chart without a cluster, and applies the result. */
    @Test
    void repeatedRenderingReplacesNoSecret() {
        applyRendering("extraArgs=null");
        release.awaitSetup();
        Map<String, String> voters = awaitVoters(3);
        String secrets = secrets();
        try (LongLivedClients clients = new LongLivedClients(node, release)) {
            applyRendering("extraArgs=null");
            applyRendering(OTHER_FLAG);
            release.awaitSetup();
            assertEquals(secrets, secrets());
            assertEquals(voters, awaitVoters(3));
            release.exec(0, "etcdctl", "user", "list").ok();
            clients.assertUndisturbed();
        }
    }

    @Test
    void copiesOfTheVolumesAreRefused() throws IOException {
        upgrade("tls.peer.enabled=false");
        try (LongLivedClients clients = new LongLivedClients(node, release)) {
            ChartRelease copy = new ChartRelease(node, "tenon-copy");
            copy.upgrade("tls.peer.enabled=false", "maintenance=true");
            for (int pod = 0; pod < 3; pod++) {
                CommandResult.of("cp", "--archive", release.volume(pod).resolve("data").toString(), copy.volume(pod).toString()).ok();
            }
            copy.helm("tls.peer.enabled=false").ok();
            for (int pod = 0; pod < 3; pod++) {
                copy.kill(pod);
            }
            for (int pod = 0; pod < 3; pod++) {
                copy.awaitLog(pod, "token.*tenon util recover");
                assertFalse(copy.isReady(pod));
            }
            clients.assertUndisturbed();
        }
    }

    /** With the property {@code tenon.released.image}, the old release also runs the program of that OCI archive, which has the tag {@code released}. */
    @Test
    void releaseOfTheOlderChartIsUpgraded() {
        Optional<Path> image = Optional.ofNullable(System.getProperty("tenon.released.image")).map(Path::of);
        image.ifPresent(node::importImage);
        release.helmWithChart(RELEASED_CHART, "image.tag=" + (image.isPresent() ? "released" : "")).ok();
        release.awaitRollout();
        Map<String, String> voters = awaitVoters(3);
        String secrets = secrets();
        try (LongLivedClients clients = new LongLivedClients(node, release)) {
            upgrade("--reuse-values", "image.tag=");
            release.awaitSetup();
            assertEquals(secrets, secrets());
            assertEquals(voters, awaitVoters(3));
            clients.assertUndisturbed();

            // All disks are lost. The upgrade has recorded that the cluster exists, so the pods do not begin an empty one.
            Stream.of(0, 1, 2).forEach(release::loseClaim);
            restartAll();
            release.awaitLog(0, NEEDS_OPERATOR + ".*founded");
            assertFalse(release.isReady(0));
        }
    }

    @Test
    void clusterIsInstalledFromABackup() {
        node.apply("""
                {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: backup},
                 spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}""");
        String backup = "extraVolumes[0].name=backup,extraVolumes[0].persistentVolumeClaim.claimName=backup,extraVolumeMounts[0].name=backup,"
                + "extraVolumeMounts[0].mountPath=/backup,backup.url=file:///backup/prod";
        upgrade(backup);
        String keys;
        try (LongLivedClients clients = new LongLivedClients(node, release)) {
            clients.assertUndisturbed();
            keys = release.etcdctl("get", "--prefix", "--keys-only", SteadyWriter.PREFIX).ok();
            clients.awaitProgress(Duration.ofSeconds(15));
        }
        node.helm("uninstall", Manifests.RELEASE, "--wait", "--cascade=foreground").ok();
        node.kubectl("delete", "pvc", "data-tenon-0", "data-tenon-1", "data-tenon-2", "--timeout=3m").ok();

        release.helm(backup).ok();
        release.awaitLog(0, NEEDS_OPERATOR + ".*backup");
        release.helm(backup, "restore.from=file:///backup/prod").ok();
        restartAll();
        release.awaitRollout();
        awaitVoters(3);
        assertTrue(release.etcdctl("get", "--prefix", "--keys-only", SteadyWriter.PREFIX).ok().lines().toList().containsAll(keys.lines().toList()));
        String cluster = release.clusterId();
        release.etcdctl("del", "--prefix", SteadyWriter.PREFIX).ok();
        try (LongLivedClients clients = new LongLivedClients(node, release)) {
            // The value stays set, and must not restore the old data a second time.
            Map<String, String> before = awaitVoters(3);
            release.loseVolume(0);
            awaitReplaced("tenon-0", before);
            assertEquals(cluster, release.clusterId());
            clients.assertNothingIsLost();
        }
    }

    /** The steps of "Moving from Bitnami's etcd" in docs/clusters.md. */
    @Test
    void snapshotOfEtcdIsInstalledWithItsUsers() {
        Path snapshot = snapshotOfEtcd("old password");
        node.kubectl("create", "secret", "generic", "tenon-root", "--from-literal=password=old password", "--from-literal=token-key=" + "k".repeat(44)).ok();
        upgrade("auth.existingSecret=tenon-root", "maintenance=true,restore.from=/var/lib/etcd/snapshot.db");
        node.kubectl("cp", snapshot.toString(), "tenon-0:/var/lib/etcd/snapshot.db").ok();
        release.helm("--reuse-values", "maintenance=false").ok();
        node.kubectl("delete", "pods", MEMBERS).ok();
        release.awaitRollout();
        awaitVoters(3);
        assertEquals("yes", release.etcdctl("get", "kept", "--print-value-only").ok());
        release.awaitSetup();
    }

    private Path snapshotOfEtcd(String password) {
        Path snapshot = folder.resolve("snapshot.db");
        try (ServerProcess etcd = new ServerProcess(node.inNode(List.of(Packages.etcdProgram("etcd").toString(), "--data-dir=" + folder.resolve("etcd"))),
                Map.of(), node.logs().resolve("old-etcd.log"))) {
            etcd.start();
            CommandResult.of(node.inNode(List.of("sh", "-ec", """
                    "$0" put kept yes; "$0" user add "root:$1"; "$0" auth enable; "$0" --user "root:$1" snapshot save "$2"
                    """, Packages.etcdProgram("etcdctl").toString(), password, snapshot.toString()))).ok();
        }
        return snapshot;
    }

    @Test
    void authoritiesAreRotatedWithoutAFailedRequest() {
        upgrade();
        release.awaitSetup();
        Map<String, String> old = Stream.of("peer-tls", "client-tls").collect(Collectors.toMap(use -> use, use -> release.secret(use, "ca\\.crt").strip()));
        upgrade("setup.rotation.client=1");
        release.awaitSetup();
        release.trustPresentAuthorities();
        try (LongLivedClients clients = new LongLivedClients(node, release)) {
            upgrade("setup.rotation.client=1,setup.rotation.clientsTrust=1,setup.rotation.peer=1");
            release.awaitSetup();
            old.forEach((use, authority) -> assertFalse(release.secret(use, "ca\\.crt").contains(authority), use));
            release.trustPresentAuthorities();
            // Open connections outlast a rotation, so only a restart shows that new ones work.
            release.delete(1);
            release.awaitRollout();
            clients.assertUndisturbed();
        }
    }

    @Test
    void optionsWorkAndSnapshotIsRestored() throws IOException {
        try (Stream<Path> bundles = Files.walk(ServerKind.image().resolve("bundles"))) {
            Path jar = bundles.filter(file -> file.getFileName().toString().contains("delete-limit")).findFirst().orElseThrow();
            node.kubectl("create", "configmap", JARS, "--from-file=" + jar).ok();
        }
        String options = "replicaCount=1,storageEngine=rocksdb,profile=kubernetes,console.enabled=true,etcdVersion=3.5,extraBundles.volume.configMap.name="
                + JARS + ",backup.url=file:///var/lib/etcd/backup";
        upgrade(options);
        release.etcdctl("put", "kept", "yes").ok();
        Await.value("the jar is deployed", () -> release.exec(0, "tenon", "shell", "-c", "bundles").out(),
                bundles -> bundles.lines().anyMatch(line -> line.matches(".* delete-limit .* active +deployed .*")));
        assertTrue(release.exec(0, "tenon", "shell", "-c", "status").ok().contains("rocksdb"));
        assertTrue(CommandResult.of(node.inNode(List.of("curl", "--silent", "--fail", "--noproxy", "*", "--cacert", release.authorities().toString(),
                "https://tenon-0.tenon-members.default.svc.cluster.local:2389/"))).ok().contains("<title>"));
        release.exec(0, "etcdctl", "snapshot", "save", "/var/lib/etcd/saved.db").ok();
        release.etcdctl("put", "kept", "no").ok();

        upgrade(options, "maintenance=true", "foundCluster=false");
        release.exec(0, "sh", "-ec", "mv data data.old; tenon util recover saved.db --data-dir data --name tenon-0 --alone").ok();
        release.helm(options, "replicaCount=2", "foundCluster=false").ok();
        // A rolling update would wait for pod 1, which waits for pod 0.
        restartAll();
        upgrade(options, "replicaCount=2", "foundCluster=false");
        awaitVoters(2);
        assertEquals("yes", release.etcdctl("get", "kept", "--print-value-only").ok());
    }

    private void applyRendering(String values) {
        node.apply(Helm.run("template", Manifests.RELEASE, Manifests.CHART, ChartRelease.SMALL_REQUEST, "--set=" + values).ok());
        release.awaitRollout();
    }

    private String secrets() {
        return node.kubectl("get", "secrets", "tenon-root", "tenon-client-tls", "tenon-peer-tls", "--output=jsonpath={.items[*].data}").ok();
    }

    private List<String> pods() {
        return node.kubectl("get", "pods", MEMBERS, "--output=jsonpath={range .items[*]}{.metadata.name}{\"\\n\"}{end}").ok().lines().toList();
    }

    private static void assertRefused(String reason, CommandResult helm) {
        assertTrue(helm.exitCode() != 0 && helm.err().contains(reason), helm.output());
    }

    @Override
    void upgrade(String... values) {
        release.upgrade(values);
    }

    @Override
    void deleteVolume(int pod) {
        release.loseClaim(pod);
        release.delete(pod);
    }

    @Override
    void restartAll() {
        node.kubectl("delete", "pods", MEMBERS, "--grace-period=1").ok();
    }

    @Override
    CommandResult shell(int pod, String command) {
        return release.exec(pod, "tenon", "shell", "-c", command);
    }

    @Override
    CommandResult etcdctl(List<String> arguments) {
        return CommandResult.of(release.etcdctlCommand(arguments));
    }
}
