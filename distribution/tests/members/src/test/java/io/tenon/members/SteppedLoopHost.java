package io.tenon.members;

import io.tenon.api.loop.Loop;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.loop.LoopRole;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.LongSupplier;

/** One member's loops and blocking work, done piece by piece on the test's thread. Another thread that waits may attach and close loops. */
final class SteppedLoopHost implements LoopHost {
    private final LongSupplier clockNanos;
    private final CrashPoints crashPoints;
    private final List<Attached> loops = new ArrayList<>();
    /** Loops of this role are busy with long work, and begin nothing else. */
    volatile Optional<LoopRole> busy = Optional.empty();
    private final ConcurrentLinkedDeque<Blocking> blocking = new ConcurrentLinkedDeque<>();

    /** As on a real host, a loop that was closed is not being stepped any more, and never will be. */
    private static final class Attached {
        private final LoopRole role;
        private final Loop loop;
        private boolean closed;

        Attached(LoopRole role, Loop loop) {
            this.role = role;
            this.loop = loop;
        }

        LoopRole role() {
            return role;
        }

        synchronized int step(long nowNanos) {
            return closed ? 0 : loop.step(nowNanos);
        }

        synchronized void close() {
            closed = true;
        }
    }

    private record Blocking(String name, Runnable work) {
    }

    SteppedLoopHost(LongSupplier clockNanos, CrashPoints crashPoints) {
        this.clockNanos = clockNanos;
        this.crashPoints = crashPoints;
    }

    /** Runs the blocking work, and steps every loop once. Returns the work done. */
    int round() {
        int work = 0;
        for (Blocking next = blocking.poll(); next != null; next = blocking.poll()) {
            next.work.run();
            crashPoints.pass("after " + next.name);
            work++;
        }
        for (Attached attached : attached()) {
            int done = busy.filter(role -> role == attached.role()).isPresent() ? 0 : attached.step(clockNanos.getAsLong());
            if (done > 0) {
                crashPoints.pass("after a step of " + attached.role);
            }
            work += done;
        }
        return work;
    }

    private List<Attached> attached() {
        synchronized (loops) {
            return List.copyOf(loops);
        }
    }

    @Override
    public LoopHandle attach(LoopRole role, String name, Loop loop) {
        Attached attached = new Attached(role, loop);
        synchronized (loops) {
            loops.add(attached);
            loops.sort(Comparator.comparing(Attached::role));
        }
        return new LoopHandle() {
            @Override
            public void wake() {
                // Every loop is stepped in every round.
            }

            @Override
            public void close() {
                attached.close();
                synchronized (loops) {
                    loops.remove(attached);
                }
            }
        };
    }

    @Override
    public long nowNanos() {
        return clockNanos.getAsLong();
    }

    @Override
    public void runBlocking(String name, Runnable work) {
        blocking.add(new Blocking(name, work));
    }
}
