package io.tenon.warm.up;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The time for which the JVM's first compiler has had methods in its queue: it then runs, or waits for a core. The optimizing compiler is left out. It goes on
 * for a minute at a low priority, and the code of the first one is fast enough for an ordinary load.
 */
final class CompilerTime {
    /** Linux keeps 15 characters of a thread's name. */
    private static final String THREAD_NAME = "C1 CompilerThre";

    private CompilerTime() {
    }

    /**
     * Sums the compiler's present threads.
     *
     * @param threads the folder {@code /proc/self/task}
     * @return 0 where the system does not tell
     */
    static long busyNanos(Path threads) {
        long nanos = 0;
        try (DirectoryStream<Path> all = Files.newDirectoryStream(threads)) {
            for (Path thread : all) {
                nanos += busyNanosOf(thread);
            }
        } catch (IOException | NumberFormatException untold) {
            return 0;
        }
        return nanos;
    }

    private static long busyNanosOf(Path thread) {
        try {
            if (!Files.readString(thread.resolve("comm"), StandardCharsets.ISO_8859_1).startsWith(THREAD_NAME)) {
                return 0;
            }
            return Stream.of(Files.readString(thread.resolve("schedstat")).strip().split(" ")).limit(2).mapToLong(Long::parseLong).sum();
        } catch (IOException ended) {
            return 0;
        }
    }
}
