package io.tenon.blackbox.kubernetes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.TenonServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code top} below the real kube-apiserver. */
@Tag("long")
class TopResourcesIT {
    @TempDir
    private Path folder;

    @Test
    @Timeout(600)
    void repeatedListOfAllPodsIsNamed() throws Exception {
        ControlPlane.assumePrograms();
        // With its cache, the API server answers most lists by itself.
        List<String> flags = List.of("--watch-cache-sizes=pods#0", "--disable-admission-plugins=ServiceAccount");
        try (TenonServer server = TenonServer.start(folder.resolve("a"), "--tenon-top");
                ControlPlane plane = new ControlPlane(folder.resolve("plane"), server.endpoint(), flags)) {
            plane.startApiServer();
            plane.await("the namespace", "get", "namespace", "default");
            plane.ok("run", "web", "--image=web", "--annotations=filler=" + "x".repeat(100_000));
            for (int list = 0; list < 10; list++) {
                plane.ok("get", "pods", "--all-namespaces");
            }
            String top = server.shell().run("top --by bytes --since 10m --limit 4").ok();
            String heaviest = top.lines().dropWhile(line -> !line.startsWith("CLIENT")).skip(1).findFirst().orElseThrow();
            assertTrue(heaviest.matches("127\\.0\\.0\\.1 +pods +list Range.*"), top);
        }
    }
}
