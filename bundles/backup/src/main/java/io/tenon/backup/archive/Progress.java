package io.tenon.backup.archive;

import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Reports a long operation as a line, twice a second at most. Used by one thread. */
public final class Progress {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int PERCENT = 100;

    private final Consumer<String> lines;
    private String step = "";
    private long totalBytes;
    private long doneBytes;
    private long toldNanos = System.nanoTime();

    public Progress(Consumer<String> lines) {
        this.lines = lines;
    }

    void begin(String name, long bytes) {
        step = name;
        totalBytes = Math.max(1, bytes);
        doneBytes = 0;
    }

    void advance(long bytes) {
        doneBytes += bytes;
        if (System.nanoTime() - toldNanos >= INTERVAL_NANOS) {
            toldNanos = System.nanoTime();
            lines.accept(String.format(Locale.ROOT, "%s: %d %% of %,d MiB", step, Math.min(PERCENT, doneBytes * PERCENT / totalBytes),
                    Math.ceilDiv(totalBytes, 1 << 20)));
        }
    }
}
