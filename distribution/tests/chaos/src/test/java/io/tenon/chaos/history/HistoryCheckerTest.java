package io.tenon.chaos.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.chaos.history.Anomaly.Kind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A good round is found good; every kind of error, planted into one, is found, and by name. */
class HistoryCheckerTest {
    private static final int OPERATIONS = 400;

    /** Correct until a test plants an error into it. */
    private final CorrectRound round = new CorrectRound(3, OPERATIONS);

    private Set<Kind> kinds() {
        return HistoryChecker.check(round.history()).anomalies().stream().map(Anomaly::kind).collect(Collectors.toSet());
    }

    private void found(Kind kind) {
        Set<Kind> kinds = kinds();
        assertTrue(kinds.contains(kind), kind + " is not among " + kinds);
    }

    private int index(Predicate<Operation> wanted) {
        for (int at = OPERATIONS / 2; at < round.operations.size(); at++) {
            if (wanted.test(round.operations.get(at))) {
                return at;
            }
        }
        throw new AssertionError("no such operation in the good round");
    }

    private static boolean isDone(Operation operation, Class<? extends ClientAction> action) {
        return action.isInstance(operation.action()) && operation.outcome() instanceof Outcome.Done;
    }

    private void end(int at, Outcome outcome) {
        replace(at, round.operations.get(at).action(), outcome);
    }

    private void replace(int at, ClientAction action, Outcome outcome) {
        Operation old = round.operations.get(at);
        round.operations.set(at, new Operation(old.client(), old.fromNanos(), old.toNanos(), action, outcome));
    }

    /** The changes that a watcher saw. */
    private Stream<WatcherEvent.Change> changes(int watcher) {
        return notes(watcher).stream().filter(WatcherEvent.Change.class::isInstance).map(WatcherEvent.Change.class::cast);
    }

    private void replaceLease(String key, List<Long> renewals, OptionalLong lost) {
        LeaseHistory lease = round.leases.getFirst();
        round.leases.set(0, new LeaseHistory(lease.id(), key, lease.ttlNanos(), lease.granted(), renewals, lost));
    }

    private List<WatcherEvent> notes(int watcher) {
        return round.watchers.get(watcher).notes();
    }

    @Test
    void correctRoundHasNoAnomalies() {
        for (long seed = 0; seed < 50; seed++) {
            HistoryChecker.Result result = HistoryChecker.check(new CorrectRound(seed, OPERATIONS).history());
            assertEquals(List.of(), result.anomalies(), "seed " + seed);
            assertEquals(0, result.undecidedKeys());
        }
    }

    @Test
    void blockingStallIsFound() {
        long from = TimeUnit.HOURS.toNanos(1);
        round.stalls.add(new LeaderStall("m1", from, from + TimeUnit.SECONDS.toNanos(15), OptionalLong.empty(), round.leases.getFirst()));
        found(Kind.HELD_UP);
    }

    @Test
    void staleReadIsFoundByBothCheckers() {
        int read = index(one -> isDone(one, ClientAction.Get.class)
                && round.operations.indexOf(one) > OPERATIONS / 2 && ((Outcome.Done) one.outcome()).seen().isPresent());
        Operation operation = round.operations.get(read);
        Outcome.Done old = round.operations.stream().filter(one -> isDone(one, ClientAction.Get.class) && one.toNanos() < operation.fromNanos()
                && one.action().equals(operation.action())).map(one -> (Outcome.Done) one.outcome())
                .filter(done -> !done.seen().equals(((Outcome.Done) operation.outcome()).seen())).findFirst().orElseThrow();
        end(read, old);
        found(Kind.STALE_READ);
        found(Kind.NOT_LINEARIZABLE);
    }

    @Test
    void readThatContradictsRevisionIsFound() {
        int read = index(one -> isDone(one, ClientAction.Get.class));
        long revision = round.operations.get(read).revision().getAsLong();
        end(read, new Outcome.Done(revision, Optional.of(new KeyState("nobody wrote this", revision, revision, 1, 0))));
        found(Kind.WRONG_READ);
        found(Kind.NOT_LINEARIZABLE);
    }

    @Test
    void readOfUncommittedValueIsFound() {
        int read = index(one -> isDone(one, ClientAction.Get.class));
        Operation operation = round.operations.get(read);
        long revision = operation.revision().getAsLong();
        round.operations.add(new Operation("u", operation.fromNanos() - 10, operation.fromNanos() - 5,
                new ClientAction.Put(operation.action().key(), "uncommitted"), new Outcome.Unknown("no answer")));
        end(read, new Outcome.Done(revision, Optional.of(new KeyState("uncommitted", revision, revision, 1, 0))));
        found(Kind.WRONG_READ);
    }

    @Test
    void lostWriteIsFound() {
        int put = index(one -> isDone(one, ClientAction.Put.class));
        Operation operation = round.operations.get(put);
        round.operations.add(new Operation("x", operation.fromNanos(), operation.toNanos(), new ClientAction.Put(operation.action().key(), "lost"),
                operation.outcome()));
        found(Kind.LOST_WRITE);
    }

    @Test
    void doubledWriteIsFound() {
        int silent = index(one -> one.action() instanceof ClientAction.Put && one.outcome() instanceof Outcome.Done);
        String value = ClientAction.written(round.operations.get(silent).action()).orElseThrow();
        // Another write of this key gets the same value, as after a retry by a client library.
        String key = round.operations.get(silent).action().key();
        for (int watcher = 0; watcher < round.watchers.size(); watcher++) {
            long first = changes(watcher).filter(change -> change.row().filter(keyState -> keyState.value().equals(value)).isPresent())
                    .mapToLong(WatcherEvent.Change::revision).findFirst().orElse(-1);
            boolean[] replaced = new boolean[1];
            notes(watcher).replaceAll(watcherEvent -> {
                if (!replaced[0] && first >= 0 && watcherEvent instanceof WatcherEvent.Change change && change.key().equals(key) && change.revision() > first
                        && change.row().isPresent()) {
                    replaced[0] = true;
                    KeyState keyState = change.row().get();
                    return new WatcherEvent.Change(change.seenNanos(), change.revision(), key,
                            Optional.of(new KeyState(value, keyState.created(), keyState.modified(), keyState.version(), keyState.lease())));
                }
                return watcherEvent;
            });
        }
        found(Kind.DOUBLED_WRITE);
    }

    @Test
    void appliedWriteThatWasRefusedIsFound() {
        end(index(one -> isDone(one, ClientAction.Put.class)), new Outcome.Failed("no room"));
        found(Kind.PHANTOM_WRITE);
    }

    @Test
    void phantomWriteIsFound() {
        round.operations.remove(index(one -> isDone(one, ClientAction.Put.class)));
        found(Kind.PHANTOM_WRITE);
    }

    @Test
    void phantomDeletionIsFound() {
        round.operations.removeIf(one -> one.action() instanceof ClientAction.Delete && one.outcome() instanceof Outcome.Unknown);
        round.operations.remove(index(one -> isDone(one, ClientAction.Delete.class) && one.changed()));
        found(Kind.PHANTOM_WRITE);
    }

    @Test
    void doubledSwapIsFoundByBothCheckers() {
        int second = index(one -> isDone(one, ClientAction.Swap.class));
        ClientAction.Swap swap = (ClientAction.Swap) round.operations.get(second).action();
        replace(second, new ClientAction.Swap(swap.key(), Optional.of("v0"), swap.value()), round.operations.get(second).outcome());
        found(Kind.WRONG_SWAP);
        found(Kind.NOT_LINEARIZABLE);
    }

    @Test
    void wronglyRefusedSwapIsFoundByBothCheckers() {
        int refused = index(one -> one.outcome() instanceof Outcome.Refused was && was.seen().isPresent());
        ClientAction.Swap swap = (ClientAction.Swap) round.operations.get(refused).action();
        Outcome.Refused outcome = (Outcome.Refused) round.operations.get(refused).outcome();
        replace(refused, new ClientAction.Swap(swap.key(), outcome.seen().map(KeyState::value), swap.value()), outcome);
        found(Kind.WRONG_SWAP);
        found(Kind.NOT_LINEARIZABLE);
    }

    @Test
    void writeBelowKnownRevisionIsFound() {
        int put = index(one -> isDone(one, ClientAction.Put.class));
        Operation operation = round.operations.get(put);
        long late = round.operations.getLast().toNanos() + 1;
        round.operations.set(put, new Operation(operation.client(), late, late + 1, operation.action(), operation.outcome()));
        found(Kind.WRONG_ORDER);
    }

    @Test
    void eventMissedByOneWatcherIsFound() {
        notes(0).remove(OPERATIONS / 4);
        assertEquals(Set.of(Kind.MISSING_EVENT), kinds());
    }

    @Test
    void eventMissedByAllWatchersIsFound() {
        long revision = ((WatcherEvent.Change) notes(0).get(OPERATIONS / 4)).revision();
        round.watchers.forEach(watcherHistory -> watcherHistory.notes()
                .removeIf(watcherEvent -> watcherEvent instanceof WatcherEvent.Change change && change.revision() == revision));
        found(Kind.MISSING_EVENT);
    }

    @Test
    void missingLastEventIsFound() {
        List<WatcherEvent> notes = notes(1);
        notes.subList(notes.size() - 5, notes.size()).clear();
        assertEquals(Set.of(Kind.MISSING_EVENT), kinds());
    }

    @Test
    void repeatedEventIsFound() {
        notes(0).add(OPERATIONS / 4, notes(0).get(OPERATIONS / 4));
        assertEquals(Set.of(Kind.REPEATED_EVENT), kinds());
    }

    @Test
    void reorderedEventsAreFound() {
        notes(0).add(OPERATIONS / 4 + 1, notes(0).remove(OPERATIONS / 4));
        found(Kind.REORDERED_EVENT);
    }

    @Test
    void eventOfOtherKeyIsFound() {
        notes(2).add(0, changes(0).filter(change -> change.key().equals("key-2")).findFirst().orElseThrow());
        found(Kind.WRONG_EVENT);
    }

    @Test
    void contradictingWatchersAreFound() {
        WatcherEvent.Change change = (WatcherEvent.Change) notes(1).get(0);
        KeyState keyState = change.row().orElseThrow();
        notes(1).set(0, new WatcherEvent.Change(change.seenNanos(), change.revision(), change.key(),
                Optional.of(new KeyState("else", keyState.created(), keyState.modified(), keyState.version(), keyState.lease()))));
        found(Kind.WATCHERS_DISAGREE);
    }

    @Test
    void wrongKeyVersionsAreFound() {
        for (int watcher = 0; watcher < 2; watcher++) {
            notes(watcher).replaceAll(watcherEvent -> watcherEvent instanceof WatcherEvent.Change change && change.revision() == 11
                    ? new WatcherEvent.Change(change.seenNanos(), 11, change.key(), change.row()
                    .map(keyState -> new KeyState(keyState.value(), 11, 11, 2, keyState.lease()))) : watcherEvent);
        }
        found(Kind.WRONG_EVENT);
    }

    @Test
    void earlyProgressIsFound() {
        WatcherEvent.Change next = (WatcherEvent.Change) notes(0).get(OPERATIONS / 4);
        notes(0).add(OPERATIONS / 4, new WatcherEvent.Progress(next.revision()));
        found(Kind.MISSING_EVENT);
        found(Kind.EARLY_PROGRESS);
    }

    @Test
    void gapAfterCompactionIsAllowed() {
        List<WatcherEvent> notes = notes(1);
        WatcherEvent.Change first = (WatcherEvent.Change) notes.get(20);
        notes.subList(0, 20).clear();
        notes.add(0, new WatcherEvent.Compacted(first.revision()));
        assertEquals(Set.of(), kinds());
        notes.remove(1);
        assertEquals(Set.of(Kind.MISSING_EVENT), kinds());
    }

    @Test
    void earlyLeaseExpiryIsFound() {
        LeaseHistory lease = round.leases.getFirst();
        long renewed = lease.renewals().getLast() + TimeUnit.SECONDS.toNanos(3);
        replaceLease(lease.key(), List.of(renewed), OptionalLong.empty());
        assertEquals(Set.of(Kind.LOST_LEASE), kinds());
    }

    @Test
    void earlyUnknownLeaseIsFound() {
        LeaseHistory lease = round.leases.getFirst();
        replaceLease(lease.key(), lease.renewals(), OptionalLong.of(lease.renewals().getLast() + TimeUnit.SECONDS.toNanos(1)));
        assertEquals(Set.of(Kind.LOST_LEASE), kinds());
    }

    @Test
    void unexpiredLeaseIsFound() {
        replaceLease(round.history().finish().keySet().iterator().next(), round.leases.getFirst().renewals(), OptionalLong.empty());
        found(Kind.UNENDING_LEASE);
    }

    @Test
    void finalStateThatContradictsEventsIsFound() {
        WatcherEvent.Change change = changes(0).filter(one -> one.row().isPresent()).reduce((_, later) -> later).orElseThrow();
        round.watchers.forEach(watcherHistory -> watcherHistory.notes()
                .replaceAll(watcherEvent -> watcherEvent instanceof WatcherEvent.Change one && one.revision() == change.revision()
                ? new WatcherEvent.Change(one.seenNanos(), one.revision(), one.key(), Optional.empty()) : watcherEvent));
        found(Kind.WRONG_READ);
    }

    @Test
    void onlyKnownRevisionsOfOtherKeysMayBeUnseen() {
        RoundHistory unseen = new RoundHistory(1, Map.of(), 3, Map.of(), List.of(), List.of(), List.of(), List.of(), List.of());
        assertEquals(List.of(new Anomaly(Anomaly.Kind.MISSING_EVENT, "no watcher saw revision 3")),
                HistoryChecker.check(unseen, revision -> revision == 2).anomalies());
    }
}
