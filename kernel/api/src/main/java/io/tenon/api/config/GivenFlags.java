package io.tenon.api.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks the flags as the operator gave them, before defaults are added: two names for one flag, and outdated names.
 *
 * @param given  values by name without dashes
 * @param compat the etcd version to follow
 */
public record GivenFlags(Map<String, String> given, Compat compat) {

    /**
     * A warning about a flag that is accepted.
     *
     * @param flag   its name without dashes
     * @param use    what to write in its place; empty text if nothing
     */
    public record Notice(String text, String flag, String use) {
    }

    /** @throws BadFlagException a flag is given together with its equivalent gate, or two flags contradict each other */
    public void check() {
        if (FlagKind.isOn(given, "enable-v2") && given.getOrDefault("v2-deprecation", "").startsWith("write-only")) {
            throw BadFlagException.refused("--enable-v2 and --v2-deprecation=" + given.get("v2-deprecation") + " are mutually exclusive");
        }
        Map<String, Boolean> gates = FeatureGates.of(given);
        for (String name : given.keySet()) {
            String gate = FeatureGates.twinOf(name);
            if (gates.containsKey(gate)) {
                throw BadFlagException.refused("cannot set --" + name + " and --feature-gates=" + gate + "=(bool) at the same time, please use --feature-gates="
                        + gate + "=(bool) only");
            }
        }
    }

    /**
     * Returns the warnings about names, invisible characters in values, and feature gates, in this order.
     *
     * @throws BadFlagException the value of {@code --feature-gates} is invalid
     */
    public List<Notice> notices() {
        var notices = new ArrayList<Notice>();
        Map<String, Flag> table = FlagTable.of(compat);
        given.forEach((name, value) -> Optional.ofNullable(table.get(name)).flatMap(flag -> notice(flag, value)).ifPresent(notices::add));
        // People put blanks and line breaks between the items of a list.
        given.forEach((name, value) -> SmallTextFile.invisibleCharacter(value.contains(",") ? value.replaceAll("\\s", "") : value)
                .ifPresent(found -> notices.add(new Notice("the value of --" + name + " has " + found, name, ""))));
        FeatureGates.warnings(given).forEach(text -> notices.add(new Notice(text, "feature-gates", "")));
        return notices;
    }

    private Optional<Notice> notice(Flag flag, String value) {
        return deprecation(flag).filter(_ -> flag.versions().include(compat)).map(text -> new Notice(text, flag.name(), "")).or(() -> noticeByStanding(flag, value));
    }

    /** The warnings of etcd about flags that are deprecated without a replacement. Scripts search the log for these words. */
    private Optional<String> deprecation(Flag flag) {
        if (!compat.atLeast(Compat.V3_6)) {
            return flag.name().equals("enable-v2") && FlagKind.isOn(given, flag.name())
                    ? Optional.of("Flag `enable-v2` is deprecated and will get removed in etcd 3.6.") : Optional.empty();
        }
        return switch (flag.name()) {
            case "max-snapshots" -> Optional.of("--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8.");
            case "v2-deprecation" -> Optional.of("--v2-deprecation is deprecated and scheduled for removal in v3.8. "
                    + "The default value is enforced, ignoring user input.");
            default -> Optional.empty();
        };
    }

    private Optional<Notice> noticeByStanding(Flag flag, String value) {
        return switch (flag.standing()) {
            case LEGACY -> Optional.of(new Notice("flag is no longer supported and is ignored", flag.name(), ""));
            case NO_EFFECT -> value.equals(flag.defaultValue()) ? outdated(flag) : Optional.of(new Notice("flag has no effect in Tenon", flag.name(), ""));
            case SERVED, DEFAULT_ONLY -> outdated(flag);
            case COMMAND -> Optional.empty();
        };
    }

    /** Experimental names are the old ones from 3.6 on, where they still exist. */
    private Optional<Notice> outdated(Flag flag) {
        if (compat.atLeast(Compat.V3_6) && !flag.newName().isEmpty()) {
            String warning = "--" + flag.name() + " is deprecated in v3.6 and will be decommissioned in v3.7. Use '" + flag.newName() + "' instead.";
            return Optional.of(new Notice(warning, flag.name(), flag.newName()));
        }
        String text = "flag was removed from etcd " + compat.minorVersion() + " and can be left out";
        return flag.versions().areBefore(compat) ? Optional.of(new Notice(text, flag.name(), "")) : Optional.empty();
    }
}
