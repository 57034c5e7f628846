package io.tenon.rollout.record;

import java.util.Objects;
import java.util.Optional;

/**
 * The change of one choice. If both values are equal, the members that differ from the choice apply it again.
 *
 * @param member the name of the member that has this exception, or {@link ClusterChoices#ALL_MEMBERS}
 * @param before empty if there was no such choice
 * @param after  empty if the choice is removed
 * @param origin of the new value. In a request, only an undo has one, because it brings an earlier choice back
 */
public record ChoiceEdit(ChoiceSubject subject, String member, Optional<String> before, Optional<String> after, ChoiceOrigin origin,
                         ChoiceOrigin formerOrigin) {

    /** An edit of a request. The leader adds the origin when the rollout begins. */
    public ChoiceEdit(ChoiceSubject subject, String member, Optional<String> before, Optional<String> after) {
        this(subject, member, before, after, ChoiceOrigin.UNKNOWN, ChoiceOrigin.UNKNOWN);
    }

    public ChoiceEdit {
        origin = Objects.requireNonNullElse(origin, ChoiceOrigin.UNKNOWN);
        formerOrigin = Objects.requireNonNullElse(formerOrigin, ChoiceOrigin.UNKNOWN);
        Objects.requireNonNull(subject, "subject");
        Objects.requireNonNull(member, "member");
        Objects.requireNonNull(before, "before");
        after.ifPresent(value -> ClusterChoices.requireValid(subject, value));
    }

    public ChoiceEdit from(ChoiceOrigin known) {
        return new ChoiceEdit(subject, member, before, after, known, formerOrigin);
    }

    /** False if the edit only has the members apply a choice again. */
    public boolean changesChoice() {
        return !before.equals(after);
    }

    /** True if the edit changes the choice, or lets it override flags that were changed since it was made. */
    public boolean hasEffect() {
        return changesChoice() || !formerOrigin.replaced().isEmpty() && !origin.replaced().equals(formerOrigin.replaced());
    }
}
