package io.tenon.cli.process;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/** {@code --memory-mlock}: keeps this process's memory out of swap, so that a node responds quickly even after it was idle. */
public final class MemoryLock {
    private static final int CURRENT = 1;
    private static final int FUTURE = 2;
    /** Locks each page when it is first used: a JVM reserves much more than it ever uses. */
    private static final int ON_FAULT = 4;

    private MemoryLock() {
    }

    /** @throws IOException if the system does not allow it; the message says how to allow it */
    public static void take() throws IOException {
        MethodHandle lock = Libc.failingFunction("mlockall", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment callState = Libc.callState(arena);
            if (Libc.call(() -> (int) lock.invokeExact(callState, CURRENT | FUTURE | ON_FAULT)) != 0) {
                throw new IOException("--memory-mlock: cannot lock the process's memory (" + Libc.text(Libc.errno(callState))
                        + "); allow it by ulimit -l unlimited, or LimitMEMLOCK=infinity in the service's unit");
            }
        }
    }
}
