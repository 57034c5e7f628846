package io.tenon.blackbox.certificate;

import io.tenon.blackbox.certificate.CertificateDraft.KeyKind;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERIA5String;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CertificatePolicies;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PolicyInformation;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;

/** Everything of a certificate but its names: times, keys, signatures and what it may be used for. */
final class CertificateProperties {
    private static final Map<String, KeyPurposeId> PURPOSES = Map.of("server", KeyPurposeId.id_kp_serverAuth, "client", KeyPurposeId.id_kp_clientAuth,
            "any", KeyPurposeId.anyExtendedKeyUsage, "code", KeyPurposeId.id_kp_codeSigning, "mail", KeyPurposeId.id_kp_emailProtection);
    private static final Map<String, Integer> USAGES = Map.of("signature", KeyUsage.digitalSignature, "encipherment", KeyUsage.keyEncipherment, "agreement",
            KeyUsage.keyAgreement, "certificates", KeyUsage.keyCertSign, "revocation", KeyUsage.cRLSign, "repudiation", KeyUsage.nonRepudiation);
    /** The last ones of hosts and addresses are malformed. */
    private static final List<GeneralName> CONSTRAINTS = Stream.of(
            Stream.of("cluster.test", "Cluster.Test", ".cluster.test", "localhost", "test", "*.test", "", "a..b").map(host -> name(GeneralName.dNSName, host)),
            Stream.of("127.0.0.0/8", "127.0.0.2/32", "10.0.0.0/8", "::/96").map(network -> new GeneralName(GeneralName.iPAddress, network)),
            Stream.of(new GeneralName(GeneralName.iPAddress, new DEROctetString(new byte[] {127, 0, 0, 0, -1, 0, -1, 0}))),
            Stream.of("cluster.test", ".cluster.test", "alice@cluster.test").map(mail -> name(GeneralName.rfc822Name, mail)),
            Stream.of("cluster.test", ".cluster.test").map(host -> name(GeneralName.uniformResourceIdentifier, host)),
            Stream.of(new GeneralName(GeneralName.directoryName, SubjectNames.of("alice")))).flatMap(names -> names).toList();
    private static final ASN1ObjectIdentifier UNKNOWN = new ASN1ObjectIdentifier("1.3.6.1.4.1.99999.1");
    private static final ASN1ObjectIdentifier NETSCAPE = new ASN1ObjectIdentifier("2.16.840.1.113730.1.1");

    private CertificateProperties() {
    }

    private static GeneralName name(int kind, String text) {
        return new GeneralName(kind, new DERIA5String(text));
    }

    static void validity(CertificateDraft draft, RandomGenerator random) {
        boolean isOver = random.nextBoolean();
        Duration shift = isOver ? CertificateDraft.DAY.multipliedBy(-2) : CertificateDraft.DAY.multipliedBy(2);
        draft.notBefore = draft.notBefore.plus(shift);
        draft.notAfter = draft.notAfter.plus(shift);
        draft.note(isOver ? "expired" : "not yet valid");
    }

    static void serial(CertificateDraft draft, RandomGenerator random) {
        draft.serial = any(List.of(BigInteger.ZERO, BigInteger.ONE, BigInteger.ONE.negate(), BigInteger.ONE.shiftLeft(159), BigInteger.ONE.shiftLeft(200)),
                random);
        draft.note("serial " + draft.serial);
    }

    static void key(CertificateDraft draft, RandomGenerator random) {
        draft.kind = any(List.of(KeyKind.values()), random);
        draft.note("key " + draft.kind);
    }

    /** How the issuer signs it. */
    static void signature(CertificateDraft draft, RandomGenerator random) {
        draft.digest = any(List.of("SHA1", "SHA224", "SHA384", "SHA512", "PSS"), random);
        draft.note("signed with " + draft.digest);
    }

    static void usage(CertificateDraft draft, RandomGenerator random) {
        if (random.nextInt(4) == 0) {
            draft.remove(Extension.keyUsage);
            draft.note("no key usage");
            return;
        }
        List<String> chosen = some(USAGES.keySet().stream().sorted().toList(), random);
        boolean isCritical = random.nextBoolean();
        draft.put(Extension.keyUsage, isCritical, new KeyUsage(chosen.stream().mapToInt(USAGES::get).reduce(0, (a, b) -> a | b)));
        draft.note((isCritical ? "critical " : "") + "key usage " + chosen);
    }

    static void extendedUsage(CertificateDraft draft, RandomGenerator random) {
        if (random.nextInt(4) == 0) {
            draft.remove(Extension.extendedKeyUsage);
            draft.note("no extended key usage");
            return;
        }
        List<String> chosen = some(PURPOSES.keySet().stream().sorted().toList(), random);
        boolean isCritical = random.nextBoolean();
        draft.put(Extension.extendedKeyUsage, isCritical, new ExtendedKeyUsage(chosen.stream().map(PURPOSES::get).toArray(KeyPurposeId[]::new)));
        draft.note((isCritical ? "critical " : "") + "extended key usage " + chosen);
    }

    /** One to three of them. */
    private static List<String> some(List<String> all, RandomGenerator random) {
        List<String> chosen = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            String one = any(all, random);
            if (!chosen.contains(one)) {
                chosen.add(one);
            }
        }
        return chosen;
    }

    static void constraints(CertificateDraft draft, RandomGenerator random) {
        switch (random.nextInt(4)) {
            case 0 -> {
                draft.remove(Extension.basicConstraints);
                draft.note("no basic constraints");
            }
            case 1 -> {
                draft.put(Extension.basicConstraints, random.nextBoolean(), new BasicConstraints(false));
                draft.note("no authority");
            }
            case 2 -> {
                draft.put(Extension.basicConstraints, random.nextBoolean(), new BasicConstraints(true));
                draft.note("an authority");
            }
            default -> {
                int length = random.nextInt(3);
                draft.put(Extension.basicConstraints, true, new BasicConstraints(length));
                draft.note("an authority with path length " + length);
            }
        }
    }

    /**
     * An exception from what is compared: constraints for names of directories are critical here, as RFC 5280 (4.2.1.10) demands. Go, which does not know them,
     * ignores others, and then an authority signs for more than it may.
     */
    static void nameConstraints(CertificateDraft draft, RandomGenerator random) {
        GeneralName name = any(CONSTRAINTS, random);
        GeneralName other = any(CONSTRAINTS, random);
        GeneralSubtree[] trees = {new GeneralSubtree(name)};
        GeneralSubtree[] others = random.nextInt(4) == 0 ? new GeneralSubtree[] {new GeneralSubtree(other)} : null;
        boolean isPermission = random.nextBoolean();
        boolean isCritical = name.getTagNo() == GeneralName.directoryName || others != null && other.getTagNo() == GeneralName.directoryName
                || random.nextInt(3) > 0;
        draft.put(Extension.nameConstraints, isCritical, new NameConstraints(isPermission ? trees : others, isPermission ? others : trees));
        draft.note((isCritical ? "critical " : "") + "name constraints " + (isPermission ? "permit " : "exclude ") + name
                + (others == null ? "" : (isPermission ? ", exclude " : ", permit ") + other));
    }

    static void otherExtension(CertificateDraft draft, RandomGenerator random) {
        boolean isCritical = random.nextBoolean();
        String kind = any(List.of("policy", "own key id", "issuer's key id", "netscape", "unknown"), random);
        switch (kind) {
            case "policy" -> draft.put(Extension.certificatePolicies, isCritical, new CertificatePolicies(new PolicyInformation(UNKNOWN)));
            case "own key id" -> draft.put(Extension.subjectKeyIdentifier, isCritical, new SubjectKeyIdentifier(new byte[] {1, 2, 3}));
            case "issuer's key id" -> draft.put(Extension.authorityKeyIdentifier, isCritical, new AuthorityKeyIdentifier(new byte[] {4, 5, 6}));
            case "netscape" -> draft.put(NETSCAPE, isCritical, new DERBitString(new byte[] {(byte) 0x80}, 0));
            default -> draft.put(UNKNOWN, isCritical, DERNull.INSTANCE);
        }
        draft.note((isCritical ? "critical" : "uncritical") + " extension: " + kind);
    }

    static void version(CertificateDraft draft, RandomGenerator random) {
        draft.isVersion1 = true;
        draft.note("version 1, without extensions");
    }

    static <T> T any(List<T> choices, RandomGenerator random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
