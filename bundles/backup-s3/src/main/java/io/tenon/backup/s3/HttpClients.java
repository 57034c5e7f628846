package io.tenon.backup.s3;

import io.tenon.tls.Tls;
import io.tenon.tls.UrlConnections;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpConfigurationOption;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.TlsKeyManagersProvider;
import software.amazon.awssdk.http.urlconnection.ProxyConfiguration;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.utils.AttributeMap;

/**
 * Makes the HTTP clients of the SDK. They trust the authorities of a file, or else those of the system.
 * The SDK finds this class as a service when it makes a client of STS for a role.
 */
public final class HttpClients implements SdkHttpService {
    /** Without a byte from the server. */
    static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    @Override
    public SdkHttpClient.Builder<?> createHttpClientBuilder() {
        try {
            return trusting(CaFile.ofProcess());
        } catch (IOException unusable) {
            throw new UncheckedIOException(unusable);
        }
    }

    /** @throws IOException the file cannot be used */
    static SdkHttpClient.Builder<?> trusting(Optional<CaFile> file) throws IOException {
        return new ClientBuilder(file.isPresent() ? file.get().trustManager() : Tls.trustManager(Optional.empty()));
    }

    private record ClientBuilder(TrustManager trust) implements SdkHttpClient.Builder<ClientBuilder> {

        /** The SDK's own connections go to the first address of a name only, but they know its settings for a proxy, which then does the dialling. */
        @Override
        public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
            TrustManager[] managers = {trust};
            if (ProxyConfiguration.builder().build().host() != null) {
                return UrlConnectionHttpClient.builder().connectionTimeout(CONNECT_TIMEOUT).socketTimeout(READ_TIMEOUT)
                        .tlsTrustManagersProvider(() -> managers).buildWithDefaults(defaults);
            }
            UrlConnections connections = new UrlConnections(context(managers, defaults).getSocketFactory(), CONNECT_TIMEOUT, READ_TIMEOUT);
            return UrlConnectionHttpClient.create(url -> {
                try {
                    return connections.open(url);
                } catch (IOException unreachable) {
                    // The SDK repeats the request after this exception, as after the one that it wraps.
                    throw new UncheckedIOException(unreachable);
                }
            });
        }

        /** The SDK's default for keys is the store that {@code javax.net.ssl.keyStore} names. */
        private static SSLContext context(TrustManager[] managers, AttributeMap defaults) {
            TlsKeyManagersProvider keys = defaults.merge(SdkHttpConfigurationOption.GLOBAL_HTTP_DEFAULTS)
                    .get(SdkHttpConfigurationOption.TLS_KEY_MANAGERS_PROVIDER);
            try {
                SSLContext context = SSLContext.getInstance("TLS");
                context.init(keys == null ? null : keys.keyManagers(), managers, null);
                return context;
            } catch (GeneralSecurityException unusable) {
                throw new IllegalStateException("cannot set up TLS", unusable);
            }
        }
    }
}
