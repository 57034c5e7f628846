package io.tenon.auth;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Runs the hashing and comparing of passwords, which is slow on purpose. It runs a few tasks at a time, on threads of their own, so that a client that guesses
 * passwords does not block other requests. The names of users take turns (round robin), whether such a user exists or not. A task whose caller has given up
 * is dropped. Thread-safe.
 */
final class PasswordExecutor {
    static final int MAX_WAITING = 1024;

    /** In the order of their turns. No queue is empty. */
    private final LinkedHashMap<ByteString, ArrayDeque<Task>> queues = new LinkedHashMap<>();
    private final BiConsumer<String, Runnable> threads;
    private final int maxThreads;
    private int waiting;
    private int runningThreads;

    private record Task(Reply<?> reply, Runnable work) {
        void run() {
            if (!reply.isWanted()) {
                reply.refuse(Refusals.REQUEST_CANCELED);
                return;
            }
            try {
                work.run();
            } catch (RefusedException refused) {
                reply.refuse(refused.refusal());
            }
        }
    }

    /** @param threads runs a task, which may block, on a thread of this name */
    PasswordExecutor(BiConsumer<String, Runnable> threads, int maxThreads) {
        this.threads = threads;
        this.maxThreads = maxThreads;
    }

    /**
     * Queues a task. If too many wait, the newest task of the longest queue is refused, so that one user cannot keep the others out.
     *
     * @param work answers the reply, or throws {@link RefusedException}
     */
    void run(ByteString user, Reply<?> reply, Runnable work) {
        Optional<Task> refused;
        boolean needsThread;
        synchronized (this) {
            queues.computeIfAbsent(user, _ -> new ArrayDeque<>()).add(new Task(reply, work));
            refused = ++waiting > MAX_WAITING ? Optional.of(removeNewestOfLongestQueue()) : Optional.empty();
            needsThread = runningThreads < maxThreads;
            runningThreads += needsThread ? 1 : 0;
        }
        refused.ifPresent(task -> task.reply.refuse(Refusals.TOO_MANY_REQUESTS));
        if (needsThread) {
            threads.accept("auth-password", this::runWaiting);
        }
    }

    private Task removeNewestOfLongestQueue() {
        Map.Entry<ByteString, ArrayDeque<Task>> longest = Collections.max(queues.reversed().entrySet(), Comparator.comparingInt(one -> one.getValue().size()));
        Task task = longest.getValue().removeLast();
        if (longest.getValue().isEmpty()) {
            queues.remove(longest.getKey());
        }
        waiting--;
        return task;
    }

    private void runWaiting() {
        for (Optional<Task> next = takeNext(); next.isPresent(); next = takeNext()) {
            next.get().run();
        }
    }

    private synchronized Optional<Task> takeNext() {
        if (queues.isEmpty()) {
            runningThreads--;
            return Optional.empty();
        }
        Map.Entry<ByteString, ArrayDeque<Task>> first = queues.pollFirstEntry();
        Task task = first.getValue().remove();
        if (!first.getValue().isEmpty()) {
            queues.put(first.getKey(), first.getValue());
        }
        waiting--;
        return Optional.of(task);
    }
}
