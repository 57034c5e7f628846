package io.tenon.blackbox.certificate;

import static io.tenon.blackbox.certificate.CertificateProperties.any;

import io.tenon.blackbox.certificate.CertificateAuthorities.Authority;
import io.tenon.blackbox.certificate.CertificateDraft.IssuedCertificate;
import io.tenon.blackbox.certificate.SubjectNames.SubjectAltNames;
import java.math.BigInteger;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLContext;

/**
 * One certificate with the chain that is shown beside it. It depends on the seed and its own number alone, so that any of them can be repeated.
 *
 * @param shown   in the order in which they are sent
 * @param users   texts that a server might take for the user's name
 * @param version of TLS
 * @param from    the loopback address that the connection comes from
 */
record CertificateCase(int number, String description, List<IssuedCertificate> shown, List<String> users, String version, String from) {
    private static final long GOLDEN = 0x9e3779b97f4a7c15L;
    private static final List<Deviation> OF_ALL = List.of(CertificateProperties::validity, CertificateProperties::serial, CertificateProperties::key,
            CertificateProperties::signature, CertificateProperties::usage,
            CertificateProperties::extendedUsage, CertificateProperties::constraints, CertificateProperties::nameConstraints,
            CertificateProperties::otherExtension, CertificateProperties::version);
    private static final List<Deviation> OF_NAMES = List.of(SubjectNames::change, SubjectNames::change, SubjectAltNames::change, SubjectAltNames::change,
            SubjectAltNames::remove);
    /** The test of peers gives consecutive cases to servers with this many different settings, and each should get every unusual certificate. */
    private static final int PEER_SETTINGS = 3;
    private static final int MOST_CHANGES = 3;
    private static final List<Deviation> OF_NAMES_BELOW = List.of(SubjectAltNames::change, SubjectAltNames::change, SubjectAltNames::change,
            SubjectAltNames::remove);

    /** Changes one thing of a certificate that every server would accept, and notes what it was. */
    private interface Deviation {
        void apply(CertificateDraft draft, RandomGenerator random);
    }

    static CertificateCase of(long seed, int number, CertificateAuthorities authorities) {
        if (number < UnusualCertificate.values().length * PEER_SETTINGS) {
            return UnusualCertificate.values()[number / PEER_SETTINGS].asCase(number, authorities);
        }
        RandomGenerator random = new SplittableRandom(seed * GOLDEN + number);
        List<String> notes = new ArrayList<>();
        Authority root = random.nextInt(3) > 0 ? authorities.all().getFirst() : any(authorities.all(), random);
        notes.add("root: " + root.name());
        List<IssuedCertificate> chain = new ArrayList<>();
        IssuedCertificate issuer = root.certificate();
        // Constraints on names and the names that they are about would meet in too few cases otherwise.
        boolean isAboutConstraints = random.nextInt(4) == 0;
        for (int level = Math.max(isAboutConstraints ? 1 : 0, random.nextInt(5) - 2); level > 0; level--) {
            boolean isRenewed = random.nextInt(16) == 0;
            CertificateDraft draft = CertificateDraft.authority(isRenewed ? issuer.subject() : SubjectNames.of("intermediate " + number + "." + level),
                    BigInteger.valueOf(number),
                    authorities.now());
            if (isRenewed) {
                draft.note("named as its issuer");
            }
            if (isAboutConstraints) {
                CertificateProperties.nameConstraints(draft, random);
            } else if (random.nextInt(3) == 0) {
                any(OF_ALL, random).apply(draft, random);
            }
            notes.add("intermediate: " + draft.notes());
            issuer = draft.signedBy(issuer);
            chain.addFirst(issuer);
        }
        CertificateDraft leaf = CertificateDraft.leaf(SubjectNames.of("alice"), BigInteger.valueOf(number), authorities.now());
        if (isAboutConstraints) {
            any(OF_NAMES_BELOW, random).apply(leaf, random);
        }
        for (int changes = random.nextInt(isAboutConstraints ? 2 : MOST_CHANGES + 1); changes > 0; changes--) {
            any(random.nextBoolean() ? OF_ALL : OF_NAMES, random).apply(leaf, random);
        }
        notes.add("certificate: " + leaf.notes());
        IssuedCertificate own = switch (random.nextInt(100)) {
            case 0, 1 -> selfSigned(leaf, notes);
            case 2 -> signedByOtherSpelling(leaf, issuer, notes, random);
            default -> leaf.signedBy(issuer);
        };
        List<IssuedCertificate> shown = sent(chain, root.certificate(), notes, random);
        shown.addFirst(own);
        String version = any(List.of("TLSv1.2", "TLSv1.3"), random);
        String from = any(List.of("127.0.0.1", "127.0.0.1", "127.0.0.2", "127.0.0.3"), random);
        return new CertificateCase(number, String.join("; ", notes) + "; " + version + " from " + from, List.copyOf(shown),
                SubjectNames.candidates(leaf.subject), version, from);
    }

    /** For one side of a connection. */
    SSLContext context() {
        return new PresentedCertificates(shown).context();
    }

    SSLContext contextWith(RecordingTrustManager trust) {
        return new PresentedCertificates(shown).context(trust);
    }

    /** True if this is the certificate, and not one that is sent beside it. */
    boolean isFirst(X509Certificate certificate) {
        try {
            return Arrays.equals(certificate.getEncoded(), shown.getFirst().der());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException(e);
        }
    }

    private static IssuedCertificate selfSigned(CertificateDraft leaf, List<String> notes) {
        notes.add("signed by itself");
        return leaf.selfSigned();
    }

    private static IssuedCertificate signedByOtherSpelling(CertificateDraft leaf, IssuedCertificate issuer, List<String> notes, RandomGenerator random) {
        String name = issuer.subject().getRDNs()[0].getFirst().getValue().toString();
        boolean isPrintable = random.nextBoolean();
        notes.add("issuer written " + (isPrintable ? "as a printable string" : "in capital letters"));
        return leaf.signed(isPrintable ? SubjectNames.printable(name) : SubjectNames.of(name.toUpperCase(Locale.ROOT)), issuer.key());
    }

    /** The intermediate certificates as a careless administrator may have put them into the file. */
    private static List<IssuedCertificate> sent(List<IssuedCertificate> chain, IssuedCertificate root, List<String> notes, RandomGenerator random) {
        List<IssuedCertificate> sent = new ArrayList<>(chain);
        switch (random.nextInt(10)) {
            case 0 -> {
                Collections.reverse(sent);
                notes.add("intermediates in reverse order");
            }
            case 1 -> {
                if (!sent.isEmpty()) {
                    sent.remove(random.nextInt(sent.size()));
                    notes.add("an intermediate is missing");
                }
            }
            case 2 -> {
                sent.add(root);
                notes.add("the root is sent, too");
            }
            case 3 -> {
                sent.addAll(chain);
                notes.add("intermediates twice");
            }
            default -> { }
        }
        return sent;
    }
}
