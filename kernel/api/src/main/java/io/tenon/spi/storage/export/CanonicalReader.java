package io.tenon.spi.storage.export;

import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.EngineCorruptException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;

/** Reads what {@link CanonicalWriter} wrote; anything else is damage. Used once, by one thread. */
public final class CanonicalReader {
    private static final int ROW_HEAD_BYTES = 1 + 2 * Integer.BYTES;
    /** With its head and checksum it fits into an array. */
    private static final long MOST_BYTES_OF_A_ROW = Integer.MAX_VALUE - 64L;
    private static final int TALLY_BYTES = 2 * Long.BYTES;

    private final ExportBytes in;
    private final long mostBytesOfAField;
    private final Map<Bucket, BucketTally> tallies = new EnumMap<>(Bucket.class);
    private Digests digests = Digests.COMPARED;
    private BucketTally tally = BucketTally.EMPTY;
    private byte[] lastKey = {};
    private long rowCount;

    /** Whether the reader compares the digests of the buckets with their rows. */
    private enum Digests { COMPARED, LEFT }

    /**
     * @param source            read in large pieces; stays open
     * @param mostBytesOfAField no key and no value is longer, so a damaged length asks for no more
     */
    public CanonicalReader(InputStream source, long mostBytesOfAField) {
        this.in = new ExportBytes(source);
        this.mostBytesOfAField = mostBytesOfAField;
    }

    /**
     * Reads to the end of the source. When this returns all of it was checked, and not before.
     *
     * @return count and digest of each bucket's rows
     * @throws EngineCorruptException the bytes fail a checksum, or are cut off
     */
    public Map<Bucket, BucketTally> read(ExportedRows rows) throws IOException {
        try {
            in.need(CanonicalWriter.MAGIC.length);
            check(Arrays.equals(in.copy(0, CanonicalWriter.MAGIC.length), CanonicalWriter.MAGIC), "it does not start like an export");
            in.consume(CanonicalWriter.MAGIC.length);
            for (Bucket bucket : Bucket.values()) {
                if (bucket.isEtcds()) {
                    readBucket(bucket, rows);
                }
            }
            tallies.put(Bucket.TENON_V2, BucketTally.EMPTY);
            if (next() == CanonicalWriter.BUCKET) {
                readBucket(Bucket.TENON_V2, rows);
                check(tally.rows() > 0, "it has bucket " + Bucket.TENON_V2.bucketName() + " without rows");
            }
            readEnd();
            return tallies;
        } catch (EOFException cut) {
            throw new EngineCorruptException("it is cut off after " + rowCount + " rows", cut);
        }
    }

    /**
     * As {@link #read}, for rows that go to a store, which computes the digests itself. This returns the digests that the export records: the
     * caller compares them with the store's to verify the rows. That saves one of two computations, a fifth of the time that reading takes.
     */
    public Map<Bucket, BucketTally> readIntoStore(ExportedRows rows) throws IOException {
        digests = Digests.LEFT;
        return read(rows);
    }

    /** The type of the next record. */
    private byte next() throws IOException {
        in.need(1);
        return in.at(0);
    }

    private void readEnd() throws IOException {
        byte[] end = ByteBuffer.allocate(1 + Long.BYTES).put(CanonicalWriter.END_OF_EXPORT).putLong(rowCount).array();
        in.need(end.length + Integer.BYTES);
        check(Arrays.equals(in.copy(0, end.length), end), "its end is not where it should be");
        in.consume(end.length);
        check(in.crcOfConsumed() == in.intAt(0), "its checksum is wrong");
        in.consume(Integer.BYTES);
        check(in.isAtEnd(), "something follows its end");
    }

    private void readBucket(Bucket bucket, ExportedRows rows) throws IOException {
        byte[] name = bucket.bucketName().getBytes(StandardCharsets.UTF_8);
        byte[] head = ByteBuffer.allocate(2 + name.length).put(CanonicalWriter.BUCKET).put((byte) name.length).put(name).array();
        in.need(head.length + Integer.BYTES);
        check(Arrays.equals(in.copy(0, head.length), head), "bucket " + bucket.bucketName() + " is missing");
        checkCrc(head.length);
        tally = BucketTally.EMPTY;
        lastKey = new byte[0];
        while (next() == CanonicalWriter.ROW) {
            readRow(bucket, rows);
        }
        check(next() == CanonicalWriter.END_OF_BUCKET, "a record of bucket " + bucket.bucketName() + " has type " + next());
        in.need(1 + TALLY_BYTES + Integer.BYTES);
        BucketTally recorded = BucketTally.of(in.copy(1, TALLY_BYTES));
        checkCrc(1 + TALLY_BYTES);
        if (recorded.rows() != tally.rows() || digests == Digests.COMPARED && recorded.digest() != tally.digest()) {
            throw new EngineCorruptException("bucket " + bucket.bucketName() + " has other rows than recorded");
        }
        tallies.put(bucket, recorded);
    }

    private void readRow(Bucket bucket, ExportedRows rows) throws IOException {
        in.need(ROW_HEAD_BYTES);
        int keyBytes = length(1);
        int valueBytes = length(1 + Integer.BYTES);
        if ((long) keyBytes + valueBytes > MOST_BYTES_OF_A_ROW) {
            throw new EngineCorruptException("a row is " + ((long) keyBytes + valueBytes) + " bytes long");
        }
        int bytes = ROW_HEAD_BYTES + keyBytes + valueBytes;
        in.need(bytes + Integer.BYTES);
        byte[] key = in.copy(ROW_HEAD_BYTES, keyBytes);
        byte[] value = in.copy(ROW_HEAD_BYTES + keyBytes, valueBytes);
        checkCrc(bytes);
        if (tally.rows() > 0 && Arrays.compareUnsigned(lastKey, key) >= 0) {
            throw new EngineCorruptException("rows of bucket " + bucket.bucketName() + " are out of order");
        }
        rows.row(bucket, key, value);
        tally = digests == Digests.COMPARED ? tally.plus(key, value) : new BucketTally(tally.rows() + 1, 0);
        lastKey = key;
        rowCount++;
    }

    private int length(int place) {
        int length = in.intAt(place);
        if (length < 0 || length > mostBytesOfAField) {
            throw new EngineCorruptException("a row is " + length + " bytes long");
        }
        return length;
    }

    /** Compares the sum behind a record with that of its bytes, and goes behind it. */
    private void checkCrc(int bytes) {
        if (in.crc(bytes) != in.intAt(bytes)) {
            throw new EngineCorruptException("a checksum is wrong after " + rowCount + " rows");
        }
        in.consume(bytes + Integer.BYTES);
    }

    private static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new EngineCorruptException(otherwise);
        }
    }
}
