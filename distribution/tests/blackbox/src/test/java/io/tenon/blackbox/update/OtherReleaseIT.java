package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tenon's own bundles from an earlier minor release do not run, whatever their versions are (ADR 89). */
class OtherReleaseIT {

    private static byte[] requiring(String bundle, String requirement) {
        return ImageCopy.withManifest(ImageCopy.version(ImageCopy.jar(bundle), "99.0.0"),
                manifest -> manifest.replaceFirst("tenon.release;filter:=\"[^\"]*\"", requirement));
    }

    @Test
    void nodeServesWithItsOwnBundlesAndNamesTheOldOnes(@TempDir Path folder) throws Exception {
        ImageCopy image = ImageCopy.in(folder);
        image.deploy("grpc.jar", requiring("api-grpc", "tenon.release;filter:=\"(version>=0.1.0)\""));
        image.deploy("lease.jar", requiring("lease", "osgi.ee"));
        try (TenonServer server = TenonServer.startFrom(image.home(), folder.resolve("data")); EtcdClient client = new EtcdClient(server)) {
            client.assertServed();
            server.awaitPrinted("api-grpc 99.0.0 does not fit: it was built for Tenon 0.1, and this is Tenon ");
            server.awaitPrinted("lease 99.0.0 does not fit: it was built for an earlier Tenon");
            assertFalse(server.log().contains("bundle deployed"), server::log);

            String refusal = server.shell().run("update lease " + image.deployed("lease.jar")).output();
            assertTrue(refusal.contains("lease 99.0.0 does not fit"), refusal);
        }
    }
}
