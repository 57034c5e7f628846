package io.tenon.chaos.soak;

import io.tenon.chaos.machine.SystemCommand;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.servers.LocalAuthority;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/** The authority of a run, and the short-lived certificate that all members share. Thread-safe. */
final class RenewedCertificates {
    /** How long a certificate outlives the planned time of its renewal. */
    private static final Duration OVERLAP = Duration.ofMinutes(2);

    private final Path folder;
    private final Duration lifetime;
    private final LocalAuthority authority;
    /** The expiry times of the certificates that a member has shown. */
    private final Set<Instant> expiries = new HashSet<>();
    private int renewals;

    RenewedCertificates(Path folder, Duration period) throws IOException {
        this.folder = Files.createDirectories(folder);
        lifetime = period.plus(OVERLAP);
        authority = LocalAuthority.in(folder);
    }

    Path authority() {
        return authority.certificate();
    }

    /** A certificate that lasts for the whole run, for a client or for a server on loopback. */
    synchronized LocalAuthority.Issued issue(String name) throws IOException {
        return authority.issue(name, "ip:127.0.0.1");
    }

    /** Replaces the members' certificate and key in one step, by a link to their folder, as the kubelet does. */
    synchronized void renew(List<String> hosts) throws IOException {
        String name = "members-" + renewals++;
        LocalAuthority.Issued issued = authority.issueFor(lifetime, name,
                Stream.concat(hosts.stream().map(host -> "ip:" + host), Stream.of("dns:localhost")).toArray(String[]::new));
        Path version = Files.createDirectory(folder.resolve(name));
        Files.move(issued.certificate(), version.resolve("tls.crt"));
        Files.move(issued.key(), version.resolve("tls.key"));
        SystemCommand.run("ln", "-sfn", name, folder.resolve("current").toString());
    }

    /** Fails unless both ports of the member show a valid certificate to a new client. The member logs that this client has none. */
    synchronized void check(MemberProcess member) throws IOException {
        for (URI url : List.of(URI.create("https://" + member.endpoint()), URI.create(member.peerUrl()))) {
            try (SSLSocket socket = (SSLSocket) trust().getSocketFactory().createSocket(url.getHost(), url.getPort())) {
                socket.setSoTimeout((int) SoakMembers.CALL_TIMEOUT_MILLIS);
                socket.startHandshake();
                expiries.add(((X509Certificate) socket.getSession().getPeerCertificates()[0]).getNotAfter().toInstant());
            }
        }
    }

    synchronized long expired() {
        return expiries.stream().filter(Instant.now()::isAfter).count();
    }

    List<String> memberFlags() {
        Stream<String> files = Stream.of("--", "--peer-").flatMap(prefix -> Stream.of(prefix + "cert-file=" + folder.resolve("current/tls.crt"),
                prefix + "key-file=" + folder.resolve("current/tls.key"), prefix + "trusted-ca-file=" + authority(), prefix + "client-cert-auth"));
        // Only the members' certificates have this name. Their common name changes with each renewal.
        return Stream.concat(files, Stream.of("--peer-cert-allowed-hostname=localhost")).toList();
    }

    /** For HTTP clients that trust only this authority. */
    SSLContext trust() throws IOException {
        try (InputStream pem = Files.newInputStream(authority())) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setCertificateEntry("authority", CertificateFactory.getInstance("X.509").generateCertificate(pem));
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException failure) {
            throw new IOException(failure);
        }
    }
}
