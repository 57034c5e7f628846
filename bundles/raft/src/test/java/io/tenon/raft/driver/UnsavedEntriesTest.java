package io.tenon.raft.driver;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.memory.HeapAccount;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.memory.HeapCounter;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The heap for entries that peers send. */
class UnsavedEntriesTest {
    private final DriverHarness driverHarness = new DriverHarness();

    private static Message appendAfter(long index, ByteString data) {
        return new Message(MessageType.APPEND, DriverHarness.SELF, 2, 1, Math.min(1, index), index, List.of(new Entry(1, index + 1, EntryType.NORMAL, data)), 0,
                Snapshot.EMPTY, false, 0, ByteString.EMPTY);
    }

    /** A leader of etcd sends up to 512 messages ahead, whatever their size. */
    @Test
    void followerDropsEntriesBeyondItsMemoryUntilTheDiskHasSynced() {
        var driver = driverHarness.start(DriverHarness.THREE, LogMark.ZERO);
        ByteString data = ByteString.copyFrom(new byte[Math.toIntExact(HeapBudget.UNSAVED_ENTRIES.bytes() / 16)]);
        long sent = 0;
        while (sent < 32 && driver.receive(appendAfter(sent, data))) {
            sent++;
            driverHarness.steps();
        }
        assertTrue(sent > 1 && sent < 16, sent + " messages");
        assertTrue(driver.receive(Message.of(MessageType.HEARTBEAT, DriverHarness.SELF, 2, 1)));
        driverHarness.settle();
        assertTrue(driver.receive(appendAfter(sent, data)));
        driverHarness.settle();
    }

    @Test
    void fullPoolDropsNoForwardedProposalAndNoRead() {
        var driver = driverHarness.lead();
        ByteString data = ByteString.copyFrom(new byte[Math.toIntExact(HeapBudget.UNSAVED_ENTRIES.bytes() / 8)]);
        HeapCounter passingLoad = new HeapCounter(HeapBudget.ANSWERS, Long.MAX_VALUE);
        passingLoad.take(HeapAccount.poolBytes());
        try {
            for (MessageType type : List.of(MessageType.PROPOSE, MessageType.PROPOSE, MessageType.READ_INDEX)) {
                Entry entry = new Entry(0, 0, EntryType.NORMAL, type == MessageType.PROPOSE ? data : ByteString.copyFromUtf8("read"));
                assertTrue(driver.receive(new Message(type, DriverHarness.SELF, 2, 0, 0, 0, List.of(entry), 0, Snapshot.EMPTY, false, 0, ByteString.EMPTY)));
            }
        } finally {
            passingLoad.release(HeapAccount.poolBytes());
        }
        driverHarness.settle();
    }
}
