package io.tenon.listener.http;

import io.tenon.listener.added.ApiLimits;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Handler;

/**
 * The source of a handler of an added bundle. Such a handler is created and called on threads of its own, so that it cannot block those of Jetty, which
 * answer the health checks (a bulkhead). They are platform threads, because the watchdog of bundles samples no others.
 *
 * @param limits its number of open requests limits those that wait for a thread
 */
public record AddedHandler(Supplier<Handler> source, ApiLimits limits) implements Supplier<Handler> {
    private static final int MAX_THREADS = 16;
    private static final long IDLE_TIMEOUT_SECONDS = 30;

    @Override
    public Handler get() {
        return source.get();
    }

    /** The threads for one path. None runs before the first request. */
    ThreadPoolExecutor newThreads() {
        var threads = new ThreadPoolExecutor(MAX_THREADS, MAX_THREADS, IDLE_TIMEOUT_SECONDS, TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(limits.maxOpenRequests()), Thread.ofPlatform().daemon().name("tenon-http-added-", 1).factory());
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }
}
