package io.tenon.wal.format;

import java.util.Optional;

/** The type of a record. The first five are walpb's. The others are Tenon's own, and their numbers are far from those that etcd would use next. */
public enum RecordType {
    METADATA(1), ENTRY(2), STATE(3), CRC(4), SNAPSHOT(5), KEY(100), SEALED_ENTRY(101);

    /** Every number takes one byte. */
    private static final RecordType[] BY_NUMBER = new RecordType[Byte.MAX_VALUE + 1];

    static {
        for (RecordType type : values()) {
            BY_NUMBER[type.number] = type;
        }
    }

    private final int number;

    RecordType(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }

    /** True for a plain and for a sealed entry. */
    public boolean isEntry() {
        return this == ENTRY || this == SEALED_ENTRY;
    }

    public static Optional<RecordType> of(long number) {
        return number >= 0 && number < BY_NUMBER.length ? Optional.ofNullable(BY_NUMBER[(int) number]) : Optional.empty();
    }
}
