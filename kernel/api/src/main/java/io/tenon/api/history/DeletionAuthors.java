package io.tenon.api.history;

import java.util.List;
import java.util.Map;

/**
 * The clients that have made recorded deletions, by the audit logs.
 *
 * @param byNumber by {@link DeletedGroup#number}; a deletion without any known author is absent
 * @param gaps     as in {@link ChangeAuthors.Found}
 */
public record DeletionAuthors(Map<Long, Clients> byNumber, List<String> gaps) {
    /** The answer of a member that keeps no audit log. */
    public static final DeletionAuthors NONE = new DeletionAuthors(Map.of(), List.of());
    /** The limit of {@link Clients#names}. */
    public static final int MAX_NAMES = 4;

    /**
     * The authors of one deletion.
     *
     * @param names      sorted, and not empty; there may be more if these are {@link #MAX_NAMES}
     * @param isComplete whether each of its revisions has a known author
     */
    public record Clients(List<String> names, boolean isComplete) {
    }
}
