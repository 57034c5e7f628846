package io.tenon.backup.archive;

import com.google.protobuf.CodedInputStream;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowDigest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A hash of the keys, leases, users and roles. Unlike etcd's, it does not depend on compactions or on the order of the keys, so a member and a recovery get the
 * same one. It finds accidents, not forgeries.
 *
 * @param keysDigest   sum of the digests of the encoded keys, with their values, revisions, versions and leases
 * @param tablesDigest sum of the digests of the other rows
 */
public record StateHash(long keys, long keysDigest, long tablesDigest) {
    /** The hash of no rows. */
    public static final StateHash EMPTY = new StateHash(0, 0, 0);
    static final List<Bucket> TABLES = List.of(Bucket.LEASE, Bucket.AUTH, Bucket.AUTH_USERS, Bucket.AUTH_ROLES);
    private static final byte[] NO_KEY = {};
    private static final int TTL_TAG = 0x10;

    /** The hash of the leases, users and roles of a store, without its keys. */
    public static StateHash ofTables(EngineView view) {
        StateHash[] hash = {EMPTY};
        for (Bucket bucket : TABLES) {
            view.scanVerified(bucket, (key, value) -> {
                hash[0] = hash[0].withRow(bucket, key, value);
                return true;
            });
        }
        return hash[0];
    }

    /** Reads a file of the kind {@code VERIFIED} or {@code FAILED}. */
    static StateHash read(Timeline timeline, BackupFile file) throws IOException {
        ByteBuffer records = ObjectReader.beginningOf(timeline, file);
        if (records.remaining() != 1 + 3 * Long.BYTES || records.get() != Records.HASH) {
            throw new BadObjectException(timeline.fullName(file.name()), "has no hash");
        }
        return new StateHash(records.getLong(), records.getLong(), records.getLong());
    }

    /** @param kv an encoded {@code KeyValue} */
    public StateHash withKey(byte[] kv) {
        return new StateHash(keys + 1, keysDigest + RowDigest.of(NO_KEY, kv), tablesDigest);
    }

    /** The remaining time of a lease is left out: a flag of each member decides whether it is stored. */
    StateHash withRow(Bucket bucket, byte[] key, byte[] value) {
        byte[] content = bucket == Bucket.LEASE ? ByteBuffer.allocate(Long.BYTES).putLong(ttl(value)).array() : value;
        return new StateHash(keys, keysDigest, tablesDigest + RowDigest.of(key, content) * (2 * TABLES.indexOf(bucket) + 1));
    }

    private static long ttl(byte[] lease) {
        CodedInputStream fields = CodedInputStream.newInstance(lease);
        try {
            for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
                if (tag == TTL_TAG) {
                    return fields.readInt64();
                }
                fields.skipField(tag);
            }
            return 0;
        } catch (IOException malformed) {
            throw new UncheckedIOException(new IOException("the row of a lease is malformed", malformed));
        }
    }
}
