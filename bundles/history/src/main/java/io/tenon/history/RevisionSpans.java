package io.tenon.history;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** Finds a span of revisions that overlaps another one, in logarithmic time. Both ends of a span are included, and spans may overlap. Immutable. */
final class RevisionSpans<T> {
    /** For each first revision, the span that ends last of all that begin there or before. */
    private final TreeMap<Long, T> farthest = new TreeMap<>();
    private final ToLongFunction<T> last;

    RevisionSpans(List<T> spans, ToLongFunction<T> first, ToLongFunction<T> last) {
        this.last = last;
        for (T span : spans.stream().sorted(Comparator.comparingLong(first)).toList()) {
            if (farthest.isEmpty() || last.applyAsLong(span) > last.applyAsLong(farthest.lastEntry().getValue())) {
                farthest.put(first.applyAsLong(span), span);
            }
        }
    }

    /** One of the spans that have a revision from {@code from} to {@code to}. */
    Optional<T> overlapping(long from, long to) {
        return Optional.ofNullable(farthest.floorEntry(to)).map(Map.Entry::getValue).filter(span -> last.applyAsLong(span) >= from);
    }
}
