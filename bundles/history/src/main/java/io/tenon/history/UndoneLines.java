package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.DeletedGroup.Undone;
import io.tenon.api.history.RestoreCounts;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOrigin;
import io.tenon.api.history.RestoreResult;
import io.tenon.commands.RestoreListing;
import io.tenon.history.DeletedGroups.Group;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Follows a restore, passes its events on, and finds out which keys differ and how far each recorded deletion is undone. Used once, by one thread.
 */
final class UndoneLines implements RestoreListener {
    private final GroupIndex index;
    private final RestoreListener next;
    private final Map<Long, Tally> tallies = new LinkedHashMap<>();
    private final Map<ByteString, List<Tally>> expected = new HashMap<>();
    private Optional<Tally> ofAllKeys = Optional.empty();
    /** The keys that were reported as not restored. Only a span needs them, whose keys are in the heap anyway. */
    private final Set<ByteString> problems = new HashSet<>();
    private final List<RestoreItem> differences = new ArrayList<>();
    private boolean keepsProblems;
    private boolean isInexact;

    /** @param group as it was when the restore read it */
    record Mark(Group group, Undone undone) {
    }

    /** The outcomes of the keys of one group. */
    private static final class Tally {
        private final Group group;
        /** Keys that exist as they were before the deletion. */
        private long back;
        /** Objects that are left out on purpose. */
        private long leftOut;
        private long problems;

        Tally(Group group) {
            this.group = group;
        }

        void count(RestoreItem item) {
            switch (item.outcome()) {
                case CREATE, OVERWRITE, UNCHANGED -> back++;
                case SKIP -> {
                    leftOut += item.kind().isEmpty() ? 0 : 1;
                    problems += item.kind().isEmpty() ? 1 : 0;
                }
                case CONFLICT -> problems++;
                case DELETED_AGAIN -> {
                    back--;
                    problems++;
                }
            }
        }
    }

    UndoneLines(GroupIndex index, RestoreListener next) {
        this.index = index;
        this.next = next;
    }

    /** The restore undoes the deletion of this key in this revision. Called before the item of the key. */
    void expect(long revision, ByteString key) {
        index.find(revision, key).ifPresent(group -> expected.computeIfAbsent(ByteString.copyFrom(key.toByteArray()), _ -> new ArrayList<>(1))
                .add(tallies.computeIfAbsent(group.number(), _ -> new Tally(group))));
    }

    /** All keys of the restore are those of this group. */
    void expectOnly(Group group) {
        ofAllKeys = Optional.of(tallies.computeIfAbsent(group.number(), _ -> new Tally(group)));
    }

    /**
     * The groups of which at least one key is back.
     *
     * @param isComplete true for a group of which the restore has had all keys, though they may be fewer than its deletions
     */
    List<Mark> undone(Predicate<Group> isComplete) {
        return tallies.values().stream().filter(tally -> tally.back > 0).map(tally -> new Mark(tally.group,
                !isInexact && tally.problems == 0 && (tally.back + tally.leftOut >= tally.group.keys() || isComplete.test(tally.group)) ? Undone.YES
                        : Undone.PARTLY)).toList();
    }

    /** Makes {@link #hasProblem} work. Called before the first item. */
    void expectSpan() {
        keepsProblems = true;
    }

    boolean hasProblem(ByteString key) {
        return problems.contains(key);
    }

    /** The first keys that do not end as asked. */
    List<RestoreItem> differences() {
        return List.copyOf(differences);
    }

    private void count(RestoreItem item) {
        if (item.outcome() == Outcome.CONFLICT || item.outcome() == Outcome.DELETED_AGAIN) {
            if (differences.size() < RestoreResult.MAX_DIFFERENCES) {
                differences.add(RestoreListing.cut(item));
            }
            if (keepsProblems) {
                problems.add(ByteString.copyFrom(item.key().toByteArray()));
            }
        }
        ofAllKeys.ifPresent(tally -> tally.count(item));
        expected.getOrDefault(item.key(), List.of()).forEach(tally -> tally.count(item));
    }

    @Override
    public void onRisk(String sentence) {
        next.onRisk(sentence);
    }

    @Override
    public void onOverwrite(RestoreItem item, Supplier<List<String>> diff) {
        next.onOverwrite(item, diff);
    }

    @Override
    public void onDifference(RestoreItem item) {
        count(item);
        next.onDifference(item);
    }

    @Override
    public void onItem(RestoreItem item) {
        count(item);
        // Only an object can have a second item.
        if (item.kind().isEmpty()) {
            expected.remove(item.key());
        }
        next.onItem(item);
    }

    @Override
    public void onOrigin(RestoreOrigin origin) {
        isInexact |= origin.inexactRevision().isPresent();
        next.onOrigin(origin);
    }

    @Override
    public void onProgress(RestoreCounts soFar) {
        next.onProgress(soFar);
    }

    @Override
    public void onReading(String progress) {
        next.onReading(progress);
    }

    @Override
    public void onNote(String sentence) {
        next.onNote(sentence);
    }

    @Override
    public void onWatch(RestoreCounts written, Duration time) {
        next.onWatch(written, time);
    }
}
