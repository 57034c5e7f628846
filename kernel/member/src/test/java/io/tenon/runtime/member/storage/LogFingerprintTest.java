package io.tenon.runtime.member.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.spi.log.LogIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFingerprintTest {
    private static final LogIdentity IDENTITY = new LogIdentity(0x8e9e05c52164694dL, 0xcdf818194e3a8c32L);
    private static final LogFingerprint FINGERPRINT = LogFingerprint.of(IDENTITY, entry(2, "123456789"));
    private static final String FORMAT_1 = """
            tenon fingerprint 1
            member=8e9e05c52164694d
            cluster=cdf818194e3a8c32
            term=2
            index=17
            data=e3069283
            crc32c=fb3df455
            """;

    @TempDir
    private Path folder;

    private static Entry entry(long term, String data) {
        return new Entry(term, 17, EntryType.NORMAL, ByteString.copyFromUtf8(data));
    }

    @Test
    void fileOfFormat1IsWrittenAndRead() throws IOException {
        FINGERPRINT.write(folder);
        assertEquals(FORMAT_1, Files.readString(folder.resolve(LogFingerprint.FILE)));
        assertEquals(Optional.of(FINGERPRINT), LogFingerprint.read(folder));
    }

    @Test
    void damagedFileCountsAsAbsent() throws IOException {
        for (String text : List.of("", FORMAT_1.replace("17", "18"), FORMAT_1.substring(0, 60))) {
            Files.writeString(folder.resolve(LogFingerprint.FILE), text);
            assertEquals(Optional.empty(), LogFingerprint.read(folder));
        }
    }

    @Test
    void entryWithOtherTermOrDataDoesNotMatch() {
        assertTrue(FINGERPRINT.matches(entry(2, "123456789")));
        assertFalse(FINGERPRINT.matches(entry(3, "123456789")));
        assertFalse(FINGERPRINT.matches(entry(2, "123456780")));
    }
}
