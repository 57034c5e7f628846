package io.tenon.mvcc.read;

/** The parts of a stored key that an answer shows. */
public enum Projection {
    WHOLE {
        @Override
        public byte[] of(byte[] row) {
            return row;
        }
    },
    /** For {@code keys_only}. */
    WITHOUT_VALUE {
        @Override
        public byte[] of(byte[] row) {
            StoredKeyValue stored = StoredKeyValue.parse(row);
            return stored.withoutValue(stored.lease());
        }
    };

    public abstract byte[] of(byte[] row);
}
