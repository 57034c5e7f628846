package io.tenon.wal.format;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.HardState;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.encryption.MissingKeyException;
import io.tenon.spi.encryption.BrokenSealException;
import io.tenon.spi.encryption.DataKey;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;

/** The messages inside entry and state records, read without making objects until the caller asks for one. */
public final class EntryFields {
    static final int DATA_FIELD = 4;
    /** The checksum does not cover a record's type, but it covers this number. So a changed type cannot make sealed data count as plain. */
    static final int SEALED_DATA_FIELD = 5;
    static final int CONTEXT_BYTES = 2 + 2 * Long.BYTES;
    private static final int ENTRY_TYPES = EntryType.values().length;

    private final ProtoFields fields = new ProtoFields();
    private final ByteBuffer context = ByteBuffer.allocate(CONTEXT_BYTES);
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private boolean sealed;
    private long type;
    private long term;
    private long index;
    private int dataStart;
    private int dataBytes;

    /** Looks at the reader's current record, which must be an entry. */
    public void reset(RecordReader reader) throws MalformedRecordException {
        buffer = reader.buffer();
        sealed = reader.type() == RecordType.SEALED_ENTRY;
        type = 0;
        term = 0;
        index = 0;
        dataBytes = 0;
        fields.reset(buffer, reader.dataStart(), reader.dataEnd());
        while (fields.next()) {
            switch (fields.field()) {
                case 1 -> type = fields.number();
                case 2 -> term = fields.number();
                case 3 -> index = fields.number();
                default -> {
                    if (fields.field() != (sealed ? SEALED_DATA_FIELD : DATA_FIELD)) {
                        throw new MalformedRecordException("an entry with field " + fields.field());
                    }
                    dataStart = fields.start();
                    dataBytes = fields.length();
                }
            }
        }
        if (type < 0 || type >= ENTRY_TYPES) {
            throw new MalformedRecordException("an entry of type " + type);
        }
        if (sealed && dataBytes < DataKey.ID_BYTES) {
            throw new MalformedRecordException("an encrypted entry without data");
        }
    }

    /**
     * Checks that the entry has the key of its segment. So a changed id is damage, and not a missing key.
     *
     * @param keyId empty for a plain segment
     */
    public void requireKey(Optional<String> keyId) throws MalformedRecordException {
        // The reader's buffer is little-endian.
        if (sealed != keyId.isPresent() || sealed && Integer.reverseBytes(buffer.getInt(dataStart)) != HexFormat.fromHexDigits(keyId.get())) {
            throw new MalformedRecordException("entry " + index + " does not have the key of its segment, which is " + keyId.orElse("none"));
        }
    }

    /** Fills a buffer with the context of an entry's sealed data, and returns its array. */
    static byte[] context(ByteBuffer context, int type, long term, long index) {
        return context.clear().put((byte) 'E').put((byte) type).putLong(term).putLong(index).array();
    }

    public long term() {
        return term;
    }

    public long index() {
        return index;
    }

    /** The size of plain data, and a lower bound of it for sealed ones. */
    public int minDataBytes() {
        return sealed ? dataBytes - DataKey.MAX_OVERHEAD_BYTES : dataBytes;
    }

    /** @throws MalformedRecordException sealed data fail their authentication */
    public Entry entry(Keyring keys) throws MalformedRecordException, MissingKeyException {
        ByteString data = dataBytes == 0 ? ByteString.EMPTY : data(buffer.slice(dataStart, dataBytes), keys);
        return new Entry(term, index, EntryType.of((int) type), data);
    }

    private ByteString data(ByteBuffer stored, Keyring keys) throws MalformedRecordException, MissingKeyException {
        try {
            return sealed ? UnsafeByteOperations.unsafeWrap(keys.find(Keyring.idOf(stored)).open(stored, context(context, (int) type, term, index)))
                    : ByteString.copyFrom(stored);
        } catch (BrokenSealException changed) {
            throw new MalformedRecordException("entry " + index + " cannot be decrypted: " + changed.getMessage());
        }
    }

    /** Reads the reader's current record, which must be a state. */
    public HardState state(RecordReader reader) throws MalformedRecordException {
        long stateTerm = 0;
        long vote = 0;
        long commit = 0;
        fields.reset(reader.buffer(), reader.dataStart(), reader.dataEnd());
        while (fields.next()) {
            switch (fields.field()) {
                case 1 -> stateTerm = fields.number();
                case 2 -> vote = fields.number();
                case 3 -> commit = fields.number();
                default -> throw new MalformedRecordException("a state with field " + fields.field());
            }
        }
        return new HardState(stateTerm, vote, commit);
    }
}
