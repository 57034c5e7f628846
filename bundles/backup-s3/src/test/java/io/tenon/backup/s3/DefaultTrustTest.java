package io.tenon.backup.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.tenon.servers.LocalAuthority;
import io.tenon.tls.Pem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;

class DefaultTrustTest {
    private static final String PASSWORD = "password";

    @TempDir
    private Path folder;

    /** Its certificate has no alternative names. */
    private KeyStore keyOfLocalhost() throws Exception {
        LocalAuthority.Issued issued = LocalAuthority.in(folder).issue("localhost");
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("server", Pem.privateKey(issued.key()), PASSWORD.toCharArray(), Pem.certificates(issued.certificate()).toArray(Certificate[]::new));
        return store;
    }

    private static int status(String host, HttpsServer server, Optional<KeyStore> javaStore) throws IOException {
        SdkHttpRequest request = SdkHttpRequest.builder().method(SdkHttpMethod.GET).uri(URI.create("https://" + host + ":" + server.getAddress().getPort()))
                .build();
        try (SdkHttpClient client = HttpClients.trusting(Optional.empty(), javaStore).build()) {
            return client.prepareRequest(HttpExecuteRequest.builder().request(request).build()).call().httpResponse().statusCode();
        }
    }

    @Test
    void javasStoreVouchesForTheHostOfACommonNameOnly() throws Exception {
        KeyStore key = keyOfLocalhost();
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(key, PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        KeyStore empty = KeyStore.getInstance("PKCS12");
        empty.load(null, null);
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        server.start();
        try {
            assertEquals(404, status("localhost", server, Optional.of(key)));
            assertThrows(SSLHandshakeException.class, () -> status("127.0.0.1", server, Optional.of(key)));
            assertThrows(SSLHandshakeException.class, () -> status("localhost", server, Optional.empty()));
            assertThrows(SSLHandshakeException.class, () -> status("localhost", server, Optional.of(empty)));
        } finally {
            server.stop(0);
        }
    }
}
