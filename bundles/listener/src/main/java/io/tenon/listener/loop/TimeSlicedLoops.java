package io.tenon.listener.loop;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Event loops that return to their sockets soon. Netty's own run tasks for up to a second as long as new ones come, as they do while long answers are
 * written, and read no request meanwhile. These run the tasks that were queued when the round's reads ended, so that reading cannot outrun them, and later
 * ones only within a time slice.
 */
public final class TimeSlicedLoops extends MultiThreadIoEventLoopGroup {
    /** Long enough that the system calls of a round do not count. */
    static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    public TimeSlicedLoops(int threads, ThreadFactory factory, IoHandlerFactory io) {
        super(threads, factory, io);
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory io, Object... unused) {
        return new SlicedLoop(this, executor, io);
    }

    /** Its fields are owned by its thread. */
    private static final class SlicedLoop extends SingleThreadIoEventLoop {
        private boolean inRound;
        /** The tasks that this round still has to run, however long they take. */
        private int dueTasks;
        private long beganNanos;

        SlicedLoop(IoEventLoopGroup parent, Executor executor, IoHandlerFactory io) {
            super(parent, executor, io);
        }

        @Override
        protected boolean runAllTasks(long timeoutNanos) {
            dueTasks = pendingTasks();
            beganNanos = System.nanoTime();
            inRound = true;
            try {
                return super.runAllTasks(timeoutNanos);
            } finally {
                inRound = false;
            }
        }

        /** Null ends the round. The loop does not sleep while tasks remain. */
        @Override
        protected Runnable pollTask() {
            boolean over = inRound && --dueTasks < 0 && System.nanoTime() - beganNanos > SLICE_NANOS;
            return over ? null : super.pollTask();
        }
    }
}
