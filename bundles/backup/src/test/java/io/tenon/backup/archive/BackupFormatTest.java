package io.tenon.backup.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.tenon.api.backup.BackupStatus;
import io.tenon.spi.encryption.MasterKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Encryption, and the golden backups of format 1. */
class BackupFormatTest {
    private static final Path GOLDEN = Path.of("src/test/resources/format-1");
    private static final String HEX = "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1eff";

    private final ModelCluster cluster = new ModelCluster(1, 80, 20);
    @TempDir
    private Path folder;

    private MasterKey key(byte[] content) throws IOException {
        return MasterKey.read(Files.write(folder.resolve("key"), content));
    }

    private Optional<MasterKey> key() throws IOException {
        return Optional.of(key(HexFormat.of().parseHex(HEX)));
    }

    /** The golden backups were written by this method. */
    private void write(ModelBackup backup) throws IOException {
        backup.marker(BackupFile.Kind.START, 10);
        backup.base(10);
        backup.changes(10, 40);
        backup.bridge(40, 50);
        backup.marker(BackupFile.Kind.GAP, 60);
        backup.changes(60, 80);
        backup.base(70);
        backup.hash(80);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "encrypted"})
    void goldenBackupIsRecoveredAndVerified(String kind) throws IOException {
        Optional<MasterKey> key = kind.equals("plain") ? Optional.empty() : key();
        try (ModelBackup golden = new ModelBackup(cluster, GOLDEN.resolve(kind).toAbsolutePath(), key);
                ModelBackup current = new ModelBackup(cluster, folder.resolve("current"), key)) {
            write(current);
            for (long index : List.of(10L, 25L, 50L, 70L, 80L)) {
                assertTrue(golden.verification().compare(cluster.draft(BackupFile.Kind.BASE, index, index).end(), cluster.hash(index)));
            }
            assertTrue(golden.verification().compare(Catalog.of(golden.timeline()).hashes().getFirst()));
            assertEquals(Catalog.of(current.timeline()).gaps(), Catalog.of(golden.timeline()).gaps());
        }
    }

    @Test
    void choicesAreEncryptedStoredOnceAndFoundByTheirPoint() throws IOException {
        try (ModelBackup backup = new ModelBackup(cluster, folder.resolve("current"), key())) {
            write(backup);
            List<BackupStatus.Range> ranges = Catalog.of(backup.timeline()).ranges();
            var objects = new ChoiceObjects(backup.timeline());
            for (long index : List.of(10L, 20L, 30L)) {
                var since = new BackupFile.State(cluster.draft(BackupFile.Kind.BASE, index, index).end(), ModelCluster.millis(index));
                objects.store(ByteString.copyFromUtf8(index < 30 ? "early choices" : "late choices"), since, 7);
            }
            assertEquals("late choices", objects.last(_ -> true).orElseThrow().toStringUtf8());
            assertEquals("early choices", objects.last(point -> point.revision() < cluster.revision(30)).orElseThrow().toStringUtf8());
            assertEquals(Optional.empty(), objects.last(point -> point.time().toEpochMilli() < ModelCluster.millis(10)));
            assertEquals(ranges, Catalog.of(backup.timeline()).ranges());
            try (Stream<Path> files = Files.list(folder.resolve("current").resolve(backup.timeline().name() + "/choices"))) {
                List<Path> stored = files.sorted().toList();
                assertEquals(2, stored.size());
                assertEquals("0000000000000010-r8-001700000010000-7.choices", stored.getFirst().getFileName().toString());
                assertFalse(Files.readString(stored.getFirst(), StandardCharsets.ISO_8859_1).contains("choices"));
            }
        }
    }

    @Test
    void keyFileMayHaveAnyUsualNotation() throws IOException {
        byte[] raw = HexFormat.of().parseHex(HEX);
        for (byte[] content : List.of((HEX + "\n").getBytes(StandardCharsets.UTF_8), ("\uFEFF" + HEX.toUpperCase(Locale.ROOT)).getBytes(StandardCharsets.UTF_8),
                (HEX + "\r\n").getBytes(StandardCharsets.UTF_16), Base64.getEncoder().encode(raw), Base64.getUrlEncoder().withoutPadding().encode(raw))) {
            assertEquals(key(raw).id(), key(content).id());
        }
    }

    @Test
    void binaryKeyWithALineEndIsRefusedWithItsSize() {
        String message = assertThrows(IOException.class, () -> key(HexFormat.of().parseHex("c3".repeat(32) + "0a"))).getMessage();
        assertTrue(message.contains("must have 32 random bytes") && message.contains("has 33 bytes") && !message.contains("save"), message);
    }

    @Test
    void passwordIsNoKeyAndIsNotRepeated() {
        assertFalse(assertThrows(IOException.class, () -> key("hunter2\n".getBytes(StandardCharsets.UTF_8))).getMessage().contains("hunter2"));
    }

    @Test
    void encryptedObjectHidesItsRecordsAndDiffersEachTime() throws IOException {
        byte[] records = "a secret of Kubernetes".getBytes(StandardCharsets.UTF_8);
        ObjectCodec codec = new ObjectCodec(key());
        byte[] object = codec.encode("name", records, records.length);
        assertFalse(new String(object, StandardCharsets.ISO_8859_1).contains("secret"));
        assertFalse(Arrays.equals(object, codec.encode("name", records, records.length)));
        assertArrayEquals(records, codec.decode("name", object));
    }

    /** A forger can compute the checksum, but not the tag. */
    @Test
    void forgedObjectWithARightChecksumIsRefused() throws IOException {
        ObjectCodec codec = new ObjectCodec(key());
        byte[] object = codec.encode("name", new byte[100], 100);
        assertThrows(BadObjectException.class, () -> codec.decode("other", withChecksum("other", object.clone())));
        assertThrows(BadObjectException.class, () -> codec.decode("name", new ObjectCodec(Optional.empty()).encode("name", new byte[100], 100)));
        for (int at = 0; at < object.length - Integer.BYTES; at++) {
            byte[] changed = object.clone();
            changed[at] ^= 1;
            assertThrows(IOException.class, () -> codec.decode("name", withChecksum("name", changed)));
        }
    }

    private static byte[] withChecksum(String name, byte[] object) {
        CRC32C crc = new CRC32C();
        crc.update(name.getBytes(StandardCharsets.UTF_8));
        crc.update(object, 0, object.length - Integer.BYTES);
        return ByteBuffer.wrap(object).putInt(object.length - Integer.BYTES, (int) crc.getValue()).array();
    }

    @Test
    void lineEndInATypedKeyIsLoggedWithoutTheKey() throws IOException {
        var lines = new ListAppender<ILoggingEvent>();
        lines.start();
        Logger log = (Logger) LoggerFactory.getLogger(MasterKey.class);
        log.setLevel(Level.WARN);
        log.addAppender(lines);
        Path file = folder.resolve("typed");
        try {
            MasterKey.read(Files.writeString(file, HEX + "\r\n"));
            MasterKey.read(Files.write(file, HexFormat.of().parseHex("ff0a".repeat(16))));
            MasterKey.read(Files.writeString(file, "x".repeat(31) + "\n"));
        } finally {
            log.detachAppender(lines);
        }
        assertEquals(List.of("the key in " + file + " is read with the invisible character LINE FEED (LF) at its end; keep an exact copy of the file"),
                lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
    }
}
