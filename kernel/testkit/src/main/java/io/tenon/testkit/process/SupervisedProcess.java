package io.tenon.testkit.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.tenon.servers.ChildProcess;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * A process whose end is reported as to a service manager. The JDK's own class cannot tell a process that died of a signal from one that
 * exited with the shells' code for that signal. Used by one thread.
 */
public final class SupervisedProcess implements AutoCloseable {
    private static final int WNOHANG = 1;
    private static final int SIGKILL = 9;
    private static final int SIGNAL_BITS = 0x7f;
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final int pid;
    private boolean ended;

    /** How a process ended: one of the two is 0. */
    public record End(int exitCode, int signal) {
    }

    /**
     * Starts a program.
     *
     * @param environment all of it, but for the mark of a {@link ChildProcess}
     * @param output      file for what it prints
     */
    public SupervisedProcess(List<String> command, Map<String, String> environment, Path output) {
        // The shell opens the file and becomes the program.
        List<String> shell = Stream.concat(Stream.of("/bin/sh", "-c", "out=$1; shift; exec \"$@\" >\"$out\" 2>&1", "sh", output.toString()),
                command.stream()).toList();
        List<String> variables = new ArrayList<>();
        environment.forEach((name, value) -> variables.add(name + "=" + value));
        variables.add(ChildProcess.mark() + "=1");
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment started = arena.allocate(JAVA_INT);
            int failure = NativeCalls.call("posix_spawn", started, arena.allocateFrom(shell.getFirst()), MemorySegment.NULL, MemorySegment.NULL,
                    list(arena, shell), list(arena, variables));
            if (failure != 0) {
                throw new IllegalStateException("cannot start " + command + ": error " + failure);
            }
            pid = started.get(JAVA_INT, 0);
        }
    }

    /** Ends with a null pointer; new memory is zeroed. */
    private static MemorySegment list(Arena arena, List<String> texts) {
        MemorySegment list = arena.allocate(ADDRESS, texts.size() + 1L);
        for (int at = 0; at < texts.size(); at++) {
            list.setAtIndex(ADDRESS, at, arena.allocateFrom(texts.get(at)));
        }
        return list;
    }

    public int pid() {
        return pid;
    }

    public void signal(int number) {
        NativeCalls.call("kill", pid, number);
    }

    public End awaitEnd(Duration limit) {
        long untilNanos = System.nanoTime() + limit.toNanos();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment status = arena.allocate(JAVA_INT);
            while (NativeCalls.call("waitpid", pid, status, WNOHANG) == 0) {
                if (System.nanoTime() - untilNanos > 0) {
                    throw new AssertionError("process " + pid + " still runs after " + limit);
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
            ended = true;
            int bits = status.get(JAVA_INT, 0);
            return new End(bits >> Byte.SIZE & 0xff, bits & SIGNAL_BITS);
        }
    }

    /** Kills it if it still runs. */
    @Override
    public void close() {
        if (!ended) {
            signal(SIGKILL);
            awaitEnd(Duration.ofSeconds(30));
        }
    }
}
