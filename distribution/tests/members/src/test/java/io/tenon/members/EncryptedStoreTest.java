package io.tenon.members;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.encryption.MissingKeyException;
import io.tenon.runtime.member.encryption.EncryptedStore;
import io.tenon.runtime.member.storage.ImportBatch;
import io.tenon.runtime.member.storage.RowCursor;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.KeyspaceVisitor;
import io.tenon.spi.storage.RowDigest;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.storage.mvstore.MvStoreEngine;
import io.tenon.testkit.storage.StorageEngineContract;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The default engine with the real cipher around it keeps the contract of an engine. */
class EncryptedStoreTest extends StorageEngineContract {
    private static final DataKey KEY = MemberKey.FIRST.dataKey().orElseThrow();
    private static final DataKey OTHER_KEY = MemberKey.SECOND.dataKey().orElseThrow();
    private static final byte[] ALL = {};

    @TempDir
    Path store;

    @Override
    protected StorageEngine engine() {
        return new EncryptedEngine(new MvStoreEngine());
    }

    private EngineSession open(Keyring keys) throws EngineException {
        return EncryptedStore.open(new MvStoreEngine(), store, OPTIONS, keys);
    }

    private static byte[] row(String key, byte[] value) {
        return KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).setModRevision(2).setValue(ByteString.copyFrom(value)).setLease(7).build().toByteArray();
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    /** The rows of the golden store. */
    private static ImportBatch planted() {
        var batch = new ImportBatch();
        batch.add(Bucket.AUTH_USERS, "planted-user".getBytes(UTF_8), "planted-hash".getBytes(UTF_8));
        batch.add(Bucket.KEY, RowKeys.put(2, 0), row("planted-small", "planted-value".getBytes(UTF_8)));
        batch.add(Bucket.KEY, RowKeys.put(3, 0), row("planted-large", random(5_000)));
        batch.add(Bucket.KEY, RowKeys.put(4, 0), row("planted-compressed", "planted-value".repeat(10_000).getBytes(UTF_8)));
        batch.add(Bucket.TENON_V2, "/1/planted".getBytes(UTF_8), "planted-v2".getBytes(UTF_8));
        return batch;
    }

    private void plant() throws EngineException {
        try (EngineSession session = open(Keyring.of(KEY))) {
            session.commit(planted(), new LogMark(1, 9));
        }
    }

    private static List<String> rows(EngineSession session) {
        List<String> rows = new ArrayList<>();
        try (EngineView view = session.view()) {
            RowCursor.checkAll(view);
            for (Bucket bucket : Bucket.values()) {
                view.scan(bucket, ALL, ALL, (key, value) -> rows.add(bucket + " " + HexFormat.of().formatHex(key) + " " + RowDigest.of(key, value)));
                rows.add(bucket + " has " + view.count(bucket));
            }
        }
        return rows;
    }

    @Test
    void filesHaveNoNameOrValue() throws IOException {
        plant();
        assertFalse(Files.readString(store.resolve("data.mv"), StandardCharsets.ISO_8859_1).contains("planted"));
    }

    @Test
    void randomChangesGiveTheRowsAndTalliesOfAPlainStore(@TempDir Path other) throws EngineException {
        var random = new Random(1);
        try (EngineSession encrypted = open(Keyring.of(KEY)); EngineSession plain = new MvStoreEngine().open(other, OPTIONS)) {
            for (int index = 1; index <= 40; index++) {
                var batch = new ImportBatch();
                for (Bucket bucket : RowCursor.BUCKETS) {
                    for (int change = random.nextInt(8); change > 0; change--) {
                        batch.change(bucket, RowKeys.put(random.nextInt(index + 3), 0),
                                Optional.of(row("k", random(random.nextInt(4_000)))).filter(_ -> random.nextInt(3) > 0));
                    }
                }
                encrypted.commit(batch, new LogMark(1, index));
                plain.commit(batch, new LogMark(1, index));
                assertEquals(rows(plain), rows(encrypted));
            }
        }
    }

    @Test
    void checkInPiecesVisitsEachNameOnce() throws EngineException {
        var batch = new ImportBatch();
        IntStream.range(0, 5_000).forEach(number -> batch.add(Bucket.TENON_V2, ("/1/" + number).getBytes(UTF_8), new byte[1]));
        try (EngineSession session = open(Keyring.of(KEY))) {
            session.commit(batch, new LogMark(1, 1));
            try (EngineView view = session.view()) {
                RowCursor cursor = RowCursor.ofFiles(view);
                while (!cursor.isAtEnd()) {
                    cursor.shortStep((_, _, _) -> true);
                }
                assertEquals(5_002, cursor.rows());
            }
        }
    }

    @Test
    void startGetsTheHeadsOfAPlainStore(@TempDir Path other) throws EngineException {
        var batch = new ImportBatch();
        LongStream.range(2, 14).forEach(revision -> batch.add(Bucket.KEY, RowKeys.put(revision, 0), row("k" + revision, random(1 << 20))));
        List<List<String>> heads = new ArrayList<>();
        try (EngineSession encrypted = open(Keyring.of(KEY)); EngineSession plain = new MvStoreEngine().open(other, OPTIONS)) {
            for (EngineSession session : List.of(plain, encrypted)) {
                session.commit(batch, new LogMark(1, 1));
                heads.add(heads(session));
            }
        }
        assertFalse(heads.getFirst().isEmpty());
        assertEquals(heads.getFirst(), heads.getLast());
    }

    private static List<String> heads(EngineSession session) {
        List<String> heads = new ArrayList<>();
        try (EngineView view = session.view()) {
            view.scanKeyspace(new KeyspaceVisitor() {
                @Override
                public boolean row(byte[] key, byte[] value) {
                    return true;
                }

                @Override
                public boolean head(byte[] key, byte[] head, int rowBytes, int checksum) {
                    return heads.add(HexFormat.of().formatHex(head) + " " + rowBytes + " " + checksum);
                }
            });
        }
        return heads;
    }

    @Test
    void compressionCountsForTheQuota() throws EngineException {
        plant();
        try (EngineSession session = open(Keyring.of(KEY))) {
            assertTrue(session.size().savedBytes() > 125_000 && session.size().inUseBytes() < 50_000, session.size()::toString);
        }
    }

    @Test
    void missingKeyIsNamedAndIsNoDamage() throws EngineException {
        plant();
        for (Keyring keys : List.of(new Keyring(), Keyring.of(OTHER_KEY))) {
            EngineException refused = assertThrows(EngineException.class, () -> open(keys));
            assertEquals(KEY.id(), assertInstanceOf(MissingKeyException.class, refused.getCause()).keyId());
        }
        try (EngineSession session = open(Keyring.of(OTHER_KEY, KEY))) {
            assertEquals(Optional.of(KEY.id()), EncryptedStore.keyId(session));
        }
    }

    @Test
    void plainStoreStaysPlainBesideAKey() throws EngineException {
        try (EngineSession session = open(new Keyring())) {
            session.commit(planted(), LogMark.ZERO);
        }
        try (EngineSession session = open(Keyring.of(KEY))) {
            assertEquals(Optional.empty(), EncryptedStore.keyId(session));
        }
    }

    @Test
    void changedOrMovedRowWithAValidChecksumIsDamage() throws EngineException {
        plant();
        try (EngineSession stored = new MvStoreEngine().open(store, OPTIONS)) {
            var batch = new ImportBatch();
            try (EngineView view = stored.view()) {
                byte[] row = view.get(Bucket.KEY, RowKeys.put(2, 0)).orElseThrow().clone();
                batch.add(Bucket.KEY, RowKeys.put(3, 0), row.clone());
                row[row.length / 2] ^= 1;
                batch.add(Bucket.KEY, RowKeys.put(2, 0), row);
                batch.add(Bucket.KEY, RowKeys.put(4, 0), row("plain", new byte[1]));
            }
            stored.commit(batch, new LogMark(1, 10));
        }
        try (EngineSession session = open(Keyring.of(KEY)); EngineView view = session.view()) {
            LongStream.of(2, 3, 4).forEach(revision -> assertThrows(EngineCorruptException.class, () -> view.get(Bucket.KEY, RowKeys.put(revision, 0))));
        }
    }

    @Test
    void goldenStoreOfFormat1HasItsRows(@TempDir Path other) throws IOException {
        Files.copy(Path.of("src/test/resources/encrypted-store-1.mv"), store.resolve("data.mv"));
        try (EngineSession golden = open(Keyring.of(KEY)); EngineSession plain = new MvStoreEngine().open(other, OPTIONS)) {
            plain.commit(planted(), new LogMark(1, 9));
            assertEquals(rows(plain), rows(golden));
        }
    }
}
