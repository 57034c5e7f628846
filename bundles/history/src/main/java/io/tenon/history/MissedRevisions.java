package io.tenon.history;

import io.tenon.api.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** Revisions whose deletions are still to be read from the rows. They are kept in a file, so that a crash does not lose them. Owned by the recorder's thread. */
final class MissedRevisions {
    /** Further spans extend the last one; the deletions between them are then recorded twice. */
    private static final int MOST_SPANS = 1_000;

    private final Path path;
    private final Deque<Span> spans = new ArrayDeque<>();

    /**
     * The revisions from one to another, both included.
     *
     * @param seconds when they were missed, since 1970
     */
    record Span(long from, long to, long seconds) {
    }

    MissedRevisions(Path folder) throws IOException {
        path = folder.resolve("missed");
        if (Files.exists(path)) {
            try (RecordFile.Reader reader = new RecordFile.Reader(path)) {
                for (Optional<byte[]> record = reader.next(); record.isPresent(); record = reader.next()) {
                    ByteBuffer fields = ByteBuffer.wrap(record.get());
                    spans.add(new Span(fields.getLong(), fields.getLong(), fields.getLong()));
                }
            }
        }
    }

    boolean isEmpty() {
        return spans.isEmpty();
    }

    /** 0 if there is none. */
    long lastRevision() {
        return spans.isEmpty() ? 0 : spans.getLast().to;
    }

    Span first() {
        return spans.getFirst();
    }

    void add(Span span) throws IOException {
        spans.add(spans.size() < MOST_SPANS ? span : new Span(spans.removeLast().from, span.to, span.seconds));
        write();
    }

    /** The deletions of the first span are recorded up to this revision, without it. */
    void readBefore(long revision) throws IOException {
        Span first = spans.removeFirst();
        if (revision <= first.to) {
            spans.addFirst(new Span(revision, first.to, first.seconds));
        }
        write();
    }

    /** The spans are durable on return. The file may come back after its removal, and its deletions are then recorded twice. */
    private void write() throws IOException {
        if (spans.isEmpty()) {
            Files.deleteIfExists(path);
            return;
        }
        Path unfinished = path.resolveSibling("missed.tmp");
        try (RecordFile file = RecordFile.create(unfinished)) {
            for (Span span : spans) {
                file.add(ByteBuffer.allocate(3 * Long.BYTES).putLong(span.from).putLong(span.to).putLong(span.seconds).array());
            }
            file.sync();
        }
        DurableFiles.rename(unfinished, path);
    }
}
