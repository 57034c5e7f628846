package io.tenon.api.deploy;

import java.util.List;
import java.util.Optional;

/**
 * A choice that a rollout makes for this member, or removes.
 *
 * @param subject  not the switch of a bundle, but its state
 * @param scope    one that {@linkplain ChoiceStatus.Scope#isRolledOut() is rolled out}
 * @param value    the path of a jar, the value of a flag, or the name of a {@link PlannedBundle.RunState}; empty to remove the choice
 * @param author   differs for each rollout; empty if it is unknown
 * @param replaced the flags that count as unchanged, from {@link ChoiceEffect#replaced}. If there are none, the member keeps the one that it has recorded
 *                 for this value, or else takes its present flag
 */
public record RolledOutChoice(ChoiceStatus.Subject subject, ChoiceStatus.Scope scope, Optional<String> value, String author, List<String> replaced) {
}
