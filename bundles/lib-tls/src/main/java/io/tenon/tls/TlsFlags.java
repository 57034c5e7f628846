package io.tenon.tls;

import io.tenon.tls.TlsSettings.Access;
import io.tenon.tls.TlsSettings.Files;
import io.tenon.tls.TlsSettings.SelfMade;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * etcd's flags of TLS, by name without dashes and as they were given.
 *
 * @param values        every flag
 * @param dataDirectory below which certificates are made
 */
public record TlsFlags(Map<String, String> values, Path dataDirectory) {
    /** As Go reads it. */
    private static final Set<String> TRUE = Set.of("1", "t", "T", "TRUE", "true", "True");
    private static final BigInteger MAX_VALIDITY_YEARS = BigInteger.valueOf(1000);
    private static final String SKIP_SAN = "peer-skip-client-san-verification";

    /**
     * The flags of connections between members.
     *
     * @param hosts names and addresses that this member listens on for others
     * @throws TlsException a value cannot be used; the message is etcd's
     */
    public TlsSettings ofPeers(List<String> hosts) throws TlsException {
        boolean skip = isTrue(SKIP_SAN) || isTrue("experimental-" + SKIP_SAN);
        Access access = new Access(isTrue("peer-client-cert-auth") || path("peer-trusted-ca-file").isPresent(), list("peer-cert-allowed-cn"),
                list("peer-cert-allowed-hostname"), path("peer-crl-file"), !skip);
        return new TlsSettings(files("peer-cert-file", "peer-key-file"), files("peer-client-cert-file", "peer-client-key-file"),
                path("peer-trusted-ca-file"), access, selfMade("peer-auto-tls", "peer", hosts), protocols());
    }

    /**
     * The flags of the client ports.
     *
     * @param hosts names and addresses that this member listens on for clients
     * @throws TlsException a value cannot be used; the message is etcd's
     */
    public TlsSettings ofClients(List<String> hosts) throws TlsException {
        if (text("cert-file").isEmpty() != text("key-file").isEmpty()) {
            throw new TlsException("KeyFile and CertFile must both be present[key: " + text("key-file") + ", cert: " + text("cert-file") + "]");
        }
        Access access = new Access(demandsClientCertificates(), List.of(), list("client-cert-allowed-hostname"), path("client-crl-file"), false);
        return new TlsSettings(files("cert-file", "key-file"), Optional.empty(), path("trusted-ca-file"), access,
                selfMade("auto-tls", "client", hosts), protocols());
    }

    /**
     * An authority whose clients may all act as members: it signs for both, and no name tells one from the other. Empty if there is none, or if a file cannot
     * be read: the ports that need it report that, and there may be none.
     */
    public Optional<String> sharedAuthority() {
        Optional<Path> ofPeers = path("peer-trusted-ca-file");
        Optional<Path> ofClients = path("trusted-ca-file");
        if (ofPeers.isEmpty() || ofClients.isEmpty() || !list("peer-cert-allowed-cn").isEmpty() || !list("peer-cert-allowed-hostname").isEmpty()) {
            return Optional.empty();
        }
        try {
            List<X509Certificate> others = Pem.certificates(ofClients.get());
            return Pem.certificates(ofPeers.get()).stream().filter(others::contains).map(one -> one.getSubjectX500Principal().toString()).findFirst();
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    /** True if a client port with TLS refuses clients without a certificate. */
    public boolean demandsClientCertificates() {
        return isTrue("client-cert-auth") || path("trusted-ca-file").isPresent();
    }

    /** True if the common name of a client's certificate is its user name. */
    public boolean logsClientsIn() {
        return isTrue("client-cert-auth");
    }

    private Protocols protocols() throws TlsException {
        return Protocols.of(text("tls-min-version"), text("tls-max-version"), list("cipher-suites"));
    }

    private Optional<SelfMade> selfMade(String flag, String folder, List<String> hosts) {
        String given = text("self-signed-cert-validity");
        int years = given.isEmpty() ? 1 : new BigInteger(given).min(MAX_VALIDITY_YEARS).max(BigInteger.ONE).intValue();
        return isTrue(flag) ? Optional.of(new SelfMade(dataDirectory.resolve("fixtures").resolve(folder), hosts, years)) : Optional.empty();
    }

    private String text(String name) {
        return values.getOrDefault(name, "").strip();
    }

    private boolean isTrue(String name) {
        return TRUE.contains(text(name));
    }

    private Optional<Path> path(String name) {
        return Optional.of(text(name)).filter(value -> !value.isEmpty()).map(Path::of);
    }

    private List<String> list(String name) {
        return Arrays.stream(text(name).split(",")).map(String::strip).filter(value -> !value.isEmpty()).toList();
    }

    /** Both or neither: one without the other is as good as none. */
    private Optional<Files> files(String certificate, String key) {
        return path(certificate).flatMap(first -> path(key).map(second -> new Files(first, second)));
    }
}
