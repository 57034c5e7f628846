package io.tenon.offline.store;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.LogMark;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Adds requests to a new log, as committed entries, in batches. A start applies them. One thread. */
public final class LogTail {
    private static final long MOST_BYTES = 4L << 20;
    private static final int MOST_ENTRIES = 10_000;

    private final OfflineLog log;
    private final long term;
    private long lastIndex;
    private List<Entry> batch = new ArrayList<>();
    private long batchBytes;

    /** @param last the last entry of the log */
    public LogTail(OfflineLog log, LogMark last) {
        this.log = log;
        term = last.term();
        lastIndex = last.index();
    }

    public void add(ByteString request) throws IOException {
        lastIndex++;
        batch.add(new Entry(term, lastIndex, EntryType.NORMAL, request));
        batchBytes += request.size();
        if (batch.size() >= MOST_ENTRIES || batchBytes >= MOST_BYTES) {
            write();
        }
    }

    /** Writes what was added; durable on return. */
    public void write() throws IOException {
        if (!batch.isEmpty()) {
            log.append(batch, new HardState(term, 0, lastIndex));
            batch = new ArrayList<>();
            batchBytes = 0;
        }
    }
}
