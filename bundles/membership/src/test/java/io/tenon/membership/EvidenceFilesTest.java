package io.tenon.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.membership.rules.ClusterEvidence.Finding;
import io.tenon.membership.rules.ClusterEvidence.Sighting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EvidenceFilesTest {
    @TempDir
    private Path folder;

    private EvidenceFiles files() {
        return new EvidenceFiles(folder, Map.of("tenon-founded-file", folder.resolve("state/founded").toString()), () -> Finding.NONE);
    }

    private void assertStoredAs(String golden, Sighting sighting) throws IOException {
        files().remember(sighting);
        assertEquals(golden, Files.readString(folder.resolve("cluster-seen")));
        assertEquals(Optional.of(sighting), files().sighting());
    }

    @Test
    void sightingsHaveTheDocumentedFormat() throws IOException {
        assertStoredAs("cluster fedcba9876543210\n", new Sighting.Seen(0xfedcba9876543210L));
        assertStoredAs("peer 1a\n", new Sighting.Heard(0x1a));
        files().forget();
        assertEquals(Optional.empty(), files().sighting());
    }

    @ParameterizedTest
    @CsvSource({"tenon-founded-file, '', false", "tenon-founded-file, /share/founded, true", "tenon-backup-url, s3://bucket/prod, true",
        "tenon-backup-url, /backups, false", "tenon-backup-url, file:///backups, false"})
    void onlyOutsidePlaceOrOperatorIsConclusive(String flag, String value, boolean isConclusive) throws IOException {
        var files = new EvidenceFiles(folder, Map.of(flag, value), () -> Finding.NONE);
        assertEquals(isConclusive, files.isConclusive());
        Files.createFile(folder.resolve("first-bootstrap"));
        assertTrue(files.isConclusive());
    }

    @Test
    void damagedSightingStillCounts() throws IOException {
        Files.write(folder.resolve("cluster-seen"), new byte[1_000]);
        assertEquals(Optional.of(new Sighting.Seen(0)), files().sighting());
    }

    @Test
    void missingFolderOfFoundedFileProvesNothing() throws IOException {
        assertInstanceOf(Finding.Unknown.class, files().foundedFile());
        Files.createDirectory(folder.resolve("state"));
        assertEquals(Finding.NONE, files().foundedFile());
    }

    @Test
    void memberWritesFoundedFileAsSoonAsItCan() throws IOException {
        EvidenceFiles member = files();
        member.recordCluster(7);
        assertEquals(Optional.of(new Sighting.Seen(7)), files().sighting());
        Files.createDirectory(folder.resolve("state"));
        member.recordCluster(7);
        assertEquals(new Finding.Cluster(folder.resolve("state/founded").toString()), files().foundedFile());
    }
}
