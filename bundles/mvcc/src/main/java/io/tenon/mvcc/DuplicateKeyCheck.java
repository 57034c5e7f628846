package io.tenon.mvcc;

import io.tenon.api.Refusals;
import io.tenon.mvcc.read.Span;
import io.tenon.wire.etcdserverpb.RequestOp;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The keys that one branch of a transaction puts and the ranges that it deletes, nested transactions included. A key may be put once, and not be deleted in
 * the same branch. The two branches of a nested transaction exclude each other, and may touch the same keys. The order of the operations does not matter,
 * although etcd overlooks a deletion in a later nested transaction (ADR 57).
 *
 * <p>The check runs on the thread of the client's connection. Each operation costs a few searches in sorted sets, and is moved at most log n times, because a
 * smaller set is always merged into the larger one. One thread.
 */
final class DuplicateKeyCheck {
    private final NavigableSet<byte[]> puts;
    /** By their first key. The spans are disjoint and not empty, so only the last one that begins at or before a key can contain it. */
    private final NavigableMap<byte[], Span> deletions;
    /** The operations that were added, which is at least the number of puts and deletions. */
    private int operations;

    private DuplicateKeyCheck(Comparator<byte[]> order) {
        puts = new TreeSet<>(order);
        deletions = new TreeMap<>(order);
    }

    /** @throws io.tenon.api.RefusedException a key is touched twice */
    static void check(List<RequestOp> branch) {
        check(branch, Arrays::compareUnsigned);
    }

    /** @param order the unsigned order of keys; a test counts its calls */
    static void check(List<RequestOp> branch, Comparator<byte[]> order) {
        ofBranch(branch, order);
    }

    private static DuplicateKeyCheck ofBranch(List<RequestOp> branch, Comparator<byte[]> order) {
        var touched = new DuplicateKeyCheck(order);
        for (RequestOp operation : branch) {
            switch (operation.getRequestCase()) {
                case REQUEST_PUT -> {
                    byte[] key = operation.getRequestPut().getKey().toByteArray();
                    refuseIf(!touched.puts.add(key) || touched.deletes(key));
                }
                case REQUEST_DELETE_RANGE -> {
                    Span span = Span.of(operation.getRequestDeleteRange());
                    refuseIf(touched.putsInto(span));
                    touched.addDeletion(span);
                }
                case REQUEST_TXN -> {
                    DuplicateKeyCheck nested = union(ofBranch(operation.getRequestTxn().getSuccessList(), order),
                            ofBranch(operation.getRequestTxn().getFailureList(), order));
                    refuseIf(conflict(touched, nested));
                    touched = union(touched, nested);
                }
                case REQUEST_RANGE, REQUEST_NOT_SET -> { }
            }
            touched.operations++;
        }
        return touched;
    }

    private static void refuseIf(boolean isDuplicate) {
        if (isDuplicate) {
            throw Refusals.DUPLICATE_KEY.asException();
        }
    }

    private static boolean conflict(DuplicateKeyCheck small, DuplicateKeyCheck large) {
        return small.operations > large.operations ? conflict(large, small)
                : small.puts.stream().anyMatch(key -> large.puts.contains(key) || large.deletes(key))
                        || small.deletions.values().stream().anyMatch(large::putsInto);
    }

    /** Returns one of the two sets, to which it has added the other. */
    private static DuplicateKeyCheck union(DuplicateKeyCheck small, DuplicateKeyCheck large) {
        if (small.operations > large.operations) {
            return union(large, small);
        }
        large.puts.addAll(small.puts);
        small.deletions.values().forEach(large::addDeletion);
        large.operations += small.operations;
        return large;
    }

    private boolean deletes(byte[] key) {
        Map.Entry<byte[], Span> before = deletions.floorEntry(key);
        return before != null && before.getValue().contains(key);
    }

    private boolean putsInto(Span span) {
        byte[] first = puts.ceiling(span.from());
        return first != null && span.contains(first);
    }

    /** Joins the span with those that overlap it. */
    private void addDeletion(Span span) {
        if (!span.contains(span.from())) {
            return;
        }
        Span joined = deletes(span.from()) ? deletions.floorEntry(span.from()).getValue().join(span) : span;
        for (var next = deletions.ceilingEntry(joined.from()); next != null && joined.contains(next.getKey()); next = deletions.ceilingEntry(joined.from())) {
            joined = joined.join(deletions.remove(next.getKey()));
        }
        deletions.put(joined.from(), joined);
    }
}
