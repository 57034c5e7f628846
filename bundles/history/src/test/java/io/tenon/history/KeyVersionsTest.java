package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.history.KeyRecovery.VersionOption;
import io.tenon.api.history.KeyVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyVersionsTest {
    @TempDir
    private Path folder;
    private RecordedMember member;

    @BeforeEach
    void start() throws IOException {
        member = new RecordedMember(folder);
    }

    @AfterEach
    void stop() throws IOException {
        member.close();
    }

    private List<KeyVersion> versions(int max, Set<VersionOption> options) {
        return new KeyVersions(member.history, member.open, ByteString.copyFromUtf8("/t/key"), max).list(options);
    }

    @Test
    void versionsFromTheBinEndAtTheLimitInBytes() throws IOException {
        long last = 0;
        for (int round = 0; round < 24; round++) {
            last = member.delete("v".repeat(1 << 20), "/t/key");
        }
        member.compact();
        List<KeyVersion> versions = versions(1000, Set.of(VersionOption.RECYCLE_BIN));
        long bytes = versions.stream().flatMap(version -> version.value().stream()).mapToLong(ByteString::size).sum();
        assertEquals(KeyVersions.MAX_BYTES - (1 << 20), bytes);
        assertEquals(List.of(last, last - versions.size() + 1), List.of(versions.getFirst().revision(), versions.getLast().revision()));
    }

    @Test
    void binIsReadOnlyOnRequest() throws IOException {
        member.delete("old", "/t/key");
        long last = member.delete("new", "/t/key");
        member.compact();
        assertEquals(List.of(), versions(10, Set.of()));
        assertEquals(List.of(last, last - 1, last - 2), versions(3, Set.of(VersionOption.RECYCLE_BIN)).stream().map(KeyVersion::revision).toList());
    }
}
