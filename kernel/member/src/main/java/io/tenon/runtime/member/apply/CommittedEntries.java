package io.tenon.runtime.member.apply;

import io.tenon.api.consensus.Entry;
import io.tenon.api.loop.Inbox;
import java.util.List;
import java.util.function.Consumer;

/** The committed entries that wait for the apply loop, in order. Any thread offers them; the apply loop calls all other methods. */
final class CommittedEntries {
    private static final int MAX_LISTS = 256;

    private final Inbox<List<Entry>> lists = new Inbox<>(MAX_LISTS);
    /** Made once, because each step needs it. */
    private final Consumer<List<Entry>> open = this::open;
    private List<Entry> current = List.of();
    private int next;
    /** Entries up to this index were replaced by a snapshot. */
    private long overtaken;

    /** False if the queue is full. */
    boolean offer(List<Entry> entries) {
        return lists.offer(entries);
    }

    void onOffer(Runnable wake) {
        lists.onOffer(wake);
    }

    /** Takes lists from the queue until there is an entry for {@link #first}. False if there is none. */
    boolean fetch() {
        while (!hasFetched()) {
            if (lists.drain(open, 1) == 0) {
                return false;
            }
        }
        return true;
    }

    boolean hasFetched() {
        return next < current.size();
    }

    /** True if the queue has lists that were not fetched yet. */
    boolean hasQueued() {
        return lists.size() > 0;
    }

    Entry first() {
        return current.get(next);
    }

    void removeFirst() {
        next++;
    }

    void clear() {
        lists.drain(_ -> { }, MAX_LISTS);
        open(List.of());
    }

    /** A snapshot replaces the entries up to this index, also those that are still in the queue. */
    void dropUpTo(long index) {
        overtaken = index;
        // Entries after the snapshot may have been fetched already; none of them was applied.
        open(current);
    }

    /** Lists that were handed over before a snapshot hold no entry after it. */
    private void open(List<Entry> entries) {
        current = entries.isEmpty() || entries.getLast().index() <= overtaken ? List.of() : entries;
        next = 0;
    }
}
