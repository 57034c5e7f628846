package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes the previous chart and image to this build and back, on a real kubelet. The commands of {@code docs/upgrading.md} run unchanged. */
@Tag("long")
class ChartRollbackIT extends UpgradeStory {
    private static final String BACKUP_URL = "file:///backup/prod";

    @TempDir
    private Path folder;
    private KubernetesNode node;
    private ChartRelease release;

    @BeforeEach
    void installPreviousRelease() throws IOException {
        node = new KubernetesNode(folder.resolve("node"), KubernetesNode.Store.ETCD);
        node.importImage(PreviousRelease.image());
        node.importImage(Packages.image());
        Helm.run("package", Manifests.CHART, "--destination", folder.toString()).ok();
        Files.move(folder.resolve("tenon-" + Packages.VERSION + ".tgz"), folder.resolve("tenon-" + Packages.VERSION + "-chart.tgz"));
        node.kubectl("label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted").ok();
        node.apply("""
                {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: backup},
                 spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}""");
        release = new ChartRelease(node, Manifests.RELEASE);
        release.helmWithChart(PreviousRelease.chart().toString(), "image.tag=v3.6.14-nonroot-tenon" + PreviousRelease.VERSION, "backup.url=" + BACKUP_URL,
                "extraEnv[0].name=TENON_JAVA_OPTS,extraEnv[0].value=" + JAVA_OPTIONS,
                "extraVolumes[0].name=backup,extraVolumes[0].persistentVolumeClaim.claimName=backup",
                "extraVolumeMounts[0].name=backup,extraVolumeMounts[0].mountPath=/backup").ok();
        release.awaitRollout();
        release.awaitSetup();
    }

    @AfterEach
    void endNode() throws IOException {
        if (node != null) {
            try (KubernetesNode started = node) {
                Files.writeString(started.logs().resolve("pods.log"), started.kubectl("describe", "pods").output()
                        + started.kubectl("logs", "--selector=app.kubernetes.io/name=tenon", "--prefix", "--tail=300").output());
            }
        }
    }

    @Test
    void releaseGoesBackWithoutAFailedRequest() throws IOException {
        String members = etcdctl("member", "list").ok();
        try (LongLivedClients clients = new LongLivedClients(node, release)) {
            upgrade();
            run(blocks("Going back with Helm", 1).getFirst());
            assertHasGoneBack();
            assertEquals(members, etcdctl("member", "list").ok());
            clients.assertUndisturbed();
        }
    }

    @Test
    void helmRollbackFailsNoRequest() throws IOException {
        String members = etcdctl("member", "list").ok();
        try (LongLivedClients clients = new LongLivedClients(node, release)) {
            upgrade();
            node.helm("rollback", Manifests.RELEASE).ok();
            release.awaitRollout();
            clients.awaitProgress();
            assertHasGoneBack();
            assertEquals(members, etcdctl("member", "list").ok());
            clients.assertUndisturbed();
        }
    }

    private void upgrade() throws IOException {
        deleteAndCompact("/before/");
        run(blocks("Upgrading with Helm", 2).getFirst());
        assertTrue(Files.size(folder.resolve("before-upgrade.db")) > 0);
        assertMembersAgree(Packages.VERSION);
        assertUndoneFromTheBin("/before/");
        deleteAndCompact("/upgraded/");
    }

    private void assertHasGoneBack() throws IOException {
        release.awaitSetup();
        assertMembersAgree(PreviousRelease.VERSION);
        assertUndoneFromTheBin("/upgraded/");
        assertBackupRecovers(BACKUP_URL, SteadyWriter.PREFIX, "/tmp/recovered.db");
    }

    private void assertMembersAgree(String version) throws IOException {
        Stream.of(0, 1, 2).forEach(pod -> assertVersion(version, metrics(pod)));
        assertHashesAgree(run(blocks("Upgrading with Helm", 2).getLast()));
    }

    private String metrics(int pod) {
        return release.exec(pod, "wget", "-q", "-O", "-", "http://127.0.0.1:2381/metrics").ok();
    }

    private String run(String commands) {
        return node.script(folder, commands).ok();
    }

    @Override
    CommandResult etcdctl(String... arguments) {
        return release.etcdctl(arguments);
    }

    @Override
    CommandResult tenon(String... arguments) {
        return release.exec(0, Stream.concat(Stream.of("tenon"), Stream.of(arguments)).toArray(String[]::new));
    }
}
