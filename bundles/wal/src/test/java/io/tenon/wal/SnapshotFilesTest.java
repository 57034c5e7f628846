package io.tenon.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Snapshot;
import io.tenon.testkit.Allocations;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SnapshotFilesTest {
    private static final int DATA_BYTES = 4 << 20;

    private final Snapshot snapshot = new Snapshot(7, 2, ConfState.ofVoters(List.of(1L)), ByteString.copyFrom(new byte[DATA_BYTES]));

    @Test
    void encodingDoesNotCopyTheData() {
        Allocations.assertBelow(DATA_BYTES / 10, () -> SnapshotFiles.encode(snapshot));
    }

    @Test
    void decodingDoesNotCopyTheData() {
        ByteString file = ByteString.copyFrom(SnapshotFiles.encode(snapshot).toByteArray());
        assertEquals(Optional.of(snapshot), SnapshotFiles.decode(file));
        Allocations.assertBelow(DATA_BYTES / 10, () -> SnapshotFiles.decode(file));
    }
}
