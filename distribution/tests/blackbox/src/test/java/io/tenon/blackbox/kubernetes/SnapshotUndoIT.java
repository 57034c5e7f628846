package io.tenon.blackbox.kubernetes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A namespace was deleted so long ago that only a scheduled snapshot from before has its objects. */
@Tag("long")
class SnapshotUndoIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    @Timeout(600)
    void namespaceComesBackFromAnOlderSnapshot() throws Exception {
        ControlPlane.assumePrograms();
        try (TenonServer tenon = TenonServer.start(folder.resolve("data"), "--tenon-snapshot-every=1h", "--tenon-recycle-bin-age=0s");
                ControlPlane plane = new ControlPlane(folder.resolve("plane"), tenon.endpoint(), List.of())) {
            Accidents accidents = new Accidents(plane, tenon);
            accidents.shell("backup save").ok();
            plane.ok("delete", "namespace", "shop", "--wait=false");
            plane.ok("-n", "shop", "wait", "--for=jsonpath={.metadata.deletionTimestamp}", "widget/guarded", "secret/guarded", "--timeout=60s");
            plane.ok("-n", "shop", "patch", "widget/guarded", "secret/guarded", "--type=merge", "-p", "{\"metadata\":{\"finalizers\":null}}");
            plane.ok("wait", "--for=delete", "namespace/shop", "--timeout=120s");
            String undelete = "undelete " + accidents.number("namespace shop");
            String preview = Await.value("a compaction", () -> accidents.shell(undelete).ok(), text -> text.contains("NOT EXACT"));
            String answer = accidents.shell(preview.strip().replaceFirst("(?s).*run: +", "") + " --wait 5s").ok();
            assertTrue(answer.contains("all of them are still there"), answer);
            accidents.assertAllAreBack();
        }
    }
}
