package io.tenon.blackbox.certificate;

import io.tenon.blackbox.certificate.CertificateDraft.IssuedCertificate;
import java.math.BigInteger;
import java.util.List;
import java.util.function.Consumer;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.CRLDistPoint;
import org.bouncycastle.asn1.x509.CertificatePolicies;
import org.bouncycastle.asn1.x509.DistributionPoint;
import org.bouncycastle.asn1.x509.DistributionPointName;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PolicyInformation;
import org.bouncycastle.asn1.x509.PolicyQualifierInfo;

/** Chains of an intermediate and a leaf that etcd accepts, and that the JDK's parser or validator refuses by default. Every run tries them. */
enum UnusualCertificate {
    EMPTY_SUBJECT(_ -> { }, UnusualCertificate::removeSubject),
    EMPTY_ISSUER(UnusualCertificate::removeSubject, _ -> { }),
    CRITICAL_POLICY_WITH_QUALIFIER(UnusualCertificate::addPolicy, UnusualCertificate::addPolicy),
    CRITICAL_DISTRIBUTION_POINTS(UnusualCertificate::addDistributionPoints, UnusualCertificate::addDistributionPoints),
    CONSTRAINT_WITH_THOUSANDS_OF_LABELS(draft -> exclude(draft, "a.".repeat(6_000) + "test"), _ -> { });

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final Consumer<CertificateDraft> ofIntermediate;
    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final Consumer<CertificateDraft> ofLeaf;

    UnusualCertificate(Consumer<CertificateDraft> ofIntermediate, Consumer<CertificateDraft> ofLeaf) {
        this.ofIntermediate = ofIntermediate;
        this.ofLeaf = ofLeaf;
    }

    CertificateCase asCase(int number, CertificateAuthorities authorities) {
        List<IssuedCertificate> chain = chain(authorities, ofIntermediate, ofLeaf);
        String version = number % 2 == 0 ? "TLSv1.2" : "TLSv1.3";
        return new CertificateCase(number, this + "; " + version, chain, SubjectNames.candidates(chain.getFirst().subject()), version, "127.0.0.1");
    }

    /** A wildcard below an authority that excludes one of its hosts (CVE-2025-61727). Go refuses it since 1.24.11 and 1.25.5. */
    static PresentedCertificates wildcardForExcludedHost(CertificateAuthorities authorities) {
        return new PresentedCertificates(chain(authorities, draft -> exclude(draft, "db.cluster.test"),
                draft -> draft.put(Extension.subjectAlternativeName, false, new GeneralNames(new GeneralName(GeneralName.dNSName, "*.cluster.test")))));
    }

    private static List<IssuedCertificate> chain(CertificateAuthorities authorities, Consumer<CertificateDraft> ofIntermediate,
            Consumer<CertificateDraft> ofLeaf) {
        CertificateDraft intermediate = CertificateDraft.authority(SubjectNames.of("intermediate"), BigInteger.TEN, authorities.now());
        intermediate.useOwnKey();
        ofIntermediate.accept(intermediate);
        IssuedCertificate issuer = intermediate.signedBy(authorities.good());
        CertificateDraft leaf = CertificateDraft.leaf(SubjectNames.of("alice"), BigInteger.TEN, authorities.now());
        ofLeaf.accept(leaf);
        return List.of(leaf.signedBy(issuer), issuer);
    }

    private static void removeSubject(CertificateDraft draft) {
        draft.subject = new X500Name(new RDN[0]);
    }

    private static void addPolicy(CertificateDraft draft) {
        draft.put(Extension.certificatePolicies, true, new CertificatePolicies(new PolicyInformation(Extension.certificatePolicies.branch("0"),
                new DERSequence(new PolicyQualifierInfo("https://ca.test/cps")))));
    }

    private static void addDistributionPoints(CertificateDraft draft) {
        var place = new DistributionPointName(new GeneralNames(new GeneralName(GeneralName.uniformResourceIdentifier, "https://ca.test/crl")));
        draft.put(Extension.cRLDistributionPoints, true, new CRLDistPoint(new DistributionPoint[] {new DistributionPoint(place, null, null)}));
    }

    private static void exclude(CertificateDraft draft, String host) {
        GeneralSubtree[] excluded = {new GeneralSubtree(new GeneralName(GeneralName.dNSName, host))};
        draft.put(Extension.nameConstraints, true, new NameConstraints(null, excluded));
    }
}
