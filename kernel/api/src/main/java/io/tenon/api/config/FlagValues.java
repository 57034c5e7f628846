package io.tenon.api.config;

import io.tenon.api.config.BadFlagException.Reason;
import io.tenon.api.config.Flag.Standing;
import io.tenon.api.config.FlagKind.Malformed;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The flags as given, each readable in its notation, completed by the defaults of one etcd version. */
public record FlagValues(Map<String, Flag> table, Map<String, String> given) {

    /** @throws BadFlagException if there is no such flag, or its value cannot be read, or asks for what is not there */
    static FlagValues read(Map<String, String> given, Compat compat) {
        Map<String, Flag> table = FlagTable.of(compat);
        var values = new LinkedHashMap<String, String>();
        for (var each : given.entrySet()) {
            Flag flag = table.get(each.getKey());
            if (flag == null) {
                throw BadFlagException.undefined(each.getKey());
            }
            if (each.getValue().indexOf('\0') >= 0) {
                // Only a configuration file can hold this character; arguments, variables and paths cannot.
                throw BadFlagException.refused("--" + flag.name() + " has the character 0 in its value");
            }
            flag.complaint(each.getValue()).ifPresent(reason -> {
                throw malformed(flag.name(), each.getValue(), reason);
            });
            switch (flag.standing()) {
                case SERVED, NO_EFFECT -> values.put(flag.name(), each.getValue());
                case DEFAULT_ONLY -> {
                    checkDefault(flag, each.getValue());
                    values.put(flag.name(), flag.defaultValue());
                }
                case LEGACY, COMMAND -> { }
            }
        }
        checkTwins(values, table);
        return new FlagValues(table, values);
    }

    /** @param flags as in {@link NodeConfig#flags()} */
    public static FlagValues checked(Map<String, String> flags) {
        return new FlagValues(FlagTable.of(Flags.compat(flags)), flags);
    }

    private static BadFlagException malformed(String name, String value, String reason) {
        return new BadFlagException(Reason.MALFORMED, "invalid value \"" + value + "\" for flag -" + name + ": " + reason);
    }

    /** All such flags have texts as their values, so each value has one notation. */
    private static void checkDefault(Flag flag, String value) {
        if (!value.equals(flag.defaultValue())) {
            throw BadFlagException.refused("--" + flag.name() + "=" + Secrets.shown(flag.name(), value) + " is not available in this version of Tenon (only the default, "
                    + (flag.defaultValue().isEmpty() ? "empty" : flag.defaultValue()) + "): " + flag.wayOut());
        }
    }

    private static void checkTwins(Map<String, String> values, Map<String, Flag> table) {
        for (String name : values.keySet()) {
            if (values.containsKey(FlagTable.EXPERIMENTAL + name) && table.containsKey(name)) {
                throw BadFlagException.refused("cannot set --" + FlagTable.EXPERIMENTAL + name + " and --" + name
                        + " at the same time, please use --" + name + " only");
            }
        }
    }

    boolean isGiven(String name) {
        return given.containsKey(name) || given.containsKey(FlagTable.EXPERIMENTAL + name);
    }

    /** The value of a flag under its newest name, given under any. */
    public String text(String name) {
        for (String each : List.of(name, FlagTable.EXPERIMENTAL + name)) {
            if (given.containsKey(each)) {
                return given.get(each);
            }
        }
        Flag flag = table.containsKey(name) ? table.get(name) : table.get(FlagTable.EXPERIMENTAL + name);
        if (flag == null) {
            throw new IllegalStateException("no flag " + name);
        }
        return flag.defaultValue();
    }

    public boolean bool(String name) {
        return read(name, FlagKind::bool);
    }

    public long number(String name) {
        return read(name, FlagKind::number);
    }

    /** The value as an int; larger ones become the largest int. */
    int count(String name) {
        return Math.clamp(number(name), Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    /** A negative duration counts as zero. etcd accepts negative durations, so they must not end the start. */
    Duration duration(String name) {
        Duration duration = signedDuration(name);
        return duration.isNegative() ? Duration.ZERO : duration;
    }

    Duration signedDuration(String name) {
        return read(name, table.containsKey(name) ? table.get(name)::duration : GoDuration::parse);
    }

    /** For a flag whose value 0 means its default, as in etcd. */
    public long numberOrDefault(String name) {
        long number = number(name);
        return number == 0 ? defaults().number(name) : number;
    }

    /** For a flag whose zero and negative values mean its default, as in etcd. */
    Duration durationOrDefault(String name) {
        Duration duration = duration(name);
        return duration.isZero() ? defaults().duration(name) : duration;
    }

    private FlagValues defaults() {
        return new FlagValues(table, Map.of());
    }

    public List<URI> urls(String name) {
        return read(name, UrlList::parse);
    }

    private <T> T read(String name, Reader<T> reader) {
        String value = text(name);
        try {
            return reader.read(value);
        } catch (Malformed e) {
            throw malformed(name, value, e.getMessage());
        }
    }

    /** Every flag with its value, under one name each: what was given, or else {@code computed}, or else the default. */
    Map<String, String> complete(Map<String, String> computed) {
        var all = new LinkedHashMap<String, String>();
        for (Flag flag : table.values()) {
            boolean hasNewName = flag.name().startsWith(FlagTable.EXPERIMENTAL)
                    && table.containsKey(flag.name().substring(FlagTable.EXPERIMENTAL.length()));
            boolean configuresNode = flag.standing() != Standing.COMMAND && flag.standing() != Standing.LEGACY;
            if (configuresNode && !hasNewName) {
                all.put(flag.name(), computed.getOrDefault(flag.name(), text(flag.name())));
            }
        }
        return all;
    }

    private interface Reader<T> {
        T read(String value) throws Malformed;
    }
}
