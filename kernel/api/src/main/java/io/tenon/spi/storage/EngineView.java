package io.tenon.spi.storage;

import io.tenon.api.consensus.LogMark;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/** A store at one commit. Any number of threads read it at once. Reads may block on the disk. */
@ProviderType
public interface EngineView extends AutoCloseable {

    /** The commit this view shows. */
    LogMark applied();

    /** @throws EngineCorruptException the stored bytes fail their checksum */
    Optional<byte[]> get(Bucket bucket, byte[] key);

    /**
     * Visits rows {@code [from, toExclusive)} in key order; an empty {@code toExclusive} array means to the end. Leave a bound empty only to
     * read everything once: the engine then need not cache the rows.
     */
    void scan(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor);

    /**
     * Visits every row of a bucket and then compares their count and digest with the recorded ones. A visitor that stops early skips
     * the comparison.
     *
     * @throws EngineCorruptException rows are missing, added or changed
     */
    void scanVerified(Bucket bucket, RowVisitor visitor);

    /**
     * As {@link #scanVerified} for {@link Bucket#KEY}, but an engine may pass heads in the place of large rows. Their values are then neither read nor
     * checked.
     *
     * @throws EngineCorruptException rows are missing, added or changed
     */
    default void scanKeyspace(KeyspaceVisitor visitor) {
        scanVerified(Bucket.KEY, visitor);
    }

    /**
     * As {@link #scan} to the end of the bucket, for a check of the disk. The rows and the pages that lead to them are read from the engine's files, also
     * if the engine has them in a cache, and they displace nothing there. An engine without a cache needs no method of its own.
     *
     * @param from the first key; empty for the first row
     * @throws EngineCorruptException the stored bytes fail their checksum. This may be thrown after the visitor has got the rows
     */
    default void scanStored(Bucket bucket, byte[] from, RowVisitor visitor) {
        scan(bucket, from, new byte[0], visitor);
    }

    /** Rows in a bucket. */
    long count(Bucket bucket);

    @Override
    void close();
}
