package io.tenon.blackbox.certificate;

import io.tenon.blackbox.certificate.CertificateDraft.IssuedCertificate;
import java.math.BigInteger;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;

/** Certificates that one side of a connection shows, in this order and unchecked, whatever the other side asked for. The first one's key is used. */
final class PresentedCertificates extends X509ExtendedKeyManager {
    private static final String ALIAS = "shown";

    private final X509Certificate[] chain;
    private final PrivateKey key;

    PresentedCertificates(List<IssuedCertificate> chain) {
        key = chain.getFirst().key().getPrivate();
        this.chain = chain.stream().map(one -> new OpaqueCertificate(one.der(), one.key().getPublic())).toArray(X509Certificate[]::new);
    }

    /** A context that shows them and trusts every certificate of the other side. */
    SSLContext context() {
        return context(new RecordingTrustManager());
    }

    SSLContext context(TrustManager trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {this}, new TrustManager[] {trust}, new SecureRandom());
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean fits(String keyType) {
        String algorithm = key.getAlgorithm();
        return keyType.equals(algorithm) || algorithm.equals("EC") && keyType.startsWith("EC_");
    }

    private String[] aliases(String keyType) {
        return fits(keyType) ? new String[] {ALIAS} : new String[0];
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return aliases(keyType);
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return aliases(keyType);
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return Arrays.stream(keyTypes).anyMatch(this::fits) ? ALIAS : null;
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return fits(keyType) ? ALIAS : null;
    }

    @Override
    public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return chooseClientAlias(keyTypes, issuers, null);
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return chooseServerAlias(keyType, issuers, null);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return chain.clone();
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return key;
    }

    /** The bytes of a certificate that nothing in this process reads, so that it can be sent even if Java cannot parse it. Only its key is known. */
    @SuppressWarnings("deprecation") // A part of the contract is old.
    private static final class OpaqueCertificate extends X509Certificate {
        private static final long serialVersionUID = 1L;

        private final byte[] der;
        private final PublicKey key;

        OpaqueCertificate(byte[] der, PublicKey key) {
            this.der = der;
            this.key = key;
        }

        @Override
        public byte[] getEncoded() {
            return der.clone();
        }

        @Override
        public PublicKey getPublicKey() {
            return key;
        }

        @Override
        public String toString() {
            return "certificate of " + der.length + " bytes";
        }

        private static UnsupportedOperationException unread() {
            return new UnsupportedOperationException("this certificate is only sent");
        }

        @Override
        public void checkValidity() {
            throw unread();
        }

        @Override
        public void checkValidity(Date date) {
            throw unread();
        }

        @Override
        public int getVersion() {
            throw unread();
        }

        @Override
        public BigInteger getSerialNumber() {
            throw unread();
        }

        @Override
        public Principal getIssuerDN() {
            throw unread();
        }

        @Override
        public Principal getSubjectDN() {
            throw unread();
        }

        @Override
        public Date getNotBefore() {
            throw unread();
        }

        @Override
        public Date getNotAfter() {
            throw unread();
        }

        @Override
        public byte[] getTBSCertificate() {
            throw unread();
        }

        @Override
        public byte[] getSignature() {
            throw unread();
        }

        @Override
        public String getSigAlgName() {
            throw unread();
        }

        @Override
        public String getSigAlgOID() {
            throw unread();
        }

        @Override
        public byte[] getSigAlgParams() {
            throw unread();
        }

        @Override
        public boolean[] getIssuerUniqueID() {
            throw unread();
        }

        @Override
        public boolean[] getSubjectUniqueID() {
            throw unread();
        }

        @Override
        public boolean[] getKeyUsage() {
            throw unread();
        }

        @Override
        public int getBasicConstraints() {
            throw unread();
        }

        @Override
        public void verify(PublicKey key) {
            throw unread();
        }

        @Override
        public void verify(PublicKey key, String provider) {
            throw unread();
        }

        @Override
        public boolean hasUnsupportedCriticalExtension() {
            throw unread();
        }

        @Override
        public Set<String> getCriticalExtensionOIDs() {
            throw unread();
        }

        @Override
        public Set<String> getNonCriticalExtensionOIDs() {
            throw unread();
        }

        @Override
        public byte[] getExtensionValue(String oid) {
            throw unread();
        }
    }
}
