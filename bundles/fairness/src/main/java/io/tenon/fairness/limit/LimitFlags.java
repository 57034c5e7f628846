package io.tenon.fairness.limit;

import io.tenon.api.call.ClientLimits.Mode;
import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.NameList;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.text.JsonStrings;
import io.tenon.api.text.Sizes;
import io.tenon.spi.node.FlagCheck;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the flags of limits, or throws {@link BadFlagException}. Every amount needs a unit, so that calls or keys cannot be mistaken for bytes. */
public final class LimitFlags implements FlagCheck {
    static final String RATES = "tenon-rate-limits";
    static final String QUOTAS = "tenon-quotas";
    static final String MODE = "tenon-limits-mode";
    /** Each name is a label of metrics, and each prefix has a watcher. */
    static final int MAX_NAMES = 256;
    static final int MAX_NAME_LENGTH = 256;

    private static final Pattern CALLS = Pattern.compile("([0-9]{1,15}) ?(?:calls?)?/s");
    private static final Pattern KEYS = Pattern.compile("([0-9]{1,15}) ?keys?");
    /** An item ends with its first amount, so a comma is missing if a name has one. */
    private static final Pattern AMOUNT = Pattern.compile("(?i)=(?:unlimited|[0-9.]+ ?(?:/s|[a-z]))");
    /** These names of clients are outside the grammar of {@link NameList}: all other clients, and an IPv6 address or network in brackets. */
    private static final Pattern SPECIAL_CLIENT = Pattern.compile("\\*|\\[[\\w:.%]+](?:/[0-9]+)?");

    @Override
    public void check(NodeConfig config) {
        rates(config.text(RATES));
        quotas(config.text(QUOTAS));
        mode(config.text(MODE));
    }

    static Mode mode(String value) {
        return switch (value) {
            case "enforce" -> Mode.ENFORCE;
            case "report" -> Mode.REPORT;
            default -> throw refused(MODE, value, "is neither enforce nor report");
        };
    }

    static List<Limit> rates(String value) {
        return parse(RATES, value, LimitFlags::rate, "CLIENT=100/s, CLIENT=10MB/s or CLIENT=unlimited, with a rate above 0");
    }

    static List<Limit> quotas(String value) {
        return parse(QUOTAS, value, LimitFlags::quota, "PREFIX=10000keys or PREFIX=1GiB");
    }

    private static Optional<Limit> rate(String client, String amount) {
        if (amount.equals("unlimited")) {
            return Optional.of(Limit.none(client));
        }
        Optional<Limit> rate = counted(client, CALLS.matcher(amount))
                .or(() -> amount.endsWith("/s") ? sized(client, amount.substring(0, amount.length() - "/s".length())) : Optional.empty());
        return rate.filter(limit -> limit.count() > 0 && limit.bytes() > 0);
    }

    private static Optional<Limit> quota(String prefix, String amount) {
        return counted(prefix, KEYS.matcher(amount)).or(() -> sized(prefix, amount));
    }

    private static Optional<Limit> counted(String name, Matcher count) {
        return count.matches() ? Optional.of(new Limit(name, Long.parseLong(count.group(1)), Limit.UNLIMITED)) : Optional.empty();
    }

    private static Optional<Limit> sized(String name, String size) {
        OptionalLong bytes = size.endsWith("b") || size.endsWith("i") ? Sizes.parse(size) : OptionalLong.empty();
        return bytes.isPresent() ? Optional.of(new Limit(name, Limit.UNLIMITED, bytes.getAsLong())) : Optional.empty();
    }

    private static List<Limit> parse(String flag, String value, BiFunction<String, String, Optional<Limit>> reader, String forms) {
        Map<String, Limit> limits = new LinkedHashMap<>();
        for (String item : NameList.items(value)) {
            // Names may contain the sign, and amounts do not.
            int sign = item.lastIndexOf('=');
            String typed = item.substring(0, Math.max(sign, 0)).strip();
            String name = name(flag, typed);
            Limit limit = reader.apply(name, item.substring(sign + 1).strip().toLowerCase(Locale.ROOT)).filter(_ -> !name.isEmpty())
                    .orElseThrow(() -> refused(flag, item, "is not of the form " + forms));
            if (name.length() > MAX_NAME_LENGTH) {
                throw refused(flag, item, "has a name of more than " + MAX_NAME_LENGTH + " characters");
            }
            if (AMOUNT.matcher(typed).find()) {
                throw refused(flag, item, "has two amounts. Put commas between the items. If the first = is a part of the name, write it as \\x3d");
            }
            limits.merge(name, limit, (one, other) -> combine(one, other).orElseThrow(() -> refused(flag, item, "contradicts an earlier limit")));
        }
        if (limits.size() > MAX_NAMES) {
            throw BadFlagException.refused("--" + flag + " has " + limits.size() + " names, and at most " + MAX_NAMES + " are allowed");
        }
        return List.copyOf(limits.values());
    }

    private static String name(String flag, String typed) {
        if (flag.equals(QUOTAS)) {
            return NameList.prefix(flag, typed);
        }
        if (Network.isMalformed(typed)) {
            throw refused(flag, typed, "is no address. Write one without a port, or a network such as 10.0.0.0/24. "
                    + "In the name of a user or certificate, write . as \\x2e and : as \\x3a");
        }
        return SPECIAL_CLIENT.matcher(typed).matches() ? typed : NameList.name(flag, typed);
    }

    /** A name may have one limit of each unit. */
    private static Optional<Limit> combine(Limit one, Limit other) {
        boolean sameUnit = Math.max(one.count(), other.count()) != Limit.UNLIMITED || Math.max(one.bytes(), other.bytes()) != Limit.UNLIMITED;
        if (sameUnit || one.isNone() || other.isNone()) {
            return Optional.empty();
        }
        return Optional.of(new Limit(one.name(), Math.min(one.count(), other.count()), Math.min(one.bytes(), other.bytes())));
    }

    private static BadFlagException refused(String flag, String item, String reason) {
        return BadFlagException.refused("--" + flag + ": " + JsonStrings.LOG.quote(item) + " " + reason);
    }
}
