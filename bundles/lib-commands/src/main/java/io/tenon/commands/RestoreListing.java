package io.tenon.commands;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.RestoreListener;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Keeps one page of the items of a restore and the totals of all, in bounded memory. Used by one thread. */
public final class RestoreListing {
    /** Of the items on a page. */
    public static final int MAX_ITEMS = 10_000;
    /** A longer key is cut in a listing. */
    public static final int MAX_KEY_BYTES = 512;
    private static final int MAX_KINDS = 1_000;
    private static final int MAX_NOTES = 100;

    private final Predicate<RestoreItem> filter;
    private final long offset;
    private final int limit;
    private final Map<Outcome, Long> outcomes = new EnumMap<>(Outcome.class);
    private final Map<String, Long> kinds = new LinkedHashMap<>();
    private final List<RestoreItem> page = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private long matching;
    private boolean isWatching;
    private long changedAgain;

    /**
     * @param filter chooses the items that pages have
     * @param offset number of such items before the page
     * @param limit  of the items on the page; at most {@link #MAX_ITEMS}
     */
    public RestoreListing(Predicate<RestoreItem> filter, long offset, int limit) {
        this.filter = filter;
        this.offset = offset;
        this.limit = Math.min(limit, MAX_ITEMS);
    }

    /** For {@link RestoreListener#onItem}. */
    public void add(RestoreItem item) {
        outcomes.merge(item.outcome(), 1L, Long::sum);
        changedAgain += isWatching && item.outcome() == Outcome.CONFLICT ? 1 : 0;
        boolean written = item.outcome() == Outcome.CREATE || item.outcome() == Outcome.OVERWRITE;
        if (written && !item.kind().isEmpty() && (kinds.size() < MAX_KINDS || kinds.containsKey(item.kind()))) {
            kinds.merge(item.kind(), 1L, Long::sum);
        }
        if (filter.test(item) && matching++ >= offset && page.size() < limit) {
            page.add(cut(item));
        }
    }

    /** The item with at most {@link #MAX_KEY_BYTES} of its key. That is copied, because a part of a row would keep the row in memory. */
    public static RestoreItem cut(RestoreItem item) {
        byte[] key = item.key().substring(0, Math.min(item.key().size(), MAX_KEY_BYTES)).toByteArray();
        return new RestoreItem(ByteString.copyFrom(key), item.kind(), item.outcome(), item.reason(), item.detail());
    }

    /** For {@link RestoreListener#onWatch}. */
    public void beginWatch() {
        isWatching = true;
    }

    /** The number of conflicts that were written, and then changed again. */
    public long changedAgain() {
        return changedAgain;
    }

    /** For {@link RestoreListener#onNote}. */
    public void note(String sentence) {
        if (notes.size() <= MAX_NOTES) {
            notes.add(notes.size() < MAX_NOTES ? sentence : "Further notes are left out.");
        }
    }

    /** The number of all items with an outcome. */
    public long count(Outcome outcome) {
        return outcomes.getOrDefault(outcome, 0L);
    }

    /** The number of written objects of each kind, in the order of their first one. */
    public Map<String, Long> kinds() {
        return Collections.unmodifiableMap(kinds);
    }

    /** The number of items on all pages. */
    public long matching() {
        return matching;
    }

    /** The chosen items. */
    public List<RestoreItem> page() {
        return List.copyOf(page);
    }

    /** Sentences about the restore as a whole. */
    public List<String> notes() {
        return List.copyOf(notes);
    }
}
