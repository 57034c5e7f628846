package io.tenon.blackbox.rollout;

import static io.tenon.blackbox.EtcdClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.FileSearch;
import io.tenon.harness.KeyFile;
import io.tenon.servers.Await;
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
            TenonServer replaced = cluster.replace("m2", id, "--tenon-backup-url=" + folder.resolve("backup"));
            Await.value("the reason of the wait", replaced::log,
                    log -> log.lines().anyMatch(line -> line.contains("the start waits") && line.contains(key.path().toString())));
            assertEquals(Map.of(), FileSearch.find(replaced.dataDirectory(), List.of(SECRET)));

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
}
