package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.V2Client;
import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Projects of {@code tenon bundle new} that were built against a release, as its manual says, go on working. The jars are golden files. */
class ReleasedBundlesIT {
    private static final Path RELEASE = Path.of("src/test/resources/released/863b0cd7");
    private static final List<String> BUNDLES = List.of("notes", "ops", "placement");

    private final List<String> peers = List.of("http://127.0.0.1:" + FreePorts.next(), "http://127.0.0.1:" + FreePorts.next());
    @TempDir
    private Path folder;

    private TenonServer launch(ImageCopy image, int member) {
        return TenonServer.launchFrom(image.home(), folder.resolve("m" + member), "--name=m" + member, "--listen-peer-urls=" + peers.get(member),
                "--initial-advertise-peer-urls=" + peers.get(member), "--initial-cluster=m0=" + peers.get(0) + ",m1=" + peers.get(1));
    }

    @Test
    void apiCommandAndElectionRuleDoTheirJobs() throws Exception {
        ImageCopy image = ImageCopy.in(folder);
        for (String bundle : BUNDLES) {
            image.deploy(bundle + ".jar", Files.readAllBytes(RELEASE.resolve(bundle + ".jar")));
        }
        try (TenonServer first = launch(image, 0); TenonServer second = launch(image, 1)) {
            first.awaitReady();
            second.awaitReady();
            BUNDLES.forEach(bundle -> first.awaitPrinted(bundle + " 1.0.0 runs"));
            try (EtcdClient client = new EtcdClient(first); V2Client http = new V2Client(first.endpoint())) {
                assertEquals(204, http.send(V2Client.Call.of("PUT", "/api/notes/a", "hello")).status());
                assertEquals("hello", http.send(V2Client.Call.get("/api/notes/a")).body());
                assertEquals("KEYS BYTES PREFIX 1 13 /notes/", first.shell().run("ops:usage /").ok().strip().replaceAll("\\s+", " "));
                for (int member : List.of(1, 0)) {
                    client.putOk("/placement/leaders", EtcdClient.bytes("m" + member));
                    Await.value("the leadership of m" + member, () -> http.send(V2Client.Call.get("/metrics")).body(),
                            metrics -> metrics.contains("\netcd_server_is_leader " + (1 - member)));
                }
            }
        }
    }
}
