package io.tenon.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks the TLS files of a running member before it restarts. The member serves with the files that it read last, and its connections outlast their
 * certificates, so it does not notice these faults otherwise. The checks read files and write none.
 */
public final class TlsFileCheck {

    private TlsFileCheck() {
    }

    /** Checks the files that a start reads: always those for peers, and those for clients only if a port needs them. */
    public static void requireUsable(TlsFlags flags) throws IOException {
        TlsSettings peers = flags.ofPeers(List.of());
        requireReadable(peers);
        if (hasTls(flags, "listen-peer-urls")) {
            requireCurrent(peers, Instant.now());
        }
        if (hasTls(flags, "listen-client-urls", "listen-client-http-urls", "listen-metrics-urls")) {
            TlsSettings clients = flags.ofClients(List.of());
            requireReadable(clients);
            requireCurrent(clients, Instant.now());
        }
    }

    private static boolean hasTls(TlsFlags flags, String... urlFlags) {
        return Stream.of(urlFlags).map(flag -> flags.values().getOrDefault(flag, "").toLowerCase(Locale.ROOT))
                .anyMatch(urls -> urls.contains("https:") || urls.contains("unixs:"));
    }

    /**
     * Reads the given files as a start does. Self-signed certificates are left out, because a start makes missing ones.
     *
     * @throws IOException a file is missing or wrong
     */
    public static void requireReadable(TlsSettings settings) throws IOException {
        Tls.of(new TlsSettings(settings.own(), settings.asClient(), settings.trusted(), settings.access(), Optional.empty(), settings.protocols()));
    }

    /**
     * Checks the dates of this side's certificates, and of the trusted authorities, of which one valid one is enough.
     *
     * @throws IOException a file is missing or wrong, or new connections would fail at this time
     */
    public static void requireCurrent(TlsSettings settings, Instant now) throws IOException {
        for (TlsSettings.Files shown : Stream.concat(settings.own().stream(), settings.asClient().stream()).toList()) {
            requireOneCurrent(shown.certificate(), List.of(Pem.certificates(shown.certificate()).getFirst()), now);
        }
        if (settings.trusted().isPresent()) {
            requireOneCurrent(settings.trusted().get(), Pem.readableCertificates(settings.trusted().get()), now);
        }
    }

    private static void requireOneCurrent(Path file, List<X509Certificate> certificates, Instant now) throws TlsException {
        if (certificates.stream().allMatch(each -> now.isBefore(each.getNotBefore().toInstant()) || now.isAfter(each.getNotAfter().toInstant()))) {
            throw new TlsException("the certificate in " + file + " has expired or is not yet valid");
        }
    }
}
