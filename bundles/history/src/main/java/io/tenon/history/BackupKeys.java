package io.tenon.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.api.encryption.MissingKeyException;
import io.tenon.api.maintenance.SnapshotTrailer;
import io.tenon.api.memory.HeapAccount;
import io.tenon.bolt.BoltException;
import io.tenon.bolt.BoltFile;
import io.tenon.spi.encryption.BrokenSealException;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.spi.storage.RowKeys;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Some keys of a snapshot of etcd: a database file with its SHA-256 behind it. Used by one thread; blocks on the disk. */
final class BackupKeys implements Closeable {
    /** The names of the keys are in memory, and may take this part of the memory of a task. */
    static final int TASK_PARTS = 4;
    /** Of the heap, beside the name. */
    private static final int BYTES_OF_A_KEY = 150;
    static final byte[] BUCKET = "key".getBytes(StandardCharsets.US_ASCII);

    private final Path path;
    private final BoltFile file;
    private final Set<ByteString> names;
    /** In the order of the file. */
    private final Iterator<byte[]> rows;
    private final List<String> warnings;

    /** Chooses one row for each wanted key. */
    @FunctionalInterface
    interface RowChoice {
        Map<ByteString, byte[]> rows(BoltFile file) throws IOException;
    }

    /** Gives a snapshot the backup's key, if it needs that. */
    @FunctionalInterface
    interface Access {
        EncryptableFile snapshotAt(Path path) throws IOException;

        /** Without the bundle {@code backup}, the member has no such key. */
        static Access of(List<HistoryArchive> archives) {
            return path -> {
                Optional<HistoryArchive> archive = archives.stream().findFirst();
                return archive.isPresent() ? archive.get().snapshotAt(path) : EncryptableFile.existing(path, Optional.empty());
            };
        }
    }

    private BackupKeys(Path path, BoltFile file, Map<ByteString, byte[]> rows, List<String> warnings) {
        this.warnings = warnings;
        this.path = path;
        this.file = file;
        names = rows.keySet();
        this.rows = rows.values().stream().sorted(Arrays::compareUnsigned).iterator();
    }

    /** @throws io.tenon.api.RefusedException the file cannot be used; the message says why */
    static BackupKeys open(Path path, Access access, RowChoice choice) throws IOException {
        if (!path.isAbsolute()) {
            throw refusal("give the whole path of the backup, because the node reads it: " + path);
        }
        if (!Files.isRegularFile(path) || !Files.isReadable(path)) {
            throw refusal("the node cannot read the file " + path);
        }
        EncryptableFile snapshot;
        List<String> warnings;
        try {
            snapshot = access.snapshotAt(path);
            warnings = checkHash(snapshot);
        } catch (MissingKeyException missing) {
            throw refusal(path + " is encrypted with the backup's key " + missing.keyId() + ", which this member does not have in --tenon-backup-key-file");
        } catch (BrokenSealException damaged) {
            throw refusal(path + ": " + damaged.getMessage());
        }
        BoltFile file;
        try {
            file = BoltFile.open(snapshot.open());
        } catch (BoltException noDatabase) {
            throw refusal(path + " is no snapshot of etcd: " + noDatabase.getMessage());
        }
        boolean open = false;
        try {
            file.check();
            BackupKeys keys = new BackupKeys(path, file, choice.rows(file), warnings);
            open = true;
            return keys;
        } catch (BoltException damaged) {
            throw refusal(path + " is damaged: " + damaged.getMessage());
        } finally {
            if (!open) {
                file.close();
            }
        }
    }

    private static RuntimeException refusal(String text) {
        return Refusal.of(StatusCode.INVALID_ARGUMENT, text).asException();
    }

    /** Returns the warning for a copied database, which has whole sectors and no hash; then only its pages are checked. */
    private static List<String> checkHash(EncryptableFile snapshot) throws IOException {
        long sizeBytes = snapshot.sizeBytes();
        if (SnapshotTrailer.isBareDatabase(sizeBytes)) {
            return List.of("the file has no SHA-256, so a changed value would not be noticed: it is a copied database, or a snapshot that lost its end");
        }
        if (!SnapshotTrailer.isPresent(sizeBytes)) {
            throw refusal(snapshot + " is truncated or no snapshot: its " + sizeBytes + " bytes are neither whole pages nor pages with a SHA-256");
        }
        try {
            SnapshotTrailer.readChecked(snapshot, sizeBytes - SnapshotTrailer.BYTES, (_, _) -> { });
        } catch (EOFException cut) {
            throw refusal(snapshot + " became shorter while it was read");
        } catch (SnapshotTrailer.MismatchException damaged) {
            throw refusal(snapshot + " is damaged: its SHA-256 does not match");
        }
        return List.of();
    }

    /** Visits all rows up to a revision, in their order. */
    static void replay(Path path, Access access, long lastRevision, HistoryArchive.Rows rows) throws IOException {
        open(path, access, file -> {
            file.scan(BUCKET, new byte[0], endRow(lastRevision), (row, value) -> {
                KeyValue version = parse(value);
                if (RowKeys.isTombstone(row)) {
                    rows.onDeletion(RowKeys.uncheckedMain(row), version.getKey());
                } else {
                    rows.onPut(RowKeys.uncheckedMain(row), version.getKey(), () -> version);
                }
                return true;
            });
            return Map.of();
        }).close();
    }

    /** The keys with a prefix whose newest version up to a revision is wanted. */
    static RowChoice newest(ByteString prefix, long lastRevision, Predicate<KeyValue> wanted) {
        return file -> newest(file, prefix, endRow(lastRevision), wanted);
    }

    /** Where a scan up to a revision ends. The largest revision means all rows. */
    private static byte[] endRow(long lastRevision) {
        return lastRevision == Long.MAX_VALUE ? new byte[0] : RowKeys.first(lastRevision + 1);
    }

    private static Map<ByteString, byte[]> newest(BoltFile file, ByteString prefix, byte[] endRow, Predicate<KeyValue> wanted) throws IOException {
        Map<ByteString, byte[]> rows = new HashMap<>();
        long[] bytes = {0};
        file.scan(BUCKET, new byte[0], endRow, (row, value) -> {
            KeyValue kv = parse(value);
            ByteString key = kv.getKey();
            if (key.startsWith(prefix) && !key.isEmpty()) {
                if (RowKeys.isTombstone(row) || !wanted.test(kv)) {
                    bytes[0] -= rows.remove(key) == null ? 0 : heapBytes(key);
                } else {
                    bytes[0] += rows.put(key, row) == null ? heapBytes(key) : 0;
                }
            }
            return bytes[0] <= HeapAccount.taskBytes() / TASK_PARTS;
        });
        if (bytes[0] > HeapAccount.taskBytes() / TASK_PARTS) {
            throw refusal("more than " + (rows.size() - 1) + " keys begin with this prefix, too many for the heap; restore them by longer prefixes");
        }
        return rows;
    }

    static long heapBytes(ByteString key) {
        return (long) BYTES_OF_A_KEY + key.size();
    }

    static KeyValue parse(byte[] value) {
        try {
            return KeyValue.parseFrom(value);
        } catch (InvalidProtocolBufferException e) {
            throw refusal("the backup has a row that is no KeyValue: " + e.getMessage());
        }
    }

    /** Of all chosen keys. */
    Set<ByteString> names() {
        return names;
    }

    /** What could not be checked. */
    List<String> warnings() {
        return warnings;
    }

    /** Empty at the end. */
    Optional<KeyValue> next() throws IOException {
        if (!rows.hasNext()) {
            return Optional.empty();
        }
        byte[] row = rows.next();
        return Optional.of(parse(file.value(BUCKET, row).orElseThrow(() -> new IOException("a row of " + path + " is missing"))));
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
