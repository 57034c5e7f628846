package io.tenon.cli.process;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The JVM's optimizing compiler. During a start and the first seconds under load it can occupy a whole core. With a lower priority, its
 * threads do not delay requests: until then, the code of the fast compiler is good enough.
 */
public final class CompilerPriority {
    private static final Path THREADS = Path.of("/proc/self/task");
    /** The system keeps 15 characters of a thread's name. */
    private static final String NAME = "C2 CompilerThre";
    /** A thread with this nice value gets a tenth of the time of a normal one, if both want to run. */
    private static final int NICE = 10;
    /** {@code PRIO_PROCESS}, which Linux takes for a thread. */
    private static final int ONE_THREAD = 0;

    private CompilerPriority() {
    }

    /**
     * Lowers the priority of the compiler's present threads, if the system shows them.
     *
     * @throws IOException the system refuses
     */
    public static void lower() throws IOException {
        if (!Files.isDirectory(THREADS)) {
            return;
        }
        MethodHandle setpriority = Libc.failingFunction("setpriority", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
        try (Arena arena = Arena.ofConfined(); DirectoryStream<Path> tasks = Files.newDirectoryStream(THREADS)) {
            MemorySegment callState = Libc.callState(arena);
            for (Path task : tasks) {
                if (name(task).startsWith(NAME)) {
                    int id = Integer.parseInt(task.getFileName().toString());
                    if (Libc.call(() -> (int) setpriority.invokeExact(callState, ONE_THREAD, id, NICE)) != 0) {
                        throw new IOException("cannot set the priority of a compiler thread: " + Libc.text(Libc.errno(callState)));
                    }
                }
            }
        }
    }

    private static String name(Path task) throws IOException {
        try {
            return Files.readString(task.resolve("comm"));
        } catch (NoSuchFileException ended) {
            return "";
        }
    }
}
