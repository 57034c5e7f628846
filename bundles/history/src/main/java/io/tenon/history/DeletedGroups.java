package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.history.DeletedGroup.Request;
import io.tenon.api.history.DeletedGroup.Undone;
import io.tenon.spi.history.HistoryKeeper.Deletion;
import io.tenon.spi.history.KeyInterpreter.Action;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Recorded deletions, in the groups in which they come back: each request that deleted several keys is one, and so are the single keys of one action. Other
 * single keys are grouped by minute and family. Used by one thread.
 */
final class DeletedGroups {
    /** Half a KiB each at most. When there are more, small ones go first. */
    static final int MOST_GROUPS = 10_000;
    static final int SECONDS_OF_GROUP = 60;
    /** Bounds the memory that a restore needs to find the newest value of each key. */
    static final int MOST_SINGLE_KEYS = 100_000;
    /** Of all actions together, with up to 16 bytes each. When there are more, the oldest actions go. */
    static final int MAX_ACTION_KEYS = 500_000;
    /** New ones in a namespace and minute. More are one command for many objects, and are grouped like other single keys. */
    static final int MAX_ACTIONS_A_MINUTE = 50;
    /** Not by time, because the clock may have been set back; and not by number, because missed deletions are recorded late. */
    static final Comparator<Group> NEWEST_FIRST = Comparator.comparingLong(Group::firstRevision).thenComparingLong(Group::number).reversed();
    private static final int MAX_TITLE_CHARACTERS = 400;
    /** Of a key that is kept for display. */
    private static final int MOST_KEY_BYTES = 128;
    private static final int LARGE_KEYS = 100;
    private static final int PART_DROPPED = 10;
    private static final ByteString SLASH = ByteString.copyFromUtf8("/");
    private static final ByteString KUBERNETES = ByteString.copyFromUtf8("/registry/");

    private final TreeMap<Long, Group> byNumber = new TreeMap<>();
    /** Groups of single keys that take more, by family. All of them are in {@link #byNumber}, too. */
    private final Map<Kin, Group> open = new HashMap<>();
    /** The numbers of the groups that take more keys of an action, by its id. */
    private final Map<String, Long> ofAction = new HashMap<>();
    private long actionKeys;
    /** By the hash of a namespace, how many actions have begun there in this minute. */
    private final Map<Integer, Integer> newActions = new HashMap<>();
    private long newActionsMinute;
    /** When closed groups were last removed from the open ones. */
    private long sweptSeconds;
    private long nextNumber;
    private long removals;
    /** 0 while no group was dropped. Any thread reads it. */
    private volatile long droppedRevision;

    /** Single keys that were found in the rows may be months old, so they never join those that are deleted now. */
    private record Kin(ByteString family, Request request) {
    }

    /** The action behind the keys of a group. Id and title are empty after a purge, because they may have a purged name. */
    record Cause(String id, String title, ActionRevisions revisions) {
    }

    /**
     * What is known of a group besides its keys.
     *
     * @param isPurged a purge has removed some of its keys
     */
    record Marks(boolean isRoutine, Undone undone, boolean isPurged) {
        static final Marks NONE = new Marks(false, Undone.NO, false);
        static final Marks ROUTINE = new Marks(true, Undone.NO, false);

        /** The marks of a group that has got another key. */
        private Marks grown() {
            return undone == Undone.YES ? new Marks(isRoutine, Undone.PARTLY, isPurged) : this;
        }
    }

    /**
     * Deleted keys that come back together.
     *
     * @param seconds of the first deletion, since 1970
     * @param family  of single keys, or the namespace of an action; empty for a request that deleted several
     * @param prefix  what all keys have in common
     * @param first   in key order; cut if it is long
     * @param last    in key order; cut if it is long
     */
    record Group(long number, long seconds, long firstRevision, long lastRevision, long keys, Request request, ByteString family, ByteString prefix,
                 ByteString first, ByteString last, String user, Optional<Cause> cause, Marks marks) {

        Group(long number, long seconds, long firstRevision, long lastRevision, long keys, Request request, ByteString family, ByteString prefix,
              ByteString first, ByteString last, String user) {
            this(number, seconds, firstRevision, lastRevision, keys, request, family, prefix, first, last, user, Optional.empty(), Marks.NONE);
        }

        Group with(Marks other) {
            return new Group(number, seconds, firstRevision, lastRevision, keys, request, family, prefix, first, last, user, cause, other);
        }

        boolean isOfSingleKeys() {
            return request == Request.KEYS || request == Request.UNKNOWN && (keys == 1 || firstRevision != lastRevision);
        }

        /** Whether this group has a key that was deleted in one of its revisions, if no request for several keys did that. */
        boolean hasKey(ByteString key) {
            return cause.isPresent() ? key.startsWith(prefix) : !isOfSingleKeys() || DeletedGroups.family(key).equals(family);
        }

        /** Whether a key may be one of this group, as far as its first and last key and its family show that. */
        boolean spans(ByteString key) {
            Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
            return hasKey(key) && order.compare(first, cut(key)) <= 0 && order.compare(cut(key), last) <= 0;
        }

        /** The Kubernetes namespace of keys that do not share a folder; otherwise empty. */
        String namespace() {
            return isOfSingleKeys() && (cause.isPresent() || prefix.startsWith(KUBERNETES)) && !prefix.endsWith(family.concat(SLASH))
                    ? family.toStringUtf8() : "";
        }

        /** Whether it has single objects of Kubernetes, without an action. */
        boolean isOfObjects() {
            return cause.isEmpty() && isOfSingleKeys() && prefix.startsWith(KUBERNETES);
        }

        /** The key of the object that the title names. The id of an action in Kubernetes ends with it, after a space. It omits only the usual prefix. */
        Optional<ByteString> titleKey() {
            return cause.map(known -> ByteString.copyFromUtf8(known.id.substring(known.id.indexOf(' ') + 1)))
                    .map(key -> key.startsWith(SLASH) ? key : KUBERNETES.concat(key));
        }

        /** Groups of a lower rank are removed first when there are too many. */
        private int rank() {
            return marks.isRoutine ? 0 : keys >= LARGE_KEYS ? 3 : isOfObjects() ? 1 : 2;
        }

        boolean overlaps(long from, long to) {
            return firstRevision <= to && lastRevision >= from;
        }

        /** This group without some of its keys, and with the first and last of the others. */
        Group without(long removedKeys, ByteString firstLeft, ByteString lastLeft) {
            // A group of unknown kind with one key counts as one of single keys, which is found by its family.
            boolean becomesSingle = request == Request.UNKNOWN && !isOfSingleKeys() && keys - removedKeys <= 1;
            return new Group(number, seconds, firstRevision, lastRevision, Math.max(1, keys - removedKeys), request,
                    becomesSingle ? DeletedGroups.family(firstLeft) : family, prefix, cut(firstLeft), cut(lastLeft), user,
                    cause.map(known -> new Cause("", "", known.revisions)), new Marks(marks.isRoutine, marks.undone, marks.isPurged || removedKeys > 0));
        }

        private Group with(long seconds, Deletion deletion) {
            Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
            ByteString key = cut(deletion.first());
            // Missed deletions are found after newer ones were told.
            return new Group(number, Math.min(this.seconds, seconds), Math.min(firstRevision, deletion.revision()),
                    Math.max(lastRevision, deletion.revision()), keys + 1, request, family, folder(common(prefix, folder(key))),
                    order.compare(key, first) < 0 ? key : first, order.compare(key, last) > 0 ? key : last, user.equals(deletion.user()) ? user : "several",
                    cause, marks.grown());
        }
    }

    /** @param nextNumber of the next group */
    DeletedGroups(List<Group> saved, long nextNumber) {
        for (Group group : saved) {
            byNumber.put(group.number, group);
            group.cause.ifPresent(cause -> ofAction.put(cause.id, group.number));
            actionKeys += actionKeys(group);
        }
        this.nextNumber = nextNumber;
    }

    long nextNumber() {
        return nextNumber;
    }

    /** Oldest first. */
    List<Group> all() {
        return List.copyOf(byNumber.values());
    }

    /**
     * Records a deletion, and returns the group that has it now.
     *
     * @param request how its keys were deleted
     */
    Group add(long seconds, Deletion deletion, Request request) {
        Group group = deletion.keys() == 1 ? single(seconds, deletion, request, Marks.NONE)
                : several(seconds, deletion, request);
        return keep(group);
    }

    /** As {@link #add(long, Deletion, Request)}, for a single key that the application's routine cleanup has deleted. */
    Group addRoutine(long seconds, Deletion deletion, Request request) {
        return keep(single(seconds, deletion, request, Marks.ROUTINE));
    }

    /** As {@link #add(long, Deletion, Request)}, for a single key that an action has deleted. */
    Group add(long seconds, Deletion deletion, Request request, Action action) {
        String id = shorten(action.id());
        if (!ofAction.containsKey(id) && !mayBegin(seconds, action)) {
            return add(seconds, deletion, request);
        }
        ByteString key = cut(deletion.first());
        Group group = Optional.ofNullable(ofAction.get(id)).map(byNumber::get).filter(before -> actionKeys(before) < MAX_ACTION_KEYS / 2)
                .map(before -> before.with(seconds, deletion))
                .orElseGet(() -> new Group(nextNumber++, seconds, deletion.revision(), deletion.revision(), 1, request == Request.UNKNOWN ? request
                : Request.KEYS,
                        cut(ByteString.copyFromUtf8(action.namespace())), folder(key), key, key, deletion.user(),
                        Optional.of(new Cause(id, shorten(action.title()), new ActionRevisions())), Marks.NONE));
        actionKeys -= actionKeys(group);
        group.cause.orElseThrow().revisions.add(deletion.revision());
        actionKeys += actionKeys(group);
        ofAction.put(id, group.number);
        if (actionKeys > MAX_ACTION_KEYS) {
            dropOldActions(group);
        }
        return keep(group);
    }

    private boolean mayBegin(long seconds, Action action) {
        if (seconds / SECONDS_OF_GROUP != newActionsMinute || newActions.size() > MOST_GROUPS) {
            newActionsMinute = seconds / SECONDS_OF_GROUP;
            newActions.clear();
        }
        return newActions.merge(action.namespace().hashCode(), 1, Integer::sum) <= MAX_ACTIONS_A_MINUTE;
    }

    private static String shorten(String text) {
        return text.substring(0, Math.min(text.length(), MAX_TITLE_CHARACTERS));
    }

    private static int actionKeys(Group group) {
        return group.cause.map(cause -> cause.revisions.count()).orElse(0);
    }

    private void dropOldActions(Group growing) {
        for (Group old : all()) {
            if (actionKeys > MAX_ACTION_KEYS - MAX_ACTION_KEYS / PART_DROPPED && old.cause.isPresent() && old.number != growing.number) {
                drop(List.of(old));
            }
        }
    }

    private Group keep(Group group) {
        byNumber.put(group.number, group);
        if (byNumber.size() > MOST_GROUPS) {
            dropSmall();
        }
        return group;
    }

    private Group several(long seconds, Deletion deletion, Request request) {
        ByteString first = cut(deletion.first());
        ByteString last = cut(deletion.last());
        ByteString common = common(first, last);
        ByteString folder = folder(common);
        return new Group(nextNumber++, seconds, deletion.revision(), deletion.revision(), deletion.keys(), request, ByteString.EMPTY,
                folder.isEmpty() ? common : folder, first, last, deletion.user());
    }

    /**
     * A routine group takes no other key, which it would hide. The reverse is allowed, because the groups of a family are told apart only by their revisions,
     * and so only one of them can be open.
     */
    private Group single(long seconds, Deletion deletion, Request told, Marks marks) {
        Request request = told == Request.UNKNOWN ? told : Request.KEYS;
        ByteString key = cut(deletion.first());
        ByteString family = family(deletion.first());
        Group before = open.get(new Kin(family, request));
        // The clock may have been set back. Missed deletions come in any order.
        boolean continues = before != null && seconds - before.seconds < SECONDS_OF_GROUP && before.keys < MOST_SINGLE_KEYS
                && (request == Request.UNKNOWN || before.seconds - seconds < SECONDS_OF_GROUP)
                && (marks.isRoutine || !before.marks.isRoutine);
        Group group = continues ? before.with(seconds, deletion) : new Group(nextNumber++, seconds, deletion.revision(), deletion.revision(), 1,
                request, family, folder(key), key, key, deletion.user(), Optional.empty(), marks);
        if (seconds != sweptSeconds) {
            sweptSeconds = seconds;
            open.values().removeIf(old -> seconds - old.seconds >= SECONDS_OF_GROUP);
        }
        open.put(new Kin(family, request), group);
        return group;
    }

    /**
     * Records how far a group was undone, unless an earlier restore has got as far. Returns the group if that has changed it.
     *
     * @param restored the group as the restore has read it; it may have got more keys since
     */
    Optional<Group> markUndone(Group restored, Undone undone) {
        Optional<Group> marked = Optional.ofNullable(byNumber.get(restored.number)).flatMap(now -> {
            Marks marks = new Marks(now.marks.isRoutine, undone, now.marks.isPurged);
            return Optional.of(now.with(now.keys > restored.keys ? marks.grown() : marks)).filter(next -> next.marks.undone.compareTo(now.marks.undone) > 0);
        });
        marked.ifPresent(group -> {
            byNumber.put(group.number, group);
            open.computeIfPresent(new Kin(group.family, group.request), (_, now) -> now.number == group.number ? group : now);
        });
        return marked;
    }

    /** Grows whenever a group or some of its keys are removed. */
    long removals() {
        return removals;
    }

    /** Replaces the group of the same number by one that has lost keys. It takes no more keys. */
    void replace(Group smaller) {
        removeAll(List.of(smaller));
        byNumber.put(smaller.number, smaller);
        actionKeys += actionKeys(smaller);
    }

    /** Removes these groups. */
    void removeAll(List<Group> gone) {
        for (Group group : gone) {
            removals++;
            Optional.ofNullable(byNumber.remove(group.number)).ifPresent(removed -> {
                actionKeys -= actionKeys(removed);
                removed.cause.ifPresent(cause -> ofAction.remove(cause.id, removed.number));
            });
            open.computeIfPresent(new Kin(group.family, group.request), (_, now) -> now.number == group.number ? null : now);
        }
    }

    /** Removes groups that no operator has purged. A restore must still allow for their deletions. */
    void drop(List<Group> gone) {
        gone.forEach(group -> noteDropped(group.lastRevision));
        removeAll(gone);
    }

    void noteDropped(long revision) {
        droppedRevision = Math.max(droppedRevision, revision);
    }

    /** Deletions up to this revision may have lost their record; 0 if none has. */
    long droppedRevision() {
        return droppedRevision;
    }

    /** How many groups take more keys. */
    int openGroups() {
        return open.size();
    }

    /** A busy cluster deletes single keys all the time; they must not displace an action of a user, nor the deletion of a whole prefix. */
    private void dropSmall() {
        drop(byNumber.values().stream().sorted(Comparator.comparingInt(Group::rank).thenComparingLong(Group::number))
                .limit(MOST_GROUPS / PART_DROPPED).toList());
    }

    /** @throws io.tenon.api.RefusedException no group has this number */
    static Group numbered(List<Group> groups, long number) {
        return groups.stream().filter(group -> group.number == number).findFirst().orElseThrow(() ->
                Refusal.of(StatusCode.NOT_FOUND, "there is no deletion " + number + " on this member; 'deleted' lists them").asException());
    }

    /**
     * Keys of one family belong together: those of one folder, and below {@code /registry/}, where Kubernetes has a key of
     * {@code /registry/<resource>/<namespace>/<name>}, those of one namespace and the namespace itself.
     */
    static ByteString family(ByteString key) {
        ByteString folder = folder(cut(key));
        if (!key.startsWith(KUBERNETES) || folder.size() <= KUBERNETES.size()) {
            return folder;
        }
        List<ByteString> names = names(folder.substring(KUBERNETES.size()));
        if (names.size() > 1) {
            return names.getLast();
        }
        return names.getFirst().toStringUtf8().equals("namespaces") ? cut(key).substring(folder.size()) : names.getFirst();
    }

    private static List<ByteString> names(ByteString path) {
        List<ByteString> names = new ArrayList<>();
        int from = 0;
        for (int at = 0; at < path.size(); at++) {
            if (path.byteAt(at) == '/') {
                names.add(path.substring(from, at));
                from = at + 1;
            }
        }
        return names;
    }

    /** Up to the last slash. */
    private static ByteString folder(ByteString key) {
        int end = key.size();
        while (end > 0 && key.byteAt(end - 1) != '/') {
            end--;
        }
        return key.substring(0, end);
    }

    private static ByteString common(ByteString one, ByteString other) {
        int size = 0;
        while (size < one.size() && size < other.size() && one.byteAt(size) == other.byteAt(size)) {
            size++;
        }
        return one.substring(0, size);
    }

    /** The part of a key that a group keeps. */
    static ByteString cut(ByteString key) {
        return key.substring(0, Math.min(key.size(), MOST_KEY_BYTES));
    }
}
