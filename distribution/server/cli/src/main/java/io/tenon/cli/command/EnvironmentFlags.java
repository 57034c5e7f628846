package io.tenon.cli.command;

import io.tenon.api.config.Flag;
import io.tenon.api.config.Flag.Standing;
import io.tenon.api.config.FlagKind;
import io.tenon.api.config.Flags;
import io.tenon.api.config.Secrets;
import io.tenon.cli.log.LogLine;
import io.tenon.cli.log.LogLine.Severity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Flags from {@code ETCD_*} variables. An empty variable is ignored; a variable together with its flag is fatal, since either could be meant.
 *
 * @param flags   by name, only those that the command line does not have
 * @param notices log lines about them
 * @param refusal set if the node must not start
 */
public record EnvironmentFlags(Map<String, String> flags, List<LogLine> notices, Optional<LogLine> refusal) {

    private static final String PREFIX = "ETCD_";

    public static String variable(String flag) {
        return PREFIX + flag.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** True if no flag has this variable. */
    static boolean setsNoFlag(String variable) {
        return Flags.names().stream().map(EnvironmentFlags::variable).noneMatch(variable::equals);
    }

    public static EnvironmentFlags read(Map<String, String> environment, Map<String, Flag> table, Map<String, String> commandLine) {
        var flags = new LinkedHashMap<String, String>();
        var notices = new ArrayList<LogLine>();
        var left = new TreeMap<>(environment);
        left.keySet().removeIf(name -> !name.startsWith(PREFIX) || name.equals(Architecture.VARIABLE));
        for (Flag flag : table.values()) {
            String variable = variable(flag.name());
            String value = left.getOrDefault(variable, "");
            if (commandLine.containsKey(flag.name()) || !readsVariable(flag)) {
                continue;
            }
            left.remove(variable);
            if (value.isEmpty()) {
                continue;
            }
            String normalized = flag.normalized(unquoted(flag, value));
            Optional<String> complaint = flag.complaint(ManagedFlags.withSampleHost(normalized));
            if (complaint.isPresent()) {
                String error = "invalid value \"" + Secrets.shown(flag.name(), value) + "\" for " + variable + ": " + complaint.get();
                return new EnvironmentFlags(flags, notices, Optional.of(LogLine.unverified(error)));
            }
            flags.put(flag.name(), normalized);
            notices.add(new LogLine(Severity.INFO, "recognized and used environment variable")
                    .with("variable-name", variable).with("variable-value", Secrets.shown(flag.name(), value)));
        }
        return rest(flags, notices, left, commandLine);
    }

    private static EnvironmentFlags rest(Map<String, String> flags, List<LogLine> notices, Map<String, String> left,
                                         Map<String, String> commandLine) {
        for (String name : commandLine.keySet()) {
            if (left.containsKey(variable(name))) {
                var shadowed = new LogLine(Severity.FATAL, "conflicting environment variable is shadowed by corresponding command-line flag"
                        + " (either unset environment variable or disable flag))").with("environment-variable", variable(name));
                return new EnvironmentFlags(flags, notices, Optional.of(shadowed));
            }
        }
        for (String unknown : left.keySet()) {
            notices.add(new LogLine(Severity.WARN, "unrecognized environment variable").with("environment-variable",
                    unknown + "=" + Secrets.variable(unknown, left.get(unknown))));
        }
        return new EnvironmentFlags(flags, notices, Optional.empty());
    }

    /** Docker leaves the quotes of an {@code --env-file} in the value, where a shell and systemd remove them. A text may begin with quotes itself. */
    private static String unquoted(Flag flag, String value) {
        boolean quoted = value.length() > 1 && (value.charAt(0) == '"' || value.charAt(0) == '\'') && value.charAt(value.length() - 1) == value.charAt(0);
        return quoted && flag.kind() != FlagKind.TEXT && flag.kind() != FlagKind.COMMA_LIST ? value.substring(1, value.length() - 1) : value;
    }

    /** Variables named ETCD_VERSION and ETCD_HELP have other uses. */
    private static boolean readsVariable(Flag flag) {
        return flag.standing() != Standing.COMMAND || flag.name().equals("config-file");
    }
}
