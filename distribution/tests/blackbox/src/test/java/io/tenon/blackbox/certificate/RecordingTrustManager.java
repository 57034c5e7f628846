package io.tenon.blackbox.certificate;

import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Trusts every certificate, and remembers the server's. */
final class RecordingTrustManager extends X509ExtendedTrustManager {
    private volatile List<X509Certificate> ofServer = List.of();

    /** What the server has shown last; empty before. */
    List<X509Certificate> ofServer() {
        return ofServer;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) {
        // Every client is trusted.
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket) {
        // Every client is trusted.
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {
        // Every client is trusted.
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) {
        ofServer = List.of(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) {
        ofServer = List.of(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {
        ofServer = List.of(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
