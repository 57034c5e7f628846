package io.tenon.runtime.member.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.spi.storage.Bucket;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckRecordTest {
    private static final CheckRecord RECORD = new CheckRecord(new StorePlace(Bucket.KEY, ByteString.fromHex("00000000000000655f000000000000000000")), 112,
            1_798_380_000_000L);

    @TempDir
    Path folder;

    private static byte[] golden() throws IOException {
        try (InputStream file = CheckRecordTest.class.getResourceAsStream("/golden/check-1")) {
            return file.readAllBytes();
        }
    }

    @Test
    void recordIsWrittenAndReadAsTheGoldenFile() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "longer".repeat(100));
        RECORD.write(file);
        assertArrayEquals(golden(), Files.readAllBytes(file));
        assertEquals(Optional.of(RECORD), CheckRecord.read(file));
    }

    @Test
    void changedOrCutFileHasNoRecord() throws IOException {
        for (int at = 0; at < golden().length; at++) {
            byte[] changed = golden();
            changed[at] ^= 1;
            assertEquals(Optional.empty(), CheckRecord.read(Files.write(folder.resolve("changed"), changed)), "byte " + at);
            assertEquals(Optional.empty(), CheckRecord.read(Files.write(folder.resolve("cut"), Arrays.copyOf(golden(), at))), at + " bytes");
        }
    }

    @Test
    void longKeyIsRecordedByItsBeginning() throws IOException {
        Path file = folder.resolve("file");
        new CheckRecord(new StorePlace(Bucket.META, ByteString.copyFromUtf8("k".repeat(30_000))), Long.MAX_VALUE, 1).write(file);
        assertEquals(Optional.of(new CheckRecord(new StorePlace(Bucket.META, ByteString.copyFromUtf8("k".repeat(256))), Long.MAX_VALUE, 1)),
                CheckRecord.read(file));
    }

    @Test
    void namesOfUsersAndOfV2KeysAreNotRecorded() throws IOException {
        Path file = folder.resolve("file");
        for (Bucket bucket : List.of(Bucket.AUTH_USERS, Bucket.TENON_V2)) {
            new CheckRecord(new StorePlace(bucket, ByteString.copyFromUtf8("alice")), 7, 1).write(file);
            assertEquals(Optional.of(new CheckRecord(new StorePlace(bucket, ByteString.EMPTY), 7, 1)), CheckRecord.read(file));
        }
    }
}
