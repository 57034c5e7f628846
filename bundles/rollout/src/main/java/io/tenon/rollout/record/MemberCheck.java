package io.tenon.rollout.record;

import io.tenon.api.deploy.ChoiceEffect;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The answer of a member to a {@link ChangeRequest}. Each text is one line for the operator.
 *
 * @param steps    what the member would do
 * @param problems why it refuses the change; empty if it accepts
 * @param replaced as in {@link ChoiceEffect#replaced}
 */
public record MemberCheck(ChangeImpact impact, List<String> steps, List<String> problems, Map<ChoiceSubject, String> replaced) {

    public MemberCheck(ChangeImpact impact, List<String> steps, List<String> problems) {
        this(impact, steps, problems, Map.of());
    }

    public MemberCheck {
        Objects.requireNonNull(impact, "impact");
        steps = List.copyOf(steps);
        problems = List.copyOf(problems);
        replaced = Collections.unmodifiableMap(new TreeMap<>(Objects.requireNonNullElse(replaced, Map.of())));
        if (replaced.values().stream().anyMatch(flag -> flag.length() > ChoiceEffect.MAX_REPLACED_CHARS)) {
            throw new IllegalArgumentException("a replaced flag has more than " + ChoiceEffect.MAX_REPLACED_CHARS + " characters");
        }
    }
}
