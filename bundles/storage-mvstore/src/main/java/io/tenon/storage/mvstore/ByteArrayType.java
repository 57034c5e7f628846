package io.tenon.storage.mvstore;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.WriteBuffer;
import org.h2.mvstore.type.BasicDataType;

/** Byte arrays in unsigned order. Their heap size is exact, since it bounds the cache. */
abstract class ByteArrayType extends BasicDataType<byte[]> {
    /** More than any page has; a larger number in a file is damage, and must not lead to an allocation. */
    private static final int MOST_ROWS = 1 << 12;
    private static final int ARRAY_HEADER_BYTES = 16;
    private static final int ALIGNMENT_BYTES = 8;

    @Override
    public final int compare(byte[] one, byte[] other) {
        return Arrays.compareUnsigned(one, other);
    }

    @Override
    public int getMemory(byte[] bytes) {
        return ARRAY_HEADER_BYTES + bytes.length + ALIGNMENT_BYTES - 1 & -ALIGNMENT_BYTES;
    }

    @Override
    public final boolean isMemoryEstimationAllowed() {
        return false;
    }

    @Override
    public final byte[][] createStorage(int size) {
        if (size < 0 || size > MOST_ROWS) {
            throw corrupt("page of " + size + " rows");
        }
        return new byte[size][];
    }

    static MVStoreException corrupt(String what) {
        return DataUtils.newMVStoreException(DataUtils.ERROR_FILE_CORRUPT, "{0}", what);
    }

    private static int crc(byte[] bytes, int start, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, start, length);
        return (int) crc.getValue();
    }

    /** The keys of a page: length in bytes (4), CRC-32C (4) of what follows, then each key's length (variable) and bytes. */
    static final class KeyBlock extends ByteArrayType {
        static final KeyBlock INSTANCE = new KeyBlock();
        private static final int HEAD_BYTES = 2 * Integer.BYTES;

        @Override
        public void write(WriteBuffer target, Object storage, int count) {
            byte[][] keys = cast(storage);
            int start = target.position();
            target.putInt(0).putInt(0);
            for (int i = 0; i < count; i++) {
                target.putVarInt(keys[i].length).put(keys[i]);
            }
            int length = target.position() - start - HEAD_BYTES;
            target.putInt(start, length);
            target.putInt(start + Integer.BYTES, crc(target.getBuffer().array(), start + HEAD_BYTES, length));
        }

        @Override
        public void read(ByteBuffer source, Object storage, int count) {
            byte[][] keys = cast(storage);
            int length = source.remaining() < HEAD_BYTES ? -1 : source.getInt();
            if (length < 0 || length > source.remaining() - Integer.BYTES) {
                throw corrupt("keys of " + length + " bytes in a page of " + source.capacity());
            }
            if (source.getInt() != crc(source.array(), source.arrayOffset() + source.position(), length)) {
                throw corrupt("checksum of a page's keys is wrong");
            }
            for (int i = 0; i < count; i++) {
                int size = DataUtils.readVarInt(source);
                if (size < 0 || size > source.remaining()) {
                    throw corrupt("key of " + size + " bytes");
                }
                keys[i] = new byte[size];
                source.get(keys[i]);
            }
        }

        @Override
        public void write(WriteBuffer target, byte[] key) {
            write(target, new byte[][] {key}, 1);
        }

        @Override
        public byte[] read(ByteBuffer source) {
            byte[][] one = new byte[1][];
            read(source, one, 1);
            return one[0];
        }
    }

    /** A value: its length (variable), CRC-32C (4) and bytes. */
    static final class CheckedValue extends ByteArrayType {
        static final CheckedValue INSTANCE = new CheckedValue();

        @Override
        public void write(WriteBuffer target, byte[] value) {
            target.putVarInt(value.length).putInt(crc(value, 0, value.length)).put(value);
        }

        @Override
        public byte[] read(ByteBuffer source) {
            int size = DataUtils.readVarInt(source);
            if (size < 0 || size > source.remaining() - Integer.BYTES) {
                throw corrupt("value of " + size + " bytes in a page of " + source.capacity());
            }
            int crc = source.getInt();
            byte[] value = new byte[size];
            source.get(value);
            if (crc != crc(value, 0, value.length)) {
                throw corrupt("checksum of a value is wrong");
            }
            return value;
        }
    }

    /** A large row as {@link RowCompressor} stores it: its length (variable) and bytes. Its checksum is in its {@link LargeRow head}. */
    static final class LargeValue extends ByteArrayType {
        static final LargeValue INSTANCE = new LargeValue();

        /** Two values never fit into a page. So a read or a removal of one does not touch another. */
        @Override
        public int getMemory(byte[] bytes) {
            return Math.max(super.getMemory(bytes), BucketStore.PAGE_BYTES / 2);
        }

        @Override
        public void write(WriteBuffer target, byte[] value) {
            target.putVarInt(value.length).put(value);
        }

        @Override
        public byte[] read(ByteBuffer source) {
            ByteBuffer stored = next(source);
            byte[] value = new byte[stored.remaining()];
            stored.get(value);
            return value;
        }

        /** Returns the next value without a copy. */
        static ByteBuffer next(ByteBuffer source) {
            int size = DataUtils.readVarInt(source);
            if (size < 0 || size > source.remaining()) {
                throw corrupt("value of " + size + " bytes in a page of " + source.capacity());
            }
            ByteBuffer value = source.slice(source.position(), size);
            source.position(source.position() + size);
            return value;
        }
    }
}
