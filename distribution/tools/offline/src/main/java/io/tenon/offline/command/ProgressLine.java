package io.tenon.offline.command;

import io.tenon.api.text.Sizes;
import java.io.PrintStream;
import java.util.concurrent.TimeUnit;

/** Shows the progress of long work on a terminal; prints nothing elsewhere. One thread. */
public final class ProgressLine {
    private static final long EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int PERCENT = 100;

    private final PrintStream terminal;
    private final boolean shown;
    private String work = "";
    private long totalBytes;
    private long doneBytes;
    private long toldNanos;
    private boolean told;

    private ProgressLine(PrintStream terminal, boolean shown) {
        this.terminal = terminal;
        this.shown = shown;
    }

    public static ProgressLine onTerminal() {
        return new ProgressLine(System.err, System.console() != null && System.console().isTerminal());
    }

    /** False without a terminal. */
    public boolean isShown() {
        return shown;
    }

    /** For tests. */
    static ProgressLine on(PrintStream terminal) {
        return new ProgressLine(terminal, true);
    }

    /** Begins a piece of work; the one before has ended. */
    public void begin(String what, long ofBytes) {
        end();
        work = what;
        totalBytes = ofBytes;
        doneBytes = 0;
        toldNanos = System.nanoTime();
    }

    /** Begins a piece of work that does not report its progress. */
    public void begin(String what) {
        begin(what, 0);
        tell();
    }

    public void advance(long bytes) {
        doneBytes += bytes;
        long nowNanos = System.nanoTime();
        if (nowNanos - toldNanos >= EVERY_NANOS) {
            toldNanos = nowNanos;
            tell();
        }
    }

    private void tell() {
        if (shown) {
            told = true;
            terminal.print("\r" + text());
            terminal.flush();
        }
    }

    private String text() {
        return totalBytes == 0 ? work + " ..."
                : work + ": " + Math.min(PERCENT, (long) ((double) doneBytes / totalBytes * PERCENT)) + " % of " + Sizes.format(totalBytes);
    }

    /** Clears the line for the next output. */
    public void end() {
        if (told) {
            terminal.print("\r" + " ".repeat(text().length()) + "\r");
            terminal.flush();
            told = false;
        }
    }
}
