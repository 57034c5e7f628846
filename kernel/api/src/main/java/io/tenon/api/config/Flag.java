package io.tenon.api.config;

import io.tenon.api.text.Durations;
import java.time.Duration;
import java.util.Optional;

/**
 * One row of {@link FlagTable}.
 *
 * @param name         without dashes
 * @param defaultValue in the flag's own notation; empty for flags whose default depends on another flag, as the help line then says
 * @param help         one line
 */
public record Flag(String name, FlagKind kind, String defaultValue, String help, Group group, Standing standing, Versions versions) {

    /**
     * A value from a file, a variable or a command line in the notation of this flag. Also reads what etcd refuses although its meaning is
     * clear, such as {@code yes} for a boolean and {@code 1e+07} for a number. A value with no clear meaning stays as it is, for
     * {@link #complaint} to refuse.
     */
    public String normalized(String value) {
        return FlagNotation.normalized(this, value);
    }

    /** Why a value cannot be read in this flag's notation, in etcd's words; empty if it can. */
    public Optional<String> complaint(String value) {
        if (standing == Standing.LEGACY) {
            return Optional.empty();
        }
        try {
            if (kind == FlagKind.DURATION) {
                duration(value);
            } else {
                kind.check(value);
            }
            return Optional.empty();
        } catch (FlagKind.Malformed e) {
            return Optional.of(e.getMessage());
        }
    }

    /** Tenon's own flags read more than Go's notation, such as days. */
    Duration duration(String value) throws FlagKind.Malformed {
        if (group != Group.TENON) {
            return GoDuration.parse(value);
        }
        return Durations.parse(value).orElseThrow(() -> new FlagKind.Malformed("a duration has a unit, such as " + Durations.EXAMPLES + Durations.advice(value)));
    }

    /** What to use instead of a refused value; empty if there is no alternative. */
    public String wayOut() {
        return switch (name) {
            case "discovery", "discovery-proxy" ->
                    "etcd 3.7 removed v2 discovery; use --discovery-endpoints with --discovery-token, --discovery-srv or --initial-cluster";
            case "experimental-enable-v2v3" -> "the v2 API has data of its own (--enable-v2); \"tenon util migrate-v2\" copies it to v3";
            case "proxy" -> "the v2 proxy ended with etcd 3.5; give clients the members' URLs, or put a TCP proxy before them";
            default -> "";
        };
    }

    /** The name that replaces an experimental one from etcd 3.6 on; empty text if this name is the newest. */
    public String newName() {
        if (!name.startsWith(FlagTable.EXPERIMENTAL)) {
            return "";
        }
        String gate = FeatureGates.twinOf(name);
        String bare = name.substring(FlagTable.EXPERIMENTAL.length());
        return !gate.isEmpty() ? "--feature-gates=" + gate + "=true" : FlagTable.find(bare).isPresent() ? "--" + bare : "";
    }

    /** Sections of the help text, in its order. */
    public enum Group {
        MEMBER("Member"), CLUSTERING("Clustering"), STORAGE("Storage and limits"), SECURITY("Security"), AUTH("Auth"),
        MONITORING("Profiling and monitoring"), LOGGING("Logging"), PROXY("v2 proxy"), EXPERIMENTAL("Experimental features"),
        UNSAFE("Unsafe features"), TENON("Tenon"), COMMAND("Commands");

        private final String title;

        Group(String title) {
            this.title = title;
        }

        public String title() {
            return title;
        }
    }

    /** What this version does with a flag. */
    public enum Standing {
        /** The flag works. */
        SERVED,
        /** Accepted with its default value; any other value is refused, since ignoring it could leave the operator without an expected protection. */
        DEFAULT_ONLY,
        /** Any value is accepted and changes nothing, because it tunes a part that Tenon does not have; this is logged. */
        NO_EFFECT,
        /** Obsolete in etcd: accepted with a warning, as etcd does. */
        LEGACY,
        /** Handled by the launcher alone; not part of a node's configuration. */
        COMMAND
    }

    /** The etcd versions that have this flag with this default. Tenon accepts it in all of them. */
    public enum Versions {
        ALL(Compat.V3_5, Compat.V3_8), ONLY_3_5(Compat.V3_5, Compat.V3_5), UNTIL_3_6(Compat.V3_5, Compat.V3_6),
        FROM_3_6(Compat.V3_6, Compat.V3_8), UNTIL_3_7(Compat.V3_5, Compat.V3_7), FROM_3_6_TO_3_7(Compat.V3_6, Compat.V3_7), ONLY_3_6(Compat.V3_6, Compat.V3_6);

        private final Compat first;
        private final Compat last;

        Versions(Compat first, Compat last) {
            this.first = first;
            this.last = last;
        }

        /** True if {@code compat} is later than all of these. */
        public boolean areBefore(Compat compat) {
            return !last.atLeast(compat);
        }

        public boolean include(Compat compat) {
            return compat.atLeast(first) && last.atLeast(compat);
        }
    }
}
