package io.tenon.spi.storage.session;

import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.RowDigest;

/** A {@link BucketTally} that follows changes of rows. One owner. */
public final class RowTally {
    private long rows;
    private long digest;
    private boolean changed;

    public RowTally(BucketTally start) {
        rows = start.rows();
        digest = start.digest();
    }

    public void add(byte[] key, byte[] value) {
        add(RowDigest.of(key, value));
    }

    /** Adds a row whose {@link RowDigest} is known. */
    public void add(long rowDigest) {
        rows++;
        digest += rowDigest;
        changed = true;
    }

    public void remove(byte[] key, byte[] value) {
        remove(RowDigest.of(key, value));
    }

    /** Removes a row whose {@link RowDigest} is known. */
    public void remove(long rowDigest) {
        rows--;
        digest -= rowDigest;
        changed = true;
    }

    public BucketTally value() {
        return new BucketTally(rows, digest);
    }

    /** Whether there were changes since this was last asked. */
    public boolean takeChanged() {
        boolean was = changed;
        changed = false;
        return was;
    }
}
