package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.kv.RangePages;
import io.tenon.api.kv.RangeResult;
import io.tenon.testkit.state.FakeAnswerMemory;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeRequest.SortTarget;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Ranges reserve the memory for their lists of rows before they collect them. */
class ListMemoryTest {
    private static final int KEYS = 30_000;
    private static final RangeRequest ALL = RangeRequest.newBuilder().setKey(MvccNode.bytes("k")).setRangeEnd(MvccNode.bytes("l")).build();
    private static final DeleteRangeRequest DELETE_ALL = DeleteRangeRequest.newBuilder().setKey(ALL.getKey()).setRangeEnd(ALL.getRangeEnd()).setPrevKv(true)
            .build();

    private final MvccNode node = MvccNode.start();
    private final FakeAnswerMemory lists = node.memory.lists();

    @BeforeEach
    void fill() {
        for (int first = 0; first < KEYS; first += 3_000) {
            node.putAll(IntStream.range(first, first + 3_000).mapToObj(key -> "k" + key).toList(), _ -> "v");
        }
    }

    @AfterEach
    void allMemoryIsReleased() {
        assertEquals(0, lists.takenBytes());
    }

    private static TxnRequest.Builder txnOf(RangeRequest range, int times) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < times; i++) {
            txn.addSuccessBuilder().setRequestRange(range);
        }
        return txn;
    }

    private RecordedReply<RangePages> pages() {
        return node.ask(reply -> node.mvcc.rangePages(ALL, MvccNode.CALLER, reply));
    }

    /** Asks while no memory is free, checks that the call waits without a list, and lets it go on. */
    private <T> T answerAfterWaiting(Supplier<RecordedReply<T>> call) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        lists.pause();
        // The first call loads classes.
        RecordedReply<T> reply = call.get();
        long before = threads.getCurrentThreadAllocatedBytes();
        RecordedReply<T> second = call.get();
        long allocatedBytes = threads.getCurrentThreadAllocatedBytes() - before;
        assertFalse(reply.done());
        assertTrue(allocatedBytes < (long) Integer.BYTES * KEYS, allocatedBytes + " bytes were allocated");
        lists.resume();
        node.workers.runAll();
        if (second.answer() instanceof RangePages pages) {
            pages.close();
        }
        return reply.answer();
    }

    @Test
    void rangeWaitsBeforeItCollects() {
        for (RangeRequest range : List.of(ALL, ALL.toBuilder().setSortTarget(SortTarget.MOD).build(), ALL.toBuilder().setMinModRevision(1).build(),
                ALL.toBuilder().setSortTarget(SortTarget.VALUE).build())) {
            assertEquals(KEYS, answerAfterWaiting(() -> node.range(range)).kvs().size());
        }
    }

    @Test
    void transactionWaitsBeforeItCollects() {
        assertEquals(KEYS, answerAfterWaiting(() -> node.txn(txnOf(ALL, 2).build())).getResponses(1).getResponseRange().getKvsCount());
    }

    @Test
    void pagesWaitBeforeTheyCollect() {
        try (RangePages _ = answerAfterWaiting(this::pages)) {
            assertTrue(lists.takenBytes() >= (long) Integer.BYTES * KEYS);
        }
    }

    @Test
    void shortRangesDoNotWait() {
        lists.pause();
        assertEquals(500, node.range(ALL.toBuilder().setLimit(500).build()).answer().kvs().size());
        assertEquals(1, node.range(ALL.toBuilder().setLimit(1).setSortTarget(SortTarget.CREATE).build()).answer().kvs().size());
        node.put("k0", "new");
        assertEquals(1, node.range(ALL.toBuilder().setMinModRevision(node.mvcc.revision()).build()).answer().kvs().size());
    }

    @Test
    void waitingRangeReadsTheNewestKeys() {
        lists.pause();
        RecordedReply<RangeResult> waiting = node.range(ALL);
        node.put("knew", "v");
        node.compactNow(node.mvcc.revision());
        lists.resume();
        node.workers.runAll();
        assertEquals(KEYS + 1, waiting.answer().kvs().size());
    }

    @Test
    void cancelledRangeDoesNotCollect() {
        lists.pause();
        AtomicBoolean wanted = new AtomicBoolean(true);
        RecordedReply<RangeResult> waiting = node.ask((Reply<RangeResult> reply) -> node.mvcc.range(ALL, MvccNode.CALLER, reply.wantedWhile(wanted::get)));
        wanted.set(false);
        lists.resume();
        node.workers.runAll();
        assertEquals(Refusals.REQUEST_CANCELED, waiting.refusal());
    }

    @Test
    void rangesOfATransactionAddUp() {
        lists.limit(1 << 20);
        assertEquals(Refusals.TOO_MANY_REQUESTS, node.txn(txnOf(ALL, 100).build()).refusal());
    }

    @Test
    void idlePagesLoseTheirList() {
        RangePages pages = pages().answer();
        lists.reclaim();
        assertEquals(StatusCode.RESOURCE_EXHAUSTED, node.ask(pages::next).refusal().code());
    }

    @Test
    void deletionDoesNotWaitBehindReads() {
        lists.pause();
        assertEquals(KEYS, node.delete(DELETE_ALL).answer().getPrevKvsCount());
    }

    @Test
    void deletionWithoutMemorySaysThatItWasApplied() {
        lists.limit(KEYS);
        assertTrue(node.delete(DELETE_ALL).refusal().text().contains("was applied"));
        assertEquals(0, node.range(ALL).answer().count());
    }

    @Test
    void transactionWithoutMemoryMakesItsChanges() {
        lists.limit(1 << 20);
        TxnRequest.Builder txn = txnOf(ALL, 100);
        txn.addSuccessBuilder().setRequestDeleteRange(DELETE_ALL);
        assertTrue(node.txn(txn.build()).refusal().text().contains("was applied"));
        assertEquals(0, node.range(ALL).answer().count());
    }

    @Test
    void pagesOfTheNodeItselfKeepTheirList() {
        RecordedReply<RangePages> opened = node.ask(reply -> node.mvcc.rangePages(ALL, NodeOwner.READER, reply));
        try (RangePages pages = opened.answer()) {
            lists.reclaim();
            assertTrue(node.ask(pages::next).answer() instanceof RangePages.Page.Part);
        }
    }

    @Test
    void pageThatWaitsForMemoryKeepsItsList() {
        RangePages pages = pages().answer();
        node.memory.pause();
        RecordedReply<RangePages.Page> waiting = node.ask(pages::next);
        lists.reclaim();
        node.memory.resume();
        node.workers.runAll();
        assertTrue(waiting.answer() instanceof RangePages.Page.Part);
        lists.reclaim();
        assertEquals(StatusCode.RESOURCE_EXHAUSTED, node.ask(pages::next).refusal().code());
    }

    @Test
    void shareDoesNotDoubleIntoTheMemoryOfWrites() {
        for (int ranges = 3; ranges <= 6; ranges++) {
            TxnRequest txn = txnOf(ALL.toBuilder().setLimit(5_000).build(), ranges).build();
            lists.limitReads(Long.MAX_VALUE);
            assertEquals(ranges, node.txn(txn).answer().getResponsesCount());
            long neededBytes = lists.takePeakBytes();
            lists.limitReads(1);
            assertEquals(ranges, node.txn(txn).answer().getResponsesCount());
            long takenBytes = lists.takePeakBytes();
            assertTrue(takenBytes <= neededBytes + neededBytes / 8, takenBytes + " bytes were taken for " + neededBytes);
        }
    }
}
