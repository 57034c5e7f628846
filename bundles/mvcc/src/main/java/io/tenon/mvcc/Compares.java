package io.tenon.mvcc;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.config.Compat;
import io.tenon.mvcc.index.KeyVersion;
import io.tenon.mvcc.read.MvccView;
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
        return choose(txn, new CompareScan(before, txn));
    }

    private TakenBranch choose(TxnRequest txn, CompareScan scan) {
        boolean succeeded = true;
        boolean needsScan = false;
        for (int i = 0; succeeded && i < txn.getCompareCount(); i++) {
            boolean isScanned = CompareScan.decides(txn.getCompare(i));
            needsScan |= isScanned;
            succeeded = isScanned || holdsInIndex(txn.getCompare(i));
        }
        succeeded = succeeded && (!needsScan || scan.holds(txn));
        List<RequestOp> operations = succeeded ? txn.getSuccessList() : txn.getFailureList();
        List<TakenBranch> nested = new ArrayList<>();
        for (RequestOp operation : operations) {
            if (operation.hasRequestTxn()) {
                nested.add(choose(operation.getRequestTxn(), scan));
            }
        }
        return new TakenBranch(succeeded, operations, nested);
    }

    private boolean holdsInIndex(Compare compare) {
        KeyVersion found = new KeyVersion();
        return before.index().find(compare.getKey().toByteArray(), before.revision(), found)
                ? CompareOperand.ofIndex(compare.getTarget(), found).satisfies(compare) : CompareOperand.absentSatisfies(compare);
    }
}
