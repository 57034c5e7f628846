package io.tenon.tls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Decides after its handshake whether a client may connect: its certificate is verified then, but may be revoked, or be for another address.
 * Any thread; may read a file and ask the name service.
 */
public final class Admission {
    private static final String WILDCARD = "*.";

    private final TlsSettings.Access access;
    private final Optional<ReloadingValue<Set<BigInteger>>> revoked;
    private final ReverseLookup names;

    private Admission(TlsSettings.Access access, Optional<ReloadingValue<Set<BigInteger>>> revoked, ReverseLookup names) {
        this.access = access;
        this.revoked = revoked;
        this.names = names;
    }

    static Admission of(TlsSettings.Access access) throws IOException {
        return of(access, ReverseLookup.OF_SYSTEM);
    }

    static Admission of(TlsSettings.Access access, ReverseLookup names) throws IOException {
        if (access.revoked().isEmpty()) {
            return new Admission(access, Optional.empty(), names);
        }
        Path file = access.revoked().get();
        return new Admission(access, Optional.of(new ReloadingValue<>(List.of(file), () -> serials(Pem.revocations(file)))), names);
    }

    private static Set<BigInteger> serials(X509CRL list) {
        Set<? extends X509CRLEntry> entries = list.getRevokedCertificates();
        return entries == null ? Set.of() : entries.stream().map(X509CRLEntry::getSerialNumber).collect(Collectors.toUnmodifiableSet());
    }

    /** True if clients have to show a certificate. */
    public boolean certificateWanted() {
        return access.certificateWanted();
    }

    /** @throws SSLException the client may not connect; the message says why */
    public void check(List<X509Certificate> chain, InetAddress remote) throws SSLException {
        if (revoked.isPresent() && chain.stream().anyMatch(one -> revoked.get().get().contains(one.getSerialNumber()))) {
            throw new SSLException("certificate is revoked, serial " + chain.getFirst().getSerialNumber().toString(16));
        }
        if (access.addressVerification()) {
            try {
                checkAddress(CertificateNames.of(chain.getFirst()), remote);
            } catch (CertificateException malformed) {
                throw new SSLException(malformed.getMessage(), malformed);
            }
        }
    }

    /** A certificate without alternative names may come from anywhere. */
    private void checkAddress(CertificateNames certificate, InetAddress remote) throws SSLException {
        List<String> hosts = certificate.hosts();
        if (certificate.addresses().contains(remote) || hosts.isEmpty() && certificate.addresses().isEmpty()) {
            return;
        }
        if (hosts.isEmpty()) {
            throw new SSLException("x509: certificate is valid for " + certificate.alternatives() + ", not " + remote.getHostAddress());
        }
        if (hosts.stream().noneMatch(host -> resolvesTo(host, remote)) && names.of(remote).stream().noneMatch(name -> isAmong(hosts, name))) {
            throw new SSLException("tls: \"" + remote.getHostAddress() + "\" does not match any of DNSNames " + certificate.alternatives());
        }
    }

    /** A wildcard is compared with the names of the address only. etcd's documentation says that the name behind it is looked up, but etcd does not. */
    private static boolean resolvesTo(String host, InetAddress remote) {
        int end = host.length() - 1;
        if (host.isEmpty() || host.startsWith(WILDCARD)) {
            return false;
        }
        try {
            // The JDK does not find a name with a dot at its end in the file of hosts.
            String name = host.endsWith(".") && host.indexOf('.') < end ? host.substring(0, end) : host;
            return Arrays.asList(InetAddress.getAllByName(name)).contains(remote);
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Here a wildcard stands for any number of labels, other than for the name of a server, and the case of letters counts. */
    private static boolean isAmong(List<String> hosts, String name) {
        return hosts.stream().anyMatch(host -> host.equals(name) || host.startsWith(WILDCARD) && name.endsWith(host.substring(1)));
    }

    /** The name that a certificate is for; empty if it has none. */
    public static String commonName(X509Certificate certificate) {
        try {
            return CertificateNames.of(certificate).commonName();
        } catch (CertificateException malformed) {
            return "";
        }
    }

    /**
     * All names of an address. The JDK knows only the first one, while a machine in a container network has several: one for itself, and one for each service.
     *
     * @param hosts the system's file of hosts
     * @param dns   address of a name server, as {@link DnsResolver} takes it
     */
    record ReverseLookup(Path hosts, String dns) {
        static final ReverseLookup OF_SYSTEM = new ReverseLookup(Path.of("/etc/hosts"), DnsResolver.SYSTEM_SERVERS);
        private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(1);
        private static final int ATTEMPTS = 2;

        /** Blocks until the name service answers, for a bounded time. Empty if the address has no name. */
        Set<String> of(InetAddress address) {
            Set<String> names = new LinkedHashSet<>();
            fromHosts(address).forEach(names::add);
            if (names.isEmpty()) {
                names.addAll(pointers(address));
            }
            names.add(address.getCanonicalHostName());
            names.remove(address.getHostAddress());
            return names;
        }

        private Stream<String> fromHosts(InetAddress address) {
            try {
                return Files.readAllLines(hosts, StandardCharsets.ISO_8859_1).stream().map(line -> line.replaceFirst("#.*", "").strip().split("\\s+"))
                        .filter(fields -> isAddress(fields[0], address)).flatMap(fields -> Arrays.stream(fields).skip(1));
            } catch (IOException | UncheckedIOException unreadable) {
                return Stream.empty();
            }
        }

        private static boolean isAddress(String text, InetAddress address) {
            try {
                return InetAddress.ofLiteral(text).equals(address);
            } catch (IllegalArgumentException noAddress) {
                return false;
            }
        }

        private List<String> pointers(InetAddress address) {
            try {
                return new DnsResolver(dns, FIRST_TIMEOUT, ATTEMPTS).names(address);
            } catch (IOException none) {
                // The address has no names in DNS, or no server answers: those that the JDK knows remain.
                return List.of();
            }
        }
    }
}
