package io.tenon.raft.driver;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.consensus.Stall;
import io.tenon.api.memory.HeapAccount;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.memory.HeapCounter;
import io.tenon.spi.consensus.MessageSink.Forwarding;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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

    @Test
    void followerOfEtcdTakesNoEntriesWhileItsBacklogIsTooLong() {
        var driver = driverHarness.start(DriverHarness.THREE, LogMark.ZERO);
        driverHarness.maxBacklogBytes = 1_500;
        ByteString data = ByteString.copyFrom(new byte[1_000]);
        for (int index = 0; index < 3; index++) {
            assertTrue(driver.receive(appendAfter(index, data)), "entries that are not committed do not count");
            driverHarness.settle();
        }
        driver.receive(new Message(MessageType.HEARTBEAT, DriverHarness.SELF, 2, 1, 0, 0, List.of(), 3, Snapshot.EMPTY, false, 0, ByteString.EMPTY));
        driverHarness.settle();
        assertFalse(driver.receive(appendAfter(3, data)));
        driverHarness.stall = Optional.of(new Stall(Stall.Cause.APPLY_LOOP, Duration.ofMillis(200)));
        driverHarness.tick();
        assertFalse(driver.receive(appendAfter(3, data)), "a slow step of the apply loop does not lift the limit");
        driverHarness.stall = Optional.of(new Stall(Stall.Cause.APPLY_LOOP, Duration.ofSeconds(3)));
        driverHarness.tick();
        assertTrue(driver.receive(appendAfter(3, data)), "a stalled member lets its leader commit");
        driverHarness.stall = Optional.empty();
        driverHarness.forwarding = Forwarding.WITH_TERM;
        driverHarness.tick();
        assertTrue(driver.receive(appendAfter(3, data)), "a leader of Tenon is not slowed down");
        driverHarness.forwarding = Forwarding.WITHOUT_TERM;
        driver.applied(2);
        driverHarness.settle();
        assertTrue(driver.receive(appendAfter(4, data)));
        driverHarness.settle();
    }
}
