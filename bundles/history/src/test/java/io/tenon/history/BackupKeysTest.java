package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.RefusedException;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.api.maintenance.SnapshotTrailer;
import io.tenon.bolt.BoltSource;
import io.tenon.bolt.BoltWriter;
import io.tenon.spi.encryption.MasterKey;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupKeysTest {
    private static final BackupKeys.RowChoice ALL = BackupKeys.newest(ByteString.EMPTY, Long.MAX_VALUE, _ -> true);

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
                BackupKeys.Access.of(List.of()), ALL)) {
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
    void encryptedSnapshotNeedsTheBackupsKey() throws IOException {
        MasterKey key = MasterKey.of(new byte[32]);
        var file = new EncryptableFile(folder.resolve("db"), Optional.of(key));
        try (OutputStream content = file.writer(Files.newOutputStream(file.path()))) {
            content.write(snapshot());
        }
        try (BackupKeys keys = BackupKeys.open(file.path(), _ -> file, ALL)) {
            assertEquals("/app/a", keys.next().orElseThrow().getKey().toStringUtf8());
            assertEquals(List.of(), keys.warnings());
        }
        assertTrue(assertThrows(RefusedException.class, () -> BackupKeys.open(file.path(), BackupKeys.Access.of(List.of()), ALL)).getMessage().contains(key.id()));
    }

    @Test
    void databaseWithoutAHashHasAWarning() throws IOException {
        assertEquals(List.of(), warnings(0));
        assertTrue(warnings(32).getFirst().contains("no SHA-256"));
    }
}
