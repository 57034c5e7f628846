package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Detail;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.commands.KeyPattern;
import io.tenon.history.KeyTrace.Kept;
import io.tenon.spi.history.KeyInterpreter.KeyReader;
import io.tenon.spi.history.UndoTask;
import io.tenon.spi.history.UndoTask.ChangedKey;
import io.tenon.wire.mvccpb.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Ends the undo of a span: compares the store with the state at its start, and reports each key that differs (ADR 67). It does not know the plan, so no
 * rule that skips a key can hide a difference. Used once, by one thread; blocks.
 */
record FinalComparison(Installations installations, KeyReader now, UndoneLines listener) {
    /** The controllers get more time for as long as the differences reach a new state within this time. */
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final long POLL_MILLIS = 1_000;
    private static final int MAX_NOTES = 30;
    private static final int MAX_NAMED_KEYS = 10;

    /** @param before empty if the key did not exist at the start of the span */
    record PlainKey(ByteString key, Optional<Kept> before) {
    }

    /**
     * Another lease is no difference if the earlier one has ended: the key's owner has registered it again, or the operator has asked for it without a lease.
     *
     * @param leases those that exist now
     */
    void compare(PlainKey plain, Set<Long> leases) {
        Optional<KeyValue> present = now.get(plain.key);
        long lease = plain.before.map(before -> before.header().getLease()).orElse(0L);
        boolean hasLeaseEnded = lease != 0 && !leases.contains(lease);
        if (plain.before.isEmpty()) {
            present.ifPresent(_ -> report(plain, "it did not exist at the start of the span", Detail.NONE));
        } else if (present.isEmpty()) {
            report(plain, hasLeaseEnded ? "it is absent, and its lease has ended" : "it is absent", hasLeaseEnded ? Detail.LEASE_ENDED : Detail.NONE);
        } else if (!present.get().getValue().equals(plain.before.get().value().get())) {
            report(plain, "it has another value", Detail.NONE);
        } else if (present.get().getLease() != lease && !hasLeaseEnded) {
            report(plain, "it has this value, but another lease", Detail.NONE);
        }
    }

    private void report(PlainKey plain, String reason, Detail detail) {
        listener.onDifference(new RestoreItem(plain.key, "", Outcome.CONFLICT, reason, detail));
    }

    /** @param watch zero if the operator does not wait for the controllers; their pending work is then no difference */
    void run(UndoTask task, Duration watch) throws InterruptedException {
        List<ChangedKey> unnamed = task.keys().stream().filter(key -> !listener.hasProblem(key.key())).toList();
        long pending = 0;
        Map<String, List<ByteString>> accepted = new TreeMap<>();
        for (var part : installations.split(unnamed, ChangedKey::key).entrySet()) {
            Function<List<ChangedKey>, List<RestoreItem>> comparison =
                    keys -> part.getKey().differences(new UndoTask(task.firstRevision(), keys, task.created()), now);
            List<RestoreItem> found = comparison.apply(part.getValue());
            for (RestoreItem item : watch.isPositive() ? await(found, part.getValue(), comparison) : found) {
                if (item.outcome() == Outcome.UNCHANGED) {
                    accepted.computeIfAbsent(item.kind() + ", " + item.reason(), _ -> new ArrayList<>()).add(item.key());
                } else if (item.outcome() == Outcome.CONFLICT || watch.isPositive()) {
                    listener.onDifference(new RestoreItem(item.key(), item.kind(), Outcome.CONFLICT, item.reason()));
                } else {
                    pending++;
                }
            }
        }
        listAccepted(accepted);
        if (pending > 0) {
            listener.onNote("Objects that still wait for their controllers: " + pending + ". Without --no-wait, the command checks those too.");
        } else if (!unnamed.isEmpty() && task.keys().stream().noneMatch(key -> listener.hasProblem(key.key()))) {
            listener.onNote("The final comparison has found no " + (accepted.isEmpty() ? "" : "other ") + "difference among the objects that it could check.");
        }
    }

    private void listAccepted(Map<String, List<ByteString>> accepted) {
        accepted.entrySet().stream().limit(MAX_NOTES).forEach(group -> listener.onNote("Accepted difference (" + group.getKey() + "): "
                + group.getValue().stream().limit(MAX_NAMED_KEYS).map(KeyPattern::word).collect(Collectors.joining(", "))
                + (group.getValue().size() > MAX_NAMED_KEYS ? " and " + (group.getValue().size() - MAX_NAMED_KEYS) + " more" : "")));
        if (accepted.size() > MAX_NOTES) {
            listener.onNote("Further objects with accepted differences: " + accepted.values().stream().skip(MAX_NOTES).mapToInt(List::size).sum() + ".");
        }
    }

    private List<RestoreItem> await(List<RestoreItem> first, List<ChangedKey> keys, Function<List<ChangedKey>, List<RestoreItem>> comparison)
            throws InterruptedException {
        List<RestoreItem> found = first;
        Set<Integer> seenStates = new HashSet<>(Set.of(first.hashCode()));
        long startNanos = System.nanoTime();
        long progressNanos = System.nanoTime();
        while (found.stream().anyMatch(item -> item.outcome() == Outcome.SKIP) && System.nanoTime() - progressNanos < PROGRESS_TIMEOUT.toNanos()
                && System.nanoTime() - startNanos < TIMEOUT.toNanos()) {
            listener.onReading("waiting for the controllers since " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos)
                    + " s; objects that still differ: " + found.stream().filter(item -> item.outcome() != Outcome.UNCHANGED).count());
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            Set<ByteString> differing = found.stream().map(RestoreItem::key).collect(Collectors.toSet());
            found = comparison.apply(keys.stream().filter(key -> differing.contains(key.key())).toList());
            progressNanos = seenStates.add(found.hashCode()) ? System.nanoTime() : progressNanos;
        }
        return found;
    }
}
