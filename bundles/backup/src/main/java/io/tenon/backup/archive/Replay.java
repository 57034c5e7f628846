package io.tenon.backup.archive;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.backup.ChangeFeed.Position;
import io.tenon.spi.backup.BackupTarget.StoredObject;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowKeys;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads a base and the changes after it up to a point. It applies the rows outside of the keyspace, and passes the others on. Used once, by one thread. */
final class Replay {
    private static final int KEY_TAG = 0x0a;
    private static final int LEASE_TAG = 0x30;
    /** A shorter delay of an entry is no worse than that of the upload. */
    private static final long MAX_SILENT_DELAY_MILLIS = 2_000;

    private final Timeline timeline;
    private final RecoveryPoint point;
    private final Visitor visitor;
    private final List<StoredObject> objects = new ArrayList<>();
    private final List<String> timeDoubts = new ArrayList<>();
    private Tables tables = new Tables();
    private Tables finalTables = new Tables();
    private long index;
    private long term;
    private long revision;
    private long epochMillis;
    /** The time of the entry that is read; empty in a base and for a late entry. */
    private Optional<Instant> entryTime = Optional.empty();
    private boolean skipsEntry;
    private boolean isInBridge;
    private boolean hasEnded;
    private int objectNumber;
    private int finishedFiles;
    /** The state before the entry that is read, if the current file has led to it. The rows of an entry may continue in the next part. */
    private Optional<BackupFile.State> lastStateWithinFile = Optional.empty();
    private boolean hasUsedFile;
    /** A damaged part that does no harm if the next entry is one to skip. */
    private Optional<BadObjectException> unreadPart = Optional.empty();

    /** Receives the rows of the keyspace in the order of their revisions. */
    @FunctionalInterface
    interface Visitor {
        void row(KeyRow row) throws IOException;

        /** A restore has raised the revision to this one, without any write. */
        default void raised(long revision) {
        }
    }

    /**
     * A version of a key, or its deletion.
     *
     * @param object its number in {@link #objects}
     * @param kv     a view of the encoded {@code KeyValue} within the records of that object
     */
    record KeyRow(long revision, long sub, boolean isTombstone, ByteString key, long lease, int object, ByteBuffer kv, Optional<Instant> time) {
    }

    /** @param start the state before the changes */
    Replay(Timeline timeline, BackupFile start, RecoveryPoint point, Visitor visitor) {
        this.timeline = timeline;
        this.point = point;
        this.visitor = visitor;
        index = start.index();
        term = start.end().term();
        revision = start.revision();
        epochMillis = start.epochMillis();
    }

    /** @param files changes that continue one another, possibly after the base of the start */
    void read(List<BackupFile> files, Progress progress) throws IOException {
        files.forEach(file -> objects.addAll(file.objects()));
        try (ObjectReader reader = new ObjectReader(timeline, objects, progress, "reading the backup")) {
            for (BackupFile file : files) {
                finalTables = new Tables();
                lastStateWithinFile = Optional.empty();
                hasUsedFile = false;
                for (int part = 0; part <= file.size().parts() && !hasEnded; part++) {
                    readObject(next(reader, file));
                    objectNumber++;
                }
                if (hasEnded) {
                    return;
                }
                if (unreadPart.isPresent()) {
                    throw unreadPart.get();
                }
                if (revision != file.revision()) {
                    throw new BadObjectException(timeline.fullName(file.name()), "ends at revision " + revision + " and not at that of its name");
                }
                index = file.index();
                term = file.end().term();
                finishedFiles++;
            }
        }
    }

    /** Changes may begin before the state that they continue, and their parts up to that state are not needed. */
    private ByteBuffer next(ObjectReader reader, BackupFile file) throws IOException {
        try {
            return reader.next();
        } catch (BadObjectException damage) {
            if (file.kind() != BackupFile.Kind.CHANGES || hasUsedFile || file.fromIndex() >= index) {
                throw damage;
            }
            unreadPart = Optional.of(damage);
            skipsEntry = true;
            return ByteBuffer.allocate(0);
        }
    }

    private void readObject(ByteBuffer records) throws IOException {
        try {
            while (records.hasRemaining() && !hasEnded) {
                byte type = records.get();
                switch (type) {
                    case Records.NOTE -> Records.field(records);
                    case Records.ENTRY -> beginEntry(records.getLong(), records.getLong(), records.getLong(), records.get());
                    case Records.PUT, Records.DELETE, Records.FINAL_ROW ->
                            readRow(type, Records.BUCKETS.get(records.get()), Records.bytes(records), Records.field(records));
                    default -> throw malformed("has a record of the unknown type " + type);
                }
            }
        } catch (BufferUnderflowException | IndexOutOfBoundsException | InvalidProtocolBufferException cut) {
            throw malformed("has a malformed record");
        }
    }

    private BadObjectException malformed(String fault) {
        return new BadObjectException(timeline.fullName(objects.get(objectNumber).name()), fault);
    }

    /** @param entryIndex 0 within a bridge */
    private void beginEntry(long entryIndex, long entryRevision, long entryMillis, byte flags) throws IOException {
        // Files of several members overlap.
        skipsEntry = entryIndex == 0 ? entryRevision <= revision : entryIndex <= index;
        if (skipsEntry) {
            unreadPart = Optional.empty();
            return;
        }
        if (unreadPart.isPresent()) {
            throw unreadPart.get();
        }
        boolean isLate = (flags & Records.LATE) != 0;
        if (!point.includes(entryIndex, entryRevision, entryMillis)) {
            hasEnded = true;
            if (isLate && point instanceof RecoveryPoint.Time && entryMillis - epochMillis > MAX_SILENT_DELAY_MILLIS) {
                timeDoubts.add("the member was down or behind, so the times of the revisions after " + revision + " are unknown until "
                        + Recovery.text(Instant.ofEpochMilli(entryMillis)) + "; some may be older than the chosen time, and --revision selects them");
            }
            return;
        }
        if (entryRevision != revision && entryRevision != revision + 1) {
            throw malformed("continues with revision " + entryRevision + " after revision " + revision);
        }
        lastStateWithinFile = hasUsedFile ? Optional.of(state()) : Optional.empty();
        hasUsedFile = true;
        index = Math.max(index, entryIndex);
        revision = entryRevision;
        isInBridge = entryIndex == 0;
        entryTime = isLate ? Optional.empty() : Optional.of(Instant.ofEpochMilli(entryMillis));
        epochMillis = entryMillis;
        if ((flags & Records.END_OF_BRIDGE) != 0) {
            tables = finalTables;
        }
    }

    private void readRow(byte type, Bucket bucket, byte[] key, ByteBuffer value) throws IOException {
        if (type != Records.FINAL_ROW && skipsEntry) {
            return;
        }
        if (bucket == Bucket.KEY) {
            readKeyRow(key, value);
        } else if (type == Records.DELETE) {
            tables.of(bucket).remove(key);
        } else {
            (type == Records.FINAL_ROW ? finalTables : tables).of(bucket).put(key, ByteString.copyFrom(value).toByteArray());
        }
    }

    private void readKeyRow(byte[] rowKey, ByteBuffer kv) throws IOException {
        CodedInputStream fields = CodedInputStream.newInstance(kv.array(), kv.arrayOffset(), kv.remaining());
        ByteString key = ByteString.EMPTY;
        long lease = 0;
        for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
            switch (tag) {
                case KEY_TAG -> key = fields.readBytes();
                case LEASE_TAG -> lease = fields.readInt64();
                default -> fields.skipField(tag);
            }
        }
        // A restore that raises the revision leaves a row of no key.
        if (key.isEmpty()) {
            visitor.raised(RowKeys.uncheckedMain(rowKey));
        } else {
            visitor.row(new KeyRow(RowKeys.uncheckedMain(rowKey), RowKeys.sub(rowKey), RowKeys.isTombstone(rowKey), key, lease, objectNumber, kv,
                    entryTime));
        }
    }

    /** All objects of the files, also those after the point. */
    List<StoredObject> objects() {
        return objects;
    }

    /** The state that was reached. */
    BackupFile.State state() {
        return new BackupFile.State(new Position(index, term, revision, 0), epochMillis);
    }

    /** The number of files that were read to their end. After a failure, the next one has caused it. */
    int finishedFiles() {
        return finishedFiles;
    }

    /** After a failure: the last complete state that the failed file has given. */
    Optional<BackupFile.State> lastStateWithinFile() {
        return lastStateWithinFile;
    }

    /** True if no entry after the point was found. */
    boolean isAtEnd() {
        return !hasEnded;
    }

    Tables tables() {
        return tables;
    }

    /** Present if the point is within a bridge: then {@link #tables} are those before it, and these are the ones after it. */
    Optional<Tables> laterTables() {
        return isInBridge ? Optional.of(finalTables) : Optional.empty();
    }

    List<String> timeDoubts() {
        return timeDoubts;
    }
}
