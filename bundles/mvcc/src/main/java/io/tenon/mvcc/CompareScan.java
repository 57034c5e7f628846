package io.tenon.mvcc;

import io.tenon.mvcc.index.KeyVersion;
import io.tenon.mvcc.read.MvccView;
import io.tenon.mvcc.read.Span;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.Compare.CompareResult;
import io.tenon.wire.etcdserverpb.Compare.CompareTarget;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides the compares of a transaction that name a range or need a row, at any depth and in both branches, by one sweep over the keys. Every member does this
 * on its apply loop, and cannot refuse an entry, so each key and each row is visited at most once, however many compares cover it.
 *
 * <p>A compare is open while the sweep is within its range. Open compares are sorted by their operand, so a key finds those that it violates by a search. A
 * violated compare closes all compares of its transaction. The sweep skips keys for which no compare is open. For n keys and c compares it takes
 * (n + c) log c steps. Used by one thread.
 */
final class CompareScan {
    private static final byte[] NO_BOUND = {};
    private final MvccView view;
    private final TxnRequest outermost;
    /** Empty until the first question, because most transactions only compare the revision of a key. */
    private Optional<Sweep> sweep = Optional.empty();

    CompareScan(MvccView view, TxnRequest outermost) {
        this.view = view;
        this.outermost = outermost;
    }

    /** False for a compare that one search in the index decides. */
    static boolean decides(Compare compare) {
        return !compare.getRangeEnd().isEmpty() || CompareOperand.isInRow(compare.getTarget());
    }

    /**
     * True if those compares of a transaction hold that this class {@link #decides}.
     *
     * @param txn the outermost transaction, or one of the objects in it
     */
    boolean holds(TxnRequest txn) {
        if (sweep.isEmpty()) {
            sweep = Optional.of(new Sweep(view, outermost));
            sweep.orElseThrow().run();
        }
        return !sweep.orElseThrow().conditions.get(txn).hasFailed;
    }

    /** The compares of one transaction, all of which have to hold. */
    private static final class Condition {
        private final List<Check> checks = new ArrayList<>();
        private boolean hasFailed;
    }

    /** One compare in the sweep. */
    private static final class Check {
        private final Compare compare;
        private final Condition condition;
        private final Group group;
        private final Place place;
        /** The keys that the sweep had visited when it opened this compare. */
        private long keysBefore;

        Check(Compare compare, Condition condition, Group group, int number) {
            this.compare = compare;
            this.condition = condition;
            this.group = group;
            place = new Place(CompareOperand.given(compare), number);
        }
    }

    /** The order of open compares. The number, from 1 on, separates those with equal operands. */
    private record Place(CompareOperand given, int number) {
        static final Comparator<Place> ORDER = Comparator.comparing(Place::given).thenComparingInt(Place::number);
    }

    /** The open compares with one target and one operator. */
    private record Group(CompareTarget target, CompareResult result, TreeMap<Place, Check> open) {

        /** One of the compares that a key with this operand violates. For any operator but "not equal", the lowest or the highest is among them. */
        Optional<Check> violatedBy(CompareOperand stored) {
            if (open.isEmpty()) {
                return Optional.empty();
            }
            Check lower = result == CompareResult.NOT_EQUAL ? atOrAbove(stored) : open.firstEntry().getValue();
            Check highest = open.lastEntry().getValue();
            if (!stored.satisfies(lower.compare)) {
                return Optional.of(lower);
            }
            return highest == lower || stored.satisfies(highest.compare) ? Optional.empty() : Optional.of(highest);
        }

        /** The highest if there is no such compare. */
        private Check atOrAbove(CompareOperand stored) {
            return Optional.ofNullable(open.ceilingEntry(new Place(stored, 0))).orElseGet(open::lastEntry).getValue();
        }
    }

    /** A key at which the sweep opens or ends a compare. */
    private record Bound(byte[] key, Runnable action) {
    }

    private static final class Sweep {
        private final MvccView view;
        /** By identity, because the hash of a transaction would visit all that is nested in it. */
        private final IdentityHashMap<TxnRequest, Condition> conditions = new IdentityHashMap<>();
        private final List<Group> groups = new ArrayList<>();
        private final List<Bound> bounds = new ArrayList<>();
        /** The compares whose range has no upper bound. */
        private final List<Check> unbounded = new ArrayList<>();
        private int checkCount;
        private int openCount;
        private long visitedKeys;

        Sweep(MvccView view, TxnRequest outermost) {
            this.view = view;
            collect(outermost);
        }

        private void collect(TxnRequest txn) {
            Condition condition = new Condition();
            if (conditions.putIfAbsent(txn, condition) != null) {
                return;
            }
            for (Compare compare : txn.getCompareList()) {
                if (decides(compare)) {
                    add(new Check(compare, condition, groupOf(compare), ++checkCount));
                }
            }
            for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
                branch.stream().filter(RequestOp::hasRequestTxn).forEach(operation -> collect(operation.getRequestTxn()));
            }
        }

        private Group groupOf(Compare compare) {
            for (Group group : groups) {
                if (group.target == compare.getTarget() && group.result == compare.getResult()) {
                    return group;
                }
            }
            groups.add(new Group(compare.getTarget(), compare.getResult(), new TreeMap<>(Place.ORDER)));
            return groups.getLast();
        }

        private void add(Check check) {
            check.condition.checks.add(check);
            Span span = Span.of(check.compare);
            byte[] end = check.compare.getRangeEnd().isEmpty() ? Arrays.copyOf(span.from(), span.from().length + 1) : span.to();
            bounds.add(new Bound(span.from(), () -> open(check)));
            if (end.length == 0) {
                unbounded.add(check);
            } else {
                // The sort is stable, so an empty range ends directly after it is opened.
                bounds.add(new Bound(span.contains(span.from()) ? end : span.from(), () -> end(check)));
            }
        }

        void run() {
            bounds.sort(Comparator.comparing(Bound::key, Arrays::compareUnsigned));
            byte[] from = {};
            for (Bound bound : bounds) {
                if (!Arrays.equals(from, bound.key)) {
                    scan(from, bound.key);
                }
                bound.action.run();
                from = bound.key;
            }
            scan(from, NO_BOUND);
            unbounded.forEach(this::end);
        }

        private void scan(byte[] from, byte[] to) {
            if (openCount > 0) {
                view.index().scan(from, to, view.revision(), this::visit);
            }
        }

        private boolean visit(KeyVersion found) {
            visitedKeys++;
            Optional<StoredKeyValue> row = Optional.empty();
            for (Group group : groups) {
                if (group.open.isEmpty()) {
                    continue;
                }
                boolean isInRow = CompareOperand.isInRow(group.target);
                if (isInRow && row.isEmpty()) {
                    row = Optional.of(StoredKeyValue.parse(view.row(found.main(), found.sub())));
                }
                CompareOperand stored = isInRow ? CompareOperand.ofRow(group.target, row.orElseThrow()) : CompareOperand.ofIndex(group.target, found);
                for (Optional<Check> violated = group.violatedBy(stored); violated.isPresent(); violated = group.violatedBy(stored)) {
                    fail(violated.get().condition);
                }
            }
            return openCount > 0;
        }

        private void open(Check check) {
            if (!check.condition.hasFailed) {
                check.keysBefore = visitedKeys;
                check.group.open.put(check.place, check);
                openCount++;
            }
        }

        private void end(Check check) {
            if (close(check) && visitedKeys == check.keysBefore && !CompareOperand.absentSatisfies(check.compare)) {
                fail(check.condition);
            }
        }

        /** False if the compare was not open. */
        private boolean close(Check check) {
            boolean wasOpen = check.group.open.remove(check.place) != null;
            openCount -= wasOpen ? 1 : 0;
            return wasOpen;
        }

        private void fail(Condition condition) {
            condition.hasFailed = true;
            condition.checks.forEach(this::close);
        }
    }
}
