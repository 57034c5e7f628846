package io.tenon.history;

import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.history.ChangeAuthors;
import io.tenon.api.history.RestoreRequest.Revisions;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Knows for each revision of a span whether one client has made it, in two bits. Used by one thread. */
final class SpanAuthors {
    private static final int MAX_REVISIONS = 50_000_000;
    private static final int MAX_NAMED_CLIENTS = 10;

    private final Revisions span;
    private final BitSet ofClient = new BitSet();
    private final BitSet known = new BitSet();
    private final SortedSet<String> others = new TreeSet<>();
    private final Set<String> gaps = new LinkedHashSet<>();

    enum Maker { CLIENT, OTHER, UNKNOWN }

    /** Asks the members, and blocks. */
    SpanAuthors(ChangeAuthors authors, String client, Revisions span, Consumer<String> progress) throws InterruptedException {
        this.span = span;
        if (span.last() - span.first() >= MAX_REVISIONS) {
            throw Refusal.of(StatusCode.OUT_OF_RANGE, "an undo by client takes at most " + MAX_REVISIONS + " revisions").asException();
        }
        for (long from = span.first(); from <= span.last(); from += ChangeAuthors.MAX_REVISIONS) {
            progress.accept("reading the audit logs at revision " + from + " of " + span.last());
            ChangeAuthors.Found found = authors.find(LongStream.range(from, Math.min(span.last() + 1, from + ChangeAuthors.MAX_REVISIONS)).boxed()
                    .collect(Collectors.toCollection(TreeSet::new))).orElseThrow(() -> Refusal.of(StatusCode.FAILED_PRECONDITION,
                    "nothing was changed, because only the audit log knows the authors of changes, and this member runs without --tenon-audit").asException());
            gaps.addAll(found.gaps());
            found.authors().forEach((revision, author) -> {
                known.set(bit(revision));
                if (author.client().equals(client)) {
                    ofClient.set(bit(revision));
                } else if (others.size() < MAX_NAMED_CLIENTS) {
                    others.add(author.client());
                }
            });
        }
    }

    private int bit(long revision) {
        return (int) (revision - span.first());
    }

    /** The maker that all of these revisions have; {@code UNKNOWN} if some are the client's and some are not. */
    Maker of(long first, long last) {
        if (ofClient.nextClearBit(bit(first)) > bit(last)) {
            return Maker.CLIENT;
        }
        int next = ofClient.nextSetBit(bit(first));
        return known.nextClearBit(bit(first)) > bit(last) && (next < 0 || next > bit(last)) ? Maker.OTHER : Maker.UNKNOWN;
    }

    Maker of(long revision) {
        return ofClient.get(bit(revision)) ? Maker.CLIENT : known.get(bit(revision)) ? Maker.OTHER : Maker.UNKNOWN;
    }

    boolean hasClient() {
        return !ofClient.isEmpty();
    }

    /** Some of the other clients. */
    List<String> others() {
        return List.copyOf(others);
    }

    List<String> gaps() {
        return List.copyOf(gaps);
    }
}
