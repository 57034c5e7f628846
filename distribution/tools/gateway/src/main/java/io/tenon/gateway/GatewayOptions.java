package io.tenon.gateway;

import io.tenon.api.config.Flags;
import io.tenon.api.config.UrlAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The flags of {@code gateway start}, and those of {@code grpc-proxy start} that only ask for forwarding.
 *
 * @param endpoints those of the flag; empty with discovery, which replaces them
 * @param flags     the others that were given, by name
 */
record GatewayOptions(UrlAddress listen, List<UrlAddress> endpoints, Duration retryDelay, Map<String, String> flags) {
    private static final Set<String> OF_BOTH = Set.of("listen-addr", "endpoints", "help", "h");
    private static final Set<String> OF_GATEWAY = Set.of("retry-delay", "discovery-srv", "discovery-srv-name", "insecure-discovery", "trusted-ca-file");
    /** Flags of grpc-proxy that ask for nothing when their value is empty, as in a template without TLS. */
    private static final Set<String> OFF_WHEN_EMPTY = Set.of("advertise-client-url", "cacert", "cert", "cert-file", "client-crl-file", "data-dir",
            "discovery-srv", "discovery-srv-name", "experimental-leasing-prefix", "key", "key-file", "listen-cipher-suites", "metrics-addr", "namespace",
            "resolver-prefix", "trusted-ca-file");
    static final List<String> NAMES = Stream.of(OF_BOTH, OF_GATEWAY, OFF_WHEN_EMPTY, GatewayArguments.BOOLEAN_FLAGS).flatMap(Set::stream).distinct().toList();
    private static final String OWN_PROXY = "etcd's own grpc-proxy works in front of Tenon";
    private static final String TLS = "Tenon does not terminate TLS: \"tenon gateway start\" passes it through to the members, and " + OWN_PROXY;
    /** Alternatives by a word in the name of a flag of grpc-proxy, in the order in which they are tried. */
    private static final List<Map.Entry<String, String>> ALTERNATIVES = List.of(
            Map.entry("namespace", "clients can add the prefix themselves (clientv3's package namespace, jetcd's namespace()), and " + OWN_PROXY),
            Map.entry("metrics", "members serve metrics on a port of their own with --listen-metrics-urls, and " + OWN_PROXY),
            Map.entry("discovery", "\"tenon gateway start\" has this flag, and " + OWN_PROXY),
            Map.entry("cert", TLS), Map.entry("key", TLS), Map.entry("tls", TLS), Map.entry("-file", TLS), Map.entry("cipher", TLS));

    /**
     * @param command {@code gateway} or {@code grpc-proxy}
     * @throws IllegalArgumentException with a message for the operator
     */
    static GatewayOptions of(String command, GatewayArguments arguments) {
        boolean isProxy = command.equals(GatewayCommand.GRPC_PROXY);
        Map<String, String> flags = arguments.flags();
        flags.forEach((name, value) -> {
            boolean isOff = GatewayArguments.BOOLEAN_FLAGS.contains(name) ? value.equals("false") : OFF_WHEN_EMPTY.contains(name) && value.isEmpty();
            if (!OF_BOTH.contains(name) && !(isProxy ? isOff : OF_GATEWAY.contains(name))) {
                throw new IllegalArgumentException(isProxy ? notServed(name) : "unknown flag: --" + name);
            }
        });
        if (arguments.words().isEmpty()) {
            throw new IllegalArgumentException("the command is missing: tenon " + command + " start");
        }
        if (!arguments.words().getFirst().equals("start")) {
            throw new IllegalArgumentException("unknown command \"" + arguments.words().getFirst() + "\" for \"tenon " + command + "\"");
        }
        String endpoints = flags.getOrDefault("endpoints", "127.0.0.1:2379");
        if (isProxy && endpoints.contains("https://")) {
            throw new IllegalArgumentException("grpc-proxy with https endpoints is not served: " + TLS);
        }
        String listen = flags.getOrDefault("listen-addr", "127.0.0.1:23790");
        boolean isDiscovered = !flags.getOrDefault("discovery-srv", "").isEmpty();
        return new GatewayOptions(address("listen-addr", listen.startsWith(":") ? "0.0.0.0" + listen : listen), isDiscovered ? List.of() : endpoints(endpoints),
                Flags.etcdDuration(flags.getOrDefault("retry-delay", "1m")), Map.copyOf(flags));
    }

    private static String notServed(String flag) {
        return "grpc-proxy --" + flag + " is not served: " + ALTERNATIVES.stream().filter(entry -> flag.contains(entry.getKey())).map(Map.Entry::getValue)
                .findFirst().orElse("Tenon only forwards connections, and " + OWN_PROXY);
    }

    private static List<UrlAddress> endpoints(String list) {
        List<UrlAddress> endpoints = new ArrayList<>();
        // etcd reads the list as a line of CSV, whose fields may have quotation marks.
        for (String endpoint : list.replace("\"", "").split(",")) {
            if (!endpoint.isBlank()) {
                endpoints.add(address("endpoints", endpoint.strip()));
            }
        }
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("--endpoints names no member");
        }
        return List.copyOf(endpoints);
    }

    private static UrlAddress address(String flag, String text) {
        Optional<UrlAddress> address;
        try {
            address = UrlAddress.of(new URI(text.contains("://") ? text : "tcp://" + text));
        } catch (URISyntaxException malformed) {
            address = Optional.empty();
        }
        return address.orElseThrow(() -> new IllegalArgumentException("--" + flag + " takes HOST:PORT, not \"" + text + "\""));
    }

    /** The value of a flag; empty text if it was not given. */
    String text(String flag) {
        return flags.getOrDefault(flag, "");
    }

    boolean isDiscoveryInsecure() {
        return Boolean.parseBoolean(text("insecure-discovery"));
    }
}
