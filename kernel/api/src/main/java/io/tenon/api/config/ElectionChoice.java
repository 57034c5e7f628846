package io.tenon.api.config;

import java.util.Map;

/**
 * Election flags; read by the bundles that provide the options.
 *
 * @param preVote      {@code --pre-vote}
 * @param firstAtOnce  {@code --initial-election-tick-advance}: the first election is held as soon as most members are connected, not after an
 *                     election timeout. A single member never waits
 */
public record ElectionChoice(boolean preVote, boolean firstAtOnce) {

    /** @param flags checked ones, as in {@link NodeConfig#flags()} */
    public static ElectionChoice of(Map<String, String> flags) {
        FlagValues values = FlagValues.checked(flags);
        return new ElectionChoice(values.bool("pre-vote"), values.bool("initial-election-tick-advance"));
    }
}
