package io.tenon.chaos.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * The history of a round against a correct store: many clients whose operations overlap, some without an answer, watchers
 * of all and of one key, and leases. Tests change its parts to plant errors.
 */
final class CorrectRound {
    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int KEYS = 4;
    private static final long BASE = 10;
    private static final long TTL_NANOS = TimeUnit.SECONDS.toNanos(6);

    final List<Operation> operations = new ArrayList<>();
    final List<WatcherHistory> watchers = new ArrayList<>();
    final List<LeaseHistory> leases = new ArrayList<>();
    final List<LeaderStall> stalls = new ArrayList<>();
    final Map<String, KeyState> start = new HashMap<>();
    private final Map<String, KeyState> store = new HashMap<>();
    private final SplittableRandom random;
    private long revision = BASE;
    private long nowNanos;
    private int values;

    CorrectRound(long seed, int count) {
        random = new SplittableRandom(seed);
        store.put("key-0", new KeyState("old", 5, 7, 2, 0));
        start.putAll(store);
        watchers.add(new WatcherHistory("all", Optional.empty(), BASE + 1, new ArrayList<>()));
        watchers.add(new WatcherHistory("also all", Optional.empty(), BASE + 1, new ArrayList<>()));
        watchers.add(new WatcherHistory("one", Optional.of("key-1"), BASE + 1, new ArrayList<>()));
        lease();
        for (int number = 0; number < count; number++) {
            one(number);
        }
        watchers.forEach(watcherHistory -> watcherHistory.notes().add(new WatcherEvent.Progress(revision)));
    }

    RoundHistory history() {
        return new RoundHistory(BASE, start, revision, Map.copyOf(store), operations, List.of(), watchers, leases, stalls);
    }

    /** A lease that is renewed twice, and whose key goes when its time is over. */
    private void lease() {
        long granted = nowNanos;
        nowNanos += MILLI;
        store("lease", "leased", 77);
        operations.add(new Operation("l", granted, nowNanos, new ClientAction.Put("lease", "leased"), new Outcome.Done(revision, Optional.empty())));
        List<Long> renewals = List.of(nowNanos + TTL_NANOS / 3, nowNanos + TTL_NANOS / 2);
        nowNanos = renewals.getLast() + TTL_NANOS + MILLI;
        remove("lease");
        leases.add(new LeaseHistory(77, "lease", TTL_NANOS, granted, renewals, OptionalLong.empty()));
    }

    /** Its effect is now; it began a little ago and ends a little later, so operations overlap. */
    private void one(int number) {
        nowNanos += MILLI;
        String key = "key-" + random.nextInt(KEYS);
        Optional<KeyState> held = Optional.ofNullable(store.get(key));
        boolean silent = random.nextInt(20) == 0;
        ClientAction action = switch (random.nextInt(6)) {
            case 0 -> new ClientAction.Delete(key);
            case 1 -> new ClientAction.Swap(key, held.map(KeyState::value), "v" + values++);
            case 2 -> new ClientAction.Swap(key, Optional.of("never"), "v" + values++);
            case 3 -> new ClientAction.Get(key);
            default -> new ClientAction.Put(key, "v" + values++);
        };
        Outcome outcome = apply(action, held);
        boolean read = action instanceof ClientAction.Get;
        add(number, action, silent && !read ? new Outcome.Unknown("no answer") : outcome);
    }

    private void add(int number, ClientAction action, Outcome outcome) {
        operations.add(new Operation("c" + number % 5, nowNanos - 1 - random.nextLong(2 * MILLI), nowNanos + 1 + random.nextLong(2 * MILLI), action,
                outcome));
    }

    private Outcome apply(ClientAction action, Optional<KeyState> held) {
        switch (action) {
            case ClientAction.Put put -> store(put.key(), put.value(), 0);
            case ClientAction.Swap swap -> {
                if (!held.map(KeyState::value).equals(swap.expected())) {
                    return new Outcome.Refused(revision, held);
                }
                store(swap.key(), swap.value(), 0);
            }
            case ClientAction.Delete delete -> {
                if (held.isPresent()) {
                    remove(delete.key());
                }
                return new Outcome.Done(revision, held);
            }
            case ClientAction.Get get -> {
                return new Outcome.Done(revision, held);
            }
            case ClientAction.GetLocal get -> {
                return new Outcome.Done(revision, held);
            }
        }
        return new Outcome.Done(revision, Optional.empty());
    }

    private void store(String key, String value, long lease) {
        revision++;
        Optional<KeyState> before = Optional.ofNullable(store.get(key));
        KeyState keyState = new KeyState(value, before.map(KeyState::created).orElse(revision), revision, before.map(KeyState::version).orElse(0L) + 1, lease);
        store.put(key, keyState);
        tell(key, Optional.of(keyState));
    }

    private void remove(String key) {
        revision++;
        store.remove(key);
        tell(key, Optional.empty());
    }

    private void tell(String key, Optional<KeyState> row) {
        for (WatcherHistory watcherHistory : watchers) {
            if (watcherHistory.wants(key)) {
                watcherHistory.notes().add(new WatcherEvent.Change(nowNanos + MILLI / 2, revision, key, row));
            }
        }
    }
}
