package io.tenon.cli.command;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flag;
import io.tenon.api.config.Flags;
import io.tenon.cli.file.ConfigFile;
import io.tenon.cli.file.ConfigFileException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds the values of flags that a bundle declares after the start, where the next start would find them: in the configuration file as it is now, or else
 * in the variables. The command line cannot have them, because an unknown flag ends the start. Called by the kernel's deploy thread.
 */
public final class LateFlags implements Function<String, Map<String, String>> {
    private final Optional<String> file;
    private final List<String> given;
    private final Map<String, String> environment;

    /** @param arguments of a node that has started */
    public LateFlags(List<String> arguments, Map<String, String> environment) {
        this.environment = environment;
        try {
            Map<String, String> line = CommandLine.parse(arguments).flags();
            file = StartupAction.configFile(line, environment);
            given = file.isPresent() ? List.copyOf(ConfigFile.read(file.get()).flags().keySet()) : Flags.names().stream()
                    .filter(flag -> line.containsKey(flag) || !environment.getOrDefault(EnvironmentFlags.variable(flag), "").isEmpty()).toList();
        } catch (CommandLine.UsageException | ConfigFileException changed) {
            throw new IllegalStateException("the configuration was accepted before", changed);
        }
    }

    /** The flags that the operator has set at the start, also to their defaults. Such a flag can override a kept choice. */
    public List<String> given() {
        return given;
    }

    /**
     * @param declarations all that count from now on, as {@link DeclaredFlags#format} writes them
     * @return the values that are given for flags of bundles
     * @throws IllegalArgumentException a value or the file cannot be read
     */
    @Override
    public Map<String, String> apply(String declarations) {
        List<BundleFlags> versions = DeclaredFlags.parse(declarations);
        // The launcher has a table of its own if the contracts were not loaded from the class path.
        DeclaredFlags.replace(versions);
        if (file.isPresent()) {
            try {
                return ConfigFile.read(file.get()).flags();
            } catch (ConfigFileException unreadable) {
                throw new IllegalArgumentException(unreadable.getMessage(), unreadable);
            }
        }
        Map<String, Flag> table = new HashMap<>();
        versions.forEach(version -> version.flags().forEach(declared -> table.put(declared.flag().name(), declared.flag())));
        EnvironmentFlags read = EnvironmentFlags.read(environment, table, Map.of());
        read.refusal().ifPresent(line -> {
            throw new IllegalArgumentException(line.fields().getOrDefault("error", line.text()));
        });
        return read.flags();
    }
}
