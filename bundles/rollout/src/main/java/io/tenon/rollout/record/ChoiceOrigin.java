package io.tenon.rollout.record;

import io.tenon.api.deploy.ChoiceEffect;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The author of a choice, and the flags that it has replaced (ADR 101).
 *
 * @param author   names the rollout too, such as {@code unix:alice at m1 in rollout 7}
 * @param replaced by the name of each member that has checked the rollout, as in {@link ChoiceEffect#replaced}
 */
public record ChoiceOrigin(String author, Map<String, String> replaced) {
    /** That of a change which has not begun, and of a choice in a record that the release 0.4.0 has written. */
    public static final ChoiceOrigin UNKNOWN = new ChoiceOrigin("", Map.of());

    public ChoiceOrigin {
        Objects.requireNonNull(author, "author");
        replaced = Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(replaced)));
    }

    /** The flags that count as unchanged on a member. One that the rollout has not seen may have the configuration of any other. */
    public List<String> unchangedFor(String member) {
        return replaced.containsKey(member) ? List.of(replaced.get(member)) : replaced.values().stream().distinct().toList();
    }
}
