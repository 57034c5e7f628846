package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A managed member that was removed gives up its data, also if its stop is too slow for the launcher. */
class RemovedMemberIT {
    private final List<String> urls = Stream.generate(() -> "http://127.0.0.1:" + FreePorts.next()).limit(2).toList();
    @TempDir
    private Path folder;

    @Test
    void memberJoinsAgainAfterItsStopHasTimedOut() throws IOException {
        try (TenonServer staying = launch(0); TenonServer removed = launch(1)) {
            staying.awaitReady();
            removed.awaitReady();
            String id = idOf(removed);
            removed.shell().run("felix:start " + NeverStops.writeJar(folder).toUri()).ok();
            Await.until("the member is removed", () -> new Etcdctl(staying).run("member", "remove", id).exitCode() == 0);

            int exitCode = removed.awaitExit();
            assertFalse(Files.exists(removed.dataDirectory().resolve("member/wal")), "the next start would use the old id");
            assertEquals(1, exitCode, "a service manager has to restart the process");
            assertTrue(removed.log().contains("the stop has timed out"), removed.log());
            removed.start();
            assertNotEquals(id, idOf(removed));
        }
    }

    private TenonServer launch(int number) {
        return TenonServer.launch(folder.resolve("m" + number), "--name=m" + number, "--tenon-peers=" + String.join(",", urls),
                "--listen-peer-urls=" + urls.get(number), "--initial-advertise-peer-urls=" + urls.get(number));
    }

    private static String idOf(TenonServer member) {
        return Await.value("the status", () -> new Etcdctl(member).run("endpoint", "status"), status -> status.exitCode() == 0).ok().split(", ", -1)[1];
    }
}
