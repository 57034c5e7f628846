package io.tenon.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.tenon.api.consensus.Snapshot;
import io.tenon.spi.log.LogException;
import io.tenon.wal.disk.DiskFile;
import io.tenon.wal.disk.WalDisk;
import io.tenon.wal.format.RecordMessages;
import io.tenon.wire.raftpb.SnapshotMetadata;
import io.tenon.wire.snappb.snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@code *.snap} files of one directory. Each is complete or absent: it gets its name when it is durable. */
final class SnapshotFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFiles.class);
    /** etcd removes leftovers that begin with "tmp" when it starts, and so does Tenon. */
    private static final String UNFINISHED = "tmp-snap-";
    private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})\\.snap");

    /** The name of a snapshot file. */
    record SnapshotName(long term, long index) {

        @Override
        public String toString() {
            return "%016x-%016x.snap".formatted(term, index);
        }
    }

    private final WalDisk disk;
    private final Path directory;

    SnapshotFiles(WalDisk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /** Makes the directory if it is missing, and removes files that a crash left incomplete. */
    void prepare() throws IOException {
        disk.createDirectories(directory);
        for (String name : disk.names(directory)) {
            if (name.startsWith(UNFINISHED)) {
                disk.delete(directory.resolve(name));
            }
        }
    }

    /** Newest first. */
    List<SnapshotName> names() throws IOException {
        return disk.names(directory).stream().map(NAME::matcher).filter(Matcher::matches)
                .map(name -> new SnapshotName(Long.parseUnsignedLong(name.group(1), 16), Long.parseUnsignedLong(name.group(2), 16)))
                .sorted(Comparator.comparingLong(SnapshotName::term).thenComparingLong(SnapshotName::index).reversed()).toList();
    }

    /** Writes the file; durable on return. */
    void write(Snapshot content, WalSession.Resources resources) throws LogException {
        write(content, resources.loops()::nowNanos, resources.times());
    }

    /** Writes the file that etcd 3.8 has left out, or that a new log begins with; durable on return. No snapshot is taken, so no metric counts it. */
    void writeMissing(Snapshot content) throws LogException {
        write(content, () -> 0, new WalCounts());
    }

    private void write(Snapshot content, LongSupplier nanoClock, WalCounts times) throws LogException {
        long startNanos = nanoClock.getAsLong();
        SnapshotName name = new SnapshotName(content.term(), content.index());
        Path unfinished = directory.resolve(UNFINISHED + name);
        ByteString encoded = encode(content);
        long encodedNanos = nanoClock.getAsLong();
        try {
            long syncNanos;
            try (DiskFile file = disk.create(unfinished)) {
                long offset = 0;
                for (ByteBuffer chunk : encoded.asReadOnlyByteBufferList()) {
                    int sizeBytes = chunk.remaining();
                    file.writeFully(chunk, offset);
                    offset += sizeBytes;
                }
                long writtenNanos = nanoClock.getAsLong();
                file.sync();
                syncNanos = nanoClock.getAsLong() - writtenNanos;
            }
            disk.rename(unfinished, directory.resolve(name.toString()));
            disk.syncDirectory(directory);
            times.saved(encodedNanos - startNanos, syncNanos, nanoClock.getAsLong() - startNanos);
        } catch (IOException failed) {
            throw LogErrors.io("write snapshot file", directory.resolve(name.toString()), failed);
        }
    }

    static ByteString encode(Snapshot content) {
        SnapshotMetadata.Builder metadata = SnapshotMetadata.newBuilder().setConfState(RecordMessages.confState(content.confState()))
                .setIndex(content.index()).setTerm(content.term());
        ByteString message = io.tenon.wire.raftpb.Snapshot.newBuilder().setMetadata(metadata).build().toByteString();
        if (!content.data().isEmpty()) {
            message = field(io.tenon.wire.raftpb.Snapshot.DATA_FIELD_NUMBER, content.data()).concat(message);
        }
        return snapshot.newBuilder().setCrc(checksum(message)).build().toByteString().concat(field(snapshot.DATA_FIELD_NUMBER, message));
    }

    /** Encodes a field without a copy of its value, which may have the whole tree of the v2 API. */
    private static ByteString field(int number, ByteString value) {
        byte[] prefix = new byte[CodedOutputStream.computeBytesSize(number, value) - value.size()];
        CodedOutputStream out = CodedOutputStream.newInstance(prefix);
        try {
            out.writeTag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(value.size());
        } catch (IOException tooShort) {
            throw new IllegalStateException("the prefix of field " + number + " has more than " + prefix.length + " bytes", tooShort);
        }
        return ByteString.copyFrom(prefix).concat(value);
    }

    /** The parsed fields refer to these bytes, and do not copy them. */
    private static CodedInputStream aliasing(ByteString bytes) {
        CodedInputStream in = bytes.newCodedInput();
        in.enableAliasing(true);
        return in;
    }

    /** Reads one; empty if it is damaged. */
    Optional<Snapshot> load(SnapshotName name) throws IOException {
        return decode(read(directory.resolve(name.toString()))).filter(found -> found.index() == name.index() && found.term() == name.term());
    }

    /** Renames a damaged file to {@code *.broken}. */
    void setAside(SnapshotName name) throws IOException {
        Path path = directory.resolve(name.toString());
        LOG.warn("snapshot file is damaged, renamed it to *.broken file={}", path);
        disk.rename(path, directory.resolve(name + ".broken"));
        disk.syncDirectory(directory);
    }

    private ByteString read(Path path) throws IOException {
        try (DiskFile file = disk.openForReading(path)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.readFully(bytes, 0);
            return UnsafeByteOperations.unsafeWrap(bytes.array());
        }
    }

    static Optional<Snapshot> decode(ByteString file) {
        try {
            snapshot outer = snapshot.parser().parseFrom(aliasing(file));
            if (outer.getCrc() == 0 || outer.getData().isEmpty() || outer.getCrc() != checksum(outer.getData())) {
                return Optional.empty();
            }
            io.tenon.wire.raftpb.Snapshot message = io.tenon.wire.raftpb.Snapshot.parser().parseFrom(aliasing(outer.getData()));
            SnapshotMetadata metadata = message.getMetadata();
            return Optional.of(new Snapshot(metadata.getIndex(), metadata.getTerm(), RecordMessages.confState(metadata.getConfState()), message.getData()));
        } catch (InvalidProtocolBufferException malformed) {
            LOG.warn("snapshot file does not parse: {}", malformed.getMessage());
            return Optional.empty();
        }
    }

    private static int checksum(ByteString data) {
        CRC32C crc = new CRC32C();
        data.asReadOnlyByteBufferList().forEach(crc::update);
        return (int) crc.getValue();
    }

    /**
     * Removes all but the one that the log has just recorded and the newest others; 0 keeps all. Files whose saving was cut short may be newer than the
     * recorded one, and a log cannot be opened with those alone. The log goes on if files cannot be removed.
     */
    void keep(Snapshot recorded, int most) {
        try {
            List<SnapshotName> others = names().stream().filter(name -> name.index != recorded.index() || name.term != recorded.term()).toList();
            for (SnapshotName surplus : others.subList(most == 0 ? others.size() : Math.min(most - 1, others.size()), others.size())) {
                disk.delete(directory.resolve(surplus.toString()));
                LOG.info("snapshot file removed file={}", surplus);
            }
        } catch (IOException failed) {
            LOG.warn("surplus snapshot files in {} cannot be removed", directory, failed);
        }
    }
}
