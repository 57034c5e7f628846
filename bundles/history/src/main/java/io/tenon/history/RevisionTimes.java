package io.tenon.history;

import io.tenon.api.disk.DurableFiles;
import io.tenon.api.history.KeyRecovery.TimedRevisions;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * When revisions were made, to the second: etcd does not store that. The file grows by 30 bytes for each second with changes; the one before it is kept.
 * Owned by the recorder's thread; other threads look times up.
 */
final class RevisionTimes implements Closeable {
    /** Of one of two files: four days of seconds with changes. */
    static final long MOST_FILE_BYTES = 10 << 20;
    private static final int MARK_BYTES = 2 * Long.BYTES;
    /** A shorter time without records hides no more than the resolution of these times. */
    private static final long SHORT_PAUSE_SECONDS = 2;

    private final Path path;
    private final Path before;
    private final long mostFileBytes;
    private RecordFile file;
    private long lastRevision;
    private long lastSeconds;
    /** False until the first revision is recorded, and after {@link #pause}. */
    private volatile boolean recording;

    /**
     * Recorded times, ascending.
     *
     * @param begins marks before which nothing was recorded for some time
     */
    private record Marks(long[] seconds, long[] revisions, BitSet begins) {
    }

    RevisionTimes(Path folder, long mostFileBytes) throws IOException {
        path = folder.resolve("times");
        before = folder.resolve("times.old");
        this.mostFileBytes = mostFileBytes;
        Marks marks = read();
        lastRevision = marks.revisions.length == 0 ? 0 : marks.revisions[marks.revisions.length - 1];
        file = RecordFile.append(path, validBytes(path));
        file.flush();
    }

    private static long validBytes(Path path) throws IOException {
        if (!Files.exists(path)) {
            return 0;
        }
        try (RecordFile.Reader reader = new RecordFile.Reader(path)) {
            while (reader.next().isPresent()) {
                // Only the length is of interest.
            }
            return reader.validBytes();
        }
    }

    /** The newest recorded revision; 0 for none. */
    long lastRevision() {
        return lastRevision;
    }

    /** Records that this revision was the newest at this time. */
    void add(long seconds, long revision) throws IOException {
        if (revision > lastRevision || revision == lastRevision && !recording) {
            write(seconds, recording ? revision : -revision);
            lastRevision = revision;
            recording = true;
        }
    }

    /** Revisions were missed: the times between the last record and the next one are unknown. */
    void pause() {
        recording = false;
    }

    /** Records that no revision was made between the last record and this time, and pauses. */
    void end(long seconds) throws IOException {
        if (recording && seconds > lastSeconds) {
            write(seconds, lastRevision);
        }
        recording = false;
    }

    /** @param mark the revision; negative for the first one after a pause */
    private void write(long seconds, long mark) throws IOException {
        if (file.sizeBytes() >= mostFileBytes) {
            file.close();
            DurableFiles.renameUnsynced(path, before);
            file = RecordFile.create(path);
        }
        file.add(ByteBuffer.allocate(MARK_BYTES).putLong(seconds).putLong(mark).array());
        file.flush();
        lastSeconds = seconds;
    }

    /** Everything that is recorded by now. Callable from any thread. */
    Lookup lookup() {
        try {
            boolean current = recording;
            return new Lookup(read(), current);
        } catch (IOException failure) {
            throw new UncheckedIOException("the recorded times of revisions cannot be read from " + path, failure);
        }
    }

    private Marks read() throws IOException {
        long[][] marks = {new long[1024], new long[1024]};
        BitSet begins = new BitSet();
        int count = 0;
        for (Path part : new Path[] {before, path}) {
            if (!Files.exists(part)) {
                continue;
            }
            try (RecordFile.Reader reader = new RecordFile.Reader(part)) {
                for (Optional<byte[]> record = reader.next(); record.isPresent(); record = reader.next()) {
                    if (count == marks[0].length) {
                        marks[0] = Arrays.copyOf(marks[0], 2 * count);
                        marks[1] = Arrays.copyOf(marks[1], 2 * count);
                    }
                    ByteBuffer mark = ByteBuffer.wrap(record.get());
                    marks[0][count] = mark.getLong();
                    long revision = mark.getLong();
                    begins.set(count, revision < 0);
                    marks[1][count++] = Math.abs(revision);
                }
            }
        }
        // The clock may have been set back. Then the times before were wrong, and a restore to one of them must not go back too far.
        for (int at = count - 2; at >= 0; at--) {
            marks[0][at] = Math.min(marks[0][at], marks[0][at + 1]);
        }
        return new Marks(Arrays.copyOf(marks[0], count), Arrays.copyOf(marks[1], count), begins);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /** All records at one moment. */
    static final class Lookup {
        private final Marks marks;
        private final boolean current;

        /** @param current whether nothing was missed since the last mark */
        private Lookup(Marks marks, boolean current) {
            this.marks = marks;
            this.current = current;
        }

        /** When a revision was made; empty if that was before the records begin, in a pause, or after their end. */
        Optional<Instant> time(long revision) {
            int found = Arrays.binarySearch(marks.revisions, revision);
            int at = found < 0 ? -found - 1 : found;
            while (at > 0 && marks.revisions[at - 1] == revision) {
                at--; // the end of the records and their next begin have the same revision again
            }
            boolean known = at < marks.seconds.length && (at == 0 ? found >= 0 && !marks.begins.get(0) : !isAfterPause(at));
            return known ? Optional.of(Instant.ofEpochSecond(marks.seconds[at])) : Optional.empty();
        }

        /** Whether revisions may have been made at unknown times between the mark before and this one. */
        private boolean isAfterPause(int at) {
            return at == marks.seconds.length ? !current : marks.begins.get(at) && marks.seconds[at] - marks.seconds[at - 1] > SHORT_PAUSE_SECONDS;
        }

        /** The last mark up to a time; -1 if there is none. */
        private int last(Instant time) {
            int at = marks.seconds.length - 1;
            while (at >= 0 && marks.seconds[at] > time.getEpochSecond()) {
                at--;
            }
            return at;
        }

        /** The newest revision at a time; empty if the records begin later, or paused then. */
        OptionalLong revision(Instant time) {
            int at = last(time);
            boolean known = at >= 0 && (marks.seconds[at] == time.getEpochSecond() || !isAfterPause(at + 1));
            return known ? OptionalLong.of(marks.revisions[at]) : OptionalLong.empty();
        }

        /** As {@link io.tenon.api.history.KeyRecovery#revisionsBetween}. */
        Optional<TimedRevisions> between(Instant from, Instant to) {
            // A mark includes its whole second, so the span follows the second before it.
            Instant secondBefore = Instant.ofEpochSecond(from.getEpochSecond() - 1);
            Instant lastSecond = Instant.ofEpochSecond(to.minusNanos(1).getEpochSecond());
            Optional<Instant> begin = revision(secondBefore).isPresent() || isBeforeFirstWrite(secondBefore) ? Optional.of(secondBefore)
                    : nearest(secondBefore).stream().filter(secondBefore::isBefore).findFirst();
            Optional<Instant> end = revision(lastSecond).isPresent() ? Optional.of(lastSecond)
                    : nearest(lastSecond).stream().filter(lastSecond::isAfter).findFirst();
            if (begin.isEmpty() || end.isEmpty() || begin.get().isAfter(end.get())) {
                return Optional.empty();
            }
            return Optional.of(new TimedRevisions(begin.get().plusSeconds(1), end.get().plusSeconds(1), revision(begin.get()).orElse(1) + 1,
                    revision(end.get()).orElseThrow()));
        }

        /** Whether the records begin later, and with the empty keyspace. */
        boolean isBeforeFirstWrite(Instant time) {
            return marks.revisions.length > 0 && marks.revisions[0] == 1 && last(time) < 0;
        }

        /** The last revision that was recorded up to a time, even if the records have paused since; empty if they begin later. */
        OptionalLong lastRecorded(Instant time) {
            int at = last(time);
            return at < 0 ? OptionalLong.empty() : OptionalLong.of(marks.revisions[at]);
        }

        /** The last recorded time before an unknown one, and the first one after it, as far as they exist. */
        List<Instant> nearest(Instant time) {
            int at = last(time);
            return IntStream.of(at, at + 1).filter(mark -> mark >= 0 && mark < marks.seconds.length)
                    .mapToObj(mark -> Instant.ofEpochSecond(marks.seconds[mark])).toList();
        }
    }
}
