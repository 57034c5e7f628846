package io.tenon.blackbox.certificate;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/**
 * A port of a server that wants certificates.
 *
 * @param path what is asked for; every admitted client gets an answer, even if there is no leader
 */
record HttpsPort(int port, String path) {
    private static final String HOST = "127.0.0.1";
    private static final int LIMIT_MILLIS = 120_000;
    private static final int STATUS_BYTES = "HTTP/1.1 200".length();

    static HttpsPort ofPeers(int port) {
        return new HttpsPort(port, "/raft/probing");
    }

    static HttpsPort ofClients(int port) {
        return new HttpsPort(port, "/version");
    }

    /** Whether a client is answered. With the same context again it asks for its earlier session. */
    CertificateVerdict judge(SSLContext context, String version, String from) {
        try (Socket plain = new Socket(InetAddress.ofLiteral(HOST), port, InetAddress.ofLiteral(from), 0);
                SSLSocket secured = (SSLSocket) context.getSocketFactory().createSocket(plain, HOST, port, true)) {
            plain.setTcpNoDelay(true);
            secured.setSoTimeout(LIMIT_MILLIS);
            secured.setEnabledProtocols(new String[] {version});
            secured.startHandshake();
            secured.getOutputStream().write(("GET " + path + " HTTP/1.1\r\nHost: " + HOST + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            String answer = new String(secured.getInputStream().readNBytes(STATUS_BYTES), StandardCharsets.US_ASCII);
            return answer.isEmpty() ? CertificateVerdict.refused("closed") : CertificateVerdict.accepted(answer);
        } catch (SocketTimeoutException late) {
            throw new AssertionError("port " + port + " does not answer", late);
        } catch (IOException refused) {
            return CertificateVerdict.refused(refused.toString());
        }
    }
}
