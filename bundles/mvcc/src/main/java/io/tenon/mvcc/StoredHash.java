package io.tenon.mvcc;

import com.google.protobuf.ByteString;
import io.tenon.mvcc.index.HeldIndexes;
import io.tenon.spi.state.LeasePort;
import io.tenon.spi.state.Rows;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowVisitor;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * The answer of {@code Maintenance.HashKV} for a store that no node has open.
 *
 * @param hash            of the keyspace at the revision
 * @param compactRevision of the last compaction, -1 when there was none
 */
public record StoredHash(int hash, long revision, long compactRevision) {

    /**
     * Reads all keys twice and holds their index, as a node does.
     *
     * @param revision at which to hash, 0 for the newest
     * @throws io.tenon.api.RefusedException the revision was compacted, or is yet to come
     */
    public static StoredHash of(EngineView view, long revision) {
        HashKv.Hash hash = HashKv.asked(Restore.from(view, NoLeases.INSTANCE).keyspace().freeze(new ViewRows(view)), revision, new HeldIndexes());
        return new StoredHash(hash.hash(), hash.revision(), hash.compactRevision());
    }

    /** Rows that stay as long as the caller has their view open. */
    private record ViewRows(EngineView view) implements Rows {

        @Override
        public boolean acquire() {
            return true;
        }

        @Override
        public void release() {
            // The caller closes the view.
        }

        @Override
        public Optional<byte[]> get(Bucket bucket, byte[] key) {
            return view.get(bucket, key);
        }

        @Override
        public void scan(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
            view.scan(bucket, from, toExclusive, visitor);
        }
    }

    /** Leases are not in the hash. */
    private enum NoLeases implements LeasePort {
        INSTANCE;

        @Override
        public boolean exists(long leaseId) {
            return false;
        }

        @Override
        public long leaseOf(ByteString key) {
            return 0;
        }

        @Override
        public Collection<ByteString> keysOf(long leaseId) {
            return List.of();
        }

        @Override
        public Optional<ByteString> prefixOf(long leaseId) {
            return Optional.empty();
        }

        @Override
        public void forEach(LongConsumer visitor) {
            // There are none.
        }

        @Override
        public void attach(long leaseId, ByteString key) {
            throw new IllegalStateException("a key is attached to lease " + leaseId + ", which was never registered");
        }

        @Override
        public void detach(ByteString key) {
            // It was never attached.
        }
    }
}
