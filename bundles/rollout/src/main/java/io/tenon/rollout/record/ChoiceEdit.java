package io.tenon.rollout.record;

import java.util.Objects;
import java.util.Optional;

/**
 * The change of one choice. If both values are equal, the members that differ from the choice apply it again.
 *
 * @param member the name of the member that has this exception, or {@link ClusterChoices#ALL_MEMBERS}
 * @param before empty if there was no such choice
 * @param after  empty if the choice is removed
 */
public record ChoiceEdit(ChoiceSubject subject, String member, Optional<String> before, Optional<String> after, ChoiceOrigin origin) {

    /** An edit of a request. The leader adds the origin when the rollout begins. */
    public ChoiceEdit(ChoiceSubject subject, String member, Optional<String> before, Optional<String> after) {
        this(subject, member, before, after, ChoiceOrigin.UNKNOWN);
    }

    public ChoiceEdit {
        origin = Objects.requireNonNullElse(origin, ChoiceOrigin.UNKNOWN);
        Objects.requireNonNull(subject, "subject");
        Objects.requireNonNull(member, "member");
        Objects.requireNonNull(before, "before");
        after.ifPresent(value -> ClusterChoices.requireValid(subject, value));
    }

    public ChoiceEdit from(ChoiceOrigin known) {
        return new ChoiceEdit(subject, member, before, after, known);
    }

    /** False if the edit only has the members apply a choice again. */
    public boolean changesChoice() {
        return !before.equals(after);
    }

    /** The edit that takes this one back. */
    public ChoiceEdit reversed() {
        return new ChoiceEdit(subject, member, after, before);
    }
}
