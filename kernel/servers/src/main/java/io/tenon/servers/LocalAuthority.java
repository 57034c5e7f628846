package io.tenon.servers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/** A certificate authority with its files in a folder. It is immutable, so any thread may issue certificates. */
public final class LocalAuthority {
    private static final String CA = "ca";
    private static final String CA_SUBJECT = "CN=Test CA";
    private static final String DIGEST = "SHA256";
    private static final Duration VALIDITY = Duration.ofDays(30);
    private static final Duration DAY = Duration.ofDays(1);

    private final Path folder;
    private final KeyPair keys;

    private LocalAuthority(Path folder, String keyAlgorithm, CertificateTemplate own) throws IOException {
        this.folder = folder;
        keys = newKeys(keyAlgorithm);
        write(CA, own.asAuthority(), keys, DIGEST);
    }

    /** PEM files. */
    public record Issued(Path certificate, Path key) {
    }

    /** A new authority. */
    public static LocalAuthority in(Path folder) throws IOException {
        return new LocalAuthority(folder, "EC", valid(CA_SUBJECT));
    }

    /** A new authority whose own key and issued keys are RSA with 2,048 bits, as kubeadm's. */
    public static LocalAuthority withRsaIn(Path folder) throws IOException {
        return new LocalAuthority(folder, "RSA", valid(CA_SUBJECT));
    }

    /** A new authority whose certificate expired yesterday. */
    public static LocalAuthority expiredIn(Path folder) throws IOException {
        return new LocalAuthority(folder, "EC", expiringIn(DAY.negated(), CA_SUBJECT));
    }

    /** A new authority that may only sign for hosts below {@code a.test}. */
    public static LocalAuthority ofDomainIn(Path folder) throws IOException {
        return new LocalAuthority(folder, "EC", valid(CA_SUBJECT).constrainedTo("dns:a.test"));
    }

    /** The CA certificate, for clients and servers to trust. */
    public Path certificate() {
        return folder.resolve(CA + ".pem");
    }

    /**
     * A certificate for servers and clients, with its key.
     *
     * @param alternatives names and addresses that it is for, such as {@code dns:localhost} and {@code ip:127.0.0.1}
     */
    public Issued issue(String commonName, String... alternatives) throws IOException {
        return issueFor(VALIDITY, commonName, alternatives);
    }

    /** As {@link #issue}, for any subject. */
    public Issued issueTo(String subject, String... alternatives) throws IOException {
        return issueFrom(valid(subject).withAlternativeNames(alternatives), "subject" + subject.hashCode(), DIGEST);
    }

    /** As {@link #issue}, but it expired yesterday. */
    public Issued issueExpired(String commonName, String... alternatives) throws IOException {
        return issueFor(DAY.negated(), commonName, alternatives);
    }

    /** As {@link #issue}, but it expires after this time, which is at most 30 days. */
    public Issued issueFor(Duration lifetime, String commonName, String... alternatives) throws IOException {
        return issueFrom(expiringIn(lifetime, "CN=" + commonName).withAlternativeNames(alternatives), commonName, DIGEST);
    }

    /** As {@link #issue}, but it becomes valid tomorrow. */
    public Issued issueNotYetValid(String commonName) throws IOException {
        return issueFrom(expiringIn(VALIDITY.plus(DAY), "CN=" + commonName), commonName, DIGEST);
    }

    /** As {@link #issue}, but its signature uses SHA-1, which verifiers refuse. */
    public Issued issueWithSha1(String commonName) throws IOException {
        return issueFrom(valid("CN=" + commonName), commonName, "SHA1");
    }

    /** As {@link #issue}, with a critical name constraint, such as {@code dns:a.test} or {@code dn:CN=a}. */
    public Issued issueConstrained(String commonName, String permitted) throws IOException {
        return issueFrom(valid("CN=" + commonName).constrainedTo(permitted), commonName, DIGEST);
    }

    private static CertificateTemplate valid(String subject) {
        return expiringIn(VALIDITY, subject);
    }

    private static CertificateTemplate expiringIn(Duration remaining, String subject) {
        Instant notAfter = Instant.now().plus(remaining);
        return new CertificateTemplate(new X500Principal(subject), notAfter.minus(VALIDITY), notAfter, List.of());
    }

    private Issued issueFrom(CertificateTemplate template, String fileName, String digest) throws IOException {
        return write(fileName, template.asServerAndClient(), newKeys(keys.getPublic().getAlgorithm()), digest);
    }

    private static KeyPair newKeys(String algorithm) throws IOException {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(algorithm.equals("RSA") ? 2048 : 256);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException failure) {
            throw new IOException("cannot make a key for " + algorithm, failure);
        }
    }

    private Issued write(String fileName, CertificateTemplate template, KeyPair subjectKeys, String digest) throws IOException {
        try {
            byte[] certificate = template.sign(subjectKeys.getPublic(), new X500Principal(CA_SUBJECT), keys, digest);
            return new Issued(Files.writeString(folder.resolve(fileName + ".pem"), pem("CERTIFICATE", certificate)),
                    Files.writeString(folder.resolve(fileName + "-key.pem"), pem("PRIVATE KEY", subjectKeys.getPrivate().getEncoded())));
        } catch (GeneralSecurityException failure) {
            throw new IOException("cannot sign the certificate of " + template.subject(), failure);
        }
    }

    private static String pem(String label, byte[] content) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content) + "\n-----END " + label + "-----\n";
    }
}
