package io.tenon.listener.added;

import io.tenon.api.request.RequestMemory;
import io.tenon.api.status.BundleFaults;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/**
 * The limits of each HTTP API and gRPC service of an added bundle.
 *
 * @param memory  for bodies of requests, and for the answers of the node
 * @param refused counts the requests beyond {@code maxOpenRequests}
 * @param timeout after this time, a blocked API is reported, and a queued request is no longer run
 */
public record ApiLimits(IntSupplier maxBodyBytes, int maxOpenRequests, RequestMemory memory, LongAdder refused, Duration timeout) {
    /** An API that hangs keeps at most so many threads and bodies. */
    private static final int MAX_OPEN_REQUESTS = 1024;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    public ApiLimits(IntSupplier maxBodyBytes, RequestMemory memory) {
        this(maxBodyBytes, MAX_OPEN_REQUESTS, memory, new LongAdder(), TIMEOUT);
    }

    /** Called after the timeout, because the watchdog of bundles cannot list virtual threads. A service that waits for the node is not to blame. */
    public void reportIfBlocked(Object service, String subject, Thread thread) {
        StackTraceElement[] stack = thread.getStackTrace();
        if (stack.length > 0 && Stream.of(stack).noneMatch(frame -> frame.getClassName().equals(GrpcClientKeys.class.getName()))) {
            String place = Stream.of(stack).filter(frame -> frame.getModuleName() == null).findFirst().map(frame -> ", at " + frame).orElse("");
            var blocked = new IllegalStateException(subject + " has not answered within " + timeout.toSeconds() + " s" + place);
            blocked.setStackTrace(stack);
            BundleFaults.report(BundleFaults.Kind.NO_ANSWER, service, blocked);
        }
    }
}
