package io.tenon.tls;

import io.tenon.tls.TrustedAuthorities.Purpose;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Verifies the certificate of the other side in each handshake: its authority, its host if it is a server, and the names that are allowed. Thread-safe.
 *
 * <p>A verified session is never resumed. Certificates expire, and authorities and names are withdrawn, while the JDK would keep a session for a day. Go's
 * clients do not ask for it either.
 */
final class CertificateVerifier extends X509ExtendedTrustManager {
    private final Optional<TrustedAuthorities> authorities;
    private final TlsSettings.Access access;

    private CertificateVerifier(Optional<TrustedAuthorities> authorities, TlsSettings.Access access) {
        // Every handshake has a verifier. Members without TLS have none, and do not spend the time to load the JDK's security providers.
        if (!Tls.isInApplication()) {
            CertificateParser.install();
            NativeCrypto.install();
        }
        this.authorities = authorities;
        this.access = access;
    }

    static CertificateVerifier of(TrustedAuthorities authorities, TlsSettings.Access access) {
        return new CertificateVerifier(Optional.of(authorities), access);
    }

    /** Trusts every certificate for every host, as {@code --peer-auto-tls} does: self-signed certificates of members only encrypt. */
    static CertificateVerifier ofAny(TlsSettings.Access access) {
        return new CertificateVerifier(Optional.empty(), access);
    }

    private void verify(X509Certificate[] shown, Purpose purpose, SSLSession session) throws CertificateException {
        try {
            verifyChain(List.of(shown), purpose, session);
        } catch (RuntimeException | StackOverflowError unexpected) {
            // After an error in a trust manager, the JDK continues the handshake with the next message. Only this exception refuses the certificate at once.
            throw new CertificateException("certificate cannot be verified: " + unexpected, unexpected);
        }
    }

    private void verifyChain(List<X509Certificate> chain, Purpose purpose, SSLSession session) throws CertificateException {
        CertificateNames names = CertificateNames.of(chain.getFirst());
        if (authorities.isPresent()) {
            authorities.get().verify(chain, purpose);
            if (purpose == Purpose.SERVER && !names.areFor(String.valueOf(session.getPeerHost()))) {
                throw new CertificateException("certificate is valid for " + names.alternatives() + ", not " + session.getPeerHost());
            }
        }
        checkAllowed(names);
        session.invalidate();
    }

    private void checkAllowed(CertificateNames names) throws CertificateException {
        if (!access.names().isEmpty() && !access.names().contains(names.commonName())) {
            throw new CertificateException("common name \"" + names.commonName() + "\" of the certificate is not allowed; allowed are " + access.names());
        }
        if (!access.hostnames().isEmpty() && access.hostnames().stream().noneMatch(names::areFor)) {
            throw new CertificateException("certificate is valid for " + names.alternatives() + ", but allowed are " + access.hostnames());
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket) throws CertificateException {
        verify(chain, Purpose.CLIENT, ((SSLSocket) socket).getHandshakeSession());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine) throws CertificateException {
        verify(chain, Purpose.CLIENT, engine.getHandshakeSession());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) throws CertificateException {
        verify(chain, Purpose.SERVER, ((SSLSocket) socket).getHandshakeSession());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine) throws CertificateException {
        verify(chain, Purpose.SERVER, engine.getHandshakeSession());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("a certificate is verified within a handshake only");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("a certificate is verified within a handshake only");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.map(TrustedAuthorities::announced).orElse(List.of()).toArray(X509Certificate[]::new);
    }
}
