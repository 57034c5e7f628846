package io.tenon.cli.process;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.util.Optional;

/** Functions of the C library that the JDK does not offer. */
public final class Libc {
    private static final StructLayout CALL_STATE = Linker.Option.captureStateLayout();
    private static final VarHandle ERRNO = CALL_STATE.varHandle(MemoryLayout.PathElement.groupElement("errno"));
    private static final int MCL_CURRENT = 1;
    private static final int MCL_FUTURE = 2;
    /** Locks each page when it is first used: a JVM reserves much more than it ever uses. */
    private static final int MCL_ONFAULT = 4;

    private Libc() {
    }

    /** Calls a function. */
    interface Call<T> {
        T run() throws Throwable;
    }

    /** Address of a function; empty if the system's library lacks it. */
    static Optional<MemorySegment> find(String name) {
        return Linker.nativeLinker().defaultLookup().find(name);
    }

    /** Address of a function that every C library has. */
    static MemorySegment address(String name) {
        return find(name).orElseThrow(() -> new UnsupportedOperationException("this system has no " + name));
    }

    /** A function that every C library has. */
    @SuppressWarnings("restricted")
    static MethodHandle function(String name, FunctionDescriptor type, Linker.Option... options) {
        return Linker.nativeLinker().downcallHandle(address(name), type, options);
    }

    /** C functions throw nothing, but method handles declare Throwable. */
    static <T> T call(Call<T> call) {
        try {
            return call.run();
        } catch (RuntimeException | Error failure) {
            throw failure;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** As {@link #function}; its first argument is a {@link #callState} that takes the number of its error. */
    static MethodHandle failingFunction(String name, FunctionDescriptor type) {
        return function(name, type, Linker.Option.captureCallState("errno"));
    }

    static MemorySegment callState(Arena arena) {
        return arena.allocate(CALL_STATE);
    }

    static int errno(MemorySegment callState) {
        return (int) ERRNO.get(callState, 0L);
    }

    /** The system's text for an error number. */
    @SuppressWarnings("restricted")
    static String text(int errno) {
        MethodHandle strerror = function("strerror", FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
        return call(() -> (MemorySegment) strerror.invokeExact(errno)).reinterpret(Long.MAX_VALUE).getString(0);
    }

    /**
     * {@code --memory-mlock}: keeps this process's memory out of swap, so that a node responds quickly even after it was idle.
     *
     * @throws IOException if the system does not allow it; the message says how to allow it
     */
    public static void lockMemory() throws IOException {
        MethodHandle lock = failingFunction("mlockall", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment callState = callState(arena);
            if (call(() -> (int) lock.invokeExact(callState, MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT)) != 0) {
                throw new IOException("--memory-mlock: cannot lock the process's memory (" + text(errno(callState))
                        + "); allow it by ulimit -l unlimited, or LimitMEMLOCK=infinity in the service's unit");
            }
        }
    }
}
