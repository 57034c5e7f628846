package io.tenon.cli.log;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/** The newest lines of the log, for the shell: the log itself may go to a pipe or a journal, which the node cannot read. Thread-safe. */
final class LogTail implements Supplier<List<String>> {
    static final int MAX_BYTES = 256 << 10;
    /** Longer entries are cut, so that one of them does not displace all others. */
    static final int MAX_ENTRY_BYTES = 8 << 10;
    private static final String COLOUR = "\033\\[[0-9;]*m";

    /** Guarded by this, like the sum of their sizes. */
    private final ArrayDeque<byte[]> entries = new ArrayDeque<>();
    private int sizeBytes;

    /** A stream that remembers each write as one entry, and passes it on. */
    OutputStream copying(OutputStream output) {
        return new FilterOutputStream(output) {
            @Override
            public void write(byte[] entry, int from, int length) throws IOException {
                add(Arrays.copyOfRange(entry, from, from + Math.min(length, MAX_ENTRY_BYTES)));
                out.write(entry, from, length);
            }
        };
    }

    private synchronized void add(byte[] entry) {
        if (entry.length > 0) {
            entries.add(entry);
            sizeBytes += entry.length;
        }
        while (sizeBytes > MAX_BYTES) {
            sizeBytes -= entries.remove().length;
        }
    }

    /** The lines, the oldest first, without the colours of a terminal. */
    @Override
    public List<String> get() {
        List<byte[]> copy;
        synchronized (this) {
            copy = List.copyOf(entries);
        }
        return copy.stream().flatMap(entry -> new String(entry, StandardCharsets.UTF_8).replaceAll(COLOUR, "").lines()).toList();
    }
}
