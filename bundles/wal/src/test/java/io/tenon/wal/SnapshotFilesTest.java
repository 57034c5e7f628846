package io.tenon.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.encryption.Keyring;
import io.tenon.testkit.Allocations;
import io.tenon.wal.format.StoredSnapshot;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SnapshotFilesTest {
    private static final int DATA_BYTES = 4 << 20;

    private final Snapshot snapshot = new Snapshot(7, 2, ConfState.ofVoters(List.of(1L)), ByteString.copyFrom(new byte[DATA_BYTES]));

    @Test
    void encodingDoesNotCopyTheData() {
        Allocations.assertBelow(DATA_BYTES / 10, () -> StoredSnapshot.encode(snapshot));
    }

    @Test
    void decodingDoesNotCopyTheData() throws IOException {
        ByteString file = ByteString.copyFrom(StoredSnapshot.encode(snapshot).toByteArray());
        assertEquals(Optional.of(snapshot), StoredSnapshot.decode(file).orElseThrow().open(new Keyring()));
        Allocations.assertBelow(DATA_BYTES / 10, () -> StoredSnapshot.decode(file));
    }
}
