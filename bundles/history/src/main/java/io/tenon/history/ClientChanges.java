package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.api.kv.KeyHistory;
import io.tenon.history.SpanAuthors.Maker;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Decides which part of a span an undo by client takes for each key: the client's last changes, if no other change has followed or interrupted them. A change
 * without a known author is never taken, and never taken for that of another client. Used once, by one thread; blocks on the disk.
 */
final class ClientChanges {
    private static final int MAX_NAMED_RANGES = 10;
    /** The limit of the revisions that are kept from the backup, with about 32 bytes each. */
    private static final int MAX_ARCHIVED_CHANGES = 500_000;

    private final KeyHistory history;
    private final Revisions span;
    private final SpanAuthors authors;
    private final Set<Long> liveLeases;
    /** Both by the distance from the first revision of the span. */
    private final BitSet unattributed = new BitSet();
    private final BitSet likeExpiry = new BitSet();
    private Map<ByteString, List<Long>> archived = Map.of();
    private long doubtfulKeys;
    private long overwrittenKeys;

    /** What the undo does with a key. */
    sealed interface Choice {
    }

    /** No change is known to be the client's. */
    record Ignore() implements Choice {
    }

    /** The key is reported, and stays as it is. */
    record Leave(Outcome outcome, String reason) implements Choice {
    }

    /** All changes of the key in these revisions are the client's. */
    record Take(Revisions revisions) implements Choice {
    }

    /** {@code HIDDEN} stands for changes that a compaction has removed, in revisions that do not all have one maker. */
    private enum Step { CLIENT, OTHER, UNKNOWN, LIKE_EXPIRY, HIDDEN }

    /**
     * @param authors    of the span, and of the later deletions that belong to it
     * @param liveLeases the leases that exist now, whose keys no expiry has deleted
     */
    ClientChanges(KeyHistory history, Revisions span, SpanAuthors authors, Set<Long> liveLeases) {
        this.history = history;
        this.span = span;
        this.authors = authors;
        this.liveLeases = liveLeases;
    }

    /** Reads from the backup in which revisions the keys were written whose changes are hidden. Beyond a limit, they stay hidden. */
    void readHidden(Collection<KeyTrace> traces, SourceChain.Replay source, Revisions compacted) throws IOException {
        Map<ByteString, List<Long>> found = new HashMap<>();
        traces.stream().filter(trace -> steps(trace).containsValue(Step.HIDDEN)).forEach(trace -> found.put(trace.key(), new ArrayList<>()));
        if (found.isEmpty()) {
            return;
        }
        source.visit(compacted, new HistoryArchive.Rows() {
            private int count;

            @Override
            public void onPut(long revision, ByteString key, Supplier<KeyValue> version) {
                onDeletion(revision, key);
            }

            @Override
            public void onDeletion(long revision, ByteString key) {
                if (revision >= compacted.first() && count < MAX_ARCHIVED_CHANGES && found.containsKey(key)) {
                    found.get(key).add(revision);
                    count++;
                }
            }
        });
        archived = found;
    }

    /** @param kind empty for a key that is no object */
    Choice choose(KeyTrace trace, Optional<String> kind, KeyTraces traces) {
        NavigableMap<Long, Step> steps = steps(trace);
        steps.forEach((revision, step) -> {
            if (step == Step.UNKNOWN || step == Step.LIKE_EXPIRY) {
                (step == Step.UNKNOWN ? unattributed : likeExpiry).set((int) (revision - span.first()));
            }
        });
        if (!steps.containsValue(Step.CLIENT)) {
            doubtfulKeys += steps.containsValue(Step.HIDDEN) ? 1 : 0;
            return new Ignore();
        }
        Optional<Map.Entry<Long, Step>> foreign = steps.descendingMap().entrySet().stream().filter(step -> step.getValue() != Step.CLIENT).findFirst();
        if (foreign.isEmpty()) {
            return new Take(span);
        }
        long revision = foreign.get().getKey();
        Step step = foreign.get().getValue();
        if (step == Step.HIDDEN) {
            return conflict("a compaction has removed some of its changes, so their authors are not known");
        }
        if (step == Step.UNKNOWN) {
            return conflict("its change in revision " + revision + " has no known author");
        }
        if (revision == steps.lastKey()) {
            return step == Step.LIKE_EXPIRY ? expired(trace) : conflict("another client has changed it afterwards, in revision " + revision);
        }
        NavigableMap<Long, Step> earlier = steps.headMap(revision, false);
        if (revision >= span.last() || steps.higherKey(revision) > span.last()
                || kind.isPresent() && (earlier.containsValue(Step.CLIENT) || earlier.containsValue(Step.HIDDEN))) {
            // The other client has written the whole object, and so has kept the earlier changes in it.
            return conflict("another client has changed it in between, in revision " + revision);
        }
        overwrittenKeys += earlier.containsValue(Step.CLIENT) ? 1 : 0;
        return takeAfter(trace, revision, steps.higherKey(revision), traces);
    }

    /** If the client has attached the lease, the expiry has deleted a key that would still exist without that change. */
    private Choice expired(KeyTrace trace) {
        return trace.at(span.first() - 1).map(before -> before.header().getLease()).filter(lease -> lease == 0 || liveLeases.contains(lease)).isPresent()
                ? conflict("it got a lease in the span, and has expired with it; an undo without --by brings it back")
                : new Leave(Outcome.SKIP, "it had a lease, and is gone");
    }

    /** Takes the changes from {@code first} on, if a source has the version that the other client has left. */
    private Choice takeAfter(KeyTrace trace, long foreignRevision, long first, KeyTraces traces) {
        history.retainedBefore(trace.key(), first).map(NodeRequests::parse).filter(version -> version.getModRevision() == foreignRevision)
                .ifPresent(version -> traces.add(version, first));
        return trace.at(first - 1).filter(kept -> kept.revision() >= first).isPresent()
                ? conflict("no source has the value that another client wrote in revision " + foreignRevision) : new Take(new Revisions(first, span.last()));
    }

    private static Choice conflict(String reason) {
        return new Leave(Outcome.CONFLICT, reason);
    }

    /** The changes of a key in the span, and its later deletion if that belongs to the span. */
    private NavigableMap<Long, Step> steps(KeyTrace trace) {
        NavigableSet<Long> revisions = new TreeSet<>(archived.getOrDefault(trace.key(), List.of()));
        history.revisions(trace.key()).forEach(change -> revisions.add(change.revision()));
        // Read afterwards, because a compaction may come at any time.
        long compacted = Math.min(history.compactRevision(), span.last());
        trace.versions().forEach((replaced, kept) -> revisions.addAll(List.of(replaced, kept.revision(), kept.createRevision())));
        revisions.removeIf(revision -> revision < span.first() || revision > span.last());
        NavigableMap<Long, Step> steps = new TreeMap<>();
        revisions.forEach(revision -> steps.put(revision, step(trace, revision)));
        if (trace.lastDeletion() > span.last()) {
            steps.put(trace.lastDeletion(), step(trace, trace.lastDeletion()));
        }
        KeyValue previous = KeyValue.getDefaultInstance();
        for (KeyTrace.Kept kept : trace.versions().values()) {
            KeyValue next = kept.header();
            boolean isSameLife = previous.getCreateRevision() == next.getCreateRevision();
            long from = isSameLife ? previous.getModRevision() : next.getCreateRevision();
            // The counter of versions shows whether the key was written more often than is known.
            long between = next.getVersion() - (isSameLife ? previous.getVersion() : 1) - 1;
            if (from < next.getModRevision() && between > revisions.subSet(from, false, next.getModRevision(), false).size()) {
                addHidden(steps, revisions, new Revisions(Math.max(from + 1, span.first()), Math.min(next.getModRevision() - 1, compacted)));
            }
            previous = next;
        }
        return steps;
    }

    /** Adds a step for each run of revisions in which the key may have been written. */
    private void addHidden(Map<Long, Step> steps, NavigableSet<Long> known, Revisions part) {
        for (long from = part.first(); from <= part.last();) {
            long to = Math.min(part.last() + 1, Optional.ofNullable(known.ceiling(from)).orElse(Long.MAX_VALUE));
            if (from < to) {
                Maker maker = authors.of(from, to - 1);
                // Revisions of the client alone do not show that it has written this key, and they do not interrupt its changes.
                if (maker != Maker.CLIENT) {
                    steps.put(from, maker == Maker.OTHER ? Step.OTHER : Step.HIDDEN);
                } else if (known.lower(from) == null || steps.get(known.lower(from)) != Step.CLIENT) {
                    steps.put(from, Step.HIDDEN);
                }
            }
            from = to + 1;
        }
    }

    private Step step(KeyTrace trace, long revision) {
        return switch (authors.of(revision)) {
            case CLIENT -> Step.CLIENT;
            case OTHER -> Step.OTHER;
            case UNKNOWN -> authors.gaps().isEmpty() && trace.at(revision).isEmpty() && trace.at(revision - 1).map(deleted -> deleted.header().getLease())
                    .filter(lease -> lease != 0 && !liveLeases.contains(lease)).isPresent() ? Step.LIKE_EXPIRY : Step.UNKNOWN;
        };
    }

    /** After all choices: sentences on the changes that may be the client's, and are not undone. */
    List<String> unknown() {
        List<String> sentences = new ArrayList<>();
        if (!unattributed.isEmpty()) {
            sentences.add("no author is known for " + describe(unattributed) + ": " + (authors.gaps().isEmpty()
                    ? "no audit log has a record, as for a write that has timed out, a removed member, or a time without --tenon-audit"
                    : String.join("; ", authors.gaps())));
        }
        if (doubtfulKeys > 0) {
            sentences.add("a compaction has removed changes of " + doubtfulKeys + (doubtfulKeys == 1 ? " key" : " keys")
                    + ", which the client may have made; --prefix narrows the undo");
        }
        return sentences;
    }

    /** After all choices. */
    List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (!likeExpiry.isEmpty()) {
            notes.add("Keys with leases were deleted without a known author, as when a lease expires, in " + describe(likeExpiry) + ". They stay deleted.");
        }
        if (overwrittenKeys > 0) {
            notes.add("Another client has written " + overwrittenKeys + " of the keys in between. Only the changes after its last write are undone.");
        }
        return notes;
    }

    private String describe(BitSet revisions) {
        List<String> ranges = new ArrayList<>();
        int from = revisions.nextSetBit(0);
        while (from >= 0 && ranges.size() < MAX_NAMED_RANGES) {
            int to = revisions.nextClearBit(from);
            ranges.add((span.first() + from) + (to - from > 1 ? "-" + (span.first() + to - 1) : ""));
            from = revisions.nextSetBit(to);
        }
        return (revisions.cardinality() == 1 ? "revision " : "the revisions ") + String.join(", ", ranges)
                + (from < 0 ? "" : " and " + revisions.get(from, revisions.length()).cardinality() + " more");
    }
}
