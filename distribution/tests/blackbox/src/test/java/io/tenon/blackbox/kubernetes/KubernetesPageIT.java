package io.tenon.blackbox.kubernetes;

import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.manual.Terminal;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares the sample output for Kubernetes in docs/undo.md with that of a real control plane. */
@Tag("long")
class KubernetesPageIT {
    @TempDir
    private Path folder;

    @Test
    @Timeout(300)
    void deletedNamespaceLooksAsOnThePage() throws Exception {
        ControlPlane.assumePrograms();
        try (var node = TenonServer.start(folder.resolve("node")); var plane = new ControlPlane(folder.resolve("plane"), node.endpoint(), List.of())) {
            plane.startApiServer();
            plane.ok("create", "namespace", "shop");
            plane.ok("-n", "shop", "create", "serviceaccount", "default");
            plane.ok("-n", "shop", "create", "configmap", "settings", "--from-literal=currency=EUR");
            plane.ok("-n", "shop", "create", "secret", "generic", "database", "--from-literal=password=example");
            plane.startControllers();
            plane.await("the object that a controller adds", "-n", "shop", "get", "configmap/kube-root-ca.crt");
            plane.ok("delete", "namespace", "shop");
            new Terminal(folder, UnaryOperator.identity(), Map.of("ETCD_DATA_DIR", node.dataDirectory().toString()))
                    .runSamples(folder, "docs/undo.md", "Something was deleted with kubectl");
        }
    }
}
