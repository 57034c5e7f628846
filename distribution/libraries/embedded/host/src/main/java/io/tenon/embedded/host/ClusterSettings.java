package io.tenon.embedded.host;

import io.tenon.api.config.Flag;
import io.tenon.api.config.FlagKind;
import io.tenon.api.config.FlagTable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What an application asks of a cluster.
 *
 * @param options     by name; those that are on or off have no value
 * @param flags       of every member, by name
 * @param memberFlags of single members, by the member's number and the flag's name
 * @param users       their passwords by their names
 */
record ClusterSettings(Map<String, String> options, Map<String, String> flags, Map<Integer, Map<String, String>> memberFlags, Map<String, String> users) {
    /** Flags about addresses, folders and the process, which are the host's. */
    private static final Pattern OF_HOST = Pattern.compile("name|data-dir|wal-dir|profile|config-file|version|help|force-new-cluster|(experimental-)?memory-mlock"
            + "|(listen|advertise|initial-advertise|initial-cluster|discovery|peer|log|enable-log|tenon-console).*");
    private static final List<String> TLS_VALUES = List.of("cert-file", "key-file", "trusted-ca-file", "client-crl-file", "client-cert-allowed-hostname");
    private static final List<String> TLS_SWITCHES = List.of("auto-tls", "client-cert-auth");

    /**
     * @param words {@code option=value}; {@code user=NAME} followed by its password; {@code flags}, or {@code flags=NUMBER} for one member, followed by a count
     *              and that many words of a command line
     */
    static ClusterSettings parse(List<String> words) {
        var settings = new ClusterSettings(new HashMap<>(), new LinkedHashMap<>(), new TreeMap<>(), new LinkedHashMap<>());
        for (var rest = words.iterator(); rest.hasNext();) {
            String[] parts = rest.next().split("=", 2);
            Optional<String> value = parts.length == 2 ? Optional.of(parts[1]) : Optional.empty();
            if (parts[0].equals("flags")) {
                List<String> commandLine = new ArrayList<>();
                for (int left = Integer.parseInt(rest.next()); left > 0; left--) {
                    commandLine.add(rest.next());
                }
                value.map(number -> settings.memberFlags.computeIfAbsent(Integer.valueOf(number), _ -> new LinkedHashMap<>())).orElse(settings.flags)
                        .putAll(parseFlags(commandLine));
            } else if (parts[0].equals("user")) {
                settings.users.put(value.orElseThrow(), rest.next());
            } else {
                settings.options.put(parts[0], value.orElse(""));
            }
        }
        settings.requireConsistent();
        return settings;
    }

    /** As in etcd, a flag without {@code =} takes the next word as its value, unless it is a boolean flag. */
    private static Map<String, String> parseFlags(List<String> commandLine) {
        Map<String, String> parsed = new LinkedHashMap<>();
        String previous = "";
        for (var rest = commandLine.iterator(); rest.hasNext();) {
            String word = rest.next();
            if (!word.startsWith("-")) {
                throw new IllegalArgumentException("\"" + word + "\" is no flag, and --" + previous + " takes no further word: write --" + previous + "=VALUE");
            }
            String[] parts = word.replaceFirst("^--?", "").split("=", 2);
            String name = parts[0];
            Flag flag = FlagTable.find(name).orElseThrow(() -> new IllegalArgumentException("there is no flag --" + name));
            if (OF_HOST.matcher(name).matches()) {
                throw new IllegalArgumentException("--" + name + " cannot be set: "
                        + (name.equals("name") ? "give the names to members(...)" : "an embedded server chooses its own addresses, directories and log"));
            }
            if (parts.length == 1 && flag.kind() != FlagKind.BOOL && !rest.hasNext()) {
                throw new IllegalArgumentException("--" + name + " needs a value: --" + name + "=VALUE");
            }
            parsed.put(name, flag.normalized(parts.length == 2 ? parts[1] : flag.kind() == FlagKind.BOOL ? "true" : rest.next()));
            previous = name;
        }
        return parsed;
    }

    private void requireConsistent() {
        for (int number : memberFlags.keySet()) {
            if (number > memberCount()) {
                throw new IllegalArgumentException("there are flags for member " + number + ", but members are numbered from 1 to " + memberCount());
            }
        }
        if (flagsOfEachMember().anyMatch(own -> own.getOrDefault("tenon-bundles", "").contains("@"))) {
            throw new IllegalArgumentException("--tenon-bundles cannot name a group: an embedded server has no profiles");
        }
        if (issuesClientCertificates() && flagsOfEachMember().anyMatch(own -> own.containsKey("trusted-ca-file"))) {
            throw new IllegalArgumentException("--trusted-ca-file cannot be set with clientCertificates(), which has its own CA; use --client-cert-auth");
        }
    }

    /** @param number from 1 */
    String nameOf(int number) {
        String names = options.getOrDefault("names", "");
        return names.isEmpty() ? "m" + number : names.split(",")[number - 1];
    }

    /** The flags of every member, overridden by those of this one. */
    Map<String, String> flagsOf(int number) {
        Map<String, String> merged = new HashMap<>(flags);
        merged.putAll(memberFlags.getOrDefault(number, Map.of()));
        return merged;
    }

    private Stream<Map<String, String>> flagsOfEachMember() {
        return IntStream.rangeClosed(1, memberCount()).mapToObj(this::flagsOf);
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

    /** Also if a flag of any member asks for it: a port with plain text would ignore that flag, and a client uses one scheme for all endpoints. */
    boolean hasTls() {
        return options.containsKey("tls") || flagsOfEachMember().anyMatch(ClusterSettings::impliesTls);
    }

    private static boolean impliesTls(Map<String, String> flags) {
        return TLS_VALUES.stream().anyMatch(flag -> !flags.getOrDefault(flag, "").isEmpty())
                || TLS_SWITCHES.stream().anyMatch(flag -> flags.getOrDefault(flag, "").matches("1|t|T|true"));
    }

    boolean issuesClientCertificates() {
        return options.containsKey("client-certificates");
    }

    boolean startsPaused() {
        return options.containsKey("paused");
    }

    boolean controlsElections() {
        return options.containsKey("elections");
    }
}
