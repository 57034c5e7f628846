package io.tenon.wal.format;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.encryption.MissingKeyException;
import io.tenon.spi.encryption.BrokenSealException;
import io.tenon.spi.encryption.DataKey;
import io.tenon.wal.disk.DiskFile;
import io.tenon.wire.raftpb.SnapshotMetadata;
import io.tenon.wire.snappb.snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The content of a snapshot file whose checksum is right. A sealed file is valid for etcd too, which would otherwise rename it. It has the name of its key in
 * the place of the data, and the data in blocks of a field that etcd skips. Format: {@code docs/formats/wal.md}.
 */
public final class StoredSnapshot {
    private static final Logger LOG = LoggerFactory.getLogger(StoredSnapshot.class);
    /** Memory is reserved for only one copy of the data, which may have the whole tree of the v2 API. So they are sealed and written in blocks. */
    private static final int BLOCK_BYTES = 256 << 10;
    private static final int BLOCK_FIELD = 100;
    private static final int VARINT_BYTES = 5;
    /** The checksum and the length of the message, which are known only at its end. */
    private static final int SEALED_HEADER_BYTES = 2 * (1 + VARINT_BYTES);

    private final Snapshot stored;
    private final Optional<String> keyId;
    private final List<ByteString> blocks;

    private StoredSnapshot(Snapshot stored, List<ByteString> blocks) {
        this.stored = stored;
        this.blocks = blocks;
        keyId = KeyName.idIn(stored.data());
    }

    /** Needs no key, and refers to the bytes without a copy. Empty if the file is damaged. */
    public static Optional<StoredSnapshot> decode(ByteString file) {
        try {
            snapshot outer = snapshot.parser().parseFrom(aliasing(file));
            if (outer.getCrc() == 0 || outer.getData().isEmpty() || outer.getCrc() != checksum(outer.getData())) {
                return Optional.empty();
            }
            io.tenon.wire.raftpb.Snapshot message = io.tenon.wire.raftpb.Snapshot.parser().parseFrom(aliasing(outer.getData()));
            SnapshotMetadata metadata = message.getMetadata();
            Snapshot stored = new Snapshot(metadata.getIndex(), metadata.getTerm(), RecordMessages.confState(metadata.getConfState()), message.getData());
            return Optional.of(new StoredSnapshot(stored, message.getUnknownFields().getField(BLOCK_FIELD).getLengthDelimitedList()))
                    .filter(StoredSnapshot::hasOneKey);
        } catch (InvalidProtocolBufferException malformed) {
            LOG.warn("snapshot file does not parse: {}", malformed.getMessage());
            return Optional.empty();
        }
    }

    /** The file and each block name the key, so a changed id is damage and not a missing key. */
    private boolean hasOneKey() {
        if (keyId.isEmpty() || blocks.isEmpty()) {
            return keyId.isEmpty() && blocks.isEmpty();
        }
        ByteString id = ByteString.fromHex(keyId.get());
        return blocks.stream().allMatch(block -> block.startsWith(id));
    }

    /** Index, term and configuration, which are plain in every file. */
    public Snapshot withoutData() {
        return stored.withoutData();
    }

    /** Empty if the data are plain. */
    public Optional<String> keyId() {
        return keyId;
    }

    /** The snapshot with its plain data; empty if they fail their authentication, which is damage. */
    public Optional<Snapshot> open(Keyring keys) throws MissingKeyException {
        if (keyId.isEmpty()) {
            return Optional.of(stored);
        }
        DataKey key = keys.find(keyId.get());
        List<ByteString> plain = new ArrayList<>();
        try {
            for (ByteString block : blocks) {
                plain.add(UnsafeByteOperations.unsafeWrap(key.open(block.asReadOnlyByteBuffer(), context(stored, plain.size(), blocks.size()))));
            }
        } catch (BrokenSealException changed) {
            LOG.warn("snapshot file cannot be decrypted index={} reason=\"{}\"", stored.index(), changed.getMessage());
            return Optional.empty();
        }
        return Optional.of(new Snapshot(stored.index(), stored.term(), stored.confState(), ByteString.copyFrom(plain)));
    }

    /** The bytes of a plain file. */
    public static ByteString encode(Snapshot content) {
        ByteString message = message(content, content.data());
        return snapshot.newBuilder().setCrc(checksum(message)).build().toByteString().concat(field(snapshot.DATA_FIELD_NUMBER, message));
    }

    /** Writes a sealed file. Written, not durable. */
    public static void writeSealed(Snapshot content, DataKey key, DiskFile file) throws IOException {
        CRC32C crc = new CRC32C();
        ByteString data = content.data();
        ByteString head = message(content, KeyName.of(key.id()));
        update(crc, head);
        long offset = write(head, file, SEALED_HEADER_BYTES);
        int count = Math.max(1, Math.ceilDiv(data.size(), BLOCK_BYTES));
        for (int number = 0; number < count; number++) {
            ByteString rest = data.substring(number * BLOCK_BYTES);
            ByteBuffer plain = rest.substring(0, Math.min(BLOCK_BYTES, rest.size())).asReadOnlyByteBuffer();
            ByteString block = field(BLOCK_FIELD, UnsafeByteOperations.unsafeWrap(key.compressAndSeal(plain, context(content, number, count))));
            update(crc, block);
            offset = write(block, file, offset);
        }
        ByteBuffer header = ByteBuffer.allocate(SEALED_HEADER_BYTES);
        putPadded(header.put((byte) (snapshot.CRC_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_VARINT)), crc.getValue());
        putPadded(header.put((byte) (snapshot.DATA_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED)), offset - SEALED_HEADER_BYTES);
        file.writeFully(header.flip(), 0);
    }

    /** A varint of a fixed size, which every reader of protobuf accepts. */
    private static void putPadded(ByteBuffer bytes, long value) {
        for (int i = 0; i < VARINT_BYTES; i++) {
            bytes.put((byte) (value >>> 7 * i & 0x7F | (i < VARINT_BYTES - 1 ? 0x80 : 0)));
        }
    }

    /** Writes the bytes without joining their parts, and returns the offset behind them. */
    public static long write(ByteString bytes, DiskFile file, long offset) throws IOException {
        long at = offset;
        for (ByteBuffer part : bytes.asReadOnlyByteBufferList()) {
            int sizeBytes = part.remaining();
            file.writeFully(part, at);
            at += sizeBytes;
        }
        return at;
    }

    /** Binds a block to its snapshot and to its place, so that none can be moved or left out. */
    private static byte[] context(Snapshot content, int number, int count) {
        byte[] metadata = metadata(content).toByteArray();
        return ByteBuffer.allocate(1 + 2 * Integer.BYTES + metadata.length).put((byte) 'S').putInt(number).putInt(count).put(metadata).array();
    }

    private static SnapshotMetadata metadata(Snapshot content) {
        return SnapshotMetadata.newBuilder().setConfState(RecordMessages.confState(content.confState())).setIndex(content.index()).setTerm(content.term())
                .build();
    }

    private static ByteString message(Snapshot content, ByteString data) {
        ByteString metadata = io.tenon.wire.raftpb.Snapshot.newBuilder().setMetadata(metadata(content)).build().toByteString();
        return data.isEmpty() ? metadata : field(io.tenon.wire.raftpb.Snapshot.DATA_FIELD_NUMBER, data).concat(metadata);
    }

    /** Encodes a field without a copy of its value. */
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

    private static int checksum(ByteString data) {
        CRC32C crc = new CRC32C();
        update(crc, data);
        return (int) crc.getValue();
    }

    private static void update(CRC32C crc, ByteString data) {
        data.asReadOnlyByteBufferList().forEach(crc::update);
    }
}
