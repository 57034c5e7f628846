package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.BitSet;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Gives each put a key of its own, and compares the acknowledgements with the keys that members hold. A put that is applied twice leaves its key with
 * version 2. Any thread may put; one thread compares, after the last put has ended.
 */
final class PutLedger {
    static final ByteString PREFIX = ByteString.copyFromUtf8("rolling/");
    static final ByteString END = ByteString.copyFromUtf8("rolling0");
    /** 16 MiB of revisions, which are enough for five hours of the default load. */
    private static final int MAX_PUTS = 1 << 21;

    /** The acknowledged revision of each put, or 0. */
    private final AtomicLongArray revisions = new AtomicLongArray(MAX_PUTS);
    private final AtomicInteger count = new AtomicInteger();
    private final BitSet lost = new BitSet();
    private final BitSet repeated = new BitSet();
    /** The puts that the member being compared holds as they were acknowledged. */
    private final BitSet found = new BitSet();

    /** The number of a new put. */
    int next() {
        if (count.get() == MAX_PUTS) {
            throw new IllegalStateException("a run can check at most " + MAX_PUTS + " puts; use fewer --rounds or --puts");
        }
        return count.getAndIncrement();
    }

    /** The number of the newest put, or 0. */
    int newest() {
        return Math.max(0, count.get() - 1);
    }

    static ByteString key(int number) {
        return PREFIX.concat(ByteString.copyFromUtf8(String.format(Locale.ROOT, "%024d", number)));
    }

    void acknowledge(int number, long revision) {
        revisions.set(number, revision);
    }

    /** Compares one key of a member; {@link #finishMember} follows its last key. */
    void compare(KeyValue stored) {
        int number = Integer.parseInt(stored.getKey().substring(PREFIX.size()).toStringUtf8());
        if (stored.getVersion() > 1) {
            repeated.set(number);
            found.set(number);
        } else if (stored.getModRevision() == revisions.get(number)) {
            found.set(number);
        }
    }

    void finishMember() {
        for (int number = 0; number < count.get(); number++) {
            if (revisions.get(number) != 0 && !found.get(number)) {
                lost.set(number);
            }
        }
        found.clear();
    }

    Result result() {
        int acknowledged = 0;
        for (int number = 0; number < count.get(); number++) {
            acknowledged += revisions.get(number) == 0 ? 0 : 1;
        }
        return new Result(acknowledged, lost.cardinality(), repeated.cardinality());
    }

    /**
     * @param lost     acknowledged puts that a member lacks, or holds at another revision
     * @param repeated puts that a member has applied more than once, acknowledged or not
     */
    record Result(int acknowledged, int lost, int repeated) {
    }
}
