package io.tenon.blackbox.certificate;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.RSAKeyGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v1CertificateBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate before it is signed. It begins as one that every server accepts; each deviation changes something and leaves a note. */
final class CertificateDraft {
    static final Duration DAY = Duration.ofDays(1);
    private static final BouncyCastleProvider PROVIDER = new BouncyCastleProvider();

    X500Name subject;
    KeyKind kind = KeyKind.P256;
    Instant notBefore;
    Instant notAfter;
    BigInteger serial;
    /** The hash of the signature, or {@code PSS}. */
    String digest = "SHA256";
    boolean isVersion1;
    private KeyPair key;
    private final Map<ASN1ObjectIdentifier, Extension> extensions = new LinkedHashMap<>();
    private final List<String> notes = new ArrayList<>();

    private CertificateDraft(X500Name subject, BigInteger serial, Instant now) {
        this.subject = subject;
        this.serial = serial;
        notBefore = now.minus(DAY);
        notAfter = now.plus(DAY);
    }

    /** For servers, clients and members alike. */
    static CertificateDraft leaf(X500Name subject, BigInteger serial, Instant now) {
        CertificateDraft draft = new CertificateDraft(subject, serial, now);
        draft.put(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        draft.put(Extension.extendedKeyUsage, false,
                new ExtendedKeyUsage(new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}));
        draft.put(Extension.basicConstraints, true, new BasicConstraints(false));
        draft.put(Extension.subjectAlternativeName, false,
                new GeneralNames(new GeneralName[] {new GeneralName(GeneralName.dNSName, "localhost"), new GeneralName(GeneralName.iPAddress, "127.0.0.1"),
                        new GeneralName(GeneralName.dNSName, HostsFile.UNDERSCORE), new GeneralName(GeneralName.dNSName, HostsFile.PLAIN)}));
        return draft;
    }

    static CertificateDraft authority(X500Name subject, BigInteger serial, Instant now) {
        CertificateDraft draft = new CertificateDraft(subject, serial, now);
        draft.put(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        draft.put(Extension.basicConstraints, true, new BasicConstraints(true));
        return draft;
    }

    void put(ASN1ObjectIdentifier type, boolean isCritical, ASN1Encodable content) {
        try {
            extensions.put(type, new Extension(type, isCritical, content.toASN1Primitive().getEncoded()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void remove(ASN1ObjectIdentifier type) {
        extensions.remove(type);
    }

    void note(String change) {
        notes.add(change);
    }

    List<String> notes() {
        return List.copyOf(notes);
    }

    /** A key of its own, not the shared one of its kind. */
    void useOwnKey() {
        key = kind.another();
    }

    KeyPair key() {
        return key == null ? kind.shared() : key;
    }

    /** Signed by itself. */
    IssuedCertificate selfSigned() {
        return signed(subject, key());
    }

    IssuedCertificate signedBy(IssuedCertificate issuer) {
        return signed(issuer.subject(), issuer.key());
    }

    IssuedCertificate signed(X500Name issuer, KeyPair by) {
        SubjectPublicKeyInfo open = SubjectPublicKeyInfo.getInstance(key().getPublic().getEncoded());
        try {
            if (isVersion1) {
                return new IssuedCertificate(subject, key(),
                        new X509v1CertificateBuilder(issuer, serial, Date.from(notBefore), Date.from(notAfter), subject, open).build(signer(by)).getEncoded());
            }
            var builder = new X509v3CertificateBuilder(issuer, serial, Date.from(notBefore), Date.from(notAfter), subject, open);
            for (Extension extension : extensions.values()) {
                builder.addExtension(extension);
            }
            return new IssuedCertificate(subject, key(), builder.build(signer(by)).getEncoded());
        } catch (IOException | OperatorCreationException e) {
            throw new IllegalStateException(e);
        }
    }

    private ContentSigner signer(KeyPair by) throws OperatorCreationException {
        String algorithm = by.getPrivate().getAlgorithm();
        return switch (algorithm) {
            case "EC" -> new JcaContentSignerBuilder((digest.equals("PSS") ? "SHA256" : digest) + "withECDSA").build(by.getPrivate());
            case "RSA" -> digest.equals("PSS") ? new JcaContentSignerBuilder("SHA256withRSAandMGF1").setProvider(PROVIDER).build(by.getPrivate())
                    : new JcaContentSignerBuilder(digest + "withRSA").build(by.getPrivate());
            default -> new JcaContentSignerBuilder("Ed25519").build(by.getPrivate());
        };
    }

    /** Kinds of keys. */
    enum KeyKind {
        P256, P384, P521, ED25519, RSA_2048, RSA_1024;

        private static final Map<KeyKind, KeyPair> SHARED = new ConcurrentHashMap<>();

        /** The pair of this kind that the certificates of all cases share, since making one takes longer than a case. */
        KeyPair shared() {
            return SHARED.computeIfAbsent(this, KeyKind::another);
        }

        KeyPair another() {
            return switch (this) {
                case P256 -> generate("EC", new ECGenParameterSpec("secp256r1"));
                case P384 -> generate("EC", new ECGenParameterSpec("secp384r1"));
                case P521 -> generate("EC", new ECGenParameterSpec("secp521r1"));
                case ED25519 -> generate("Ed25519", NamedParameterSpec.ED25519);
                case RSA_2048 -> generate("RSA", new RSAKeyGenParameterSpec(2048, RSAKeyGenParameterSpec.F4));
                case RSA_1024 -> generate("RSA", new RSAKeyGenParameterSpec(1024, RSAKeyGenParameterSpec.F4));
            };
        }

        private static KeyPair generate(String algorithm, AlgorithmParameterSpec size) {
            try {
                KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
                generator.initialize(size);
                return generator.generateKeyPair();
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /**
     * A signed certificate.
     *
     * @param der as it was signed, whether or not a Java library can read it
     */
    record IssuedCertificate(X500Name subject, KeyPair key, byte[] der) {

        String pem() {
            return pem("CERTIFICATE", der);
        }

        static String pem(String label, byte[] content) {
            return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content) + "\n-----END " + label + "-----\n";
        }
    }
}
