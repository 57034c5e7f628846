package io.tenon.edge.grpc.call;

import io.netty.util.concurrent.EventExecutor;
import io.tenon.api.CallContext;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.memory.HeapCounter;
import io.tenon.api.request.RequestMemory;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue through which other threads return answers to one event loop. A thread that finds the queue empty wakes the loop; each further answer costs one
 * atomic exchange and shares the wake-up and the flush. The queue needs no limit of its own: each link belongs to a call that the client port has admitted.
 *
 * <p>Any thread may add tasks; they run on the event loop, in order. Only an {@link Answer} may run later: when there are many, the connections take turns, so
 * that thousands of answers for one client delay neither those of the others nor the loop's reads.
 */
public final class EventLoopQueue implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(EventLoopQueue.class);

    /** Requests up to this size are always served. If they counted, a flood of them would get the larger requests of other clients refused. */
    private static final int SMALL_BYTES = 4 << 10;
    /** Limit of the others, on one event loop. */
    private static final long MAX_REQUEST_BYTES = HeapBudget.CALL_QUEUES.bytes();
    /** Large requests leave a quarter of that to the others. */
    private static final long MAX_LARGE_REQUEST_BYTES = MAX_REQUEST_BYTES / 4 * 3;
    /** Answers up to this size are not counted. The limit of open calls bounds their sum. */
    private static final int SMALL_ANSWER_BYTES = 2 << 10;
    /** The answers of one connection in one turn: enough to share a system call, and a millisecond of work at most. */
    static final int MAX_ANSWERS_IN_TURN = 64;
    /** The pieces that all long answers together may write in one round without queueing. With TLS, they are about a millisecond of work too. */
    static final int MAX_BURST_BYTES = 1 << 20;
    /** A smaller piece counts as this much, because it still takes a system call. */
    private static final int MIN_PIECE_BYTES = 32 << 10;

    private final EventExecutor loop;
    private final Memory memory;
    /** Of this loop's requests that wait for the node. Owned by the event loop. */
    private long requestBytes;
    /** Of the current round. If it is not 0, a task that resets it is queued. Owned by the event loop. */
    private long burstBytes;
    private final CallContext anonymous = new CallContext(this, "");
    /** The newest completion, linked to the earlier ones; null if the loop has taken all. */
    private final AtomicReference<Task> newest = new AtomicReference<>();
    private final Runnable drain = this::drain;
    private final Runnable nextTurns = this::takeTurns;
    /** The connections whose answers wait for a turn; if there are any, {@link #nextTurns} is queued. Owned by the event loop, as is the next field. */
    private final Queue<Backlog> turns = new ArrayDeque<>();
    private final IdentityHashMap<Object, Backlog> backlogs = new IdentityHashMap<>();
    /** Calls that wait for an answer. Written only by the event loop. */
    private final AtomicInteger callsInFlight = new AtomicInteger();

    /** Counts the requests that wait for the node, and the answers that wait for an event loop. All loops share it. */
    public static final class Memory {
        private final HeapCounter requests = new HeapCounter(HeapBudget.CALL_QUEUES, HeapBudget.FAIR_QUEUES.bytes());
        private final HeapCounter answers = new HeapCounter(HeapBudget.CALL_QUEUES, HeapBudget.CALL_QUEUES.bytes());
    }

    public EventLoopQueue(EventExecutor loop, Memory memory) {
        this.loop = loop;
        this.memory = memory;
    }

    public EventExecutor loop() {
        return loop;
    }

    /** Queues an answer for the event loop. Never throws: if the event loop has ended, so have its calls. */
    public void complete(Task loopTask) {
        Task before = newest.get();
        while (true) {
            loopTask.link(before);
            Task found = newest.compareAndExchange(before, loopTask);
            if (found == before) {
                break;
            }
            before = found;
        }
        if (before == null) {
            submit(drain);
        }
    }

    /** Returns false if the event loop has ended. */
    private boolean submit(Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("answers dropped: the client ports have closed");
            for (Task next = oldestFirst(newest.getAndSet(null)); next != null; next = next.link()) {
                next.drop();
            }
            return false;
        }
    }

    @Override
    public void execute(Runnable work) {
        execute(work, () -> { });
    }

    /** @param ifEnded runs in the place of the work, on any thread, if the event loop has ended */
    void execute(Runnable work, Runnable ifEnded) {
        complete(new Work(work, ifEnded));
    }

    private void drain() {
        Task next = oldestFirst(newest.getAndSet(null));
        boolean turnsQueued = !turns.isEmpty();
        int directAnswers = turnsQueued ? 0 : MAX_ANSWERS_IN_TURN;
        while (next != null) {
            Task current = next;
            next = current.link();
            current.link(null);
            if (current instanceof Answer answer && --directAnswers < 0) {
                backlog(answer.connection()).answers.add(answer);
            } else {
                run(current);
            }
        }
        if (!turnsQueued) {
            takeTurns();
        }
    }

    private Backlog backlog(Object connection) {
        Backlog backlog = backlogs.get(connection);
        if (backlog == null) {
            backlog = new Backlog(connection, new ArrayDeque<>());
            backlogs.put(connection, backlog);
            turns.add(backlog);
        }
        return backlog;
    }

    /** Gives each connection one turn. The next turns come after the loop's other tasks, which write these answers. */
    private void takeTurns() {
        for (int left = turns.size(); left > 0; left--) {
            Backlog backlog = turns.remove();
            for (int count = 0; count < MAX_ANSWERS_IN_TURN && !backlog.answers.isEmpty(); count++) {
                run(backlog.answers.remove());
            }
            if (backlog.answers.isEmpty()) {
                backlogs.remove(backlog.connection);
            } else {
                turns.add(backlog);
            }
        }
        if (!turns.isEmpty() && !submit(nextTurns)) {
            turns.forEach(backlog -> backlog.answers.forEach(Task::drop));
            turns.clear();
            backlogs.clear();
        }
    }

    private static void run(Task task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.error("cannot send an answer", e);
        }
    }

    /** Reverses the list: afterwards each link leads to the next newer one. */
    private static Task oldestFirst(Task newest) {
        Task oldest = null;
        Task current = newest;
        while (current != null) {
            Task before = current.link();
            current.link(oldest);
            oldest = current;
            current = before;
        }
        return oldest;
    }

    /** The context of a call that came on this event loop. */
    CallContext context(String token) {
        return token.isEmpty() ? anonymous : new CallContext(this, token);
    }

    /** Called on the event loop. */
    void callBegins() {
        callsInFlight.setRelease(callsInFlight.getPlain() + 1);
    }

    /** Called on the event loop. */
    void callEnds() {
        callsInFlight.setRelease(callsInFlight.getPlain() - 1);
    }

    /**
     * Counts the bytes of a request until the node has answered: without a leader, thousands may wait. Called on the event loop.
     *
     * @return false if they are too many, and these are not few; then they are not counted
     */
    boolean takes(int bytes) {
        if (bytes <= SMALL_BYTES) {
            return true;
        }
        boolean isLarge = bytes > RequestMemory.FREE_BYTES;
        if (requestBytes > 0 && requestBytes + bytes > (isLarge ? MAX_LARGE_REQUEST_BYTES : MAX_REQUEST_BYTES)) {
            return false;
        }
        // A large request has its share of RequestMemory.
        boolean taken = isLarge || memory.requests.tryTake(bytes);
        requestBytes += taken ? bytes : 0;
        return taken;
    }

    /** Called on the event loop. */
    void gives(int bytes) {
        if (bytes > SMALL_BYTES) {
            requestBytes -= bytes;
            memory.requests.release(bytes > RequestMemory.FREE_BYTES ? 0 : bytes);
        }
    }

    /**
     * Counts an answer until {@link #answerLeaves}: the threads that read may be faster than the event loop that sends. Thread-safe.
     *
     * @return false if others wait, and they are too many together; the answer is counted all the same
     */
    boolean answerArrives(int bytes) {
        if (bytes <= SMALL_ANSWER_BYTES || memory.answers.tryTake(bytes)) {
            return true;
        }
        memory.answers.take(bytes);
        return false;
    }

    /** Thread-safe. */
    void answerLeaves(int bytes) {
        if (bytes > SMALL_ANSWER_BYTES) {
            memory.answers.release(bytes);
        }
    }

    /** Counts a piece of a long answer, and returns true if it may be written at once. Called on the event loop. */
    boolean takesBurst(int bytes) {
        if (burstBytes == 0) {
            execute(() -> burstBytes = 0);
        }
        burstBytes += Math.max(bytes, MIN_PIECE_BYTES);
        return burstBytes <= MAX_BURST_BYTES;
    }

    boolean isIdle() {
        return callsInFlight.getAcquire() == 0;
    }

    /** The answers of one connection that wait for its turn. */
    private record Backlog(Object connection, Queue<Answer> answers) {
    }

    /** The last task of a call. It keeps its order only among the answers of its connection. */
    interface Answer extends Task {

        /** The same object for all calls of a connection. Called on the event loop. */
        Object connection();
    }

    /** A task from a plain runnable. */
    private static final class Work extends Task.Linked {
        private final Runnable work;
        private final Runnable ifEnded;

        Work(Runnable work, Runnable ifEnded) {
            this.work = work;
            this.ifEnded = ifEnded;
        }

        @Override
        public void drop() {
            ifEnded.run();
        }

        @Override
        public void run() {
            work.run();
        }
    }

    /**
     * A task for an event loop. It is its own link in the loop's queue, so handing it over allocates nothing. It may be handed over again only after it
     * has run.
     */
    public interface Task {

        /** Runs on the event loop. */
        void run();

        /** Called in the place of {@link #run}, on any thread, if the event loop has ended. The filters of calls outlive it, and wait for the call's end. */
        default void drop() {
        }

        /** The link; only for {@link EventLoopQueue}. */
        Task link();

        void link(Task other);

        /** Stores the link. */
        abstract class Linked implements Task {
            private Task link;

            @Override
            public final Task link() {
                return link;
            }

            @Override
            public final void link(Task other) {
                link = other;
            }
        }
    }
}
