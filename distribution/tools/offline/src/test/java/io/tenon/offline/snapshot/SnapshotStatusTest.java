package io.tenon.offline.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.Compat;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.offline.UtilResult;
import io.tenon.offline.command.OutputFormat;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.store.RowChanges;
import io.tenon.offline.store.StoredVersion;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The expected texts have the forms of etcdutl 3.6. */
class SnapshotStatusTest {
    /** Of the 70 keys of the test snapshot, the last 70 revisions have deleted 8. */
    private static final int LIVE_KEYS = 62;

    @TempDir
    Path folder;

    @Test
    void storageVersionGivesLiveKeysAndVersion() throws IOException {
        RowChanges rows = new RowChanges();
        StoredVersion.putStorage(rows, Compat.V3_8);
        Path file = TestSnapshots.snapshot(folder, "3.8.0", rows);
        assertMatches("\\{\"hash\":\\d+,\"revision\":301,\"totalKey\":" + LIVE_KEYS + ",\"totalSize\":\\d+,\"version\":\"3.8.0\"}", status(file, "json"));
        assertMatches("\\w+, 301, " + LIVE_KEYS + ", \\d+ kB, 3.8.0", status(file, "simple"));
        assertMatches("(?s).*\n\"Version\" : 3.8.0", status(file, "fields"));
    }

    @Test
    void snapshotOf35HasTheFiguresOfTheTool() throws IOException {
        Path file = TestSnapshots.snapshot(folder);
        SnapshotStatus status = SnapshotStatus.of(EncryptableFile.plain(file), ProgressLine.onTerminal());
        assertTrue(status.totalKeys() > TestSnapshots.KEYS);
        assertEquals(OutputFormat.JSON.text(status.figures()), status(file, "json"));
        assertMatches(".*\"totalKey\":" + LIVE_KEYS + ",.*,\"version\":\"\"}",
                OutputFormat.JSON.text(status.figures(EncryptableFile.plain(file), Compat.V3_6)));
    }

    private static String status(Path file, String format) {
        return UtilResult.of("snapshot", "status", file, "-w", format).ok().strip();
    }

    private static void assertMatches(String pattern, String text) {
        assertTrue(text.matches(pattern), text);
    }
}
