package io.tenon.runtime.member.swap;

import io.tenon.runtime.member.encryption.EncryptedStore;
import io.tenon.spi.storage.EngineSession;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the calls of an added engine on a thread of their own until the switch, so that the caller can stop waiting for them. Each failure of the engine
 * becomes an {@link IllegalStateException} that names it.
 *
 * <p>A call that hangs is not interrupted, and the calls that close its session wait behind it: closing a store under a running call can crash a native
 * library. Thread-safe.
 */
final class EngineGuard {
    /** For work that others wait for, or that has only a few rows: opening the empty store, the probe, and the switch. */
    static final Duration SHORT_TIMEOUT = Duration.ofSeconds(20);
    /** For a step of the copy, which may flush and reopen the whole store. */
    static final Duration STEP_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(3);
    private static final long POLL_MILLIS = 100;
    private static final Logger LOG = LoggerFactory.getLogger(EngineGuard.class);

    private final String engine;
    private final LongSupplier clockNanos;
    private volatile Thread worker = Thread.currentThread();
    /** Its thread ends when it is idle. The queue has at most the calls that close a view and a session. */
    private final ThreadPoolExecutor executor = new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
            work -> worker = Thread.ofPlatform().daemon().name("tenon-swap-engine").unstarted(work));
    private volatile long deadlineNanos;
    private boolean cancelled;

    EngineGuard(String engine, LongSupplier clockNanos) {
        this.engine = engine;
        this.clockNanos = clockNanos;
        limit(SHORT_TIMEOUT);
    }

    /** The following calls have this much time together. */
    synchronized void limit(Duration timeout) {
        deadlineNanos = cancelled ? deadlineNanos : clockNanos.getAsLong() + timeout.toNanos();
    }

    /** Leaves a short time for the running call and for closing. Idempotent. */
    synchronized void cancel() {
        limit(CANCEL_TIMEOUT);
        cancelled = true;
    }

    /** The sessions and views that the result returns are guarded too. */
    <T> T guarded(Class<T> type, Object target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, new GuardedCalls(this, target)));
    }

    /** The engine's own session, for a member that serves from it. */
    static EngineSession unguarded(EngineSession session) {
        return EncryptedStore.replacingInner(session,
                inner -> inner instanceof Proxy && Proxy.getInvocationHandler(inner) instanceof GuardedCalls calls ? (EngineSession) calls.target : inner);
    }

    private record GuardedCalls(EngineGuard guard, Object target) implements InvocationHandler {

        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws InterruptedException {
            Object result = guard.await(method.getName(), guard.executor.submit(() -> method.invoke(target, arguments)));
            return result instanceof AutoCloseable ? guard.guarded(method.getReturnType(), result) : result;
        }
    }

    private Object await(String method, Future<?> call) throws InterruptedException {
        while (true) {
            try {
                return call.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (ExecutionException failure) {
                throw failed("failed in " + method + ": " + failure.getCause().getCause(), failure.getCause().getCause());
            } catch (TimeoutException running) {
                if (clockNanos.getAsLong() - deadlineNanos > 0) {
                    executor.execute(() -> closeLateResult(call));
                    running.setStackTrace(worker.getStackTrace());
                    throw failed("did not return from " + method + " in time", running);
                }
            }
        }
    }

    /** A session that stayed open would hold the disk space of its removed files. */
    private void closeLateResult(Future<?> call) {
        try {
            if (call.get() instanceof AutoCloseable unused) {
                unused.close();
            }
        } catch (Exception | LinkageError failure) {
            LOG.warn("a late call of an engine has failed engine={}", engine, failure);
        }
    }

    private IllegalStateException failed(String problem, Throwable cause) {
        LOG.warn("the new engine of a swap has failed or hangs engine={} hint=\"the serving store is not affected, and needs no recovery\"", engine, cause);
        return new IllegalStateException("engine " + engine + " " + EngineTrial.withoutRecoveryAdvice(problem).replaceAll("\\R", " ").replace('"', '\''), cause);
    }
}
