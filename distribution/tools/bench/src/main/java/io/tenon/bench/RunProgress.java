package io.tenon.bench;

import java.io.PrintStream;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Shows how far a run is: by one line that is redrawn on a terminal, and by a plain line every ten seconds in a file or pipe. One thread. */
final class RunProgress {
    private static final long REDRAW_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long PLAIN_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int LINE_CHARACTERS = 78;

    private final PrintStream out;
    private final boolean terminal;
    private long shownNanos;
    private long shownDone;

    private RunProgress(PrintStream out, boolean terminal, long nowNanos, long done) {
        this.out = out;
        this.terminal = terminal;
        shownNanos = nowNanos;
        shownDone = done;
    }

    /** On standard error; the start script finds out whether that is a terminal. */
    static RunProgress start(long nowNanos, long done) {
        return Boolean.getBoolean("tenon.bench.terminal") ? onTerminal(System.err, nowNanos, done) : inFile(System.err, nowNanos, done);
    }

    static RunProgress onTerminal(PrintStream out, long nowNanos, long done) {
        return new RunProgress(out, true, nowNanos, done);
    }

    static RunProgress inFile(PrintStream out, long nowNanos, long done) {
        return new RunProgress(out, false, nowNanos, done);
    }

    /**
     * Called as often as the caller likes; shows no more than is readable.
     *
     * @param done so far, for the rate
     */
    void show(long nowNanos, long done, Supplier<String> text) {
        if (nowNanos - shownNanos < (terminal ? REDRAW_NANOS : PLAIN_NANOS)) {
            return;
        }
        String line = String.format("%s, %,.0f /s", text.get(), (done - shownDone) * 1e9 / (nowNanos - shownNanos));
        if (terminal) {
            out.printf("\r%-" + LINE_CHARACTERS + "s", line);
            out.flush();
        } else {
            out.println(line);
        }
        shownNanos = nowNanos;
        shownDone = done;
    }

    /** Leaves an empty line to whatever is printed next. */
    void end() {
        if (terminal) {
            out.print("\r" + " ".repeat(LINE_CHARACTERS) + "\r");
            out.flush();
        }
    }
}
