package io.tenon.blackbox.numeric;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.Compat;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flag;
import io.tenon.api.config.FlagKind;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.Flags;
import io.tenon.blackbox.ShippedFlags;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A numeric flag with one of its extreme values. */
record FlagCase(Flag flag, Extreme extreme) {
    private static final String EXPERIMENTAL = "experimental-";
    /** Some durations are texts in the table, because they may have days or no unit. Their defaults show that they are numeric. */
    private static final Pattern DURATION_AS_TEXT = Pattern.compile("[0-9]+[smhd]?");

    /** For a duration, the unit is the nanosecond. */
    enum Extreme { ZERO, ONE, MINUS_ONE, LARGEST }

    /** The only place at which these tests read the flags of the server. */
    private static Map<String, Flag> flagsByName() {
        DeclaredFlags.replace(ShippedFlags.read());
        return FlagTable.of(Compat.V3_5);
    }

    /** The cases of all flags. A flag with two names has the experimental one, which etcd 3.5 knows. */
    static List<FlagCase> all() {
        Map<String, Flag> flags = flagsByName();
        return flags.values().stream().filter(flag -> isDuration(flag) || isNumber(flag)).filter(flag -> !flags.containsKey(EXPERIMENTAL + flag.name()))
                .flatMap(flag -> Stream.of(Extreme.values()).map(extreme -> new FlagCase(flag, extreme))).toList();
    }

    private static boolean isDuration(Flag flag) {
        return flag.kind() == FlagKind.DURATION || (flag.kind() == FlagKind.TEXT && DURATION_AS_TEXT.matcher(flag.defaultValue()).matches());
    }

    private static boolean isNumber(Flag flag) {
        return Set.of(FlagKind.INT, FlagKind.UINT, FlagKind.UINT32).contains(flag.kind());
    }

    String value() {
        String unit = isDuration(flag) ? "ns" : "";
        return switch (extreme) {
            case ZERO -> "0";
            case ONE -> "1" + unit;
            case MINUS_ONE -> "-1" + unit;
            case LARGEST -> flag.kind() == FlagKind.UINT ? Long.toUnsignedString(-1)
                    : flag.kind() == FlagKind.UINT32 ? Integer.toUnsignedString(-1) : Long.MAX_VALUE + unit;
        };
    }

    /** Without the prefix that a message may leave out. */
    String shortName() {
        return flag.name().replace(EXPERIMENTAL, "");
    }

    /** The message with which Tenon refuses this case beside these other flags, found without a process. */
    Optional<String> refusal(Map<String, String> others) {
        var flags = new HashMap<>(others);
        flags.put(flag.name(), value());
        try {
            ShippedFlags.check(Flags.parse(flags));
            return Optional.empty();
        } catch (BadFlagException refused) {
            return Optional.of(refused.getMessage());
        }
    }

    @Override
    public String toString() {
        return "--" + flag.name() + "=" + value();
    }
}
