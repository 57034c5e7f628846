package io.tenon.cli.log;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes log lines, and survives full disks and closed pipes: lines that cannot be written are lost and counted, and the next line that
 * succeeds reports them. Logback itself never writes again to a stream that has failed once. Each write is a complete line; logback's
 * appender lets one thread in at a time.
 *
 * <p>A thread of its own writes, so that a file on a disk that hangs does not hold up the threads that log. They wait until their line is written, but not
 * for long, and not at all once the output is known to hang.
 */
final class LogOutput extends OutputStream {
    /** Long enough for the last line of a process on an overloaded machine: it is lost if the process ends before. */
    private static final long LONGEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** Lines that wait for an output that hangs; more are lost. */
    static final int MOST_WAITING = 1_024;

    private final OutputStream target;
    private final AtomicLong lost = new AtomicLong();
    /** Why the last line was lost. */
    private volatile String reason = "";
    /** The first is being written. Guarded by this, like all below. */
    private final ArrayDeque<byte[]> waiting = new ArrayDeque<>();
    private boolean hangs;
    private boolean closed;

    /** @param target a file, or one of the process's own streams */
    LogOutput(OutputStream target) {
        this.target = target;
        Thread.ofPlatform().daemon().name("tenon-log-output").start(this::writeWaiting);
    }

    @Override
    public void write(int one) {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] line, int from, int length) {
        if (length == 0) {
            return;
        }
        if (waiting.size() >= MOST_WAITING) {
            countLost("the output hangs");
            return;
        }
        waiting.add(Arrays.copyOfRange(line, from, from + length));
        notifyAll();
        awaitWritten();
    }

    private synchronized void awaitWritten() {
        long untilNanos = System.nanoTime() + LONGEST_WAIT_NANOS;
        try {
            while (!hangs && !waiting.isEmpty()) {
                long leftNanos = untilNanos - System.nanoTime();
                hangs = leftNanos <= 0;
                TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            }
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
    }

    private void writeWaiting() {
        try {
            for (byte[] line = next(); line.length > 0; line = next()) {
                writeOut(line);
                written();
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    /** The next line; empty when there will be none. */
    private synchronized byte[] next() throws InterruptedException {
        while (waiting.isEmpty() && !closed) {
            wait();
        }
        return waiting.isEmpty() ? new byte[0] : waiting.element();
    }

    private synchronized void written() {
        waiting.remove();
        if (waiting.isEmpty()) {
            hangs = false;
            notifyAll();
        }
    }

    private void writeOut(byte[] line) {
        long reported = lost.get();
        try {
            target.write(reported == 0 ? line : afterLoss(line, reported));
            lost.addAndGet(-reported);
        } catch (IOException | RuntimeException | Error failure) {
            // Without this thread all later lines would be lost.
            countLost(String.valueOf(failure.getMessage()));
        }
    }

    private void countLost(String why) {
        reason = why;
        lost.incrementAndGet();
    }

    /** A part of a failed line may have been written, so the next one starts on a new line, after the number of those that were lost. */
    private byte[] afterLoss(byte[] line, long reported) {
        var all = new ByteArrayOutputStream();
        all.write('\n');
        all.writeBytes(JsonEncoder.line("warn", Instant.now(), LogOutput.class.getName()).text("msg", "log lines were lost")
                .field(new LogEvent.MessageFields.Field("lines", Long.toString(reported), false)).text("error", reason).bytes());
        all.writeBytes(line);
        return all.toByteArray();
    }

    @Override
    public void close() throws IOException {
        synchronized (this) {
            closed = true;
            // Tries once more: the queued lines are lost otherwise.
            hangs = false;
            notifyAll();
            awaitWritten();
        }
        target.close();
    }
}
