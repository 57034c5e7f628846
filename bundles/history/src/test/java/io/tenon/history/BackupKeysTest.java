package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.RefusedException;
import io.tenon.api.maintenance.SnapshotTrailer;
import io.tenon.bolt.BoltSource;
import io.tenon.bolt.BoltWriter;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupKeysTest {
    @TempDir
    private Path folder;

    /** A database with one key, and its SHA-256. */
    private static byte[] snapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BoltWriter.of(new BoltSource() {
            @Override
            public List<byte[]> buckets() {
                return List.of("key".getBytes(StandardCharsets.US_ASCII));
            }

            @Override
            public void rows(byte[] bucket, Rows rows) throws IOException {
                rows.row(new byte[17], KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("/app/a")).build().toByteArray());
            }
        }).writeTo(bytes);
        bytes.write(SnapshotTrailer.newDigest().digest(bytes.toByteArray()));
        return bytes.toByteArray();
    }

    private List<String> warnings(int cutBytes) throws IOException {
        byte[] whole = snapshot();
        try (BackupKeys keys = BackupKeys.open(Files.write(folder.resolve("db"), Arrays.copyOf(whole, whole.length - cutBytes)),
                BackupKeys.newest(ByteString.EMPTY, Long.MAX_VALUE, _ -> true))) {
            assertTrue(keys.next().isPresent());
            return keys.warnings();
        }
    }

    @Test
    void truncatedSnapshotIsRefused() {
        for (int cutBytes : new int[] {1, 10, 31, 33, 512, 544, 4096, 4128}) {
            assertThrows(RefusedException.class, () -> warnings(cutBytes), cutBytes + " bytes");
        }
    }

    @Test
    void databaseWithoutAHashHasAWarning() throws IOException {
        assertEquals(List.of(), warnings(0));
        assertTrue(warnings(32).getFirst().contains("no SHA-256"));
    }
}
