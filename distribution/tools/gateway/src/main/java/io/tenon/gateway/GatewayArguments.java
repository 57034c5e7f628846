package io.tenon.gateway;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.Flags;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A command line of {@code gateway} or {@code grpc-proxy}, read by etcd's rules for these commands. Flags may stand before or behind {@code start}. A boolean
 * flag takes a value only behind an equals sign, and any other flag also takes the next word. Several {@code --endpoints} add up. Of other flags the last
 * value counts, but each must be valid.
 *
 * @param flags by name, in the order given; booleans are {@code true} or {@code false}
 * @param words the arguments that are no flags, of which the first one is the subcommand
 */
record GatewayArguments(Map<String, String> flags, List<String> words) {
    static final Set<String> BOOLEAN_FLAGS = Set.of("help", "h", "insecure-discovery", "auto-tls", "debug", "enable-pprof",
            "experimental-serializable-ordering", "insecure-skip-tls-verify", "permit-without-stream");
    private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "True", "TRUE");
    private static final Set<String> FALSE = Set.of("0", "f", "F", "false", "False", "FALSE");

    /**
     * @param arguments those behind {@code gateway} or {@code grpc-proxy}
     * @throws IllegalArgumentException with a message for the operator
     */
    static GatewayArguments parse(List<String> arguments) {
        Map<String, String> flags = new LinkedHashMap<>();
        List<String> words = new ArrayList<>();
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext();) {
            String argument = rest.next();
            if (argument.equals("--")) {
                rest.forEachRemaining(words::add);
            } else if (argument.length() < 2 || !argument.startsWith("-")) {
                words.add(argument);
            } else {
                String[] parts = argument.replaceFirst("^--?", "").split("=", 2);
                String name = parts[0];
                if (parts.length == 1 && !BOOLEAN_FLAGS.contains(name) && !rest.hasNext()) {
                    throw new IllegalArgumentException("flag needs an argument: --" + name);
                }
                String value = parts.length == 2 ? parts[1] : BOOLEAN_FLAGS.contains(name) ? "true" : rest.next();
                flags.merge(name, checked(name, value), (before, next) -> name.equals("endpoints") ? before + "," + next : next);
            }
        }
        return new GatewayArguments(flags, List.copyOf(words));
    }

    private static String checked(String name, String value) {
        if (BOOLEAN_FLAGS.contains(name)) {
            if (!TRUE.contains(value) && !FALSE.contains(value)) {
                throw new IllegalArgumentException("--" + name + " takes true or false, not \"" + value + "\"");
            }
            return Boolean.toString(TRUE.contains(value));
        }
        if (name.equals("retry-delay")) {
            try {
                Flags.etcdDuration(value);
            } catch (BadFlagException malformed) {
                throw new IllegalArgumentException("--retry-delay takes a duration such as 30s, not \"" + value + "\"", malformed);
            }
        }
        return value;
    }

    boolean asksForHelp() {
        return flags.isEmpty() && words.isEmpty() || Boolean.parseBoolean(flags.get("help")) || Boolean.parseBoolean(flags.get("h"));
    }
}
