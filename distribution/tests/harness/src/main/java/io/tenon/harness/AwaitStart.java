package io.tenon.harness;

import io.tenon.servers.Await;
import io.tenon.servers.ServerProcess;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/**
 * As {@link Await}, for a step in the start of a server that has just been launched. Beside the clusters of other tests, such a server gets only a small part
 * of a processor, so the time limit is that of {@link ServerProcess#awaitReady()}.
 */
public final class AwaitStart {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private AwaitStart() {
    }

    /** Repeats a check until it is true. */
    public static void until(String what, Callable<Boolean> check) {
        value(what, check, holds -> holds);
    }

    /** Repeats a call until its result is the wanted one, and returns it. */
    public static <T> T value(String what, Callable<T> call, Predicate<T> wanted) {
        return Await.value(TIMEOUT, what, call, wanted);
    }
}
