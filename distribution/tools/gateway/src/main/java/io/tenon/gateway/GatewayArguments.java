package io.tenon.gateway;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.Flags;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * A command line of {@code gateway} or {@code grpc-proxy}, read by etcd's rules for these commands. Flags may stand before or behind {@code start}. A boolean
 * flag takes a value only behind an equals sign, and any other flag also takes the next word. Several {@code --endpoints} add up. Of other flags the last
 * value counts, but each must be valid.
 *
 * @param flags by name; booleans are {@code true} or {@code false}, and an unknown flag has an empty value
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
        CommandSpec spec = CommandSpec.create().addPositional(PositionalParamSpec.builder().type(String[].class).build());
        // Without the preprocessor, picocli would give the next word to a boolean flag, and refuse a value that looks like a flag.
        GatewayOptions.NAMES.forEach(name -> spec.addOption(OptionSpec.builder("--" + name, "-" + name).type(List.class).preprocessor((left, _, _, info) -> {
            boolean isBare = BOOLEAN_FLAGS.contains(name) && !"=".equals(info.get("separator"));
            if (!isBare && left.isEmpty()) {
                throw new IllegalArgumentException("flag needs an argument: --" + name);
            }
            flags.merge(name, checked(name, isBare ? "true" : left.pop()), (before, next) -> name.equals("endpoints") ? before + "," + next : next);
            return true;
        }).build()));
        spec.parser().expandAtFiles(false).posixClusteredShortOptionsAllowed(false).unmatchedArgumentsAllowed(true);
        try {
            ParseResult parsed = new CommandLine(spec).parseArgs(arguments.toArray(String[]::new));
            parsed.unmatched().forEach(unknown -> flags.put(unknown.replaceFirst("^--?", "").split("=", 2)[0], ""));
            return new GatewayArguments(flags, List.of(parsed.matchedPositionalValue(0, new String[0])));
        } catch (ParameterException wrong) {
            throw wrong.getCause() instanceof IllegalArgumentException own ? own : new IllegalArgumentException(wrong.getMessage(), wrong);
        }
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
