package io.tenon.console.http;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.FlagKind.Malformed;
import io.tenon.api.config.UrlAddress;
import io.tenon.api.config.UrlList;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The port on which the web console is always open, for etcd's users.
 *
 * @param certificate present for {@code https}
 */
public record ConsoleChoice(URI url, Optional<Certificate> certificate) {
    private static final String URL = "tenon-console-url";

    /** Files in PEM. */
    public record Certificate(Path file, Path key) {
    }

    /**
     * Reads a node's flags.
     *
     * @return empty if they ask for no such port
     * @throws BadFlagException the port would carry passwords without TLS, or the flags are incomplete
     */
    public static Optional<ConsoleChoice> of(Map<String, String> flags) {
        String text = flags.getOrDefault(URL, "").strip();
        if (text.isEmpty()) {
            return Optional.empty();
        }
        URI url = url(text);
        if (url.getScheme().equals("https")) {
            Certificate certificate = certificate(flags, "tenon-console-").or(() -> certificate(flags, "")).orElseThrow(() -> BadFlagException.refused(
                    "--" + URL + " " + url + " needs --tenon-console-cert-file and --tenon-console-key-file, or --cert-file and --key-file"));
            return Optional.of(new ConsoleChoice(url, Optional.of(certificate)));
        }
        if (!isLoopback(UrlAddress.host(url))) {
            throw BadFlagException.refused("--" + URL + " " + url + " would send passwords and data without TLS; use https, or a loopback address");
        }
        return Optional.of(new ConsoleChoice(url, Optional.empty()));
    }

    private static URI url(String text) {
        try {
            // People copy addresses from a browser, which ends them with a slash.
            List<URI> urls = UrlList.parse(text.endsWith("/") ? text.substring(0, text.length() - 1) : text);
            if (urls.size() != 1 || !urls.getFirst().getScheme().startsWith("http") || UrlAddress.of(urls.getFirst()).isEmpty()) {
                throw BadFlagException.refused("--" + URL + " takes one URL with host and port, such as https://0.0.0.0:2389, not " + text);
            }
            return urls.getFirst();
        } catch (Malformed malformed) {
            throw BadFlagException.refused("--" + URL + ": " + malformed.getMessage());
        }
    }

    private static Optional<Certificate> certificate(Map<String, String> flags, String prefix) {
        String file = flags.getOrDefault(prefix + "cert-file", "").strip();
        String key = flags.getOrDefault(prefix + "key-file", "").strip();
        if (file.isEmpty() != key.isEmpty()) {
            throw BadFlagException.refused("--" + prefix + "cert-file and --" + prefix + "key-file must both be present");
        }
        return file.isEmpty() ? Optional.empty() : Optional.of(new Certificate(Path.of(file), Path.of(key)));
    }

    /** True if only this machine reaches the port. */
    public boolean isLoopback() {
        return isLoopback(UrlAddress.host(url));
    }

    /** True for {@code localhost} and for loopback addresses. Looks up no name: the answer for another one can change. */
    public static boolean isLoopback(String host) {
        try {
            return host.equalsIgnoreCase("localhost") || InetAddress.ofLiteral(host).isLoopbackAddress();
        } catch (IllegalArgumentException aName) {
            return false;
        }
    }
}
