package io.tenon.api.config;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The key of a flag in the configuration file ({@code --config-file}).
 *
 * @param section empty for a key that stands by itself
 */
public record FileKey(String section, String name) {

    /** Sections of the file by the prefix that their flags have; those of clients have none. */
    private static final String CLIENT = "client-transport-security";
    private static final String PEER = "peer-transport-security";
    private static final String SOCKET = "socket-options";
    private static final String DISCOVERY = "discovery-config";

    private static final Set<String> TRANSPORT = Set.of("cert-file", "key-file", "client-cert-file", "client-key-file", "client-cert-auth",
            "trusted-ca-file", "auto-tls");
    /** Exceptions to the naming rule. */
    private static final Map<String, FileKey> SPECIAL = Map.of(
            "client-cert-allowed-hostname", new FileKey(CLIENT, "allowed-hostname"),
            "peer-cert-allowed-hostname", new FileKey(PEER, "allowed-hostname"),
            "peer-cert-allowed-cn", new FileKey(PEER, "allowed-cn"),
            "peer-skip-client-san-verification", new FileKey(PEER, "skip-client-san-verification"),
            "discovery-user", new FileKey(DISCOVERY, "username"),
            "experimental-snapshot-catchup-entries", new FileKey("", "experimental-snapshot-catch-up-entries"));

    /** The keys that have others below them. */
    public static Set<String> sections() {
        return Set.of(CLIENT, PEER, SOCKET, DISCOVERY);
    }

    /** @param flag its name without dashes */
    public static FileKey of(String flag) {
        if (SPECIAL.containsKey(flag)) {
            return SPECIAL.get(flag);
        }
        if (TRANSPORT.contains(flag)) {
            return new FileKey(CLIENT, flag);
        }
        return below(PEER, "peer-", flag).filter(key -> TRANSPORT.contains(key.name))
                .or(() -> below(SOCKET, "socket-", flag))
                .or(() -> below(DISCOVERY, "discovery-", flag).filter(key -> !key.name.matches("srv|srv-name|proxy|fallback")))
                .orElse(new FileKey("", flag));
    }

    private static Optional<FileKey> below(String section, String prefix, String flag) {
        return flag.startsWith(prefix) ? Optional.of(new FileKey(section, flag.substring(prefix.length()))) : Optional.empty();
    }

    /** As it is written in the file, on one line. etcd has the keys of the discovery client in further sections. */
    @Override
    public String toString() {
        String inner = !section.equals(DISCOVERY) || name.equals("token") ? "" : name.matches("username|password") ? "client: auth: "
                : name.matches("cert|key|cacert|insecure-.*") ? "client: secure: " : "client: ";
        return section.isEmpty() ? name : section + ": " + inner + name;
    }
}
