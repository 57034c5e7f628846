package io.tenon.history;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Revisions whose deletions are still to be read from the rows, and those whose rows a compaction had removed before that. Both are kept in files, so that a
 * crash does not lose them. Owned by the recorder's thread; any thread reads {@link #unseen}.
 */
final class MissedRevisions {
    /** Further spans extend the last one; the deletions between them are then recorded twice. */
    private static final int MOST_SPANS = 1_000;

    private final Path path;
    private final Deque<Span> spans;
    private final Path unseenPath;
    private volatile List<Span> unseen;

    /**
     * The revisions from one to another, both included.
     *
     * @param seconds when they were missed, since 1970
     */
    record Span(long from, long to, long seconds) {
    }

    MissedRevisions(Path folder) throws IOException {
        path = folder.resolve("missed");
        spans = read(path);
        unseenPath = folder.resolve("unseen");
        unseen = List.copyOf(read(unseenPath));
    }

    private static Deque<Span> read(Path path) throws IOException {
        Deque<Span> spans = new ArrayDeque<>();
        if (Files.exists(path)) {
            try (RecordFile.Reader reader = new RecordFile.Reader(path)) {
                for (Optional<byte[]> record = reader.next(); record.isPresent(); record = reader.next()) {
                    ByteBuffer fields = ByteBuffer.wrap(record.get());
                    spans.add(new Span(fields.getLong(), fields.getLong(), fields.getLong()));
                }
            }
        }
        return spans;
    }

    boolean isEmpty() {
        return spans.isEmpty();
    }

    /** Of both kinds; 0 if there is none. */
    long lastRevision() {
        return Stream.concat(spans.stream(), unseen.stream()).mapToLong(Span::to).max().orElse(0);
    }

    /** The revisions whose deletions this member can never list, in the order in which it has noticed them. */
    List<Span> unseen() {
        return unseen;
    }

    /** The span is durable on return. */
    void addUnseen(Span span) throws IOException {
        Deque<Span> all = new ArrayDeque<>(unseen);
        append(all, span);
        unseen = List.copyOf(all);
        write(unseenPath, all);
    }

    Span first() {
        return spans.getFirst();
    }

    void add(Span span) throws IOException {
        append(spans, span);
        write(path, spans);
    }

    private static void append(Deque<Span> spans, Span span) {
        spans.add(spans.size() < MOST_SPANS ? span : new Span(spans.removeLast().from, span.to, span.seconds));
    }

    /** The deletions of the first span are recorded up to this revision, without it. */
    void readBefore(long revision) throws IOException {
        Span first = spans.removeFirst();
        if (revision <= first.to) {
            spans.addFirst(new Span(revision, first.to, first.seconds));
        }
        write(path, spans);
    }

    /** The spans are durable on return. The file may come back after its removal, and its deletions are then recorded twice. */
    private static void write(Path path, Deque<Span> spans) throws IOException {
        if (spans.isEmpty()) {
            Files.deleteIfExists(path);
            return;
        }
        RecordFile.replace(path, spans.stream()
                .map(span -> ByteBuffer.allocate(3 * Long.BYTES).putLong(span.from).putLong(span.to).putLong(span.seconds).array()).toList());
    }
}
