package io.tenon.blackbox.kubernetes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.TenonServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** kube-apiserver encrypts Secrets and a custom kind. Both have objects with finalizers, and the custom object owns many others. */
@Tag("system")
class EncryptedUndoIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    @Timeout(600)
    void encryptedObjectsComeBackAndStay() throws Exception {
        ControlPlane.assumePrograms();
        Path configuration = Files.writeString(folder.resolve("encryption.yaml"), """
                apiVersion: apiserver.config.k8s.io/v1
                kind: EncryptionConfiguration
                resources: [{resources: [secrets, widgets.example.com], providers: [{aescbc: {keys: [{name: one, secret: "%s"}]}}]}]
                """.formatted(Base64.getEncoder().encodeToString(new byte[32])));
        try (TenonServer tenon = TenonServer.start(folder.resolve("data"), "--profile=kubernetes");
                ControlPlane plane = new ControlPlane(folder.resolve("plane"), tenon.endpoint(), List.of("--encryption-provider-config=" + configuration))) {
            Accidents accidents = new Accidents(plane, tenon);
            accidents.deleteAndRestoreByKubectl(Accidents.Watch.FULL);
            String export = accidents.shell("history /registry/secrets/shop/db --yaml").output();
            assertTrue(export.contains("has encrypted this object (aescbc)"), export);
            accidents.deleteAndRestoreAllKeys(tenon.endpoint(), Accidents.Watch.SHORT);
        }
    }
}
