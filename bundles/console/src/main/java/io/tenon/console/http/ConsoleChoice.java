package io.tenon.console.http;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.ClientPortChoice;
import io.tenon.api.config.FlagKind.Malformed;
import io.tenon.api.config.UrlAddress;
import io.tenon.api.config.UrlList;
import io.tenon.tls.TlsFlags;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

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

    /**
     * Without authentication, this port admits only callers that a client port admits too. They are the users of this machine, if a client port takes
     * connections by TCP without a certificate. A Unix socket has permissions, which this port lacks.
     */
    public Caller.User.Anonymous anonymous(Map<String, String> flags, Path dataDirectory) {
        ClientPortChoice clients = ClientPortChoice.of(flags);
        boolean needsCertificate = new TlsFlags(flags, dataDirectory).demandsClientCertificates();
        boolean isOpen = Stream.concat(clients.all().stream(), clients.http().stream()).map(URI::getScheme)
                .anyMatch(scheme -> scheme.equals("http") || scheme.equals("https") && !needsCertificate);
        return isOpen && isLoopback(UrlAddress.host(url)) ? Caller.User.Anonymous.ADMITTED : Caller.User.Anonymous.REFUSED;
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
