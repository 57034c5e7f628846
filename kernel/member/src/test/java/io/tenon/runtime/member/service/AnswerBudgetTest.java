package io.tenon.runtime.member.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.answer.AnswerMemory;
import io.tenon.api.answer.AnswerMemory.Share;
import io.tenon.api.memory.HeapAccount;
import io.tenon.api.memory.HeapBudget;
import io.tenon.testkit.state.FullHeapPool;
import io.tenon.testkit.state.RecordedReply;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class AnswerBudgetTest {
    private static final Runnable NEVER_ASKED_BACK = () -> {
        throw new AssertionError("asked back");
    };

    private long nowNanos;
    private final Queue<Runnable> later = new ArrayDeque<>();
    private final AnswerBudget budget = new AnswerBudget(100, 200, () -> nowNanos, later::add);

    private RecordedReply<Share> take(long bytes, Runnable reclaim) {
        RecordedReply<Share> reply = new RecordedReply<>();
        budget.take(bytes, reclaim, reply);
        return reply;
    }

    private void pass(Duration time) {
        nowNanos += time.toNanos();
        int due = later.size();
        for (int i = 0; i < due; i++) {
            later.remove().run();
        }
    }

    @Test
    void largeRequestIsNotOvertakenBySmallOne() {
        Share first = take(70, NEVER_ASKED_BACK).answer();
        RecordedReply<Share> large = take(40, NEVER_ASKED_BACK);
        RecordedReply<Share> small = take(10, NEVER_ASKED_BACK);
        assertTrue(budget.tryTake(10, NEVER_ASKED_BACK).isEmpty(), "others wait already");
        assertFalse(large.done() || small.done());
        first.shrinkTo(60);
        assertEquals(100, budget.takenBytes());
        assertTrue(large.done());
        assertFalse(small.done());
        first.release();
        first.release();
        small.answer().release();
        large.answer().release();
        assertEquals(0, budget.takenBytes());
    }

    private RecordedReply<Share> takeFirst(long bytes) {
        return RecordedReply.of(reply -> budget.takeFirst(bytes, NEVER_ASKED_BACK, reply));
    }

    @Test
    void piecesOfWritesComeBeforeWaitingReadsAndInOrder() {
        Share held = take(70, NEVER_ASKED_BACK).answer();
        RecordedReply<Share> read = take(60, NEVER_ASKED_BACK);
        takeFirst(30).answer().release();
        RecordedReply<Share> write = takeFirst(60);
        RecordedReply<Share> laterWrite = takeFirst(60);
        held.release();
        assertFalse(laterWrite.done() || read.done());
        write.answer().release();
        assertFalse(read.done());
        laterWrite.answer().release();
        assertTrue(read.done());
    }

    @Test
    void readBehindAWriteIsRefusedInTime() {
        take(100, () -> { }).answer();
        RecordedReply<Share> read = take(60, NEVER_ASKED_BACK);
        pass(AnswerBudget.LONGEST_WAIT.dividedBy(2));
        RecordedReply<Share> write = takeFirst(60);
        pass(AnswerBudget.LONGEST_WAIT.dividedBy(2));
        assertEquals(AnswerBudget.NO_ROOM, read.refusal());
        assertFalse(write.done());
    }

    @Test
    void oversizedAnswerIsGrantedAlone() {
        Share small = take(1, NEVER_ASKED_BACK).answer();
        RecordedReply<Share> huge = take(1000, NEVER_ASKED_BACK);
        assertFalse(huge.done());
        small.release();
        RecordedReply<Share> next = take(1, NEVER_ASKED_BACK);
        assertFalse(next.done());
        huge.answer().release();
        assertTrue(next.done());
    }

    @Test
    void waitingRequestTimesOut() {
        take(100, () -> { }).answer();
        RecordedReply<Share> waiting = take(1, NEVER_ASKED_BACK);
        pass(AnswerBudget.LONGEST_WAIT);
        assertEquals(AnswerBudget.NO_ROOM, waiting.refusal());
        pass(Duration.ofSeconds(1));
        assertTrue(later.isEmpty(), "nobody waits, and nothing runs for it");
    }

    @Test
    void idleShareIsReclaimedOnlyForWaitingRequests() {
        List<String> asked = new ArrayList<>();
        Share stalled = take(50, () -> asked.add("stalled")).answer();
        Share moving = take(50, () -> asked.add("moving")).answer();
        pass(AnswerBudget.LONGEST_REST);
        assertEquals(List.of(), asked);
        moving.touch();
        RecordedReply<Share> waiting = take(20, NEVER_ASKED_BACK);
        pass(Duration.ofSeconds(1));
        assertEquals(List.of("stalled"), asked);
        stalled.release();
        assertTrue(waiting.done());
    }

    @Test
    void listsLeaveTheMemoryOfPiecesFree() {
        assertTrue(budget.lists().tryTake(100, NEVER_ASKED_BACK).isPresent());
        assertTrue(take(100, NEVER_ASKED_BACK).done());
    }

    @Test
    void listBeyondTheLargestShareIsRefusedAtOnce() {
        RecordedReply<Share> list = new RecordedReply<>();
        budget.lists().take(201, NEVER_ASKED_BACK, list);
        assertEquals(StatusCode.RESOURCE_EXHAUSTED, list.refusal().code());
        assertEquals(1, budget.lists().refusedCount());
    }

    @Test
    void waitingListGetsTooManyRequests() {
        assertTrue(budget.lists().tryTake(100, () -> { }).isPresent());
        RecordedReply<Share> list = new RecordedReply<>();
        budget.lists().take(10, NEVER_ASKED_BACK, list);
        pass(AnswerBudget.LONGEST_WAIT);
        assertEquals(Refusals.TOO_MANY_REQUESTS, list.refusal());
        assertEquals(1, budget.lists().refusedCount());
    }

    @Test
    void writeOvertakesReadsUpToTwiceTheLimit() {
        take(100, NEVER_ASKED_BACK).answer();
        take(1, NEVER_ASKED_BACK);
        assertTrue(budget.takeAhead(100, NEVER_ASKED_BACK).isPresent());
        assertTrue(budget.takeAhead(1, NEVER_ASKED_BACK).isEmpty());
        assertEquals(1, budget.refusedCount());
    }

    @Test
    void writeReclaimsAnIdleShare() {
        List<Share> unread = new ArrayList<>();
        unread.add(budget.takeAhead(200, () -> unread.getFirst().release()).orElseThrow());
        pass(AnswerBudget.LONGEST_REST);
        assertTrue(budget.takeAhead(200, NEVER_ASKED_BACK).isPresent());
    }

    @Test
    void waitersThatReleaseAtOnceDoNotOverflowTheStack() {
        Share first = take(100, NEVER_ASKED_BACK).answer();
        for (int waiter = 0; waiter < AnswerBudget.MOST_WAITING; waiter++) {
            budget.take(100, NEVER_ASKED_BACK, Reply.of(Share::release, _ -> { }));
        }
        first.release();
        assertTrue(budget.tryTake(100, NEVER_ASKED_BACK).isPresent());
    }

    @Test
    void answerWaitsWhileOthersFillTheHeap() {
        AnswerBudget large = new AnswerBudget(Long.MAX_VALUE / 4, 200, () -> nowNanos, later::add);
        RecordedReply<Share> waiting = new RecordedReply<>();
        Share first;
        try (FullHeapPool pool = new FullHeapPool()) {
            first = large.tryTake(pool.minBytes(HeapBudget.ANSWERS), NEVER_ASKED_BACK).orElseThrow();
            large.take(1, NEVER_ASKED_BACK, waiting);
            assertFalse(waiting.done());
        }
        pass(Duration.ofSeconds(1));
        waiting.answer().release();
        first.release();
    }

    @Test
    void shortListsPassALongOneAndDoNotStarveIt() {
        int pageBytes = AnswerBudget.MAX_PASSING_BYTES;
        AnswerMemory lists = new AnswerBudget(100, 64L * pageBytes, () -> nowNanos, later::add).lists();
        Share first = lists.tryTake(pageBytes, NEVER_ASKED_BACK).orElseThrow();
        RecordedReply<Share> large = new RecordedReply<>();
        lists.take(lists.maxShareBytes(), NEVER_ASKED_BACK, large);
        assertTrue(lists.tryTake(pageBytes + 1L, NEVER_ASKED_BACK).isEmpty());
        Share page = lists.tryTake(pageBytes, NEVER_ASKED_BACK).orElseThrow();
        assertTrue(lists.tryTake(pageBytes, NEVER_ASKED_BACK).isPresent());
        assertTrue(lists.tryTake(1, NEVER_ASKED_BACK).isEmpty(), "a 16th of the limit has passed");
        assertFalse(large.done());
        first.release();
        assertTrue(large.done());
        page.release();
        assertTrue(lists.tryTake(pageBytes, NEVER_ASKED_BACK).isPresent(), "also while the long list is sent");
    }

    @Test
    void failingTakerDoesNotStopTheQueue() {
        Share first = take(100, NEVER_ASKED_BACK).answer();
        budget.take(100, NEVER_ASKED_BACK, Reply.of(_ -> fail(), _ -> { }));
        RecordedReply<Share> next = take(100, NEVER_ASKED_BACK);
        first.release();
        assertTrue(next.done());
    }

    @Test
    void failingReclaimDoesNotReachTheWrite() {
        assertTrue(budget.takeAhead(200, AnswerBudgetTest::fail).isPresent());
        pass(AnswerBudget.LONGEST_REST);
        assertTrue(budget.takeAhead(200, NEVER_ASKED_BACK).isPresent());
    }

    private static void fail() {
        throw new IllegalStateException("a bug in a callback");
    }

    @Test
    void idleAnswerLosesItsMemoryToTheState() {
        AnswerBudget large = new AnswerBudget(Long.MAX_VALUE / 4, 200, () -> nowNanos, later::add);
        List<String> lost = new ArrayList<>();
        Share idle = large.tryTake(HeapBudget.ANSWERS.bytes() / 2, () -> lost.add("idle")).orElseThrow();
        Share busy = large.tryTake(HeapBudget.ANSWERS.bytes() / 2, () -> lost.add("busy")).orElseThrow();
        pass(HeapAccount.IDLE_TIMEOUT);
        busy.touch();
        HeapAccount.reclaim();
        assertEquals(List.of(), lost);
        try (FullHeapPool _ = new FullHeapPool()) {
            HeapAccount.reclaim();
        }
        assertEquals(List.of("idle"), lost);
        idle.release();
        busy.release();
    }
}
