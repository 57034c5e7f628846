package io.tenon.mvcc;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.config.Compat;
import io.tenon.mvcc.index.KeyVersion;
import io.tenon.mvcc.read.MvccView;
import io.tenon.mvcc.read.Span;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Decides which branch of a transaction, and of those inside of it, is taken. Reads the state before the transaction. */
final class Compares {
    private final MvccView before;

    Compares(MvccView before) {
        this.before = before;
    }

    /**
     * A transaction with its branch taken.
     *
     * @param nested those among its operations that are transactions, in their order
     */
    record TakenBranch(boolean succeeded, List<RequestOp> operations, List<TakenBranch> nested) {

        /** Visits the operations that will run, nested ones in their place. */
        void forEach(Consumer<RequestOp> visitor) {
            Iterator<TakenBranch> inner = nested.iterator();
            for (RequestOp operation : operations) {
                if (operation.hasRequestTxn()) {
                    inner.next().forEach(visitor);
                } else {
                    visitor.accept(operation);
                }
            }
        }

        /**
         * Why one of the ranges that will run cannot be read at the revision that it names. A transaction that only reads is then refused. In one that
         * writes, etcd up to 3.6 skips the outermost ranges on members where no client waits, so all members but one make the changes: the effect of such
         * an entry must not depend on these ranges, and they are checked before it is logged. From 3.7 on every member checks them, and the entry has no
         * effect.
         *
         * @param before the state before the transaction
         */
        Optional<Refusal> unreadable(MvccView before) {
            Refusal[] first = {null};
            forEach(operation -> {
                if (first[0] == null) {
                    first[0] = unreadable(operation, before).orElse(null);
                }
            });
            return Optional.ofNullable(first[0]);
        }

        private static Optional<Refusal> unreadable(RequestOp operation, MvccView before) {
            long revision = operation.getRequestRange().getRevision();
            return revision > before.revision() ? Optional.of(Refusals.FUTURE_REVISION)
                    : revision != 0 && revision < before.compactRevision() ? Optional.of(Refusals.COMPACTED) : Optional.empty();
        }

        /** Visits the operations whose errors come before that of an unreadable range: all of them up to 3.5, and later only the earlier ones. */
        void forEachCheckedFirst(MvccView before, Compat release, Consumer<RequestOp> visitor) {
            boolean[] isPast = {false};
            forEach(operation -> {
                isPast[0] |= release.atLeast(Compat.V3_6) && unreadable(operation, before).isPresent();
                if (!isPast[0]) {
                    visitor.accept(operation);
                }
            });
        }

        boolean mayWrite() {
            return operations.stream().anyMatch(operation -> operation.hasRequestPut() || operation.hasRequestDeleteRange())
                    || nested.stream().anyMatch(TakenBranch::mayWrite);
        }

        /** etcd skips only the ranges of the outermost transaction, so with such a range the entry has no effect in any release. */
        boolean hasUnreadableNestedRange(MvccView before) {
            return nested.stream().anyMatch(inner -> inner.unreadable(before).isPresent());
        }
    }

    TakenBranch choose(TxnRequest txn) {
        boolean succeeded = true;
        for (int i = 0; succeeded && i < txn.getCompareCount(); i++) {
            succeeded = holds(txn.getCompare(i));
        }
        List<RequestOp> operations = succeeded ? txn.getSuccessList() : txn.getFailureList();
        List<TakenBranch> nested = new ArrayList<>();
        for (RequestOp operation : operations) {
            if (operation.hasRequestTxn()) {
                nested.add(choose(operation.getRequestTxn()));
            }
        }
        return new TakenBranch(succeeded, operations, nested);
    }

    private boolean holds(Compare compare) {
        boolean[] any = {false};
        boolean[] all = {true};
        before.scan(Span.of(compare), before.revision(), found -> {
            any[0] = true;
            all[0] = accepts(compare, order(compare, found));
            return all[0];
        });
        return any[0] ? all[0] : holdsForAbsent(compare);
    }

    /** A missing key has no value to compare, not even an empty one; its numbers are 0. */
    private static boolean holdsForAbsent(Compare compare) {
        return compare.getTarget() != Compare.CompareTarget.VALUE && accepts(compare, Long.compare(0, given(compare)));
    }

    private int order(Compare compare, KeyVersion found) {
        return switch (compare.getTarget()) {
            case VERSION -> Long.compare(found.version(), given(compare));
            case CREATE -> Long.compare(found.created(), given(compare));
            case MOD -> Long.compare(found.main(), given(compare));
            case LEASE -> Long.compare(stored(found).lease(), given(compare));
            case VALUE -> ByteString.unsignedLexicographicalComparator().compare(
                    stored(found).valueSlice(), compare.getValue());
            case UNRECOGNIZED -> 0;
        };
    }

    private StoredKeyValue stored(KeyVersion found) {
        return StoredKeyValue.parse(before.row(found.main(), found.sub()));
    }

    private static long given(Compare compare) {
        return switch (compare.getTarget()) {
            case VERSION -> compare.getVersion();
            case CREATE -> compare.getCreateRevision();
            case MOD -> compare.getModRevision();
            case LEASE -> compare.getLease();
            case VALUE, UNRECOGNIZED -> 0;
        };
    }

    /** @param order of the stored against the given value */
    private static boolean accepts(Compare compare, int order) {
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case UNRECOGNIZED -> true;
        };
    }
}
