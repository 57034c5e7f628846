package io.tenon.runtime.member.loop;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits by blocking the thread. */
public enum BlockingWaitStrategy implements WaitStrategy {
    INSTANCE;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    @Override
    public <T> T await(CompletableFuture<T> answer, Duration most, String from) {
        try {
            return answer.get(most.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + from, interrupted);
        } catch (ExecutionException failure) {
            throw new IllegalStateException(failure.getCause().getMessage(), failure.getCause());
        } catch (TimeoutException late) {
            throw new IllegalStateException(from + " did not answer within " + most.toSeconds() + " s", late);
        }
    }

    @Override
    public boolean until(BooleanSupplier condition, Duration most) {
        long beganNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - beganNanos >= most.toNanos() || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }
}
