package io.tenon.api.config;

import io.tenon.api.config.FlagKind.Malformed;
import io.tenon.api.text.Sizes;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Values whose meaning is clear from their flag, although etcd has another notation for them. */
final class FlagNotation {
    private static final Set<String> WORDS = Set.of("log-level", "log-format", "logger", "metrics", "auto-compaction-mode");
    /** Lists that templates end with a comma. */
    private static final Set<String> LISTS = Set.of("initial-cluster", "listen-metrics-urls", "listen-client-http-urls");
    /** Numbers that count units of time. */
    private static final Map<String, Duration> UNITS = Map.of("heartbeat-interval", Duration.ofMillis(1), "election-timeout", Duration.ofMillis(1),
            "auth-token-ttl", Duration.ofSeconds(1));
    /** Only the binary units: a GB may have 10^9 bytes or 2^30. */
    private static final Pattern BINARY_SIZE = Pattern.compile("([0-9]{1,9}) ?([KMGT])iB?");
    private static final String PREFIXES = "KMGT";

    private FlagNotation() {
    }

    static String normalized(Flag flag, String value) {
        String name = flag.name();
        if (WORDS.contains(name)) {
            String word = value.strip().toLowerCase(Locale.ROOT);
            return word.equals("warning") ? "warn" : word;
        }
        if (LISTS.contains(name) || flag.kind() == FlagKind.URLS) {
            String list = value.replaceFirst("[,\\s]+$", "");
            return list.isEmpty() ? value : list;
        }
        if (UNITS.containsKey(name)) {
            return counted(value.strip(), UNITS.get(name));
        }
        boolean isNumber = flag.kind() == FlagKind.INT || flag.kind() == FlagKind.UINT;
        if (isNumber && flag.group() == Flag.Group.TENON && (name.endsWith("-bytes") || DeclaredFlags.has(name, BundleFlags.Trait.SIZE))) {
            return size(value);
        }
        Matcher size = BINARY_SIZE.matcher(value.strip());
        if (isNumber && name.endsWith("-bytes") && size.matches()) {
            return Long.toString(Long.parseLong(size.group(1)) << 10 * (1 + PREFIXES.indexOf(size.group(2))));
        }
        if (name.equals("auto-compaction-retention")) {
            // Not octal in etcd.
            String text = value.strip();
            return text.matches("0[0-9]+") ? text : FlagKind.INT.normalized(text);
        }
        return flag.kind().normalized(value);
    }

    /** The default of a flag that is not in the table yet. */
    static String ofDefault(FlagKind kind, Set<BundleFlags.Trait> traits, String value) {
        return traits.contains(BundleFlags.Trait.SIZE) ? size(value) : kind.normalized(value);
    }

    /** A number without a unit keeps the notations of Go, such as {@code 0x400}. */
    private static String size(String value) {
        String number = FlagKind.INT.normalized(value);
        return number.matches("-?[0-9]+") ? number : Sizes.parse(value).stream().mapToObj(Long::toString).findFirst().orElse(number);
    }

    /** {@code 100ms} is 100 for a flag in milliseconds. */
    private static String counted(String value, Duration unit) {
        if (value.isEmpty() || Character.isLetter(value.charAt(value.length() - 1))) {
            try {
                Duration duration = GoDuration.parse(value);
                return duration.toNanos() % unit.toNanos() == 0 ? Long.toString(duration.dividedBy(unit)) : value;
            } catch (Malformed number) {
                return FlagKind.INT.normalized(value);
            }
        }
        return FlagKind.INT.normalized(value);
    }
}
