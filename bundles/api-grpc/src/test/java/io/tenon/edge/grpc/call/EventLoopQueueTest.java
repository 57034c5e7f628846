package io.tenon.edge.grpc.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import io.tenon.api.memory.HeapBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EventLoopQueueTest {
    private static final int MANY = 10_000;
    private static final int TURN = EventLoopQueue.MAX_ANSWERS_IN_TURN;

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final EventLoopQueue queue = new EventLoopQueue(loop.eventLoop(), new EventLoopQueue.Memory());
    private final Object heavy = new Object();
    private final List<Integer> sent = new ArrayList<>();

    private final class NumberedAnswer extends EventLoopQueue.Task.Linked implements EventLoopQueue.Answer {
        private final Object connection;
        private final int number;

        NumberedAnswer(Object connection, int number) {
            this.connection = connection;
            this.number = number;
        }

        @Override
        public Object connection() {
            return connection;
        }

        @Override
        public void run() {
            sent.add(number);
        }
    }

    private void flood() {
        IntStream.range(0, MANY).forEach(number -> queue.complete(new NumberedAnswer(heavy, number)));
    }

    @Test
    void answersAndEventsPassTheBacklogOfAnotherConnection() {
        flood();
        queue.complete(new NumberedAnswer(new Object(), -1));
        queue.execute(() -> sent.add(-2));
        loop.runPendingTasks();
        assertTrue(sent.indexOf(-1) <= 3 * TURN && sent.indexOf(-2) <= TURN, sent.indexOf(-1) + " and " + sent.indexOf(-2) + " were sent first");
        assertEquals(MANY + 2, sent.size());
    }

    @Test
    void backlogKeepsItsOrderAndLetsOtherTasksRun() {
        flood();
        loop.eventLoop().execute(() -> {
            assertEquals(2 * TURN, sent.size());
            queue.complete(new NumberedAnswer(heavy, MANY));
        });
        loop.runPendingTasks();
        assertEquals(IntStream.rangeClosed(0, MANY).boxed().toList(), sent);
    }

    @Test
    void largeRequestsLeaveMemoryForSmallerOnes() {
        int large = 0;
        while (queue.takes(70_000)) {
            large++;
        }
        assertTrue(large > 1 && IntStream.range(0, 100).allMatch(_ -> queue.takes(10_000)));
    }

    @Test
    void floodOfSmallRequestsLeavesMemoryForLargerOnes() {
        for (long bytes = 0; bytes < HeapBudget.OPEN_CALLS.bytes(); bytes += 4_000) {
            assertTrue(queue.takes(4_000));
        }
        assertTrue(queue.takes(10_000));
    }

    @Test
    void floodOnOneLoopLeavesMemoryForAnother() {
        EventLoopQueue.Memory memory = new EventLoopQueue.Memory();
        EventLoopQueue flooded = new EventLoopQueue(loop.eventLoop(), memory);
        EventLoopQueue quiet = new EventLoopQueue(loop.eventLoop(), memory);
        int taken = 0;
        while (flooded.takes(16_000)) {
            taken++;
        }
        assertTrue(quiet.takes(16_000));
        assertTrue(quiet.takes(15_000), "the first request of an empty queue always fits");
        IntStream.range(0, taken).forEach(_ -> flooded.gives(16_000));
    }
}
