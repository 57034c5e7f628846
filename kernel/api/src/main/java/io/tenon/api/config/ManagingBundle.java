package io.tenon.api.config;

import io.tenon.api.config.BundleFlags.Setting;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The bundle that manages the membership of this member, as its declaration {@code manages-members-with} says (ADR 52). The kernel then replaces the
 * placeholders in the member's own flags, offers an {@link io.tenon.spi.discovery.Applicant} while there is no log, and restarts a removed member without its
 * data.
 *
 * @param name of the bundle
 * @param flag the flag that asks for it
 */
public record ManagingBundle(String name, String flag) {

    /**
     * Empty if no flag asks for such a bundle. Thread-safe.
     *
     * @param flags as they were given, or as in {@link NodeConfig#flags()}
     * @throws BadFlagException flags ask for two such bundles
     */
    public static Optional<ManagingBundle> of(Map<String, String> flags) {
        List<ManagingBundle> asked = DeclaredFlags.bundles().stream().flatMap(declared -> declared.setting(Setting.MANAGES_MEMBERS_WITH).stream()
                .filter(flag -> !flags.getOrDefault(flag, "").isBlank()).map(flag -> new ManagingBundle(declared.bundle(), flag))).toList();
        if (asked.size() > 1) {
            throw asked.getFirst().conflictWith(asked.getLast().flag);
        }
        return asked.stream().findFirst();
    }

    /** The refusal of another flag that finds members. */
    public BadFlagException conflictWith(String other) {
        return BadFlagException.refused("--" + flag + " and --" + other + " are two ways to find the members; choose one");
    }
}
