package io.tenon.blackbox.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.testkit.backup.FaultyProxy;
import io.tenon.testkit.backup.S3Server;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The continuous backup of one member, while its S3 server cannot be reached. */
class S3OutageIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    @Test
    void outageBeyondTheBufferIsBridgedOrNamedAsAGap() throws Exception {
        try (S3Server s3 = new S3Server(folder.resolve("s3")); FaultyProxy proxy = new FaultyProxy(s3.port());
                TenonServer server = TenonServer.startWith(S3Server.ENVIRONMENT, folder.resolve("node"), "--log-level=debug",
                        "--tenon-backup-url=" + S3Server.url("prod", proxy.port()), "--tenon-backup-buffer-bytes=1048576");
                EtcdClient client = new EtcdClient(server)) {
            BackupView.await(server, 1);
            long bridged = overflowDuringOutage(server, client, proxy);
            proxy.set(FaultyProxy.Fault.NONE);
            assertEquals(0, BackupView.await(server, bridged).gaps());

            long lost = overflowDuringOutage(server, client, proxy);
            client.compact(lost);
            proxy.set(FaultyProxy.Fault.NONE);
            assertEquals(1, BackupView.await(server, lost).gaps());
            assertContains("the backup has a gap", server.shell().run("restore / --revision " + (lost - 1)).output());
            assertContains("from the continuous backup", server.shell().run("restore / --revision " + (bridged - 1)).ok());
            String metrics = new String(URI.create("http://" + server.endpoint() + "/metrics").toURL().openStream().readAllBytes(), StandardCharsets.UTF_8);
            assertContains("\ntenon_backup_gaps 1\n", metrics);
            assertContains("\ntenon_backup_recoverable 1\n", metrics);
            // The manual of the image has the rules of the alerts.
            List<String> alerted = Pattern.compile("tenon_backup_\\w+").matcher(Files.readString(ServerKind.image().resolve("docs/backup.md"))).results()
                    .map(found -> found.group()).toList();
            assertTrue(alerted.size() > 5, alerted.toString());
            alerted.forEach(name -> assertContains("\n" + name + " ", metrics));

            String shown = server.log() + server.shell().run("config --all").output() + metrics;
            assertFalse(shown.contains(S3Server.ACCESS_KEY) || shown.contains(S3Server.SECRET_KEY));
        }
    }

    /** Returns the last revision. */
    private static long overflowDuringOutage(TenonServer server, EtcdClient client, FaultyProxy proxy) throws Exception {
        proxy.set(FaultyProxy.Fault.REFUSE);
        long revision = 0;
        for (int count = 0; count < 30; count++) {
            revision = client.putOk("/large", ByteString.copyFrom(new byte[100_000]));
        }
        Await.until("the problem", () -> server.shell().run("backup").ok().contains("cannot upload changes"));
        return revision;
    }
}
