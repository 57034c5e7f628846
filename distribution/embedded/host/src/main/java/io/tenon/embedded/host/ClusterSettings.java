package io.tenon.embedded.host;

import io.tenon.api.config.Flag;
import io.tenon.api.config.FlagKind;
import io.tenon.api.config.FlagTable;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What an application asks of a cluster.
 *
 * @param options by name; those that are on or off have no value
 * @param flags   of every member, by name
 * @param users   their passwords by their names
 */
record ClusterSettings(Map<String, String> options, Map<String, String> flags, Map<String, String> users) {
    /** Flags about addresses, folders and the process, which are the host's. */
    private static final Pattern OF_HOST = Pattern.compile("name|data-dir|wal-dir|profile|config-file|version|help|force-new-cluster|(experimental-)?memory-mlock"
            + "|(listen|advertise|initial-advertise|initial-cluster|discovery|peer|log|enable-log|tenon-console).*");
    private static final List<String> TLS_VALUES = List.of("cert-file", "key-file", "trusted-ca-file", "client-crl-file", "client-cert-allowed-hostname");
    private static final List<String> TLS_SWITCHES = List.of("auto-tls", "client-cert-auth");

    /** @param words {@code option=value}, {@code --flag=value}, or {@code user=NAME} followed by its password */
    static ClusterSettings parse(List<String> words) {
        var settings = new ClusterSettings(new HashMap<>(), new LinkedHashMap<>(), new LinkedHashMap<>());
        for (var rest = words.iterator(); rest.hasNext();) {
            String[] parts = rest.next().split("=", 2);
            Optional<String> value = parts.length == 2 ? Optional.of(parts[1]) : Optional.empty();
            if (parts[0].startsWith("-")) {
                settings.addFlag(parts[0].replaceFirst("^--?", ""), value);
            } else if (parts[0].equals("user")) {
                settings.users.put(value.orElseThrow(), rest.next());
            } else {
                settings.options.put(parts[0], value.orElse(""));
            }
        }
        return settings;
    }

    private void addFlag(String name, Optional<String> value) {
        Flag flag = FlagTable.find(name).orElseThrow(() -> new IllegalArgumentException("there is no flag --" + name));
        if (OF_HOST.matcher(name).matches()) {
            throw new IllegalArgumentException("--" + name + " cannot be set: an embedded server chooses its own addresses, directories and log");
        }
        if (value.isEmpty() && flag.kind() != FlagKind.BOOL) {
            throw new IllegalArgumentException("--" + name + " needs a value: --" + name + "=VALUE");
        }
        flags.put(name, flag.normalized(value.orElse("true")));
    }

    int memberCount() {
        return Integer.parseInt(options.get("members"));
    }

    /** The client port of the first member, which the others follow; 0 for free ones. */
    int firstPort() {
        return Integer.parseInt(options.get("port"));
    }

    /** Where temporary files go. */
    Path temporaryRoot() {
        return Path.of(options.get("temporary"));
    }

    /** Where the data are kept; empty if they are temporary. */
    Optional<Path> directory() {
        return Optional.ofNullable(options.get("directory")).map(Path::of);
    }

    /** Also if a flag asks for it: a port with plain text would ignore that flag. */
    boolean hasTls() {
        return options.containsKey("tls") || TLS_VALUES.stream().anyMatch(flag -> !flags.getOrDefault(flag, "").isEmpty())
                || TLS_SWITCHES.stream().anyMatch(flag -> flags.getOrDefault(flag, "").matches("1|t|T|true"));
    }

    boolean startsPaused() {
        return options.containsKey("paused");
    }

    boolean controlsElections() {
        return options.containsKey("elections");
    }
}
