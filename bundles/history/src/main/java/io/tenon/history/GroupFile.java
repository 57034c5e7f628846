package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.disk.DurableFiles;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.history.DeletedGroup.Request;
import io.tenon.api.history.DeletedGroup.Undone;
import io.tenon.history.DeletedGroups.Cause;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.history.DeletedGroups.Marks;
import io.tenon.spi.encryption.DataKey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The recorded deletions on disk: a record for each change of a group, of which the last one counts. Written anew when most records are outdated, and when
 * groups were removed, so that their names leave the disk. Owned by the recorder's thread.
 */
final class GroupFile implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupFile.class);
    private static final long SMALL_BYTES = 1 << 20;
    /** A record of marks is a group's number with flags in its first byte. It is negative, so a reader of format 2 takes it for a used number and ignores it. */
    private static final long MARKS = Long.MIN_VALUE;
    private static final long ROUTINE = 1L << 56;
    private static final long PARTLY_UNDONE = 1L << 57;
    private static final long UNDONE = 1L << 58;
    private static final long PURGED = 1L << 59;
    private static final String DROPPED = "dropped";
    private static final long NUMBER = ROUTINE - 1;

    private final Path path;
    private final DeletedGroups groups;
    private final Keyring keyring;
    private RecordFile file;
    private long currentBytes;
    /** {@link DeletedGroups#removals} when the file was written anew. */
    private long writtenRemovals;
    private long writtenDroppedRevision;

    private GroupFile(Path path, DeletedGroups groups, Keyring keyring) throws IOException {
        this.path = path;
        this.keyring = keyring;
        this.groups = groups;
        writtenDroppedRevision = groups.droppedRevision();
        file = write(groups);
    }

    static GroupFile open(Path folder, Keyring keyring) throws IOException {
        Path path = folder.resolve("deletions");
        Map<Long, Group> saved = new LinkedHashMap<>();
        long next = 1;
        if (Files.exists(path)) {
            try (RecordFile.Reader reader = new RecordFile.Reader(path, keyring)) {
                for (Optional<byte[]> record = reader.next(); record.isPresent(); record = reader.next()) {
                    DataInputStream fields = new DataInputStream(new ByteArrayInputStream(record.get()));
                    long number = fields.readLong();
                    next = Math.max(next, number + 1);
                    if (number < 0) {
                        saved.computeIfPresent(number & NUMBER, (_, group) -> group.with(marks(number)));
                    } else if (fields.available() > 0) {
                        saved.put(number, group(number, fields, Optional.ofNullable(saved.get(number)).flatMap(Group::cause)));
                    }
                }
                if (reader.isDamaged()) {
                    LOG.warn("the records of deletions end early, later ones are lost file={} at-byte={}", path, reader.validBytes());
                }
            }
        }
        DeletedGroups groups = new DeletedGroups(new ArrayList<>(saved.values()), next);
        Path dropped = folder.resolve(DROPPED);
        if (Files.exists(dropped)) {
            // After damage, any line between the known ones may have been dropped.
            groups.noteDropped(RecordFile.last(dropped, Long.BYTES).map(record -> ByteBuffer.wrap(record).getLong())
                    .orElseGet(() -> saved.values().stream().mapToLong(Group::lastRevision).max().orElse(0)));
        }
        return new GroupFile(path, groups, keyring);
    }

    /** The groups as the file has them; the recorder changes them. */
    DeletedGroups groups() {
        return groups;
    }

    /** Begins a new file with these groups. The first record has only the last used number. */
    private RecordFile write(DeletedGroups now) throws IOException {
        if (now.droppedRevision() > writtenDroppedRevision) {
            RecordFile.replace(path.resolveSibling(DROPPED), List.of(ByteBuffer.allocate(Long.BYTES).putLong(now.droppedRevision()).array()));
            writtenDroppedRevision = now.droppedRevision();
        }
        Path unfinished = path.resolveSibling("deletions.tmp");
        RecordFile written = RecordFile.create(unfinished, keyring.current());
        try {
            written.add(ByteBuffer.allocate(Long.BYTES).putLong(now.nextNumber() - 1).array());
            for (Group group : now.all()) {
                written.add(record(group, ActionRevisions::toArray));
                addMarks(written, group);
            }
            written.sync();
            DurableFiles.rename(unfinished, path);
        } catch (IOException failure) {
            written.close();
            throw failure;
        }
        currentBytes = written.sizeBytes();
        writtenRemovals = now.removals();
        return written;
    }

    /** Adds the state of a group, which readers may see only after {@link #flush}. */
    void save(Group group) throws IOException {
        file.add(record(group, revisions -> new long[] {revisions.lastAdded()}));
        addMarks(file, group);
    }

    /** As {@link #save}, for a group of which only the marks have changed. */
    void saveMarks(Group group) throws IOException {
        addMarks(file, group);
    }

    private static void addMarks(RecordFile to, Group group) throws IOException {
        if (!group.marks().equals(Marks.NONE)) {
            long undone = switch (group.marks().undone()) {
                case NO -> 0;
                case PARTLY -> PARTLY_UNDONE;
                case YES -> UNDONE;
            };
            long flags = MARKS | (group.marks().isRoutine() ? ROUTINE : 0) | undone | (group.marks().isPurged() ? PURGED : 0);
            to.add(ByteBuffer.allocate(Long.BYTES).putLong(flags | group.number()).array());
        }
    }

    private static Marks marks(long record) {
        return new Marks((record & ROUTINE) != 0, (record & UNDONE) != 0 ? Undone.YES : (record & PARTLY_UNDONE) != 0 ? Undone.PARTLY : Undone.NO,
                (record & PURGED) != 0);
    }

    /** Removals are durable on return, and additions are written. */
    void flush(DeletedGroups now) throws IOException {
        if (now.removals() != writtenRemovals || file.sizeBytes() > SMALL_BYTES + 2 * currentBytes
                || !file.keyId().equals(keyring.current().map(DataKey::id))) {
            rewrite(now);
        } else {
            file.flush();
        }
    }

    /** Writes the file anew, with the current key. Durable on return. */
    void rewrite(DeletedGroups now) throws IOException {
        RecordFile old = file;
        file = write(now);
        old.close();
    }

    /** Additions are durable on return. */
    void sync() throws IOException {
        file.sync();
    }

    /** @param added chooses the revisions of an action that no earlier record of the file has */
    private static byte[] record(Group group, Function<ActionRevisions, long[]> added) throws IOException {
        ByteArrayOutputStream record = new ByteArrayOutputStream();
        DataOutputStream fields = new DataOutputStream(record);
        for (long field : new long[] {group.number(), group.seconds(), group.firstRevision(), group.lastRevision(), group.keys()}) {
            fields.writeLong(field);
        }
        fields.writeUTF(group.request().name());
        fields.writeUTF(group.user().substring(0, Math.min(group.user().length(), 100)));
        for (ByteString bytes : List.of(group.family(), group.prefix(), group.first(), group.last())) {
            fields.writeInt(bytes.size());
            bytes.writeTo(fields);
        }
        if (group.cause().isPresent()) {
            fields.writeUTF(group.cause().get().id());
            fields.writeUTF(group.cause().get().title());
            for (long revision : added.apply(group.cause().get().revisions())) {
                fields.writeLong(revision);
            }
        }
        return record.toByteArray();
    }

    private static Group group(long number, DataInputStream fields, Optional<Cause> before) throws IOException {
        long seconds = fields.readLong();
        long firstRevision = fields.readLong();
        long lastRevision = fields.readLong();
        long keys = fields.readLong();
        Request request = Request.valueOf(fields.readUTF());
        String user = fields.readUTF();
        return new Group(number, seconds, firstRevision, lastRevision, keys, request, bytes(fields), bytes(fields), bytes(fields), bytes(fields), user,
                cause(fields, before), Marks.NONE);
    }

    private static Optional<Cause> cause(DataInputStream fields, Optional<Cause> before) throws IOException {
        if (fields.available() == 0) {
            return Optional.empty();
        }
        Cause cause = new Cause(fields.readUTF(), fields.readUTF(), before.map(Cause::revisions).orElseGet(ActionRevisions::new));
        while (fields.available() > 0) {
            cause.revisions().add(fields.readLong());
        }
        return Optional.of(cause);
    }

    private static ByteString bytes(DataInputStream fields) throws IOException {
        return ByteString.copyFrom(fields.readNBytes(fields.readInt()));
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
