package io.tenon.backup.archive;

import io.tenon.spi.storage.Bucket;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The kinds of records in an object, and the numbers of the buckets. No record spans two objects. */
final class Records {
    /** A text: in changes the name of the file before, in a gap its reason. A second one has the checksum of the last entry. */
    static final byte NOTE = 1;
    /** Index, revision, time and flags; the rows of that entry follow. */
    static final byte ENTRY = 2;
    static final byte PUT = 3;
    static final byte DELETE = 4;
    /** A row outside of the keyspace, as it is at the end of a bridge. */
    static final byte FINAL_ROW = 5;
    static final byte HASH = 6;

    /** The entry was committed at an unknown time before the recorded one. */
    static final byte LATE = 1;
    /** The final rows replace all rows outside of the keyspace. */
    static final byte END_OF_BRIDGE = 2;

    /** By their numbers. A new bucket is added at the end. */
    static final List<Bucket> BUCKETS = List.of(Bucket.KEY, Bucket.LEASE, Bucket.AUTH, Bucket.AUTH_USERS, Bucket.AUTH_ROLES, Bucket.CLUSTER, Bucket.META,
            Bucket.MEMBERS, Bucket.MEMBERS_REMOVED, Bucket.ALARM);

    private static final Pattern CHECKSUM_NOTE = Pattern.compile("entry ([0-9a-f]{8})");

    private Records() {
    }

    static String checksumNote(int checksum) {
        return "entry " + HexFormat.of().toHexDigits(checksum);
    }

    /** Reads the second note of a file. */
    static OptionalInt checksum(ByteBuffer records) {
        try {
            if (records.get() != NOTE) {
                return OptionalInt.empty();
            }
            field(records);
            if (!records.hasRemaining() || records.get() != NOTE) {
                return OptionalInt.empty();
            }
            Matcher note = CHECKSUM_NOTE.matcher(StandardCharsets.US_ASCII.decode(field(records)));
            return note.matches() ? OptionalInt.of(HexFormat.fromHexDigits(note.group(1))) : OptionalInt.empty();
        } catch (BufferUnderflowException | IndexOutOfBoundsException malformed) {
            return OptionalInt.empty();
        }
    }

    /** Reads a field that begins with its length, and returns a view of it. */
    static ByteBuffer field(ByteBuffer records) {
        int length = records.getInt();
        ByteBuffer field = records.slice(records.position(), length);
        records.position(records.position() + length);
        return field;
    }

    static byte[] bytes(ByteBuffer records) {
        ByteBuffer field = field(records);
        return Arrays.copyOfRange(field.array(), field.arrayOffset(), field.arrayOffset() + field.remaining());
    }
}
