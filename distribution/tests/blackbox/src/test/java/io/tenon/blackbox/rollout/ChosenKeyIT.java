package io.tenon.blackbox.rollout;

import static io.tenon.blackbox.EtcdClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.FileSearch;
import io.tenon.harness.KeyFile;
import io.tenon.servers.Await;
import io.tenon.servers.LocalAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A new member of a cluster that only a rollout has encrypted. */
@Timeout(600)
class ChosenKeyIT {
    private static final String SECRET = "Vb4nRt9cKq7wZx2m";

    @Test
    void newMemberStoresNothingBeforeItHasTheKey(@TempDir Path folder) throws Exception {
        KeyFile key = KeyFile.create(folder.resolve("data.key"));
        KeyFile backupKey = KeyFile.create(folder.resolve("backup.key"));
        try (RolloutCluster cluster = RolloutCluster.start(folder)) {
            cluster.ok("m1", "set " + KeyFile.FLAG + "=" + key.path() + " tenon-backup-key-file=" + backupKey.path() + RolloutCluster.NOW);
            cluster.servers().forEach(server -> key.awaitComplete(server.shell()));
            try (EtcdClient client = new EtcdClient(cluster.server("m3"))) {
                client.putOk("secret", bytes(SECRET));
            }

            Path aside = Files.move(key.path(), folder.resolve("aside.key"));
            long id = RolloutCluster.status(cluster.server("m2").endpoint()).getHeader().getMemberId();
            // Its clients have the peers' authority, so it trusts no choices.
            LocalAuthority.Issued own = cluster.authority().issue("clients", "ip:127.0.0.1");
            TenonServer distrusting = cluster.replace("m2", id, "--cert-file=" + own.certificate(), "--key-file=" + own.key(), "--client-cert-auth",
                    "--trusted-ca-file=" + cluster.authority().certificate());
            assertWaitsWithoutData(distrusting, "--peer-cert-allowed-cn");
            distrusting.close();
            TenonServer replaced = cluster.launch("m2", "--initial-cluster-state=existing", "--tenon-backup-url=" + folder.resolve("backup"));
            assertWaitsWithoutData(replaced, key.path().toString());

            Files.move(aside, key.path());
            replaced.awaitReady();
            key.awaitComplete(replaced.shell());
            assertFalse(replaced.log().contains("all files have the current key"), () -> "plain files were rewritten: " + replaced.log());
            replaced.kill();
            replaced.start();
            try (EtcdClient client = new EtcdClient(replaced)) {
                assertEquals(bytes(SECRET), client.get("secret").getKvs(0).getValue());
            }
            assertEquals(Map.of(), FileSearch.find(replaced.dataDirectory(), List.of(SECRET)));
        }
    }

    private static void assertWaitsWithoutData(TenonServer server, String reason) throws IOException {
        Await.value("the reason of the wait", server::log, log -> log.lines().anyMatch(line -> line.contains("the start waits") && line.contains(reason)));
        assertEquals(Map.of(), FileSearch.find(server.dataDirectory(), List.of(SECRET)));
    }
}
