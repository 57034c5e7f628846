package io.tenon.backup.s3;

import io.tenon.tls.Tls;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Accepts a server that the system's authorities vouch for, or that Java accepts with its own store. Released versions knew only the second way, and Java's
 * rules accept a certificate that has the host only as its common name. Both ways check the host. Thread-safe.
 */
final class DefaultTrust extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager system;
    private final X509ExtendedTrustManager java;

    private interface Check {
        void with(X509ExtendedTrustManager manager) throws CertificateException;
    }

    private DefaultTrust(X509ExtendedTrustManager system, X509ExtendedTrustManager java) {
        this.system = system;
        this.java = java;
    }

    /** @param javaStore if empty, the {@code cacerts} of the runtime */
    static TrustManager with(Optional<KeyStore> javaStore) throws IOException {
        X509ExtendedTrustManager system = (X509ExtendedTrustManager) Tls.trustManager(Optional.empty());
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(javaStore.orElse(null));
            // The runtime of the packages has no authorities, and Java's check fails with an unchecked exception then.
            return factory.getTrustManagers()[0] instanceof X509ExtendedTrustManager java && java.getAcceptedIssuers().length > 0
                    ? new DefaultTrust(system, java) : system;
        } catch (GeneralSecurityException unreadable) {
            throw new IOException("cannot read the trust store of the Java runtime: " + unreadable.getMessage(), unreadable);
        }
    }

    private void checkEither(Check check) throws CertificateException {
        try {
            check.with(system);
        } catch (CertificateException refused) {
            try {
                check.with(java);
            } catch (CertificateException alsoRefused) {
                refused.addSuppressed(alsoRefused);
                throw refused;
            }
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) throws CertificateException {
        checkEither(manager -> manager.checkServerTrusted(chain, authType, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine) throws CertificateException {
        checkEither(manager -> manager.checkServerTrusted(chain, authType, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        system.checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket) throws CertificateException {
        system.checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine) throws CertificateException {
        system.checkClientTrusted(chain, authType, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        system.checkClientTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return Stream.of(system, java).flatMap(manager -> Stream.of(manager.getAcceptedIssuers())).toArray(X509Certificate[]::new);
    }
}
