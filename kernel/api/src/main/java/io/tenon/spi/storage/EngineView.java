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

    /** Rows in a bucket. */
    long count(Bucket bucket);

    @Override
    void close();
}
