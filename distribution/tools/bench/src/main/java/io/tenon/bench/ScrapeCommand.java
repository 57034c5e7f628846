package io.tenon.bench;

import io.tenon.tls.Tls;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLConnection;
import java.util.List;
import java.util.concurrent.Callable;
import javax.net.ssl.HttpsURLConnection;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code tenon-bench scrape}: the requests of probes and of Prometheus. */
@Command(name = "scrape", mixinStandardHelpOptions = true, description = "Fetches pages such as /metrics and /readyz, and prints the size and time of each.")
final class ScrapeCommand implements Callable<Integer> {
    private static final int PATIENCE_MILLIS = 60_000;

    @Parameters(arity = "1..*", paramLabel = "URL", description = "such as http://127.0.0.1:2379/metrics")
    private List<URI> urls;

    @Override
    public Integer call() throws IOException {
        for (URI url : urls) {
            long fromNanos = System.nanoTime();
            URLConnection connection = url.toURL().openConnection();
            if (connection instanceof HttpsURLConnection secured) {
                secured.setSSLSocketFactory(Tls.none().clientContext().getSocketFactory());
            }
            connection.setConnectTimeout(PATIENCE_MILLIS);
            connection.setReadTimeout(PATIENCE_MILLIS);
            connection.setRequestProperty("Accept-Encoding", "gzip");
            try (InputStream page = connection.getInputStream()) {
                System.out.printf("%s: %,d bytes in %.1f ms%n", url, page.transferTo(OutputStream.nullOutputStream()), (System.nanoTime() - fromNanos) / 1e6);
            }
        }
        return 0;
    }
}
