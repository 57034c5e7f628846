package io.tenon.api.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The {@code --discovery-*} flags of etcd 3.6: the running etcd through which the members of a new cluster find each other, and the connection to it.
 *
 * @param endpoints at least one
 * @param token     token of the new cluster; never empty
 * @param login     empty if the discovery cluster needs none
 */
public record DiscoveryChoice(List<Endpoint> endpoints, String token, Times times, Tls tls, Optional<Login> login) {
    /** Flags that must be set together. */
    public static final String ENDPOINTS = "discovery-endpoints";
    public static final String TOKEN = "discovery-token";
    private static final Pattern ENDPOINT = Pattern.compile("(?:(https?)://)?(\\[[^\\[\\]]+]|[^:/\\[\\]]+):([0-9]{1,5})");
    private static final int LAST_PORT = 65_535;

    /** @param scheme {@code http}, {@code https}, or empty: then {@link Tls} decides */
    public record Endpoint(String scheme, String host, int port) {
        @Override
        public String toString() {
            return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        }
    }

    /** @param keepalive zero for none */
    public record Times(Duration dial, Duration request, Duration keepalive, Duration keepaliveTimeout) {
    }

    /**
     * Files are PEM; an empty name is no file.
     *
     * @param insecureTransport  no TLS where the endpoint does not ask for it
     * @param insecureSkipVerify the server's certificate is not verified
     */
    public record Tls(boolean insecureTransport, boolean insecureSkipVerify, String certFile, String keyFile, String caFile) {

        /** True if a file is named, which implies TLS. */
        public boolean hasFiles() {
            return !certFile.isEmpty() || !caFile.isEmpty();
        }
    }

    /** A user and the password, which is not shown. */
    public record Login(String user, String password) {
        @Override
        public String toString() {
            return "Login[user=" + user + "]";
        }
    }

    /**
     * Empty without these flags, and in versions that do not have them.
     *
     * @param flags readable ones, as in {@link NodeConfig#flags()}
     * @throws BadFlagException the flags contradict each other
     */
    public static Optional<DiscoveryChoice> of(Map<String, String> flags) {
        String endpoints = flags.getOrDefault(ENDPOINTS, "");
        String token = flags.getOrDefault(TOKEN, "");
        if (endpoints.isEmpty() && token.isEmpty()) {
            return Optional.empty();
        }
        if (endpoints.isEmpty() || token.isEmpty()) {
            throw BadFlagException.refused("--" + ENDPOINTS + " and --" + TOKEN + " must be set together");
        }
        FlagValues values = FlagValues.checked(flags);
        return Optional.of(new DiscoveryChoice(endpoints(endpoints), token, times(values), tls(values), login(values)));
    }

    private static List<Endpoint> endpoints(String value) {
        List<Endpoint> endpoints = new ArrayList<>();
        for (String each : value.split(",")) {
            Matcher parts = ENDPOINT.matcher(each.strip());
            if (!parts.matches() || Integer.parseInt(parts.group(3)) > LAST_PORT) {
                throw BadFlagException.refused("--" + ENDPOINTS + "=" + value + " must be HOST:PORT, http://HOST:PORT or https://HOST:PORT, separated by "
                        + "commas (found " + each + ")");
            }
            String host = parts.group(2);
            endpoints.add(new Endpoint(Optional.ofNullable(parts.group(1)).orElse(""),
                    host.startsWith("[") ? host.substring(1, host.length() - 1) : host, Integer.parseInt(parts.group(3))));
        }
        return List.copyOf(endpoints);
    }

    private static Times times(FlagValues flags) {
        return new Times(positive(flags, "dial-timeout"), positive(flags, "request-timeout"), duration(flags, "keepalive-time"),
                duration(flags, "keepalive-timeout"));
    }

    private static Duration positive(FlagValues flags, String name) {
        Duration duration = duration(flags, name);
        if (duration.isZero()) {
            throw BadFlagException.refused("--discovery-" + name + " must be >0 (set to 0s)");
        }
        return duration;
    }

    private static Duration duration(FlagValues flags, String name) {
        Duration duration = flags.signedDuration("discovery-" + name);
        if (duration.isNegative()) {
            throw BadFlagException.refused("--discovery-" + name + " must not be negative (set to " + flags.text("discovery-" + name) + ")");
        }
        return duration;
    }

    private static Tls tls(FlagValues flags) {
        Tls tls = new Tls(flags.bool("discovery-insecure-transport"), flags.bool("discovery-insecure-skip-tls-verify"),
                flags.text("discovery-cert"), flags.text("discovery-key"), flags.text("discovery-cacert"));
        if (tls.certFile().isEmpty() != tls.keyFile().isEmpty()) {
            throw BadFlagException.refused("--discovery-cert and --discovery-key must be set together");
        }
        return tls;
    }

    /** A password by its own flag leaves the user as it is, so that a name may have a colon. */
    private static Optional<Login> login(FlagValues flags) {
        String user = flags.text("discovery-user");
        String password = flags.text("discovery-password");
        if (user.isEmpty()) {
            return Optional.empty();
        }
        int colon = password.isEmpty() ? user.indexOf(':') : -1;
        return Optional.of(colon < 0 ? new Login(user, password) : new Login(user.substring(0, colon), user.substring(colon + 1)));
    }
}
