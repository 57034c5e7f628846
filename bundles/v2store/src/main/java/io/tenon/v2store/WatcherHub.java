package io.tenon.v2store;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.v2.V2Error;
import io.tenon.api.v2.V2Event;
import io.tenon.api.v2.V2Node;
import io.tenon.api.v2.V2Watch;
import io.tenon.api.v2.V2Watcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** Sends the tree's changes to watchers, and recent changes to those that come later. Owned by the apply loop. */
final class WatcherHub {
    /** End of the range of paths below a directory: the character after the slash. */
    private static final String BEHIND_CHILDREN = "0";

    private final EventHistory history = new EventHistory();
    private final TreeMap<String, List<Registration>> byPath = new TreeMap<>();
    private final LongSupplier index;
    private volatile int watchers;

    /** Compared by identity: two clients may have equal watches. */
    private static final class Registration {
        private final V2Watch watch;
        private final V2Watcher watcher;

        Registration(V2Watch watch, V2Watcher watcher) {
            this.watch = watch;
            this.watcher = watcher;
        }
    }

    /** @param index returns the tree's index */
    WatcherHub(LongSupplier index) {
        this.index = index;
    }

    EventHistory history() {
        return history;
    }

    /** The number of watchers. Thread-safe. */
    int watchers() {
        return watchers;
    }

    void watch(V2Watch asked, V2Watcher watcher) {
        if (asked.fromIndex() != 0 && Long.compareUnsigned(asked.fromIndex(), history.oldest()) < 0) {
            watcher.refused(new V2Error(V2Error.HISTORY_CLEARED, "the requested history has been cleared [" + history.oldest() + "/"
                    + Long.toUnsignedString(asked.fromIndex()) + "]", index.getAsLong()));
            return;
        }
        long first = asked.fromIndex() == 0 ? index.getAsLong() + 1 : asked.fromIndex();
        V2Watch watch = new V2Watch(NodePaths.clean(asked.path()), asked.recursive(), asked.stream(), first);
        watcher.begun(index.getAsLong());
        // Past changes include those of hidden nodes, as in etcd.
        List<V2Event> known = first < 0 ? List.of() : history.from(first, event -> concerns(event, watch));
        if (!watch.stream() && !known.isEmpty()) {
            watcher.changed(known.getFirst());
            return;
        }
        known.forEach(watcher::changed);
        byPath.computeIfAbsent(watch.path(), none -> new ArrayList<>(1)).add(new Registration(watch, watcher));
        watchers++;
    }

    void add(V2Event event) {
        history.add(event);
        if (byPath.isEmpty()) {
            return;
        }
        String path = event.node().key();
        for (Optional<String> at = watchedAbove(path, path); at.isPresent(); at = at.get().equals(NodePaths.ROOT) ? Optional.empty()
                : watchedAbove(path, NodePaths.parent(at.get()))) {
            tell(at.get(), event);
        }
        if (takesWhatIsBelow(event)) {
            List.copyOf(byPath.subMap(path + "/", path + BEHIND_CHILDREN).keySet()).forEach(below -> tell(below, event));
        }
    }

    /**
     * The longest watched path that leads to a node, from a directory of it upwards. A path may have thousands of levels, and few are watched: it skips those
     * between by the order of the watched paths.
     */
    private Optional<String> watchedAbove(String path, String from) {
        String at = from;
        while (true) {
            String before = byPath.floorKey(at);
            if (before == null) {
                return Optional.empty();
            }
            if (before.equals(path) || NodePaths.isBelow(path, before)) {
                return Optional.of(before);
            }
            at = NodePaths.common(path, before);
        }
    }

    private void tell(String path, V2Event event) {
        List<Registration> here = byPath.get(path);
        if (here == null) {
            return;
        }
        watchers -= removeIf(path, here, one -> {
            boolean told = Long.compareUnsigned(event.index(), one.watch.fromIndex()) >= 0 && concerns(event, one.watch)
                    && !NodePaths.isHiddenBelow(event.node().key(), path);
            if (told) {
                one.watcher.changed(event);
            }
            return told && !one.watch.stream();
        });
    }

    private int removeIf(String path, List<Registration> here, java.util.function.Predicate<Registration> over) {
        int before = here.size();
        here.removeIf(over);
        if (here.isEmpty()) {
            byPath.remove(path);
        }
        return before - here.size();
    }

    private static boolean concerns(V2Event event, V2Watch watch) {
        String changed = event.node().key();
        if (changed.equals(watch.path())) {
            return true;
        }
        if (NodePaths.isBelow(changed, watch.path())) {
            return watch.recursive();
        }
        return takesWhatIsBelow(event) && NodePaths.isBelow(watch.path(), changed);
    }

    private static boolean takesWhatIsBelow(V2Event event) {
        return (event.action().equals(Action.DELETE.word) || event.action().equals(NodeTree.EXPIRE))
                && event.previous().filter(node -> node.kind() == V2Node.Kind.DIRECTORY).isPresent();
    }

    /** Removes the watchers whose clients have disconnected. */
    void look() {
        for (String path : List.copyOf(byPath.keySet())) {
            watchers -= removeIf(path, byPath.get(path), one -> !one.watcher.isWanted());
        }
    }

    /** Ends all watches; the clients may watch again, at another version of this bundle. */
    void end(Refusal reason) {
        List<Registration> all = byPath.values().stream().flatMap(List::stream).toList();
        byPath.clear();
        watchers = 0;
        all.forEach(one -> one.watcher.ended(reason, Math.max(index.getAsLong(), one.watch.fromIndex() - 1)));
    }

    /** The tree was replaced, and the changes that led to the new one are unknown. */
    void beginAnew() {
        history.beginAfter(index.getAsLong());
        end(Refusals.WATCH_CANCELED);
    }

    /**
     * The last changes of the tree, for watchers that ask for past changes. Every index has a change; changes that are not sent to watchers are not kept.
     * Owned by the apply loop.
     */
    static final class EventHistory {
        /** etcd's limit. */
        static final int MOST_CHANGES = 1000;
        /** The limit for large changes, of which fewer are kept. */
        static final long MOST_BYTES = Math.min(64L << 20, HeapBudget.V2_STORE.bytes() / 4);
        private static final int EVENT_BYTES = 200;

        private final TreeMap<Long, V2Event> events = new TreeMap<>();
        private long oldest = 1;
        private long bytes;

        /** Removes all changes; the history begins with the next one. */
        void beginAfter(long index) {
            events.clear();
            bytes = 0;
            oldest = index + 1;
        }

        void add(V2Event event) {
            events.put(event.index(), event);
            bytes += bytes(event);
            trim(event.index());
        }

        /** Removes changes that are too old at this index, which also counts changes that are not sent to watchers. */
        void trim(long index) {
            forgetUpTo(index - MOST_CHANGES);
            while (bytes > MOST_BYTES && events.size() > 1) {
                forgetUpTo(events.firstKey());
            }
        }

        private void forgetUpTo(long index) {
            var gone = events.headMap(index, true);
            gone.values().forEach(event -> bytes -= bytes(event));
            gone.clear();
            oldest = Math.max(oldest, index + 1);
        }

        /** The index of the first change that is known. */
        long oldest() {
            return oldest;
        }

        /** The wanted changes from an index on, oldest first. */
        List<V2Event> from(long index, Predicate<V2Event> wanted) {
            return events.tailMap(index).values().stream().filter(wanted).toList();
        }

        /** For the next version of this bundle. */
        List<V2Event> all() {
            return new ArrayList<>(events.values());
        }

        void takeOver(long first, List<V2Event> known) {
            beginAfter(first - 1);
            known.forEach(this::add);
        }

        private static long bytes(V2Event event) {
            return EVENT_BYTES + bytes(event.node()) + event.previous().map(EventHistory::bytes).orElse(0L);
        }

        private static long bytes(V2Node node) {
            return (long) node.key().length() + node.value().map(String::length).orElse(0);
        }
    }
}
