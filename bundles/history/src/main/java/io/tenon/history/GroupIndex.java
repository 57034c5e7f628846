package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.history.DeletedGroups.Group;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/** Finds the recorded deletion of a deleted key, in logarithmic time. Thread-safe. */
final class GroupIndex {
    private final Map<Long, Group> ofSeveral = new HashMap<>();
    private final Map<ByteString, RevisionSpans<Group>> ofSingles = new HashMap<>();
    private final LongPredicate maybeSingle;
    private final List<Group> actions;
    /** The revisions of all actions, ascending, and for each the position of its group. Made when they are first needed. */
    private long[] actionRevisions = {};
    private int[] actionPositions = {};

    /** @param maybeSingle false for a revision in which no request deleted a single key */
    GroupIndex(List<Group> groups, LongPredicate maybeSingle) {
        this.maybeSingle = maybeSingle;
        groups.stream().filter(group -> !group.isOfSingleKeys()).forEach(group -> ofSeveral.put(group.firstRevision(), group));
        actions = groups.stream().filter(group -> group.cause().isPresent()).toList();
        groups.stream().filter(group -> group.isOfSingleKeys() && group.cause().isEmpty()).collect(Collectors.groupingBy(Group::family))
                .forEach((family, members) -> ofSingles.put(family, new RevisionSpans<>(members, Group::firstRevision, Group::lastRevision)));
    }

    private synchronized Optional<Group> ofAction(long revision) {
        if (actionRevisions.length == 0 && !actions.isEmpty()) {
            List<long[]> ofEach = actions.stream().map(group -> group.cause().orElseThrow().revisions().toArray()).toList();
            actionRevisions = ofEach.stream().flatMapToLong(Arrays::stream).sorted().toArray();
            actionPositions = new int[actionRevisions.length];
            for (int position = 0; position < ofEach.size(); position++) {
                for (long one : ofEach.get(position)) {
                    actionPositions[Arrays.binarySearch(actionRevisions, one)] = position;
                }
            }
        }
        int at = Arrays.binarySearch(actionRevisions, revision);
        return at < 0 ? Optional.empty() : Optional.of(actions.get(actionPositions[at]));
    }

    /** Empty if the deletion of this key in this revision is not recorded. */
    Optional<Group> find(long revision, ByteString key) {
        return Optional.ofNullable(ofSeveral.get(revision)).or(() -> ofAction(revision)).or(() -> Optional.ofNullable(ofSingles.get(DeletedGroups.family(key)))
                .filter(_ -> maybeSingle.test(revision)).flatMap(spans -> spans.overlapping(revision, revision)));
    }

    /** Whether the deletion of this key in this revision belongs to a group. */
    boolean contains(Group group, long revision, ByteString key) {
        return mayContain(group, revision) && (group.cause().isPresent() || group.hasKey(key));
    }

    /** As {@link #contains}, for any key. */
    boolean mayContain(Group group, long revision) {
        if (group.cause().isPresent()) {
            return group.cause().get().revisions().contains(revision);
        }
        return group.overlaps(revision, revision)
                && (!group.isOfSingleKeys() || !ofSeveral.containsKey(revision) && maybeSingle.test(revision) && ofAction(revision).isEmpty());
    }
}
