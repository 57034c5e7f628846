package io.tenon.tls;

import io.tenon.tls.TrustedAuthorities.Purpose;
import java.io.IOException;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXCertPathChecker;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.security.spec.PSSParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/** The trusted certificate authorities at the time of each handshake. Thread-safe. */
final class TrustedAuthorities {
    private final Supplier<List<X509Certificate>> trusted;
    private final Supplier<List<X509Certificate>> announced;

    private TrustedAuthorities(Supplier<List<X509Certificate>> trusted, Supplier<List<X509Certificate>> announced) {
        this.trusted = trusted;
        this.announced = announced;
    }

    /** What a certificate is shown for. */
    enum Purpose {
        SERVER("1.3.6.1.5.5.7.3.1"), CLIENT("1.3.6.1.5.5.7.3.2");

        private static final String ANY = "2.5.29.37.0";
        private final String oid;

        Purpose(String oid) {
            this.oid = oid;
        }

        boolean isAllowedBy(X509Certificate certificate) throws CertificateParsingException {
            List<String> usages = certificate.getExtendedKeyUsage();
            return usages == null || usages.contains(oid) || usages.contains(ANY);
        }
    }

    /** The authorities in a file. */
    static TrustedAuthorities inFile(Path file) throws IOException {
        ReloadingValue<List<X509Certificate>> certificates = new ReloadingValue<>(List.of(file), () -> Pem.certificates(file));
        return new TrustedAuthorities(certificates::get, certificates::get);
    }

    /** The authorities of the system. They are a hundred, and members without TLS never need them, so they are read for the first handshake. */
    static TrustedAuthorities ofSystem() {
        return new TrustedAuthorities(() -> SystemCertificates.ALL, List::of);
    }

    /** The authorities in a file, or without one those of the system. */
    static TrustedAuthorities of(Optional<Path> file) throws IOException {
        return file.isPresent() ? inFile(file.get()) : ofSystem();
    }

    private static final class SystemCertificates {
        static final List<X509Certificate> ALL = SystemAuthorities.ofProcess();
    }

    /** The authorities that a server names when it asks for a certificate. As in etcd, those of the system are left out: they may not fit the message. */
    List<X509Certificate> announced() {
        return announced.get();
    }

    /**
     * Verifies that there is a path from a certificate to a trusted one.
     *
     * @param chain the certificate, and others that may be between it and an authority, in any order
     * @throws CertificateException there is none; the message says why
     */
    void verify(List<X509Certificate> chain, Purpose purpose) throws CertificateException {
        CertificatePathSearch.verify(chain, trusted.get(), purpose);
    }

    /**
     * Looks for a path from a certificate to a trusted one, each signed by the next (RFC 5280, section 6), by the rules of etcd. The JDK's own search has
     * others: it takes a common name for a host, and does not apply to an authority what this demands of those below it. For one certificate and one
     * thread.
     */
    static final class CertificatePathSearch {
        /** Bounds the work that a client can cause with certificates of the same name. */
        private static final int MOST_SIGNATURES = 100;
        /** Those that Go accepts. SHA-1 can be forged. */
        private static final Pattern SAFE_SIGNATURES = Pattern.compile("SHA(256|384|512)with(RSA|ECDSA)|RSASSA-PSS with SHA-(256|384|512)|EdDSA|Ed25519");
        private static final String PSS = "RSASSA-PSS";
        private static final String KEY_USAGE = "2.5.29.15";
        private static final String POLICY_CONSTRAINTS = "2.5.29.36";
        private static final String DISTRIBUTION_POINTS = "2.5.29.31";
        /**
         * Those that are obeyed here: key usage, alternative names, basic and name constraints, extended key usage; and by the JDK: policies, their mappings
         * and constraints, the prohibition of any policy. Distribution points of revocation lists are accepted as in etcd, which does not fetch them either.
         */
        private static final Set<String> KNOWN_EXTENSIONS = Set.of(KEY_USAGE, "2.5.29.17", "2.5.29.19", NameConstraints.OID, "2.5.29.37", "2.5.29.32",
                "2.5.29.33", POLICY_CONSTRAINTS, "2.5.29.54", DISTRIBUTION_POINTS);
        private static final int VERSION_WITH_CONSTRAINTS = 3;
        /** Position in {@link X509Certificate#getKeyUsage}. */
        private static final int SIGNS_CERTIFICATES = 5;

        private final Set<X509Certificate> trusted;
        private final List<X509Certificate> issuers;
        private final Purpose purpose;
        private final Instant now;
        private int signatures;

        private CertificatePathSearch(List<X509Certificate> trusted, List<X509Certificate> shown, Purpose purpose, Instant now) {
            this.trusted = new HashSet<>(trusted);
            this.issuers = Stream.concat(trusted.stream(), shown.stream()).distinct().toList();
            this.purpose = purpose;
            this.now = now;
        }

        /**
         * Returns if there is a path.
         *
         * @param shown the certificate, and others that may be between it and an authority, in any order
         * @throws CertificateException there is none; the message says why
         */
        static void verify(List<X509Certificate> shown, List<X509Certificate> trusted, Purpose purpose) throws CertificateException {
            CertificatePathSearch search = new CertificatePathSearch(trusted, shown, purpose, Instant.now());
            X509Certificate certificate = shown.getFirst();
            search.check("certificate", certificate);
            for (X509Certificate one : shown) {
                // A malformed certificate is refused wherever it is shown, also where another path would do.
                NameConstraints.of(one);
            }
            if (!search.trusted.contains(certificate)) {
                search.extend(List.of(certificate));
            }
        }

        /** Returns if the path, which begins with the certificate, leads to an authority. */
        private void extend(List<X509Certificate> path) throws CertificateException {
            X509Certificate last = path.getLast();
            if (!SAFE_SIGNATURES.matcher(signature(last)).matches()) {
                throw new CertificateException("certificate " + name(last) + " has an unsafe signature: " + signature(last));
            }
            Optional<CertificateException> refusal = Optional.empty();
            for (X509Certificate issuer : issuers) {
                if (!path.contains(issuer) && isSigned(last, issuer)) {
                    try {
                        checkIssuer(issuer, path);
                        if (!trusted.contains(issuer)) {
                            extend(Stream.concat(path.stream(), Stream.of(issuer)).toList());
                        }
                        return;
                    } catch (CertificateException unfit) {
                        // Another certificate of this issuer may do: a renewed one, for instance.
                        refusal = refusal.or(() -> Optional.of(unfit));
                    }
                }
            }
            throw refusal.orElseGet(() -> new CertificateException("certificate " + name(path.getFirst()) + " is signed by unknown authority \""
                    + last.getIssuerX500Principal() + "\""));
        }

        /** Names are compared byte by byte: an authority has to write its own always alike (RFC 5280, 4.1.2.6). */
        private boolean isSigned(X509Certificate certificate, X509Certificate by) throws CertificateException {
            if (!Arrays.equals(certificate.getIssuerX500Principal().getEncoded(), by.getSubjectX500Principal().getEncoded())) {
                return false;
            }
            signatures++;
            if (signatures > MOST_SIGNATURES) {
                throw new CertificateException("certificate cannot be verified: there are too many certificates of authority " + name(by));
            }
            try {
                certificate.verify(by.getPublicKey());
                return true;
            } catch (GeneralSecurityException other) {
                return false;
            }
        }

        /** Demands of every certificate, also of a trusted one. */
        private void check(String kind, X509Certificate certificate) throws CertificateException {
            if (now.isAfter(certificate.getNotAfter().toInstant())) {
                throw new CertificateException(kind + " " + name(certificate) + " expired on " + certificate.getNotAfter().toInstant());
            }
            if (now.isBefore(certificate.getNotBefore().toInstant())) {
                throw new CertificateException(kind + " " + name(certificate) + " is not valid before " + certificate.getNotBefore().toInstant());
            }
            Set<String> critical = Optional.ofNullable(certificate.getCriticalExtensionOIDs()).orElse(Set.of());
            Optional<String> unknown = critical.stream().filter(oid -> !KNOWN_EXTENSIONS.contains(oid)).sorted().findFirst();
            if (unknown.isPresent()) {
                throw new CertificateException("certificate " + name(certificate) + " has a critical extension that is not supported: " + unknown.get());
            }
            if (NameConstraints.of(certificate).filter(NameConstraints::areForOtherKinds).isPresent() && critical.contains(NameConstraints.OID)) {
                throw new CertificateException("certificate " + name(certificate) + " has a critical constraint on a kind of name that is not supported");
            }
            if (!purpose.isAllowedBy(certificate)) {
                throw new CertificateException("certificate " + name(certificate) + " may not be used by a " + purpose.name().toLowerCase(Locale.ROOT)
                        + " (extended key usage)");
            }
        }

        /** @param path the certificates below this one, whose last it has signed */
        private void checkIssuer(X509Certificate issuer, List<X509Certificate> path) throws CertificateException {
            check(trusted.contains(issuer) ? "certificate authority" : "intermediate certificate", issuer);
            if (!maySign(issuer)) {
                throw new CertificateException("certificate " + name(issuer) + " is not that of an authority, but has signed " + name(path.getLast()));
            }
            int mostIntermediates = issuer.getBasicConstraints();
            if (mostIntermediates >= 0 && path.size() - 1 > mostIntermediates) {
                throw new CertificateException("certificate authority " + name(issuer) + " allows " + mostIntermediates + " intermediate certificates");
            }
            Optional<NameConstraints> constraints = NameConstraints.of(issuer);
            if (constraints.isPresent()) {
                for (X509Certificate one : path) {
                    if (!constraints.get().allow(one)) {
                        throw new CertificateException("certificate authority " + name(issuer) + " may not sign for the names of " + name(one));
                    }
                }
            }
            validate(List.of(path.getLast()), issuer);
            if (trusted.contains(issuer) && path.stream().anyMatch(one -> one.getExtensionValue(POLICY_CONSTRAINTS) != null)) {
                validate(path, issuer);
            }
        }

        /** Authorities of version 1 cannot say that they are: they have to be trusted themselves. The JDK has no usage either where it cannot read it. */
        private boolean maySign(X509Certificate issuer) {
            boolean[] usage = issuer.getKeyUsage();
            return (issuer.getBasicConstraints() >= 0 || issuer.getVersion() < VERSION_WITH_CONSTRAINTS && trusted.contains(issuer))
                    && (usage == null ? issuer.getExtensionValue(KEY_USAGE) == null : usage[SIGNS_CERTIFICATES]);
        }

        /**
         * What only the JDK knows: which algorithms and sizes of keys are disabled on this machine ({@code jdk.certpath.disabledAlgorithms}), and whether the
         * certificates fit the policies that they demand. For the latter it has to see the whole path.
         */
        private void validate(List<X509Certificate> path, X509Certificate issuer) throws CertificateException {
            try {
                X500Principal name = EmptyNameCertificate.nameForValidator(issuer.getSubjectX500Principal());
                var parameters = new PKIXParameters(Set.of(new TrustAnchor(name, issuer.getPublicKey(), null)));
                parameters.setRevocationEnabled(false);
                parameters.setPolicyQualifiersRejected(false);
                parameters.addCertPathChecker(new DistributionPointsChecker());
                parameters.setDate(Date.from(now));
                List<X509Certificate> readable = new ArrayList<>();
                for (X509Certificate one : path) {
                    readable.add(EmptyNameCertificate.forValidator(one));
                }
                CertPathValidator.getInstance("PKIX").validate(CertificateFactory.getInstance("X.509").generateCertPath(readable), parameters);
            } catch (GeneralSecurityException refused) {
                throw new CertificateException("certificate " + name(path.getFirst()) + " cannot be verified: " + refused.getMessage(), refused);
            }
        }

        /** Keeps the JDK from refusing critical distribution points as an unknown extension. */
        private static final class DistributionPointsChecker extends PKIXCertPathChecker {
            @Override
            public void init(boolean forward) {
                // This checker has no state.
            }

            @Override
            public boolean isForwardCheckingSupported() {
                return true;
            }

            @Override
            public Set<String> getSupportedExtensions() {
                return Set.of(DISTRIBUTION_POINTS);
            }

            @Override
            public void check(Certificate certificate, Collection<String> unresolvedCriticalExtensions) {
                unresolvedCriticalExtensions.remove(DISTRIBUTION_POINTS);
            }
        }

        /** The algorithm of a signature with its hash, which is a parameter of some. */
        private static String signature(X509Certificate certificate) throws CertificateException {
            String algorithm = certificate.getSigAlgName();
            byte[] encoded = certificate.getSigAlgParams();
            if (!algorithm.equals(PSS) || encoded == null) {
                return algorithm;
            }
            try {
                AlgorithmParameters parameters = AlgorithmParameters.getInstance(PSS);
                parameters.init(encoded);
                return PSS + " with " + parameters.getParameterSpec(PSSParameterSpec.class).getDigestAlgorithm();
            } catch (GeneralSecurityException | IOException malformed) {
                throw new CertificateException("certificate " + name(certificate) + " has a malformed signature", malformed);
            }
        }

        private static String name(X509Certificate certificate) {
            String subject = certificate.getSubjectX500Principal().toString();
            return subject.isEmpty() ? "with serial " + certificate.getSerialNumber().toString(16) : "\"" + subject + "\"";
        }
    }
}
