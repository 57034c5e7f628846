package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.disk.DurableFiles;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.kv.KeyHistory.DeletedKey;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.history.BinFile.Content;
import io.tenon.history.CompleteRevisions.Span;
import io.tenon.spi.storage.session.DiskSpace;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Values of deleted keys, saved before a compaction removed them. Each file has some of the revisions, and is only ever replaced as a whole. The
 * recorder's thread writes and removes them; any thread reads.
 */
final class RecycleBin {
    private static final int LARGEST_PART_BYTES = 16 << 20;
    /** Whole files are removed, so one must be a small part of the bin. */
    private static final int FEWEST_PARTS = 8;
    /** A day has 288 compactions of a Kubernetes API server. */
    private static final int MOST_PARTS = 4096;
    private static final Logger LOG = LoggerFactory.getLogger(RecycleBin.class);
    private static final String UNFINISHED = Content.VALUES.unfinished();
    private static final String PURGED = "purged";
    /** The log and the engine need what is left of the disk. */
    private static final long FREE_BYTES = 256L << 20;

    private static final Comparator<BinFile> BY_PLACE = Comparator.comparingLong((BinFile part) -> part.first().revision())
            .thenComparingLong(part -> part.first().sub());

    private final Path folder;
    private final Supplier<Limits> limits;
    private final Keyring keyring;
    private volatile List<BinFile> parts;
    /** Of {@link #parts}. */
    private volatile RevisionSpans<BinFile> spans;
    private final CompleteRevisions complete;
    private volatile long purgedRevision;
    /** Values up to this revision were removed since the start, perhaps by the compaction that has saved them. */
    private long trimmedRevision = -1;

    /**
     * @param bytes    of all files; 0 for no bin
     * @param age      after which values are removed
     * @param partSize after which the next file begins
     */
    record Limits(long bytes, Duration age, int partSize) {

        Limits(long bytes, Duration age) {
            this(bytes, age, Math.clamp(bytes / FEWEST_PARTS, 1, LARGEST_PART_BYTES));
        }
    }

    private RecycleBin(Path folder, Supplier<Limits> limits, Keyring keyring, List<BinFile> found) throws IOException {
        this.folder = folder;
        this.limits = limits;
        this.keyring = keyring;
        publish(found);
        complete = new CompleteRevisions(folder, filesUpTo(found));
        Path purged = folder.resolve(PURGED);
        if (Files.exists(purged)) {
            purgedRevision = RecordFile.last(purged, Long.BYTES).map(record -> ByteBuffer.wrap(record).getLong()).orElseGet(() -> {
                LOG.warn("the revision of the last purge is damaged; run that purge again file={}", purged);
                return 0L;
            });
        }
    }

    private void publish(List<BinFile> all) {
        parts = all.stream().sorted(BY_PLACE).toList();
        spans = new RevisionSpans<>(parts.stream().filter(part -> part.content() != Content.KEYS).toList(), part -> part.first().revision(),
                BinFile::lastRevision);
    }

    private static LongUnaryOperator filesUpTo(List<BinFile> all) {
        return revision -> all.stream().filter(part -> part.content() == Content.VALUES && part.lastRevision() <= revision).count();
    }

    /** Opens a bin without encryption. */
    static RecycleBin open(Path folder, Limits limits) throws IOException {
        return open(folder, () -> limits, new Keyring());
    }

    /** @param limits follow the quota */
    static RecycleBin open(Path folder, Supplier<Limits> limits, Keyring keyring) throws IOException {
        Files.createDirectories(folder);
        deleteUnfinished(folder);
        List<BinFile> found = new ArrayList<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path path : files.toList()) {
                BinFile.of(path).ifPresent(found::add);
            }
        }
        RecycleBin bin = new RecycleBin(folder, limits, keyring, found);
        bin.trim(Instant.EPOCH); // no value is too old yet: the clock may be wrong until the machine has asked a time server
        return bin;
    }

    private static void deleteUnfinished(Path folder) throws IOException {
        for (Content content : Content.values()) {
            Files.deleteIfExists(folder.resolve(content.unfinished()));
        }
    }

    /** Opens a bin in the folder beside this one, with the same age and a part of the size. */
    RecycleBin openBeside(String name, int part) throws IOException {
        return open(sibling(name), () -> new Limits(limits.get().bytes / part, limits.get().age), keyring);
    }

    Path sibling(String name) {
        return folder.resolveSibling(name);
    }

    Keyring keyring() {
        return keyring;
    }

    KeyRecovery.BinSize size() {
        List<BinFile> now = parts;
        return new KeyRecovery.BinSize(now.stream().mapToLong(BinFile::sizeBytes).sum(), limits.get().bytes,
                now.stream().filter(part -> part.content() != Content.KEYS).mapToLong(BinFile::keys).sum());
    }

    /** Whether there may be values of keys that were deleted in these revisions. */
    boolean has(long fromRevision, long toRevision) {
        return spans.overlapping(fromRevision, toRevision).isPresent();
    }

    /**
     * The revisions from one to another, both included, of which values may be missing: they were never saved, or were removed by the limits, or are damaged.
     * Call it after reading, which may find damage. Expendable and purged values make no gap.
     */
    List<Span> gaps(long fromRevision, long toRevision) {
        return complete.gaps(fromRevision, toRevision);
    }

    /** The last revision of any file; 0 if there is none. */
    long lastRevision() {
        return parts.stream().mapToLong(BinFile::lastRevision).max().orElse(0);
    }

    /** The last revision that is no gap; 0 if there is none. */
    long completeRevision() {
        return complete.lastRevision();
    }

    /** Records that all values of these revisions, both included, were saved. The record is durable on return. */
    void markComplete(long fromRevision, long toRevision) throws IOException {
        long kept = Math.max(fromRevision, trimmedRevision + 1);
        if (kept <= toRevision) {
            complete.add(new Span(kept, toRevision));
            complete.write(filesUpTo(parts));
            DurableFiles.sync(folder);
        }
    }

    /** Removes the files beyond the limits: expendable values first, and then the oldest. The removal is durable on return. */
    void trim(Instant now) throws IOException {
        List<BinFile> all = parts;
        long sizeBytes = size().sizeBytes();
        Set<BinFile> removed = new HashSet<>();
        for (BinFile part : all) {
            if (part.time().plus(limits.get().age).isBefore(now) && removed.add(part)) {
                sizeBytes -= part.sizeBytes();
            }
        }
        for (BinFile part : all.stream().sorted(Comparator.comparing(one -> one.content() != Content.EXPENDABLE)).toList()) {
            if ((sizeBytes > limits.get().bytes || all.size() - removed.size() > MOST_PARTS) && removed.add(part)) {
                sizeBytes -= part.sizeBytes();
            }
        }
        if (!removed.isEmpty()) {
            remove(removed);
        }
    }

    /** Files go even if a full disk refuses the new record of complete revisions. The next start then finds that the old one does not fit. */
    private void remove(Set<BinFile> removed) throws IOException {
        List<BinFile> left = parts.stream().filter(part -> !removed.contains(part)).toList();
        long lastRevision = removed.stream().filter(part -> part.content() == Content.VALUES).mapToLong(BinFile::lastRevision).max().orElse(-1);
        try {
            if (lastRevision >= 0) {
                trimmedRevision = Math.max(trimmedRevision, lastRevision);
                complete.remove(new Span(0, lastRevision));
                complete.write(filesUpTo(left));
            }
        } finally {
            for (BinFile part : removed) {
                Files.deleteIfExists(part.path());
            }
            publish(left);
            DurableFiles.sync(folder);
        }
    }

    /** Values up to this revision must not be saved again, because some of them were purged; 0 before the first purge. */
    long purgedRevision() {
        return purgedRevision;
    }

    /**
     * Removes values, and the unreadable rest of damaged files, which may have any value. The removal is durable on return; after a crash each file has all its
     * values, or lacks these.
     *
     * @param savedRevision up to which compactions have saved values. A start may repeat such a compaction, which must not bring purged values back
     */
    void purge(Predicate<DeletedKey> unwanted, long savedRevision) throws IOException {
        try {
            if (savedRevision > purgedRevision) {
                try (RecordFile mark = RecordFile.create(folder.resolve(UNFINISHED))) {
                    mark.add(ByteBuffer.allocate(Long.BYTES).putLong(savedRevision).array());
                    mark.sync();
                }
                DurableFiles.rename(folder.resolve(UNFINISHED), folder.resolve(PURGED));
                purgedRevision = savedRevision;
            }
            purgeParts(unwanted);
            complete.write(filesUpTo(parts));
        } finally {
            Files.deleteIfExists(folder.resolve(UNFINISHED));
        }
        DurableFiles.sync(folder);
    }

    private void purgeParts(Predicate<DeletedKey> unwanted) throws IOException {
        List<BinFile> before = parts;
        List<BinFile> after = new ArrayList<>();
        int done = 0;
        try {
            for (; done < before.size(); done++) {
                BinFile part = before.get(done);
                (needsPurge(part, unwanted) ? rewrite(part, unwanted) : Optional.of(part)).ifPresent(after::add);
            }
        } finally {
            after.addAll(before.subList(done, before.size()));
            publish(after);
        }
    }

    private boolean needsPurge(BinFile part, Predicate<DeletedKey> unwanted) throws IOException {
        try (BinFile.Reader values = reader(part)) {
            for (Optional<DeletedKey> key = values.next(); key.isPresent(); key = values.next()) {
                if (unwanted.test(key.get())) {
                    return true;
                }
            }
            return values.isDamaged();
        }
    }

    /** Removes what a failed write has left, and lists the files for {@link #followKey}. No {@link Writer} may be open. */
    List<Path> beginKeyChange() throws IOException {
        deleteUnfinished(folder);
        DurableFiles.sync(folder);
        return parts.stream().map(BinFile::path).toList();
    }

    /**
     * Rewrites a file with the current key, unless it has that key or was removed since. As a purge does, this removes the unreadable rest of a damaged file.
     * Durable on return; after a crash the file has one of the two keys.
     */
    void followKey(Path file) throws IOException {
        Optional<BinFile> part = parts.stream().filter(one -> one.path().equals(file)).findFirst();
        if (part.isEmpty()) {
            return;
        }
        Optional<BinFile> after;
        try (RecordFile.Reader records = new RecordFile.Reader(file, keyring)) {
            after = records.hasCurrentKey() ? part : rewrite(part.get(), _ -> false);
        } catch (NoSuchFileException removedByOperator) {
            onLost(part.get());
            after = Optional.empty();
        } finally {
            Files.deleteIfExists(folder.resolve(UNFINISHED));
        }
        publish(Stream.concat(parts.stream().filter(one -> !one.path().equals(file)), after.stream()).toList());
        if (after.isEmpty()) {
            complete.write(filesUpTo(parts));
            DurableFiles.sync(folder);
        }
    }

    /** Empty if no value is left. The file keeps its name and its time, by which it expires. */
    private Optional<BinFile> rewrite(BinFile part, Predicate<DeletedKey> unwanted) throws IOException {
        Path unfinished = folder.resolve(UNFINISHED);
        long keys = 0;
        try (BinFile.Reader values = reader(part); RecordFile file = RecordFile.create(unfinished, keyring.current())) {
            for (Optional<DeletedKey> key = values.next(); key.isPresent(); key = values.next()) {
                if (!unwanted.test(key.get())) {
                    file.add(BinFile.record(key.get()));
                    keys++;
                }
            }
            if (values.isDamaged()) {
                complete.write(filesUpTo(parts)); // the new file no longer shows the damage
            }
            if (keys == 0) {
                Files.delete(part.path());
                return Optional.empty();
            }
            BinFile.end(file, keys);
            file.flush();
            Files.setLastModifiedTime(unfinished, FileTime.from(part.time()));
            file.sync();
            DurableFiles.rename(unfinished, part.path());
            return Optional.of(new BinFile(part.path(), part.content(), part.first(), part.lastRevision(), part.time(), file.sizeBytes(), keys));
        }
    }

    private BinFile.Reader reader(BinFile part) throws IOException {
        return new BinFile.Reader(part.path(), keyring, () -> onLost(part));
    }

    private void onLost(BinFile part) {
        if (part.content() == Content.VALUES) {
            complete.remove(new Span(part.first().revision(), part.lastRevision()));
        }
    }

    private static boolean isBefore(Place place, Place other) {
        return place.revision() < other.revision() || place.revision() == other.revision() && place.sub() < other.sub();
    }

    /** Values of keys that were deleted from a place up to a revision, in this order. A damaged file gives what is before the damage. */
    Values read(Place from, long toRevision) {
        return new Values(new Cursor(Content.VALUES, from, toRevision), new Cursor(Content.EXPENDABLE, from, toRevision));
    }

    /** How many expendable values of these revisions were removed to make room. The filter may get keys without their values. */
    long givenUp(long fromRevision, long toRevision, Predicate<DeletedKey> filter) throws IOException {
        long count = 0;
        for (Content content : List.of(Content.KEYS, Content.EXPENDABLE)) {
            try (Cursor keys = new Cursor(content, Place.of(fromRevision), toRevision)) {
                for (Optional<DeletedKey> key = keys.find(); key.isPresent(); key = keys.find()) {
                    if (filter.test(key.get())) {
                        count += content == Content.KEYS ? 1 : -1;
                    }
                }
            }
        }
        return Math.max(0, count);
    }

    /** Saves values, which come in the order of their places. They are durable and can be read after {@link #finish}. */
    final class Writer implements Closeable {
        private final PartWriter values = new PartWriter(Content.VALUES);
        private final PartWriter expendable = new PartWriter(Content.EXPENDABLE);
        private final PartWriter expendableKeys = new PartWriter(Content.KEYS);

        void add(DeletedKey key) throws IOException {
            values.add(key);
        }

        /** Adds a value that is given up before all others. */
        void addExpendable(DeletedKey deleted, ByteString key) throws IOException {
            expendableKeys.add(new DeletedKey(deleted.place(), KeyValue.newBuilder().setKey(key).build().toByteString()));
            expendable.add(deleted);
        }

        void finish() throws IOException {
            values.finish();
            expendableKeys.finish();
            expendable.finish();
        }

        /** @throws IOException the values have displaced some of their own that are not expendable */
        void checkAllKept() throws IOException {
            if (values.oldest.isPresent() && parts.stream().noneMatch(part -> part.path().equals(values.oldest.get()))) {
                throw new IOException("the values of this compaction need more than the " + limits.get().bytes
                        + " bytes of --tenon-recycle-bin-bytes, so the oldest of them are lost");
            }
        }

        /** Drops values that were not finished. */
        @Override
        public void close() throws IOException {
            try (expendable; expendableKeys) {
                values.close();
            }
        }
    }

    /** Writes the files of one kind. */
    private final class PartWriter implements Closeable {
        private final Content content;
        private final Path unfinished;
        private Optional<RecordFile> file = Optional.empty();
        private Place first = Place.of(0);
        private long lastRevision;
        private long keys;
        /** The first file that was finished. */
        private Optional<Path> oldest = Optional.empty();

        PartWriter(Content content) {
            this.content = content;
            unfinished = folder.resolve(content.unfinished());
        }

        void add(DeletedKey key) throws IOException {
            if (file.isPresent() && file.get().sizeBytes() >= limits.get().partSize) {
                finish();
            }
            if (file.isEmpty()) {
                if (DiskSpace.of(folder).usableBytes() < FREE_BYTES) {
                    throw new IOException("the disk has less than " + (FREE_BYTES >> 20) + " MiB left");
                }
                file = Optional.of(RecordFile.create(unfinished, keyring.current()));
                first = key.place();
                keys = 0;
            }
            file.get().add(BinFile.record(key));
            lastRevision = key.place().revision();
            keys++;
        }

        void finish() throws IOException {
            if (file.isEmpty()) {
                return;
            }
            try (RecordFile full = file.get()) {
                BinFile.end(full, keys);
                full.sync();
                file = Optional.empty();
                Path path = folder.resolve(BinFile.name(content, first, lastRevision));
                if (parts.stream().anyMatch(part -> part.path().equals(path) && part.keys() > keys)) {
                    Files.delete(unfinished); // a crash interrupted the compaction, which had removed some of these values
                    return;
                }
                DurableFiles.rename(unfinished, path);
                oldest = oldest.or(() -> Optional.of(path));
                List<BinFile> all = new ArrayList<>(parts);
                all.removeIf(part -> part.path().equals(path));
                all.add(new BinFile(path, content, first, lastRevision, Files.getLastModifiedTime(path).toInstant(), full.sizeBytes(), keys));
                publish(all);
            }
            trim(Instant.now());
        }

        @Override
        public void close() throws IOException {
            if (file.isPresent()) {
                file.get().close();
                Files.deleteIfExists(unfinished);
            }
        }
    }

    /** Merges the expendable values with the others. Used by one thread. */
    static final class Values implements Iterator<DeletedKey>, Closeable {
        private final Cursor values;
        private final Cursor expendable;
        private Optional<DeletedKey> nextValue;
        private Optional<DeletedKey> nextExpendable;

        private Values(Cursor values, Cursor expendable) {
            this.values = values;
            this.expendable = expendable;
            nextValue = values.find();
            nextExpendable = expendable.find();
        }

        @Override
        public boolean hasNext() {
            return nextValue.isPresent() || nextExpendable.isPresent();
        }

        /** A value may be in both kinds of files, if a compaction began again after a crash. */
        @Override
        public DeletedKey next() {
            DeletedKey found = nextValue.filter(value -> nextExpendable.filter(other -> isBefore(other.place(), value.place())).isEmpty())
                    .or(() -> nextExpendable).orElseThrow(NoSuchElementException::new);
            if (nextValue.filter(value -> value.place().equals(found.place())).isPresent()) {
                nextValue = values.find();
            }
            if (nextExpendable.filter(value -> value.place().equals(found.place())).isPresent()) {
                nextExpendable = expendable.find();
            }
            return found;
        }

        @Override
        public void close() throws IOException {
            try (expendable) {
                values.close();
            }
        }
    }

    /** Reads the files of one kind, one after the other. */
    private final class Cursor implements Closeable {
        private final Iterator<BinFile> left;
        private final long toRevision;
        /** Behind the last value that was found: some are in two files, if a compaction began again after a crash. */
        private Place from;
        private Optional<BinFile.Reader> open = Optional.empty();

        Cursor(Content content, Place from, long toRevision) {
            left = parts.stream().filter(part -> part.content() == content && part.lastRevision() >= from.revision())
                    .filter(part -> part.first().revision() <= toRevision).iterator();
            this.from = from;
            this.toRevision = toRevision;
        }

        Optional<DeletedKey> find() {
            try {
                while (open.isPresent() || left.hasNext()) {
                    if (open.isEmpty()) {
                        open = open(left.next());
                    }
                    Optional<DeletedKey> key = open.isPresent() ? open.get().next() : Optional.empty();
                    if (key.isEmpty() || key.get().place().revision() > toRevision) {
                        close();
                    } else if (!isBefore(key.get().place(), from)) {
                        from = new Place(key.get().place().revision(), key.get().place().sub() + 1);
                        return key;
                    }
                }
                return Optional.empty();
            } catch (IOException failure) {
                throw new UncheckedIOException("the recycle bin cannot be read", failure);
            }
        }

        /** Empty if the file was removed since, because it was the oldest or was purged. */
        private Optional<BinFile.Reader> open(BinFile part) throws IOException {
            try {
                return Optional.of(reader(part));
            } catch (NoSuchFileException removed) {
                onLost(part);
                return Optional.empty();
            }
        }

        @Override
        public void close() throws IOException {
            if (open.isPresent()) {
                open.get().close();
                open = Optional.empty();
            }
        }
    }
}
