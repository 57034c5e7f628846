package io.tenon.api.deploy;

import java.util.List;
import java.util.Map;

/**
 * The effect that a change of choices would have on this member. Each text is one line for the operator.
 *
 * @param values   the new settings by flag, normalized as {@code NodeConfig.flags()} would have them
 * @param steps    empty if everything would stay as it is
 * @param notes    further things that the operator should know, such as that only the leader uses a flag
 * @param refusals why a command should not make the change, although the member could
 * @param replaced the flag that each new choice would replace, in a short form without secrets, for {@link RolledOutChoice#replaced}
 */
public record ChoiceEffect(Map<String, String> values, List<Step> steps, List<String> notes, List<String> refusals, Map<ChoiceStatus.Subject, String> replaced) {
    /** The limit of each value in {@code replaced}. */
    public static final int MAX_REPLACED_CHARS = 100;

    /** From the least to the most disturbing. */
    public enum Action { SET, RESTART, START, STOP, UPDATE }

    /**
     * @param name of the flag or the bundle
     * @param text begins with a verb, and names a protection that ends or an API that opens
     */
    public record Step(Action action, String name, String text) {
    }
}
