package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operations of installers and backup scripts on the files of a member, as ADR 83 lists them. */
class InstallerStepsIT {
    @TempDir
    private Path folder;

    @Test
    void directoryHasTheTestedPathsAndToleratesOtherFiles() throws IOException {
        Path data = folder.resolve("data");
        try (TenonServer tenon = TenonServer.start(data)) {
            Etcdctl.ok(tenon.endpoint(), "put", "a", "b");
            tenon.kill();
            assertTrue(Files.isRegularFile(data.resolve("member/snap/db")) && Files.isDirectory(data.resolve("member/wal")));
            for (String marker : List.of("existing", "name", "safe_guard")) {
                Files.writeString(data.resolve(marker), marker);
            }
            Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx------"));
        }
        CommandResult copy = CommandResult.of("cp", "-r", data.toString(), folder.resolve("copy").toString());
        assertEquals(0, copy.exitCode(), copy.output());
        try (TenonServer tenon = TenonServer.start(folder.resolve("copy"))) {
            assertEquals("a\nb", Etcdctl.ok(tenon.endpoint(), "get", "a"));
        }
    }

    @Test
    void copiedDatabaseOfRunningBoltEngineHasRecentWrites() throws Exception {
        Path data = folder.resolve("data");
        try (TenonServer tenon = TenonServer.start(data, "--tenon-storage-engine=bolt")) {
            Etcdctl.ok(tenon.endpoint(), "put", "a", "b");
            Await.value("the put in a copy", () -> {
                Path copy = Files.copy(EtcdServer.database(data), folder.resolve("copy.db"), StandardCopyOption.REPLACE_EXISTING);
                return EtcdPrograms.etcdutl("snapshot", "status", copy.toString(), "-w", "json");
            }, status -> status.contains("\"revision\":2,"));
        }
    }
}
