package io.tenon.runtime.member.storage;

import com.google.protobuf.ByteString;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.storage.RowVisitor;
import java.util.Arrays;
import java.util.Optional;

/** A place in the order of all rows: by bucket, and then by key. It needs no row, so it stays valid through compactions and in another engine. */
public record StorePlace(Bucket bucket, ByteString key) {
    public static final StorePlace FIRST = new StorePlace(Bucket.values()[0], ByteString.EMPTY);
    /** The size of a piece, which its last row may exceed. */
    public static final long PIECE_BYTES = 1 << 20;
    /** Counted for each row, so that a piece of tiny rows does not take much longer than any other. */
    private static final int ROW_OVERHEAD_BYTES = 64;

    static StorePlace of(Bucket bucket, byte[] key) {
        return new StorePlace(bucket, ByteString.copyFrom(key));
    }

    /** @param next where the next piece begins; empty after the last row of the store */
    public record Piece(long sizeBytes, Optional<StorePlace> next) {
    }

    /**
     * Reads a piece of the store from the engine's files, beginning here.
     *
     * @param lastRevision later rows of the keyspace are left out
     * @throws io.tenon.spi.storage.EngineCorruptException the piece is damaged
     */
    public Piece check(EngineView view, long lastRevision) {
        PieceReader reader = new PieceReader(lastRevision);
        for (Bucket next : Bucket.values()) {
            if (next.compareTo(bucket) >= 0 && reader.next.isEmpty()) {
                reader.bucket = next;
                view.scanStored(next, next == bucket ? key.toByteArray() : new byte[0], reader);
            }
        }
        return new Piece(reader.sizeBytes, reader.next);
    }

    private static final class PieceReader implements RowVisitor {
        private final long lastRevision;
        private Bucket bucket = FIRST.bucket;
        private long sizeBytes;
        private Optional<StorePlace> next = Optional.empty();

        PieceReader(long lastRevision) {
            this.lastRevision = lastRevision;
        }

        @Override
        public boolean row(byte[] key, byte[] value) {
            // As in etcd, the key of a row of the keyspace begins with its revision.
            if (bucket == Bucket.KEY && key.length >= Long.BYTES && RowKeys.uncheckedMain(key) > lastRevision) {
                return false;
            }
            sizeBytes += key.length + value.length + ROW_OVERHEAD_BYTES;
            if (sizeBytes >= PIECE_BYTES) {
                next = Optional.of(of(bucket, Arrays.copyOf(key, key.length + 1)));
            }
            return next.isEmpty();
        }
    }
}
