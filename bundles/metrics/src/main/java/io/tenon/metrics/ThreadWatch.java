package io.tenon.metrics;

import io.tenon.api.status.BundleFaults.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.regex.Pattern;

/**
 * Decides from samples of stacks whether an added bundle blocks a thread of the node, or has leaked one of its own. Not thread-safe.
 *
 * <p>A thread is a suspect until one sample finds it outside of the bundle's code. This class reads no clock. A sample counts as {@link #INTERVAL} however late
 * it comes, so a pause of the process proves nothing. A thread that computes is charged only its processor time, so neither does an overloaded machine.
 */
final class ThreadWatch {
    static final Duration INTERVAL = Duration.ofMillis(100);
    /** For a thread that must not block, and for a thread of a stopped bundle. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    static final Duration WORKER_TIMEOUT = Duration.ofMinutes(1);
    /** When a thread with several loops is stuck, the kernel appends the name of the loop to its name. */
    private static final Pattern NEVER_BLOCKS = Pattern.compile("tenon-(client-\\d.*|peer-port.*|core.*|raft|log|apply|watch.*|pauses|metrics)");
    /** An upload of a backup has its own timeout. Discovery waits for the last member, and a command may wait for its operator. */
    private static final Pattern MAY_WAIT = Pattern.compile("tenon-(backup.*|discovery|shell-command)");

    /** By the ids of their threads. A reference to a thread would keep the bundle's class loader. */
    private final Map<Long, Suspect> suspects = new TreeMap<>();
    private final Duration maxTimeout;

    /**
     * @param stack the innermost frame first
     * @param cpuNanos the processor time of the thread since its start
     */
    record ThreadSample(long id, String name, Thread.State state, List<StackTraceElement> stack, long cpuNanos) {
        /** A thread that waits for a socket or a file is runnable for the JVM. */
        boolean waits() {
            return state != Thread.State.RUNNABLE || stack.getFirst().isNativeMethod();
        }

        /** The time of a defragmentation grows with the store, so no limit fits. */
        boolean defragments() {
            return stack.stream().anyMatch(frame -> frame.getMethodName().equals("defragment"));
        }
    }

    record ThreadFault(AddedBundle bundle, Kind kind, ThreadSample thread) {
        /** The frames that have called the bundle. If they change, a call has returned, so the thread is only busy. */
        List<StackTraceElement> callers() {
            return thread.stack.reversed().stream().takeWhile(frame -> !bundle.has(frame)).toList();
        }
    }

    private final class Suspect {
        private ThreadFault latest;
        private long leftNanos;

        Suspect(ThreadFault first, Duration timeout) {
            latest = first;
            leftNanos = Math.min(timeout.toNanos(), maxTimeout.toNanos());
        }
    }

    /** @param maxTimeout shortens the timeouts that are longer */
    ThreadWatch(Duration maxTimeout) {
        this.maxTimeout = maxTimeout;
    }

    static boolean isWatched(String threadName) {
        return threadName.startsWith("tenon-") && !MAY_WAIT.matcher(threadName).matches();
    }

    /** Suspects a thread of the node that is in the code of one of these bundles. A bundle's own thread may wait for ever, whatever its name. */
    void suspectBlocked(ThreadSample thread, Collection<AddedBundle> running) {
        if (!thread.defragments() && AddedBundle.firstIn(thread.stack.reversed(), running).isEmpty()) {
            Duration timeout = NEVER_BLOCKS.matcher(thread.name).matches() ? TIMEOUT : WORKER_TIMEOUT;
            AddedBundle.firstIn(thread.stack, running)
                    .ifPresent(bundle -> suspects.putIfAbsent(thread.id, new Suspect(new ThreadFault(bundle, Kind.BLOCKED_THREAD, thread), timeout)));
        }
    }

    /** Suspects a thread that began in the bundle's code. Called before its next version starts, whose classes have the same names. */
    void suspectLeaked(ThreadSample thread, AddedBundle stopped) {
        var fault = new ThreadFault(stopped, Kind.LEAKED_THREAD, thread);
        if (holds(fault)) {
            suspects.putIfAbsent(thread.id, new Suspect(fault, TIMEOUT));
        }
    }

    private static boolean holds(ThreadFault fault) {
        return AddedBundle.firstIn(fault.kind == Kind.LEAKED_THREAD ? fault.thread.stack.reversed() : fault.thread.stack, List.of(fault.bundle)).isPresent();
    }

    /**
     * Samples each suspect, at least {@link #INTERVAL} after the last call, and returns the faults that this confirms.
     *
     * @param threads samples a thread by its id; empty if it has ended
     */
    List<ThreadFault> step(LongFunction<Optional<ThreadSample>> threads) {
        List<ThreadFault> confirmed = new ArrayList<>();
        for (Suspect suspect : List.copyOf(suspects.values())) {
            ThreadFault before = suspect.latest;
            Optional<ThreadFault> now = threads.apply(before.thread.id).map(thread -> new ThreadFault(before.bundle, before.kind, thread));
            if (now.isEmpty() || !holds(now.get()) || !now.get().callers().equals(before.callers())) {
                suspects.remove(before.thread.id);
                continue;
            }
            suspect.latest = now.get();
            if (suspect.leftNanos > 0) {
                ThreadSample thread = now.get().thread;
                suspect.leftNanos -= thread.waits() ? INTERVAL.toNanos() : Math.clamp(thread.cpuNanos - before.thread.cpuNanos, 0, INTERVAL.toNanos());
                now.filter(_ -> suspect.leftNanos <= 0).ifPresent(confirmed::add);
            }
        }
        return confirmed;
    }

    /** The confirmed faults that still held at the last step. */
    List<ThreadFault> faults() {
        return suspects.values().stream().filter(suspect -> suspect.leftNanos <= 0).map(suspect -> suspect.latest).toList();
    }

    boolean hasUnconfirmed() {
        return suspects.values().stream().anyMatch(suspect -> suspect.leftNanos > 0);
    }

    boolean isEmpty() {
        return suspects.isEmpty();
    }
}
