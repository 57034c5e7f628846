package io.tenon.cli.difference;

import java.util.Map;
import java.util.Optional;

/** Differences from etcd that are meant to be, each with its reason. */
final class KnownDifferences {
    private KnownDifferences() {
    }

    /** What only etcd refuses, in any notation. */
    static Optional<String> acceptance(String message) {
        // Tenon refuses it, too, but later: the bundle for TLS knows the versions and suites.
        return Optional.of(message).filter(text -> text.startsWith("unexpected TLS ") || text.startsWith("cipher suites cannot be configured "));
    }

    /** What only Tenon refuses, with its line: YAML of which etcd ignores a part, or which has another meaning in YAML 1.2 than in etcd's 1.1. */
    static boolean refusal(String message) {
        return message.matches(".*: line [0-9]+: (begins a second document|has a tag that is not supported|has the control character U\\+(0085|2028|2029)"
                + "|<< merges the key|is not YAML: found unknown escape character ').*");
    }

    /** A setting that is another one in Tenon. */
    static boolean setting(String flag, Map<String, String> ours) {
        return switch (flag) {
            // Without a mode in the file, etcd 3.5 has none, and then ignores the retention or does not start. Tenon has that of the command line.
            case "auto-compaction-mode", "auto-compaction-retention" -> ours.get("auto-compaction-mode").equals("periodic");
            // Without the flags, etcd lets the pages of every web site read and write keys.
            case "cors", "host-whitelist" -> ours.get(flag).isEmpty();
            default -> false;
        };
    }
}
