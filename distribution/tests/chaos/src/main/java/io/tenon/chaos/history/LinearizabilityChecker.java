package io.tenon.chaos.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A second check that trusts no revision: for each key it searches an order of the operations that explains all answers and respects real time,
 * with the algorithm of Wing and Gong and Lowe's cache of tried states. Keys are independent, because every action touches one.
 */
final class LinearizabilityChecker {
    private final RoundHistory roundHistory;
    private final int mostStates;
    private int undecided;

    /** @param mostStates kept at once for a key; a history that needs more stays undecided */
    LinearizabilityChecker(RoundHistory roundHistory, int mostStates) {
        this.roundHistory = roundHistory;
        this.mostStates = mostStates;
    }

    List<Anomaly> check() {
        List<Anomaly> anomalies = new ArrayList<>();
        Map<String, List<Operation>> byKey = new java.util.TreeMap<>();
        Set<String> observed = observed();
        for (Operation operation : operations()) {
            if (matters(operation, observed)) {
                byKey.computeIfAbsent(operation.action().key(), key -> new ArrayList<>()).add(operation);
            }
        }
        byKey.forEach((key, operations) -> {
            Search search = new Search(operations, Optional.ofNullable(roundHistory.start().get(key)).map(KeyState::value), mostStates);
            switch (search.run()) {
                case Search.Explained explained -> { }
                case Search.TooMany tooMany -> undecided++;
                case Search.Impossible impossible -> anomalies.add(new Anomaly(Anomaly.Kind.NOT_LINEARIZABLE,
                        key + ": no order explains " + impossible.operation()));
            }
        });
        return anomalies;
    }

    /** Keys whose histories were too wide to decide. */
    int undecided() {
        return undecided;
    }

    private List<Operation> operations() {
        List<Operation> all = new ArrayList<>(roundHistory.undecided());
        all.addAll(roundHistory.operations());
        return all;
    }

    /** Leases delete keys on their own, so theirs are left out; so are serializable reads, and operations without an effect. */
    private boolean matters(Operation operation, Set<String> observed) {
        if (roundHistory.leases().stream().anyMatch(lease -> lease.key().equals(operation.action().key()))) {
            return false;
        }
        return !(operation.action() instanceof ClientAction.GetLocal) && switch (operation.outcome()) {
            case Outcome.Done _, Outcome.Refused _ -> true;
            case Outcome.Failed failed -> false;
            case Outcome.Unknown unknown -> switch (operation.action()) {
                // A write that no operation saw may as well not have happened.
                case ClientAction.Put put -> observed.contains(put.value());
                case ClientAction.Swap swap -> observed.contains(swap.value());
                case ClientAction.Delete delete -> true;
                case ClientAction.Get _, ClientAction.GetLocal _ -> false;
            };
        };
    }

    private Set<String> observed() {
        Set<String> observed = new HashSet<>();
        for (Operation operation : roundHistory.operations()) {
            switch (operation.outcome()) {
                case Outcome.Done done -> {
                    done.seen().ifPresent(keyState -> observed.add(keyState.value()));
                    if (operation.action() instanceof ClientAction.Swap swap) {
                        swap.expected().ifPresent(observed::add);
                    }
                }
                case Outcome.Refused refused -> refused.seen().ifPresent(keyState -> observed.add(keyState.value()));
                case Outcome.Failed _, Outcome.Unknown _ -> { }
            }
        }
        // A swap without an answer only serves to explain a value that was seen; then the value that it expects was there, too.
        boolean more = true;
        while (more) {
            more = false;
            for (Operation operation : operations()) {
                if (operation.action() instanceof ClientAction.Swap swap && operation.outcome() instanceof Outcome.Unknown && observed.contains(swap.value())) {
                    more |= swap.expected().filter(observed::add).isPresent();
                }
            }
        }
        return observed;
    }

    /**
     * Searches one key's history. Calls and answers are taken in the order of time; a state is the key's value and the set of open calls that
     * have had their effect. At an answer, only states in which its call has had its effect remain.
     */
    static final class Search {
        private final List<Operation> operations;
        private final int mostStates;
        private final BitSet open = new BitSet();
        private Set<State> states = new HashSet<>();

        /** @param applied open operations that have had their effect, by number */
        private record State(Optional<String> value, BitSet applied) {
        }

        /** The result of a search. */
        sealed interface Result {
        }

        record Explained() implements Result {
        }

        record TooMany() implements Result {
        }

        record Impossible(Operation operation) implements Result {
        }

        /** A call or an answer. */
        private record Moment(long nanos, int operation, Side side) {
        }

        private enum Side {
            CALL,
            ANSWER
        }

        /** @param start the key's value before all of them */
        Search(List<Operation> operations, Optional<String> start, int mostStates) {
            this.operations = operations;
            this.mostStates = mostStates;
            states.add(new State(start, new BitSet()));
        }

        Result run() {
            for (Moment moment : moments()) {
                switch (moment.side) {
                    case CALL -> open.set(moment.operation);
                    case ANSWER -> {
                        Set<State> after = answered(moment.operation);
                        if (after.size() > mostStates) {
                            return new TooMany();
                        }
                        if (after.isEmpty()) {
                            return new Impossible(operations.get(moment.operation));
                        }
                        states = after;
                        open.clear(moment.operation);
                    }
                }
            }
            return new Explained();
        }

        /** Calls come before answers of the same moment; an operation with unknown outcome has no answer. */
        private List<Moment> moments() {
            List<Moment> moments = new ArrayList<>();
            for (int number = 0; number < operations.size(); number++) {
                Operation operation = operations.get(number);
                moments.add(new Moment(operation.fromNanos(), number, Side.CALL));
                if (!(operation.outcome() instanceof Outcome.Unknown)) {
                    moments.add(new Moment(operation.toNanos(), number, Side.ANSWER));
                }
            }
            moments.sort(Comparator.comparingLong(Moment::nanos).thenComparing(Moment::side));
            return moments;
        }

        private Set<State> answered(int operation) {
            Set<State> after = new HashSet<>();
            Set<State> known = new HashSet<>(states);
            Deque<State> left = new ArrayDeque<>(states);
            while (!left.isEmpty() && known.size() <= mostStates) {
                State state = left.remove();
                if (state.applied.get(operation)) {
                    BitSet rest = (BitSet) state.applied.clone();
                    rest.clear(operation);
                    after.add(new State(state.value, rest));
                    continue;
                }
                tryAll(state, known, left);
            }
            return known.size() > mostStates ? known : after;
        }

        /** Deletions without an answer are all alike, so only the first remaining one is tried. */
        private void tryAll(State state, Set<State> known, Deque<State> left) {
            boolean deletionTried = false;
            for (int next = open.nextSetBit(0); next >= 0; next = open.nextSetBit(next + 1)) {
                boolean lostDeletion = isLostDeletion(next);
                if (!state.applied.get(next) && !(lostDeletion && deletionTried) && worthTrying(state, next)) {
                    deletionTried |= lostDeletion;
                    step(state, next).filter(known::add).ifPresent(left::add);
                }
            }
        }

        private boolean isLostDeletion(int number) {
            return operations.get(number).action() instanceof ClientAction.Delete && operations.get(number).outcome() instanceof Outcome.Unknown;
        }

        /** An operation without an answer need not happen, so it is tried only where it changes the state. */
        private boolean worthTrying(State state, int number) {
            Operation operation = operations.get(number);
            if (!(operation.outcome() instanceof Outcome.Unknown)) {
                return true;
            }
            return switch (operation.action()) {
                case ClientAction.Put put -> true;
                case ClientAction.Swap swap -> state.value.equals(swap.expected());
                case ClientAction.Delete delete -> state.value.isPresent();
                case ClientAction.Get _, ClientAction.GetLocal _ -> false;
            };
        }

        /** The state after an operation's effect, if its answer allows it here. */
        private Optional<State> step(State state, int number) {
            return after(operations.get(number), state.value).map(value -> {
                BitSet applied = (BitSet) state.applied.clone();
                applied.set(number);
                return new State(value, applied);
            });
        }

        private static Optional<Optional<String>> after(Operation operation, Optional<String> value) {
            return switch (operation.action()) {
                case ClientAction.Put put -> Optional.of(Optional.of(put.value()));
                case ClientAction.Get get -> same(operation, value);
                case ClientAction.GetLocal get -> Optional.of(value);
                case ClientAction.Delete delete -> operation.outcome() instanceof Outcome.Unknown || saw(operation, value)
                        ? Optional.of(Optional.empty()) : Optional.empty();
                case ClientAction.Swap swap -> swapped(operation, swap, value);
            };
        }

        private static Optional<Optional<String>> swapped(Operation operation, ClientAction.Swap swap, Optional<String> value) {
            boolean equal = value.equals(swap.expected());
            return switch (operation.outcome()) {
                case Outcome.Done done -> equal ? Optional.of(Optional.of(swap.value())) : Optional.empty();
                case Outcome.Refused refused -> equal ? Optional.empty() : same(operation, value);
                case Outcome.Unknown unknown -> Optional.of(equal ? Optional.of(swap.value()) : value);
                case Outcome.Failed failed -> Optional.of(value);
            };
        }

        private static Optional<Optional<String>> same(Operation operation, Optional<String> value) {
            return saw(operation, value) ? Optional.of(value) : Optional.empty();
        }

        private static boolean saw(Operation operation, Optional<String> value) {
            return switch (operation.outcome()) {
                case Outcome.Done done -> done.seen().map(KeyState::value).equals(value);
                case Outcome.Refused refused -> refused.seen().map(KeyState::value).equals(value);
                case Outcome.Failed _, Outcome.Unknown _ -> false;
            };
        }
    }
}
