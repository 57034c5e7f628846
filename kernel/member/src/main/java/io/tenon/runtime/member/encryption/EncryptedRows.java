package io.tenon.runtime.member.encryption;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.tenon.spi.encryption.BrokenSealException;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.KeyspaceVisitor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Translates between plain rows and those that the engine of an encrypted store has. Format: {@code docs/formats/encryption.md}. Thread-safe. */
public record EncryptedRows(DataKey key) {
    /** The row of {@link Bucket#META} that names the store's key. It is no row of the plain store. */
    static final byte[] HEADER = ascii("tenonEncryption");
    /** The rows of {@link Bucket#META} that the engine writes itself. They stay plain. */
    static final List<byte[]> POSITION = List.of(ascii("consistent_index"), ascii("term"));
    /** A stored row has the form of a {@code KeyValue}, so that an engine keeps a large one apart from its head, as it does with a plain one (ADR 48). */
    private static final int HEAD_TAG = 0x0a;
    private static final int ROW_TAG = 0x2a;
    private static final int MIN_BYTES_FOR_HEAD = 2 << 10;
    private static final byte[] NO_HEAD = {};
    private static final List<byte[]> BUCKET_NAMES = Stream.of(Bucket.values()).map(bucket -> ascii(bucket.bucketName())).toList();

    /** A key with its value. */
    public record Row(byte[] key, byte[] value) {
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** True for the buckets whose keys are names that clients chose. */
    public static boolean hasNames(Bucket bucket) {
        return bucket == Bucket.AUTH_USERS || bucket == Bucket.AUTH_ROLES || bucket == Bucket.TENON_V2;
    }

    /** True for the stored row that names the key. */
    public static boolean isHeader(Bucket bucket, byte[] storedKey) {
        return bucket == Bucket.META && Arrays.equals(storedKey, HEADER);
    }

    static boolean isPosition(Bucket bucket, byte[] key) {
        return bucket == Bucket.META && POSITION.stream().anyMatch(position -> Arrays.equals(key, position));
    }

    byte[] storedKey(Bucket bucket, byte[] name) {
        return hasNames(bucket) ? key.digest(context(bucket, 'n', name)) : name;
    }

    private static byte[] context(Bucket bucket, char part, byte[] key) {
        byte[] name = BUCKET_NAMES.get(bucket.ordinal());
        byte[] context = Arrays.copyOf(name, name.length + 2 + key.length);
        context[name.length + 1] = (byte) part;
        System.arraycopy(key, 0, context, name.length + 2, key.length);
        return context;
    }

    /** The row that the engine gets for a plain one. */
    Row seal(Bucket bucket, byte[] name, byte[] value) {
        if (isPosition(bucket, name)) {
            return new Row(name, value);
        }
        byte[] storedKey = storedKey(bucket, name);
        ByteBuffer content = hasNames(bucket)
                ? ByteBuffer.allocate(Integer.BYTES + name.length + value.length).putInt(name.length).put(name).put(value).flip() : ByteBuffer.wrap(value);
        byte[] sealed = key.compressAndSeal(content, context(bucket, 'r', storedKey));
        byte[] head = bucket == Bucket.KEY && sealed.length >= MIN_BYTES_FOR_HEAD ? sealHead(name, value) : NO_HEAD;
        ByteBuffer stored = ByteBuffer.allocate((head.length == 0 ? 0 : fieldBytes(head)) + fieldBytes(sealed));
        if (head.length > 0) {
            putField(stored, HEAD_TAG, head);
        }
        putField(stored, ROW_TAG, sealed);
        return new Row(storedKey, stored.array());
    }

    private static int fieldBytes(byte[] content) {
        return 1 + CodedOutputStream.computeByteArraySizeNoTag(content);
    }

    private static void putField(ByteBuffer stored, int tag, byte[] content) {
        stored.put((byte) tag);
        int rest = content.length;
        for (; rest >= 0x80; rest >>>= 7) {
            stored.put((byte) (rest | 0x80));
        }
        stored.put((byte) rest).put(content);
    }

    /** The arguments of {@link KeyspaceVisitor#head}, for a row that has a value. */
    private byte[] sealHead(byte[] rowKey, byte[] row) {
        return fieldOf(row, ROW_TAG).map(value -> {
            int start = value.position() - CodedOutputStream.computeUInt32SizeNoTag(value.remaining()) - 1;
            CRC32C checksum = new CRC32C();
            checksum.update(rowKey);
            checksum.update(row);
            ByteBuffer head = ByteBuffer.allocate(2 * Integer.BYTES + start + row.length - value.limit()).putInt(row.length).putInt((int) checksum.getValue())
                    .put(row, 0, start).put(row, value.limit(), row.length - value.limit());
            return key.seal(head.flip(), context(Bucket.KEY, 'h', rowKey));
        }).orElse(NO_HEAD);
    }

    /** The content of a message's field with this tag; empty if there is none, or if the bytes are no message. */
    private static Optional<ByteBuffer> fieldOf(byte[] message, int tag) {
        CodedInputStream fields = CodedInputStream.newInstance(message);
        try {
            for (int found = fields.readTag(); found != 0; found = fields.readTag()) {
                if (found == tag) {
                    int length = fields.readRawVarint32();
                    fields.skipRawBytes(length);
                    return Optional.of(ByteBuffer.wrap(message, fields.getTotalBytesRead() - length, length));
                }
                fields.skipField(found);
            }
            return Optional.empty();
        } catch (IOException noMessage) {
            return Optional.empty();
        }
    }

    /**
     * The plain row of a stored one, which is not the {@linkplain #isHeader header}.
     *
     * @throws EngineCorruptException the row was changed or moved
     */
    public Row open(Bucket bucket, byte[] storedKey, byte[] stored) {
        if (isPosition(bucket, storedKey)) {
            return new Row(storedKey, stored);
        }
        byte[] content = openField(bucket, storedKey, fieldOf(stored, ROW_TAG), 'r');
        if (!hasNames(bucket)) {
            return new Row(storedKey, content);
        }
        int nameEnd = Integer.BYTES + ByteBuffer.wrap(content).getInt();
        return new Row(Arrays.copyOfRange(content, Integer.BYTES, nameEnd), Arrays.copyOfRange(content, nameEnd, content.length));
    }

    /** Gives the plain head of a stored one to the visitor, and returns its answer; empty if the row has no head. */
    Optional<Boolean> visitHead(byte[] rowKey, byte[] storedHead, KeyspaceVisitor visitor) {
        return fieldOf(storedHead, HEAD_TAG).map(sealed -> {
            ByteBuffer head = ByteBuffer.wrap(openField(Bucket.KEY, rowKey, Optional.of(sealed), 'h'));
            return visitor.head(rowKey, Arrays.copyOfRange(head.array(), 2 * Integer.BYTES, head.limit()), head.getInt(), head.getInt());
        });
    }

    private byte[] openField(Bucket bucket, byte[] storedKey, Optional<ByteBuffer> sealed, char part) {
        try {
            return key.open(sealed.orElseThrow(() -> new BrokenSealException("it is not encrypted")), context(bucket, part, storedKey));
        } catch (BrokenSealException changed) {
            throw new EngineCorruptException("the row " + HexFormat.of().formatHex(storedKey) + " of bucket " + bucket.bucketName() + " is damaged: "
                    + changed.getMessage(), changed);
        }
    }
}
