package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.Refusals;
import io.tenon.api.kv.RangeResult;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowKeys;
import io.tenon.testkit.state.MemoryTables;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashKVResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReadsTest {
    private static final RangeRequest ONE = RangeRequest.newBuilder().setKey(MvccNode.bytes("a")).build();
    private static final RangeRequest MANY = ONE.toBuilder().setRangeEnd(MvccNode.bytes("\0")).build();
    private final MvccNode node = MvccNode.start();

    @Test
    void readWaitsForMissingEngine() {
        node.put("a", "1");
        node.state.published().loseEngine(true);
        RecordedReply<RangeResult> one = node.range(ONE);
        RecordedReply<RangeResult> many = node.range(MANY);
        node.state.tick(0);
        node.workers.runAll();
        assertFalse(one.done());
        assertFalse(many.done());
        node.state.published().loseEngine(false);
        node.state.tick(0);
        node.workers.runAll();
        assertEquals(1, one.answer().count());
        assertEquals(1, many.answer().count());
        assertEquals(0, node.state.published().holders());
    }

    @Test
    void readOfClosedViewWaitsForNewerView() {
        node.put("a", "1");
        node.state.published().close();
        RecordedReply<RangeResult> reply = node.range(ONE);
        assertFalse(reply.done());
        node.put("a", "2");
        node.workers.runAll();
        assertEquals("2", MvccNode.message(reply.answer()).getKvs(0).getValue().toStringUtf8());
    }

    @Test
    void readWaitsForFirstPublishedView() {
        MvccNode fresh = new MvccNode(new MemoryTables(), Map.of());
        RecordedReply<RangeResult> reply = fresh.range(ONE.toBuilder().setSerializable(true).build());
        assertFalse(reply.done());
        fresh.state.restore();
        fresh.workers.runAll();
        assertEquals(0, reply.answer().count());
    }

    @Test
    void queuedReadsOfCallersThatHaveLeftDoNotRun() {
        node.put("a", "1");
        RecordedReply<HashKVResponse> hash = RecordedReply.of(reply -> node.mvcc.hashKv(HashKVRequest.getDefaultInstance(), MvccNode.CALLER, reply));
        RecordedReply<RangeResult> list = RecordedReply.of(reply -> node.mvcc.range(MANY, MvccNode.CALLER, reply));
        hash.cancel();
        list.cancel();
        node.workers.runAll();
        assertEquals(Refusals.REQUEST_CANCELED, hash.refusal());
        assertEquals(Refusals.REQUEST_CANCELED, list.refusal());
    }

    @Test
    void longReadIsRefusedWhenTheWorkersAreBusy() {
        node.workers.full(true);
        assertEquals(Refusals.TOO_MANY_REQUESTS, node.range(MANY).refusal());
        assertTrue(node.range(ONE).done());
    }

    @Test
    void readsAfterHandoverGoToSuccessor() {
        node.put("a", "old");
        MvccNode next = node.restarted();
        next.put("a", "new");
        node.successor.set(next.mvcc);
        node.state.published().loseEngine(true);
        RecordedReply<RangeResult> parked = node.range(ONE);
        assertTrue(node.mvcc.handOver().isPresent());
        RecordedReply<RangeResult> late = node.range(ONE);
        RecordedReply<RangeResult> local = node.range(ONE.toBuilder().setSerializable(true).build());
        for (RecordedReply<RangeResult> reply : List.of(parked, late, local)) {
            next.workers.runAll();
            assertEquals("new", MvccNode.message(reply.answer()).getKvs(0).getValue().toStringUtf8());
        }
    }

    @Test
    void lostRowIsReportedAsCorruption() {
        node.put("a", "1");
        node.put("b", "1");
        MemoryTables tables = node.state.saved();
        MvccNode damaged = MvccNode.start(tables, Map.of());
        tables.delete(Bucket.KEY, RowKeys.put(2, 0));
        damaged.state.within(context -> context.put(Bucket.META, new byte[1], new byte[1]));
        damaged.state.publish();
        RecordedReply<RangeResult> reply = new RecordedReply<>();
        // The node under test fails the test when it is told to stop.
        AssertionError found = assertThrows(AssertionError.class, () -> damaged.mvcc.range(ONE, MvccNode.CALLER, reply));
        assertTrue(found.getMessage().contains("'a'") && found.getMessage().contains("2/0"), found.getMessage());
        assertEquals(Refusals.CORRUPT_CLUSTER, reply.refusal());
    }

    @Test
    void shortReadsLeaveTheCallersThreadWhileTheDiskIsSlow() {
        node.put("a", "1");
        node.workers.slowDisk(true);
        List<RecordedReply<RangeResult>> replies = List.of(begin(ONE), begin(ONE.toBuilder().setSerializable(true).build()));
        assertEquals(2, node.workers.waiting());

        node.workers.runAll();

        replies.forEach(reply -> assertEquals(1, reply.answer().count()));
    }

    @Test
    void shortReadIsNotRefusedWhenTheQueueOfTheDiskIsFull() {
        node.put("a", "1");
        node.workers.slowDisk(true);
        node.workers.full(true);

        assertEquals(1, node.range(ONE).answer().count());
    }

    @Test
    void getOfMissingKeyDoesNotWaitForTheDisk() {
        node.workers.slowDisk(true);

        assertEquals(0, begin(ONE).answer().count());
        assertEquals(0, node.workers.timedReads(), "it would make the disk seem fast");
    }

    @Test
    void cancelledReadSparesTheDisk() {
        node.put("a", "1");
        node.workers.slowDisk(true);
        RecordedReply<RangeResult> reply = begin(ONE);

        reply.cancel();
        node.workers.runAll();

        assertEquals(Refusals.REQUEST_CANCELED, reply.refusal());
    }

    /** The workers do not run. */
    private RecordedReply<RangeResult> begin(RangeRequest request) {
        RecordedReply<RangeResult> reply = new RecordedReply<>();
        node.mvcc.range(request, MvccNode.CALLER, reply);
        return reply;
    }
}
