package io.tenon.blackbox.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonObject;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.backup.BackupView;
import io.tenon.harness.ServerKind;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FileTree;
import io.tenon.testkit.backup.S3Server;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Kubernetes runs on Go etcd, and a learner uploads to S3. All members are lost after an accident, and a new etcd gets the state of a time before. */
class LostClusterIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    @Timeout(600)
    void kubectlShowsTheStateOfTheChosenTime() throws Exception {
        ControlPlane.assumePrograms();
        InitialCluster first = InitialCluster.of("go");
        InitialCluster both = first.with("learner");
        Path snapshot = folder.resolve("snapshot.db");
        Map<String, JsonObject> before;
        Instant time;
        try (S3Server s3 = new S3Server(folder.resolve("s3")); EtcdServer etcd = EtcdServer.start(folder.resolve("go"), first.flags("go"));
                EtcdClient client = new EtcdClient(etcd.endpoint())) {
            Etcdctl.ok(etcd.endpoint(), "member", "add", "learner", "--learner", "--peer-urls=" + both.urls().get("learner"));
            try (TenonServer learner = TenonServer.startWith(S3Server.ENVIRONMENT, folder.resolve("learner"),
                    both.flags("learner", "--initial-cluster-state=existing", "--tenon-backup-url=" + s3.url("prod")));
                    ControlPlane plane = new ControlPlane(folder.resolve("plane"), etcd.endpoint(), List.of())) {
                plane.startApiServer();
                plane.ok("create", "namespace", "shop");
                plane.ok("-n", "shop", "create", "secret", "generic", "login", "--from-literal=password=good");
                plane.ok("-n", "shop", "create", "deployment", "web", "--image=web:1");
                before = plane.objects("-n", "shop", "secrets,deployments,configmaps");
                BackupView.await(learner, client.get("any").getHeader().getRevision());
                time = Instant.now();
                plane.ok("-n", "shop", "delete", "secret", "login");
                plane.ok("-n", "shop", "set", "image", "deployment/web", "*=web:broken");
                plane.ok("-n", "shop", "create", "configmap", "later");
                BackupView.await(learner, client.get("any").getHeader().getRevision());
                learner.kill();
            }
            etcd.kill();
            CommandResult.of(List.of(ServerKind.image().resolve("bin/tenon").toString(), "util", "backup", "restore", s3.url("prod"), "--at", time.toString(),
                    "--output", snapshot.toString()), S3Server.ENVIRONMENT, "").ok();
        }
        FileTree.remove(folder.resolve("go"));
        FileTree.remove(folder.resolve("learner"));
        EtcdPrograms.etcdutl("snapshot", "restore", snapshot.toString(), "--data-dir", folder.resolve("new").toString(), "--bump-revision=1000000000",
                "--mark-compacted");
        try (EtcdServer etcd = EtcdServer.start(folder.resolve("new"));
                ControlPlane plane = new ControlPlane(folder.resolve("new plane"), etcd.endpoint(), List.of())) {
            plane.startApiServer();
            assertEquals(Set.of("Deployment shop/web", "Secret shop/login"), before.keySet());
            assertEquals(before, plane.objects("-n", "shop", "secrets,deployments,configmaps"));
        }
    }
}
