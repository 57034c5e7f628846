package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.ManagedDirectory;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A managed member that was removed gives up its data and joins again, also if its stop is too slow for the launcher. */
class RemovedMemberIT {
    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(90);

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

            removed.awaitPrinted("the stop has timed out");
            Await.value(RESTART_TIMEOUT, "the restart in the same process", removed::log,
                    Pattern.compile("(?s)the stop has timed out.*ready to serve client requests").asPredicate());
            assertNotEquals(id, idOf(removed));
            assertTrue(new ManagedDirectory(removed.dataDirectory()).removedData().isPresent(), "the old data are kept");
        }
    }

    private TenonServer launch(int number) {
        return TenonServer.launch(folder.resolve("m" + number), "--name=m" + number, "--tenon-peers=" + String.join(",", urls),
                "--listen-peer-urls=" + urls.get(number), "--initial-advertise-peer-urls=" + urls.get(number),
                "--tenon-founded-file=" + folder.resolve("founded"));
    }

    private static String idOf(TenonServer member) {
        return Await.value("the status", () -> new Etcdctl(member).run("endpoint", "status"), status -> status.exitCode() == 0).ok().split(", ", -1)[1];
    }
}
