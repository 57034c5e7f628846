package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.history.DeletedGroups.Group;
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

    /** @param maybeSingle false for a revision in which no request deleted a single key */
    GroupIndex(List<Group> groups, LongPredicate maybeSingle) {
        this.maybeSingle = maybeSingle;
        groups.stream().filter(group -> !group.isOfSingleKeys()).forEach(group -> ofSeveral.put(group.firstRevision(), group));
        groups.stream().filter(Group::isOfSingleKeys).collect(Collectors.groupingBy(Group::family))
                .forEach((family, members) -> ofSingles.put(family, new RevisionSpans<>(members, Group::firstRevision, Group::lastRevision)));
    }

    /** Empty if the deletion of this key in this revision is not recorded. */
    Optional<Group> find(long revision, ByteString key) {
        return Optional.ofNullable(ofSeveral.get(revision)).or(() -> Optional.ofNullable(ofSingles.get(DeletedGroups.family(key)))
                .filter(_ -> maybeSingle.test(revision)).flatMap(spans -> spans.overlapping(revision, revision)));
    }

    /** Whether the deletion of this key in this revision belongs to a group. */
    boolean contains(Group group, long revision, ByteString key) {
        return group.overlaps(revision, revision)
                && (!group.isOfSingleKeys() || !ofSeveral.containsKey(revision) && group.hasKey(key) && maybeSingle.test(revision));
    }
}
