package io.tenon.runtime.member.snapshot;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The two rows of {@code meta} with a state's log position. A missing row counts as zero. */
final class LogPositionRows {
    static final byte[] INDEX = "consistent_index".getBytes(StandardCharsets.US_ASCII);
    static final byte[] TERM = "term".getBytes(StandardCharsets.US_ASCII);

    private long index;
    private long term;

    static boolean isOne(Bucket bucket, byte[] key) {
        return bucket == Bucket.META && (Arrays.equals(key, INDEX) || Arrays.equals(key, TERM));
    }

    /** Rows and message must have the same log position: entries between two positions would be lost or applied twice. */
    static void require(LogMark found, LogMark announced) {
        if (!found.equals(announced)) {
            throw new EngineCorruptException("its rows are those at " + found + ", the message before it says " + announced);
        }
    }

    /** Called for every row; remembers the two. */
    void see(Bucket bucket, byte[] key, byte[] value) {
        if (!isOne(bucket, key)) {
            return;
        }
        if (value.length != Long.BYTES) {
            throw new EngineCorruptException("its place in the log has " + value.length + " bytes");
        }
        long number = ByteBuffer.wrap(value).getLong();
        if (Arrays.equals(key, INDEX)) {
            index = number;
        } else {
            term = number;
        }
    }

    LogMark mark() {
        return new LogMark(term, index);
    }
}
