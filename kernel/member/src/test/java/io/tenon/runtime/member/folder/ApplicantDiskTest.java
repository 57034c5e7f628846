package io.tenon.runtime.member.folder;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.cluster.MemberIds;
import io.tenon.api.config.ManagedDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApplicantDiskTest {
    @TempDir
    private Path root;

    private ApplicantDisk disk() throws IOException {
        Path engines = Files.createDirectories(root.resolve("member/tenon"));
        return new ApplicantDisk(new DataDirectory(root, root.resolve("member/wal"), root.resolve("member/snap"), engines));
    }

    @Test
    void idStaysUntilItIsForgotten() throws IOException {
        long id = disk().memberId();
        assertEquals(id, disk().memberId());
        disk().forgetMemberId();
        assertNotEquals(id, disk().memberId());
    }

    @Test
    void fileOfFormatOneIsReadUnlessItIsDamaged() throws IOException {
        ApplicantDisk disk = disk();
        Path file = Files.writeString(root.resolve("member/tenon/NEXT-ID"), "00000000000000ff 1fa336e6\n");
        assertEquals(0xff, disk.memberId());
        Files.writeString(file, "00000000000000fe 1fa336e6\n");
        assertNotEquals(0xfe, disk.memberId());
    }

    @Test
    void removedDataNamesItsClusterAndIsKept() throws IOException {
        assertEquals(0, disk().formerClusterId());
        Path kept = Files.writeString(Files.createDirectory(root.resolve("member.removed-f00000000000000a")).resolve("file"), "data");
        disk().makeSpace();
        assertEquals(0xf00000000000000aL, disk().formerClusterId());
        assertTrue(Files.exists(kept));
    }

    @Test
    void dataThatWasSetAsideLastNamesItsCluster() throws IOException {
        for (long cluster : new long[] {1, 0xf00000000000000aL}) {
            ApplicantDisk disk = disk();
            new ManagedDirectory(root).setAside(MemberIds.hex(cluster));
            assertEquals(cluster, disk.formerClusterId());
        }
    }
}
