package io.tenon.embedded.host;

import io.tenon.api.loop.Loop;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.loop.LoopRole;
import java.util.function.LongSupplier;

/**
 * The loops of one member, on the kernel's threads: consensus follows the cluster's {@link ElectionClock}, and the log waits for a slow disk.
 *
 * @param diskDelayNanos how long each batch waits before it is written
 */
record MemberLoops(LoopHost threads, ElectionClock elections, LongSupplier diskDelayNanos) implements LoopHost {

    @Override
    public LoopHandle attach(LoopRole role, String name, Loop loop) {
        return switch (role) {
            case RAFT -> attachRaft(name, loop);
            case LOG -> attachLog(name, new DelayedLog(loop, diskDelayNanos));
            case APPLY, WATCH, ENGINE, SWAP -> threads.attach(role, name, loop);
        };
    }

    private LoopHandle attachRaft(String name, Loop loop) {
        LoopHandle handle = threads.attach(LoopRole.RAFT, name, elections.drive(loop));
        elections.add(handle);
        return new ObservedHandle(handle, () -> { }, () -> elections.remove(handle));
    }

    private LoopHandle attachLog(String name, DelayedLog log) {
        return new ObservedHandle(threads.attach(LoopRole.LOG, name, log), () -> log.woken = true, () -> { });
    }

    @Override
    public long nowNanos() {
        return threads.nowNanos();
    }

    @Override
    public long nextBeatNanos(long nowNanos, long intervalNanos) {
        return threads.nextBeatNanos(nowNanos, intervalNanos);
    }

    @Override
    public long runningStepNanos(LoopRole role) {
        return threads.runningStepNanos(role);
    }

    @Override
    public void runBlocking(String name, Runnable work) {
        threads.runBlocking(name, work);
    }

    private record ObservedHandle(LoopHandle handle, Runnable onWake, Runnable onClose) implements LoopHandle {
        @Override
        public void wake() {
            onWake.run();
            handle.wake();
        }

        @Override
        public void wakeSoon() {
            onWake.run();
            handle.wakeSoon();
        }

        @Override
        public void lend(String name, Runnable work) {
            handle.lend(name, work);
        }

        @Override
        public void close() {
            onClose.run();
            handle.close();
        }
    }

    /** Steps the log some time after it got work. It does not sleep, because it shares its thread with other loops. */
    private static final class DelayedLog implements Loop {
        /** While it waits, it looks this often whether the disk has become fast. */
        private static final long LOOK_NANOS = 10_000_000;

        private final Loop log;
        private final LongSupplier delayNanos;
        private volatile boolean woken = true;
        private boolean waits;
        private long waitsSinceNanos;
        private long steppedNanos;

        DelayedLog(Loop log, LongSupplier delayNanos) {
            this.log = log;
            this.delayNanos = delayNanos;
        }

        @Override
        public int step(long nowNanos) {
            long delay = delayNanos.getAsLong();
            long timerNanos = log.wakeAtNanos();
            steppedNanos = nowNanos;
            if (!waits && (woken || timerNanos != NEVER && nowNanos - timerNanos >= 0)) {
                waits = true;
                waitsSinceNanos = nowNanos;
            }
            if (delay > 0 && (!waits || nowNanos - waitsSinceNanos < delay)) {
                return 0;
            }
            woken = false;
            waits = false;
            // All that has come in the meantime is one batch.
            int work = log.step(nowNanos);
            for (int more = work; delay > 0 && more > 0 && !woken; work += more) {
                more = log.step(nowNanos);
            }
            return work;
        }

        @Override
        public long wakeAtNanos() {
            return waits ? steppedNanos + Math.min(LOOK_NANOS, delayNanos.getAsLong() - (steppedNanos - waitsSinceNanos)) : log.wakeAtNanos();
        }
    }
}
