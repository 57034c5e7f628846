package io.tenon.api.config;

import io.tenon.api.config.FlagKind.Malformed;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * URLs of the client ports, and the services of each.
 *
 * @param all     {@code --listen-client-urls}: gRPC, and HTTP unless there are URLs for that
 * @param http    {@code --listen-client-http-urls}: HTTP alone
 * @param metrics {@code --listen-metrics-urls}: metrics and health alone
 */
public record ClientPortChoice(List<URI> all, List<URI> http, List<URI> metrics) {

    /**
     * Reads the URLs out of a node's flags.
     *
     * @throws BadFlagException with etcd's text
     */
    public static ClientPortChoice of(Map<String, String> flags) {
        var choice = new ClientPortChoice(urls(flags, "listen-client-urls"), urls(flags, "listen-client-http-urls"), urls(flags, "listen-metrics-urls"));
        choice.check(flags);
        return choice;
    }

    private static List<URI> urls(Map<String, String> flags, String name) {
        String value = flags.getOrDefault(name, "");
        try {
            return value.isBlank() ? List.of() : UrlList.parse(value);
        } catch (Malformed e) {
            throw BadFlagException.refused("unexpected error setting up " + name + ": " + e.getMessage());
        }
    }

    private void check(Map<String, String> flags) {
        boolean certificate = !flags.getOrDefault("cert-file", "").isEmpty() || !flags.getOrDefault("key-file", "").isEmpty();
        boolean selfMade = FlagKind.isOn(flags, "auto-tls");
        List.of(all, http, metrics).forEach(UrlList::checkBindable);
        http.stream().filter(all::contains).findFirst().ifPresent(url -> {
            throw BadFlagException.refused("cannot bind both --client-listen-urls and --client-listen-http-urls on the same url " + url);
        });
        if (certificate || selfMade) {
            return;
        }
        Stream.concat(all.stream(), http.stream()).filter(ClientPortChoice::isEncrypted).findFirst().ifPresent(url -> {
            throw BadFlagException.refused("TLS key/cert (--cert-file, --key-file) must be provided for client url " + url + " with HTTPS scheme");
        });
        if (metrics.stream().anyMatch(ClientPortChoice::isEncrypted)) {
            throw BadFlagException.refused("client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url");
        }
    }

    /** Whether connections to a URL are secured by TLS. */
    public static boolean isEncrypted(URI url) {
        return url.getScheme().equals("https") || url.getScheme().equals("unixs");
    }
}
