package io.tenon.takeover;

import io.tenon.api.config.Compat;
import io.tenon.api.config.FlagTable;
import io.tenon.cli.command.CommandLine;
import io.tenon.cli.command.CommandLine.UsageException;
import io.tenon.cli.command.EnvironmentFlags;
import io.tenon.cli.command.StartupAction;
import io.tenon.cli.file.ConfigFileException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the settings of Debian's {@code etcd.service} for the script {@code take-over-etcd}, with the parsers that a node uses. It runs as root, so it never
 * opens a path that the settings name: the script reads the configuration file as the user etcd, and passes its bytes.
 */
final class EtcdServiceSettings {
    private static final String TENON_DATA_DIR = "/var/lib/tenon";
    private static final String ARGUMENTS = "DAEMON_ARGS";
    private static final String DATA_DIR = "data-dir";

    private final Map<String, String> variables;
    private final Map<String, String> arguments;

    /**
     * The result of a take-over's first step.
     *
     * @param dataDirectory of etcd, absolute
     * @param certificates  absolute paths of the certificates, keys and revocation lists that the settings name
     * @param settings      for Tenon's service: a configuration file if etcd has one, or else an environment file
     */
    record TakeOver(String dataDirectory, List<String> certificates, String settings) {
    }

    /** @param hostName is the member's name in etcd's unit, unless the settings have another */
    EtcdServiceSettings(String environmentFile, String hostName) throws UsageException {
        variables = EnvironmentFile.parse(environmentFile);
        CommandLine line = CommandLine.parse(EnvironmentFile.words(variables.getOrDefault(ARGUMENTS, "")));
        if (line.extra().isPresent()) {
            throw new UsageException("'" + line.extra().get() + "' in " + ARGUMENTS + " is not a valid flag");
        }
        arguments = line.flags();
        variables.remove(ARGUMENTS);
        addUnitDefault("name", hostName);
        addUnitDefault(DATA_DIR, "/var/lib/etcd/default");
    }

    private void addUnitDefault(String flag, String value) {
        if (!arguments.containsKey(flag)) {
            variables.putIfAbsent(EnvironmentFlags.variable(flag), value);
        }
    }

    Optional<String> configFile() throws UsageException {
        Optional<String> file = StartupAction.configFile(arguments, variables);
        if (file.isPresent()) {
            requireAbsolute(StartupAction.CONFIG_FILE, file.get());
        }
        return file;
    }

    /** @param configFileBytes ignored without a {@link #configFile()} */
    TakeOver takeOver(byte[] configFileBytes) throws UsageException, ConfigFileException {
        Optional<String> file = configFile();
        if (file.isEmpty()) {
            Map<String, String> flags = flagsWithoutFile();
            return new TakeOver(dataDirectory(flags), certificates(flags), environmentOfTenon());
        }
        var copy = new ConfigFileCopy(file.get(), configFileBytes);
        return new TakeOver(dataDirectory(copy.flags()), certificates(copy.flags()), copy.textWith(DATA_DIR, TENON_DATA_DIR));
    }

    /** The version of etcd is known only from its data, so the variables of every version count. */
    private Map<String, String> flagsWithoutFile() throws UsageException {
        var flags = new LinkedHashMap<>(arguments);
        for (Compat compat : Compat.values()) {
            EnvironmentFlags read = EnvironmentFlags.read(variables, FlagTable.of(compat), arguments);
            if (read.refusal().isPresent()) {
                throw new UsageException(read.refusal().get().text() + ": " + String.join(", ", read.refusal().get().fields().values()));
            }
            flags.putAll(read.flags());
        }
        return flags;
    }

    /** Also refuses files that etcd writes outside of that directory, since Tenon's service may not write them. */
    private static String dataDirectory(Map<String, String> flags) throws UsageException {
        String directory = flags.getOrDefault(DATA_DIR, "");
        requireAbsolute(DATA_DIR, directory);
        if (!flags.getOrDefault("wal-dir", "").isEmpty()) {
            throw new UsageException("etcd has its log in " + flags.get("wal-dir") + ". Move that directory to " + directory
                    + "/member/wal and remove the setting first");
        }
        if (!items(flags, "log-outputs").allMatch(output -> output.matches("|default|stderr|stdout|systemd/journal"))) {
            throw new UsageException("etcd logs to a file, which the service may not write. Remove log-outputs first: the log goes to the journal");
        }
        return directory;
    }

    private static List<String> certificates(Map<String, String> flags) throws UsageException {
        var paths = new LinkedHashMap<>(flags);
        paths.entrySet().removeIf(flag -> flag.getValue().isEmpty() || !flag.getKey().matches(".*(cert|key|ca|crl)-file|discovery-(cert|key|cacert)"));
        items(flags, "auth-token").map(option -> option.split("=", 2)).filter(option -> option.length == 2 && option[0].matches("(priv|pub)-key"))
                .forEach(option -> paths.put(option[0], option[1]));
        for (var path : paths.entrySet()) {
            requireAbsolute(path.getKey(), path.getValue());
        }
        return paths.values().stream().distinct().toList();
    }

    private static Stream<String> items(Map<String, String> flags, String flag) {
        return Stream.of(flags.getOrDefault(flag, "").split(",")).map(String::strip);
    }

    /** The script reads one path from each line, and prints it to the operator's terminal. */
    private static void requireAbsolute(String setting, String path) throws UsageException {
        if (!path.startsWith("/") || path.chars().anyMatch(Character::isISOControl)) {
            throw new UsageException(setting + " is \"" + path + "\". Give it an absolute path without control characters first");
        }
    }

    /** Tenon's unit sets the data directory. */
    private String environmentOfTenon() {
        var kept = new LinkedHashMap<>(variables);
        kept.remove(EnvironmentFlags.variable(DATA_DIR));
        kept.put(EnvironmentFlags.variable(StartupAction.CONFIG_FILE), "");
        kept.put(ARGUMENTS, arguments.entrySet().stream().filter(flag -> !List.of(DATA_DIR, StartupAction.CONFIG_FILE).contains(flag.getKey()))
                .map(flag -> EnvironmentFile.quoted("--" + flag.getKey() + "=" + flag.getValue())).collect(Collectors.joining(" ")));
        return kept.entrySet().stream().map(variable -> variable.getKey() + "=" + EnvironmentFile.quoted(variable.getValue()) + "\n")
                .collect(Collectors.joining());
    }
}
