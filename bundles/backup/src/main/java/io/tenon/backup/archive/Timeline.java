package io.tenon.backup.archive;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One history of one cluster: a folder of the target. Names of files and parts are relative to it. Thread-safe; methods block. */
public final class Timeline {
    private static final Logger LOG = LoggerFactory.getLogger(Timeline.class);
    private static final int PARALLEL_DELETIONS = 8;

    private final BackupStore store;
    private final Name name;
    private final Space space;

    /** Which space of the target an upload may use. */
    public enum Space {
        USUAL,
        /** Also the reserve, which is for the base that lets retention continue in a full target. */
        RESERVE
    }

    /**
     * @param number counts the timelines of the cluster's id, which a restored cluster may have again
     * @param keyId  empty if it is not encrypted
     */
    public record Name(long clusterId, int number, String keyId) {
        private static final Pattern TEXT = Pattern.compile("([0-9a-f]{16})-([1-9]\\d{0,8})(?:-key([0-9a-f]{8}))?");

        /** Empty if the text names no timeline. */
        public static Optional<Name> parse(String text) {
            return Optional.of(TEXT.matcher(text)).filter(Matcher::matches).map(found -> new Name(HexFormat.fromHexDigitsToLong(found.group(1)),
                    Integer.parseInt(found.group(2)), Optional.ofNullable(found.group(3)).orElse("")));
        }

        @Override
        public String toString() {
            return HexFormat.of().toHexDigits(clusterId) + "-" + number + (keyId.isEmpty() ? "" : "-key" + keyId);
        }
    }

    Timeline(BackupStore store, Name name) {
        this(store, name, Space.USUAL);
    }

    private Timeline(BackupStore store, Name name, Space space) {
        this.store = store;
        this.name = name;
        this.space = space;
    }

    /** The same timeline, for uploads that may use this space. */
    public Timeline using(Space wanted) {
        return new Timeline(store, name, wanted);
    }

    int partBytes() {
        return store.partBytes();
    }

    public Name name() {
        return name;
    }

    /** The name of an object in the target. */
    String fullName(String object) {
        return name + "/" + object;
    }

    ObjectCodec codec() throws IOException {
        return store.codec(name);
    }

    /** Oldest first. */
    List<BackupFile> files(String folder) throws IOException {
        List<BackupFile> files = new ArrayList<>();
        visit(folder, folder, files::add);
        return files;
    }

    /** Visits the changes that end after an index, in the order of their ends; -1 visits all. */
    public void changesAfter(long index, BackupStore.Visitor<BackupFile> visitor) throws IOException {
        visit(BackupFile.CHANGES, BackupFile.changesAfter(index), visitor);
    }

    private void visit(String folder, String after, BackupStore.Visitor<BackupFile> visitor) throws IOException {
        visitListed(folder, after, listed -> visitor.visit(listed.file));
    }

    /** @param modified by the target's clock */
    record Listed(BackupFile file, Optional<Instant> modified) {
    }

    void visitListed(String folder, String after, BackupStore.Visitor<Listed> visitor) throws IOException {
        store.list(fullName(folder), fullName(after), object -> {
            Optional<BackupFile> file = BackupFile.parse(object.name(), object.sizeBytes()).filter(found -> fullName(found.name()).equals(object.name()));
            return file.isEmpty() || visitor.visit(new Listed(file.get(), object.modified()));
        });
    }

    /** Visits the names of all objects in a folder. */
    void objects(String folder, BackupStore.Visitor<String> visitor) throws IOException {
        store.list(fullName(folder), fullName(folder), object -> visitor.visit(object.name().substring(fullName("").length())));
    }

    /** The changes that end last. A base is stored only after the changes up to it, so older ones need not be listed. */
    public Optional<BackupFile> head() throws IOException {
        List<BackupFile> bases = files(BackupFile.BASES);
        Optional<BackupFile> head = bases.isEmpty() ? Optional.empty() : lastAfter(bases.getLast().index() - 1);
        return head.isPresent() ? head : lastAfter(-1);
    }

    private Optional<BackupFile> lastAfter(long index) throws IOException {
        AtomicReference<BackupFile> last = new AtomicReference<>();
        changesAfter(index, file -> {
            last.set(file);
            return true;
        });
        return Optional.ofNullable(last.get());
    }

    /** Whether the target lists a file, or another one that differs only in its size. */
    boolean has(BackupFile file) throws IOException {
        List<BackupFile> candidates = new ArrayList<>();
        if (file.kind().isAmongChanges()) {
            changesAfter(file.index() - 1, other -> other.index() == file.index() && candidates.add(other));
        } else {
            candidates.addAll(files(file.kind() == BackupFile.Kind.BASE ? BackupFile.BASES : BackupFile.HASHES));
        }
        return candidates.stream().anyMatch(other -> other.sized(file.size()).equals(file));
    }

    /** The checksum of the log's entry at the end of changes or a marker. Empty in format 1, if the writer did not know it, and for a damaged file. */
    public OptionalInt checksum(BackupFile file) throws IOException {
        try {
            return Records.checksum(ObjectReader.beginningOf(this, file));
        } catch (BadObjectException damaged) {
            return OptionalInt.empty();
        }
    }

    Future<Boolean> put(String object, byte[] content) throws IOException {
        return store.put(fullName(object), content, space);
    }

    /** Stores an empty object, and deletes it. */
    public void checkWrite(long member) throws IOException {
        String object = "check-" + Long.toHexString(member);
        BackupStore.await(put(object, new byte[0]));
        try {
            delete(List.of(object));
        } catch (IOException refused) {
            // Uploads need no deletion, and the retention reports its own failures.
            LOG.info("an empty object stays in the target object={} error=\"{}\"", fullName(object), FailureText.of(refused));
        }
    }

    /** Fails with a {@link BadObjectException} if the object is missing. */
    Future<byte[]> get(String object, int maxBytes) throws IOException {
        return store.begin(target -> {
            try {
                return target.get(fullName(object), maxBytes);
            } catch (NoSuchFileException missing) {
                throw new BadObjectException(fullName(object), "is missing");
            }
        });
    }

    /** Removes objects, a few at a time. */
    void delete(List<String> objects) throws IOException {
        Deque<Future<Boolean>> running = new ArrayDeque<>();
        for (String object : objects) {
            if (running.size() == PARALLEL_DELETIONS) {
                BackupStore.await(running.remove());
            }
            running.add(store.begin(target -> {
                target.delete(fullName(object));
                return true;
            }));
        }
        for (Future<Boolean> deletion : running) {
            BackupStore.await(deletion);
        }
    }
}
