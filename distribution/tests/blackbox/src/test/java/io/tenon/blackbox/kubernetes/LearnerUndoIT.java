package io.tenon.blackbox.kubernetes;

import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Kubernetes runs on Go etcd, and knows nothing of the learner that undoes its accidents. */
@Tag("system")
class LearnerUndoIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    @Timeout(600)
    void deletedObjectsComeBackAndStay() throws Exception {
        ControlPlane.assumePrograms();
        InitialCluster first = InitialCluster.of("go");
        InitialCluster both = first.with("learner");
        try (EtcdServer etcd = EtcdServer.start(folder.resolve("go"), first.flags("go"))) {
            Etcdctl.ok(etcd.endpoint(), "member", "add", "learner", "--learner", "--peer-urls=" + both.urls().get("learner"));
            try (TenonServer learner = TenonServer.start(folder.resolve("learner"), both.flags("learner", "--initial-cluster-state=existing"));
                    ControlPlane plane = new ControlPlane(folder.resolve("plane"), etcd.endpoint(), List.of())) {
                Accidents accidents = new Accidents(plane, learner);
                String snapshot = folder.resolve("snapshot.db").toString();
                Etcdctl.ok(etcd.endpoint(), "snapshot", "save", snapshot);
                accidents.deleteAndRestoreByKubectl(Accidents.Watch.SHORT);
                accidents.deleteAndRestoreAllKeys(etcd.endpoint(), Accidents.Watch.FULL);
                accidents.rollBack(snapshot);
            }
        }
    }
}
