package io.tenon.shell;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/**
 * Notices that another process has opened a file for writing and closed it, as a client of the shell does to test the node's lock. It uses Linux's inotify
 * directly, because the JDK's WatchService reports only changes. Programs that copy the file open it for reading, and are not reported.
 *
 * <p>Owned by one thread, except for {@link #wake}.
 */
final class LockProbes implements AutoCloseable {
    private static final int IN_NONBLOCK = 0x800;
    private static final int IN_CLOEXEC = 0x80000;
    private static final int IN_CLOSE_WRITE = 8;
    private static final short POLLIN = 1;
    private static final int NO_TIMEOUT = -1;
    private static final long BUFFER_BYTES = 4096;

    /** Any function of up to three whole numbers or addresses: a 64-bit processor passes them in registers, and the function ignores the surplus. */
    @SuppressWarnings("restricted")
    private final MethodHandle function = Linker.nativeLinker().downcallHandle(
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG));
    private final MemorySegment buffer = Arena.ofAuto().allocate(BUFFER_BYTES, Long.BYTES);
    private final int inotify;
    private final int watch;
    private boolean closed;

    /** @throws IOException the system has no inotify, or the user has reached one of its limits */
    LockProbes(Path lock) throws IOException {
        inotify = call("inotify_init1", IN_NONBLOCK | IN_CLOEXEC, 0, 0);
        if (inotify < 0) {
            throw new IOException("inotify is not available; see fs.inotify.max_user_instances");
        }
        try (Arena arena = Arena.ofConfined()) {
            watch = call("inotify_add_watch", inotify, arena.allocateFrom(lock.toString()).address(), IN_CLOSE_WRITE);
        }
        if (watch < 0) {
            close();
            throw new IOException("inotify cannot watch " + lock + "; see fs.inotify.max_user_watches");
        }
    }

    /** Blocks until there is a probe that was not cleared. Also returns after {@link #wake}, and after a signal to this thread. */
    void await() throws IOException {
        // struct pollfd: int fd, short events, short revents.
        buffer.set(ValueLayout.JAVA_INT, 0, inotify);
        buffer.set(ValueLayout.JAVA_SHORT, Integer.BYTES, POLLIN);
        call("poll", buffer.address(), 1, NO_TIMEOUT);
    }

    /** Forgets the probes so far; true if there were any. */
    boolean clear() throws IOException {
        return call("read", inotify, buffer.address(), BUFFER_BYTES) > 0;
    }

    /** Ends the watch, which queues a last event. Thread-safe. */
    synchronized void wake() throws IOException {
        if (!closed) {
            call("inotify_rm_watch", inotify, watch, 0);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        call("close", inotify, 0, 0);
    }

    private int call(String name, long first, long second, long third) throws IOException {
        MemorySegment address = Linker.nativeLinker().defaultLookup().find(name).orElseThrow(() -> new IOException("this system has no " + name));
        try {
            return (int) function.invokeExact(address, first, second, third);
        } catch (RuntimeException | Error failure) {
            throw failure;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
