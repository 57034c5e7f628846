package io.tenon.spi.storage.export;

import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.KeyspaceVisitor;
import io.tenon.spi.storage.RowVisitor;
import java.util.function.ObjIntConsumer;

/** Rows at one commit, to be exported. They do not change while they are read. */
public interface ExportSource {

    /** Visits every row of a bucket in key order. */
    void scan(Bucket bucket, RowVisitor visitor);

    /** Visits the key and the length of the value of every row of a bucket, in key order. The values may stay unread, and so unchecked. */
    default void scanLengths(Bucket bucket, ObjIntConsumer<byte[]> visitor) {
        scan(bucket, (key, value) -> {
            visitor.accept(key, value.length);
            return true;
        });
    }

    /** Count and digest that were recorded with the rows. */
    BucketTally tally(Bucket bucket);

    /** The rows of a view. If they do not match their recorded digest, the scan ends with an exception. */
    static ExportSource of(EngineView view) {
        return new ExportSource() {
            @Override
            public void scan(Bucket bucket, RowVisitor visitor) {
                view.scanVerified(bucket, visitor);
            }

            @Override
            public void scanLengths(Bucket bucket, ObjIntConsumer<byte[]> visitor) {
                if (bucket != Bucket.KEY) {
                    ExportSource.super.scanLengths(bucket, visitor);
                    return;
                }
                view.scanKeyspace(new KeyspaceVisitor() {
                    @Override
                    public boolean row(byte[] key, byte[] value) {
                        visitor.accept(key, value.length);
                        return true;
                    }

                    @Override
                    public boolean head(byte[] key, byte[] head, int rowBytes, int checksum) {
                        visitor.accept(key, rowBytes);
                        return true;
                    }
                });
            }

            @Override
            public BucketTally tally(Bucket bucket) {
                return view.get(Bucket.TENON, BucketTally.key(bucket)).map(BucketTally::of).orElse(BucketTally.EMPTY);
            }
        };
    }
}
