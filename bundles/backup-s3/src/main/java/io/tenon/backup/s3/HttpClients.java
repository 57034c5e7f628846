package io.tenon.backup.s3;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/**
 * Makes the HTTP clients of the SDK. They trust the authorities of a file, or else those of {@link DefaultTrust}.
 * The SDK finds this class as a service when it makes a client of STS for a role.
 */
public final class HttpClients implements SdkHttpService {
    /** Without a byte from the server. */
    static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    @Override
    public UrlConnectionHttpClient.Builder createHttpClientBuilder() {
        try {
            return trusting(CaFile.ofProcess());
        } catch (IOException unusable) {
            throw new UncheckedIOException(unusable);
        }
    }

    /** @throws IOException the file cannot be used */
    static UrlConnectionHttpClient.Builder trusting(Optional<CaFile> file) throws IOException {
        return trusting(file, Optional.empty());
    }

    /** @param javaStore replaces the {@code cacerts} of the runtime */
    static UrlConnectionHttpClient.Builder trusting(Optional<CaFile> file, Optional<KeyStore> javaStore) throws IOException {
        UrlConnectionHttpClient.Builder client = UrlConnectionHttpClient.builder().connectionTimeout(CONNECT_TIMEOUT).socketTimeout(READ_TIMEOUT);
        if (file.isEmpty() && CaFile.isJavaStoreNamed()) {
            // Released versions knew only this way. Java's rules stay with it: they accept certificates that have the host only as their common name.
            return client;
        }
        TrustManager trust = file.isPresent() ? file.get().trustManager() : DefaultTrust.with(javaStore);
        return client.tlsTrustManagersProvider(() -> new TrustManager[] {trust});
    }
}
