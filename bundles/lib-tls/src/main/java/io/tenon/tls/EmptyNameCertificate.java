package io.tenon.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.PSSParameterSpec;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.x500.X500Principal;

/**
 * A certificate with an empty subject or issuer. RFC 5280 allows an empty subject only beside critical alternative names (4.2.1.6), and the JDK parses no
 * other. Go does, and several certificate managers issue them.
 *
 * <p>The JDK parses a copy that has a placeholder for each empty name, and that copy answers for all other fields. The encoding, the names and the check of the
 * signature are those of the original. Immutable.
 */
final class EmptyNameCertificate extends X509Certificate {
    private static final long serialVersionUID = 1L;
    private static final X500Principal PLACEHOLDER = new X500Principal("CN=(empty name)");
    private static final String PSS = "RSASSA-PSS";
    /** Positions among the signed fields, counted from the serial number: a certificate of version 1 has no field for its version. */
    private static final int ISSUER = 2;
    private static final int SUBJECT = 4;

    private final byte[] encoded;
    private final X509Certificate copy;
    private final byte[] signed;
    private final X500Principal issuer;
    private final X500Principal subject;

    /** @param encoded the original, or the copy for a view with placeholders */
    private EmptyNameCertificate(byte[] encoded, X509Certificate copy, byte[] signed) {
        this.encoded = encoded;
        this.copy = copy;
        this.signed = signed;
        List<Der.Value> fields = Der.values(encoded).getFirst().parts().getFirst().parts();
        issuer = new X500Principal(fields.get(serialPosition(fields) + ISSUER).encoded());
        subject = new X500Principal(fields.get(serialPosition(fields) + SUBJECT).encoded());
    }

    private static int serialPosition(List<Der.Value> fields) {
        return !fields.isEmpty() && fields.getFirst().tag() == Der.EXPLICIT ? 1 : 0;
    }

    /**
     * Empty if these bytes are no certificate with an empty name.
     *
     * @throws CertificateException another field is malformed
     */
    static Optional<X509Certificate> parse(byte[] der, CertificateFactory standard) throws CertificateException {
        List<Der.Value> parts = Der.values(der).stream().limit(1).flatMap(whole -> whole.parts().stream()).toList();
        List<Der.Value> fields = parts.size() == 3 ? parts.getFirst().parts() : List.of();
        byte[][] encodedFields = fields.stream().map(Der.Value::encoded).toArray(byte[][]::new);
        int serial = serialPosition(fields);
        // Only strict DER is taken apart and put together without a change, so that the copy has exactly the fields that were signed.
        if (fields.size() <= serial + SUBJECT || !Arrays.equals(der, assemble(encodedFields, parts))) {
            return Optional.empty();
        }
        for (int name : List.of(serial + ISSUER, serial + SUBJECT)) {
            if (Arrays.equals(encodedFields[name], Der.sequence())) {
                encodedFields[name] = PLACEHOLDER.getEncoded();
            }
        }
        byte[] changed = assemble(encodedFields, parts);
        if (Arrays.equals(changed, der)) {
            return Optional.empty();
        }
        X509Certificate copy = (X509Certificate) standard.generateCertificate(new ByteArrayInputStream(changed));
        return Optional.of(new EmptyNameCertificate(der, copy, parts.getFirst().encoded()));
    }

    /** @param parts of the original: the signed fields, the algorithm and the signature */
    private static byte[] assemble(byte[][] fields, List<Der.Value> parts) {
        return Der.sequence(Der.sequence(fields), parts.get(1).encoded(), parts.get(2).encoded());
    }

    /** The form of any certificate for the JDK's {@code CertPathValidator}, which parses encodings again and refuses empty issuers. */
    static X509Certificate forValidator(X509Certificate certificate) throws CertificateEncodingException {
        return certificate instanceof EmptyNameCertificate own ? new EmptyNameCertificate(own.copy.getEncoded(), own.copy, own.signed) : certificate;
    }

    /** The form of an issuer's name that fits {@link #forValidator(X509Certificate)}. */
    static X500Principal nameForValidator(X500Principal name) {
        return Arrays.equals(name.getEncoded(), Der.sequence()) ? PLACEHOLDER : name;
    }

    @Override
    public void verify(PublicKey key) throws SignatureException {
        try {
            Signature signature = Signature.getInstance(getSigAlgName());
            if (getSigAlgName().equals(PSS) && getSigAlgParams() != null) {
                AlgorithmParameters parameters = AlgorithmParameters.getInstance(PSS);
                parameters.init(getSigAlgParams());
                signature.setParameter(parameters.getParameterSpec(PSSParameterSpec.class));
            }
            signature.initVerify(key);
            signature.update(signed);
            if (signature.verify(getSignature())) {
                return;
            }
        } catch (GeneralSecurityException | IOException unusable) {
            throw new SignatureException("the signature cannot be verified: " + unusable.getMessage(), unusable);
        }
        throw new SignatureException("the signature does not match");
    }

    @Override
    public void verify(PublicKey key, String provider) throws SignatureException {
        verify(key);
    }

    @Override
    public byte[] getEncoded() {
        return encoded.clone();
    }

    @Override
    public byte[] getTBSCertificate() {
        return signed.clone();
    }

    @Override
    public X500Principal getIssuerX500Principal() {
        return issuer;
    }

    @Override
    public X500Principal getSubjectX500Principal() {
        return subject;
    }

    @Override
    @SuppressWarnings("deprecation") // The superclass demands it.
    public Principal getIssuerDN() {
        return issuer;
    }

    @Override
    @SuppressWarnings("deprecation") // The superclass demands it.
    public Principal getSubjectDN() {
        return subject;
    }

    @Override
    public String toString() {
        return "certificate of \"" + subject + "\" by \"" + issuer + "\", serial " + getSerialNumber().toString(16);
    }

    @Override
    public void checkValidity() throws CertificateExpiredException, CertificateNotYetValidException {
        copy.checkValidity();
    }

    @Override
    public void checkValidity(Date date) throws CertificateExpiredException, CertificateNotYetValidException {
        copy.checkValidity(date);
    }

    @Override
    public int getVersion() {
        return copy.getVersion();
    }

    @Override
    public BigInteger getSerialNumber() {
        return copy.getSerialNumber();
    }

    @Override
    public Date getNotBefore() {
        return copy.getNotBefore();
    }

    @Override
    public Date getNotAfter() {
        return copy.getNotAfter();
    }

    @Override
    public PublicKey getPublicKey() {
        return copy.getPublicKey();
    }

    @Override
    public byte[] getSignature() {
        return copy.getSignature();
    }

    @Override
    public String getSigAlgName() {
        return copy.getSigAlgName();
    }

    @Override
    public String getSigAlgOID() {
        return copy.getSigAlgOID();
    }

    @Override
    public byte[] getSigAlgParams() {
        return copy.getSigAlgParams();
    }

    @Override
    public boolean[] getIssuerUniqueID() {
        return copy.getIssuerUniqueID();
    }

    @Override
    public boolean[] getSubjectUniqueID() {
        return copy.getSubjectUniqueID();
    }

    @Override
    public boolean[] getKeyUsage() {
        return copy.getKeyUsage();
    }

    @Override
    public int getBasicConstraints() {
        return copy.getBasicConstraints();
    }

    @Override
    public boolean hasUnsupportedCriticalExtension() {
        return copy.hasUnsupportedCriticalExtension();
    }

    @Override
    public Set<String> getCriticalExtensionOIDs() {
        return copy.getCriticalExtensionOIDs();
    }

    @Override
    public Set<String> getNonCriticalExtensionOIDs() {
        return copy.getNonCriticalExtensionOIDs();
    }

    @Override
    public byte[] getExtensionValue(String oid) {
        return copy.getExtensionValue(oid);
    }

    @Override
    public List<String> getExtendedKeyUsage() throws CertificateParsingException {
        return copy.getExtendedKeyUsage();
    }

    @Override
    public Collection<List<?>> getSubjectAlternativeNames() throws CertificateParsingException {
        return copy.getSubjectAlternativeNames();
    }

    @Override
    public Collection<List<?>> getIssuerAlternativeNames() throws CertificateParsingException {
        return copy.getIssuerAlternativeNames();
    }
}
