package io.tenon.cli.command;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BundleFlags.Trait;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.FileKey;
import io.tenon.cli.file.IgnoredSetting;
import io.tenon.cli.log.LogLine;
import io.tenon.cli.log.LogLine.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** A setting that asks for a protection, such as TLS or a backup, is obeyed, or ends the start (ADR 58). etcd ignores such settings, at most with a warning. */
final class ProtectionCheck {
    private static final String PREFIX = "ETCD_";
    private static final Set<String> OF_USERS = Set.of(ProtectionFlags.REQUIRE_AUTH, ProtectionFlags.ROOT_PASSWORD, ProtectionFlags.ALLOW_NONE);
    /** A flag, and another one that gives its protection too. */
    private static final Map<String, String> ALSO_GIVEN_BY = Map.of("client-cert-auth", "trusted-ca-file", "peer-client-cert-auth", "peer-trusted-ca-file",
            "auto-tls", "cert-file", "peer-auto-tls", "peer-cert-file");

    private ProtectionCheck() {
    }

    /** The variables that may be meant for this server. */
    static List<IgnoredSetting> variables(Map<String, String> environment, Predicate<String> isIgnored) {
        var settings = new ArrayList<IgnoredSetting>();
        new TreeMap<>(environment).forEach((variable, value) -> {
            String name = variable.toUpperCase(Locale.ROOT);
            if ((name.startsWith(PREFIX) || name.startsWith("TENON_") || name.equals("ALLOW_NONE_AUTHENTICATION")) && isIgnored.test(variable)) {
                settings.add(new IgnoredSetting("the variable " + variable, name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : name, value));
            }
        });
        return settings;
    }

    /**
     * Judges the settings that set nothing. Only a started member knows whether users have to log in, so a setting that asks for this turns on
     * {@code --tenon-require-auth}, unless that flag is given.
     *
     * @param flags that are in effect; changed by this method
     * @return lines for the log
     * @throws BadFlagException a setting asks for a protection that the flags do not give
     */
    static List<LogLine> complete(Map<String, String> flags, List<IgnoredSetting> ignored) {
        if (ignored.isEmpty()) {
            return List.of();
        }
        var notices = new ArrayList<LogLine>();
        var names = new ProtectionFlags();
        for (IgnoredSetting setting : ignored) {
            Optional<String> meant = names.askedBy(setting.name(), setting.value());
            if (meant.filter(OF_USERS::contains).isPresent()) {
                if (flags.putIfAbsent(ProtectionFlags.REQUIRE_AUTH, "true") == null) {
                    notices.add(requiredBy(setting, flags));
                }
            } else if (meant.isPresent() && !isSet(flags, meant.get()) && !isSet(flags, ALSO_GIVEN_BY.getOrDefault(meant.get(), meant.get()))) {
                throw BadFlagException.refused(setting.origin() + " asks for protection and would be ignored. Remove it, or use --" + meant.get() + " or "
                        + EnvironmentFlags.variable(meant.get()) + "; with a configuration file, only its key \"" + FileKey.of(meant.get()) + "\" counts");
            }
        }
        return List.copyOf(notices);
    }

    private static LogLine requiredBy(IgnoredSetting setting, Map<String, String> flags) {
        Optional<String> given = DeclaredFlags.with(Trait.ENABLES_AUTH).stream().filter(flag -> isSet(flags, flag)).findFirst();
        LogLine line = new LogLine(given.isPresent() ? Severity.INFO : Severity.WARN,
                "a setting asks for authentication and sets no password; it turns on --" + ProtectionFlags.REQUIRE_AUTH).with("setting", setting.origin());
        return given.map(flag -> line.with("password-from", "--" + flag))
                .or(() -> DeclaredFlags.with(Trait.ENABLES_AUTH).stream().findFirst().map(flag -> line.with("use", "--" + flag))).orElse(line);
    }

    private static boolean isSet(Map<String, String> flags, String flag) {
        return ProtectionFlags.asks(flag, flags.getOrDefault(flag, ""));
    }
}
