package io.tenon.testkit.storage;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.RowKeys;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Commits made from a seed: the n-th is always the same, so the state after any of them can be computed again. */
public final class CommitScript {
    private static final int KEYS = 600;
    private static final int LARGE_ROW_ODDS = 40;
    private static final Bucket[] BUCKETS = {Bucket.KEY, Bucket.KEY, Bucket.KEY, Bucket.LEASE, Bucket.AUTH_USERS, Bucket.ALARM};

    private final long seed;
    private final int mostChanges;
    /** The states that callers have asked for, by commit. Tests of crashes and damage ask for the same few states thousands of times. */
    private final TreeMap<Integer, ModelStore> models = new TreeMap<>(Map.of(0, new ModelStore()));

    public CommitScript(long seed, int mostChanges) {
        this.seed = seed;
        this.mostChanges = mostChanges;
    }

    public LogMark mark(int commit) {
        return new LogMark(1 + commit / 10, commit);
    }

    /** Puts in ascending keys as revisions are, overwrites and removals in a small range, and now and then a large value. */
    public TestBatch batch(int commit) {
        SplittableRandom random = new SplittableRandom(seed * 1_000_003 + commit);
        TestBatch batch = TestBatch.batch();
        int changes = random.nextInt(mostChanges + 1);
        for (int i = 0; i < changes; i++) {
            Bucket bucket = BUCKETS[random.nextInt(BUCKETS.length)];
            boolean revision = random.nextInt(3) > 0;
            byte[] key = revision ? revision(commit * (long) mostChanges + i) : TestBatch.bytes("k" + random.nextInt(KEYS));
            if (!revision && random.nextInt(3) == 0) {
                batch.delete(bucket, key);
            } else {
                batch.put(bucket, key, random.nextInt(LARGE_ROW_ODDS) == 0 ? largeRow(random) : value(random));
            }
        }
        return batch;
    }

    /** Makes these commits, the last one included. */
    public void commit(EngineSession session, int from, int to) throws EngineException {
        for (int i = from; i <= to; i++) {
            session.commit(batch(i), mark(i));
        }
    }

    private static byte[] value(SplittableRandom random) {
        byte[] value = new byte[random.nextInt(200) == 0 ? random.nextInt(40_000) : random.nextInt(400)];
        random.nextBytes(value);
        return value;
    }

    /** A row of the keyspace with a value of some kilobytes, which an engine may compress or store apart. Most values can be compressed. */
    private static byte[] largeRow(SplittableRandom random) {
        byte[] value = new byte[2_000 + random.nextInt(4_000)];
        random.nextBytes(value);
        Arrays.fill(value, random.nextInt(value.length), value.length, (byte) 'x');
        return KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("/large/" + random.nextInt(KEYS))).setModRevision(random.nextLong(Long.MAX_VALUE))
                .setValue(ByteString.copyFrom(value)).setLease(random.nextInt(3) - 1).build().toByteArray();
    }

    private static byte[] revision(long number) {
        return RowKeys.first(number);
    }

    /** The state after this commit. It shares no array with the batches that an engine gets; the caller must not change the arrays. */
    public synchronized ModelStore model(int commit) {
        Map.Entry<Integer, ModelStore> nearest = models.floorEntry(commit);
        ModelStore model = nearest.getValue().copy();
        for (int i = nearest.getKey() + 1; i <= commit; i++) {
            model.commit(batch(i), mark(i));
        }
        models.computeIfAbsent(commit, _ -> model.copy());
        return model;
    }
}
