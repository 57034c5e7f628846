package io.tenon.metrics;

import io.tenon.api.LogPace;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.status.BundleFaults;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.GZIPOutputStream;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code /metrics}: asks every present source, and ignores the method of the request, as etcd does. */
@Component(service = Handler.class, property = {"tenon.http.path=/metrics", "tenon.public=true"})
public final class MetricsHandler extends Handler.Abstract {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsHandler.class);
    private static final String GZIP = "gzip";
    private static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";
    /** Prometheus gives a whole scrape 10 s by default. */
    private static final Duration ADDED_SOURCE_TIMEOUT = Duration.ofSeconds(3);

    private final List<MetricSource> sources = new CopyOnWriteArrayList<>();
    private final List<AddedSource> added = new CopyOnWriteArrayList<>();
    private final LogPace pace = new LogPace();
    private final UnsentPages unsent = new UnsentPages(HeapBudget.JSON_RESPONSES.bytes() / 4);

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindSource(MetricSource source) {
        if (AddedBundle.loading(source.getClass()).filter(AddedBundle::isAdded).isPresent()) {
            added.add(new AddedSource(source));
        } else {
            sources.add(source);
        }
    }

    void unbindSource(MetricSource source) {
        sources.remove(source);
        added.removeIf(one -> one.source == source);
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws IOException {
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, CONTENT_TYPE);
        byte[] text = page().text().getBytes(StandardCharsets.UTF_8);
        if (request.getHeaders().getQualityCSV(HttpHeader.ACCEPT_ENCODING).contains(GZIP)) {
            response.getHeaders().put(HttpHeader.CONTENT_ENCODING, GZIP);
            text = compressed(text);
        }
        EndPoint connection = request.getConnectionMetaData().getConnection().getEndPoint();
        response.write(true, ByteBuffer.wrap(text), Callback.from(unsent.add(text.length, connection::close), callback));
        return true;
    }

    /** Worth it: names repeat a lot. */
    private static byte[] compressed(byte[] text) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(bytes)) {
            out.write(text);
        }
        return bytes.toByteArray();
    }

    /** The sources of added bundles come last, so that a conflict of names or types costs their metrics, and not Tenon's. */
    MetricsPage page() {
        List<Reading> readings = added.stream().map(AddedSource::begin).toList();
        MetricsPage page = new MetricsPage();
        sources.forEach(source -> include(page, source, () -> read(source)));
        readings.forEach(reading -> include(page, reading.source, () -> reading.page.get(reading.deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)));
        return page;
    }

    private static MetricsPage read(MetricSource source) {
        MetricsPage own = new MetricsPage();
        source.report(own);
        return own;
    }

    private void include(MetricsPage page, MetricSource source, PendingPage own) {
        try {
            page.addAll(own.await());
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | RuntimeException | Error thrown) {
            // Its bundle may be stopping, or have a bug; the other sources are still shown.
            Throwable failure = thrown instanceof ExecutionException ? thrown.getCause() : thrown;
            // A pause of the process causes a timeout, too. If the source really blocks, ThreadWatch reports that.
            if (thrown instanceof TimeoutException || !BundleFaults.report(BundleFaults.Kind.EXCEPTION, source, failure)) {
                pace.pass(System.nanoTime()).ifPresent(leftOut -> LOG.warn("metrics of a source are left out source={} left-out={}",
                        source.getClass().getName(), leftOut, failure));
            }
        }
    }

    private interface PendingPage {
        MetricsPage await() throws InterruptedException, ExecutionException, TimeoutException;
    }

    private record Reading(MetricSource source, FutureTask<MetricsPage> page, long deadlineNanos) {
    }

    /** Reads a source of an added bundle on another thread. If it blocked the threads of the HTTP port, a few scrapes would also end the health checks. */
    private static final class AddedSource {
        private final MetricSource source;
        private Optional<Reading> latest = Optional.empty();

        AddedSource(MetricSource source) {
            this.source = source;
        }

        /** Scrapes share a reading that is under way, so a source that never returns costs one thread and one timeout. */
        synchronized Reading begin() {
            if (latest.isEmpty() || latest.get().page.isDone()) {
                var page = new FutureTask<>(() -> read(source));
                Thread.ofPlatform().daemon().name("tenon-metrics").start(page);
                latest = Optional.of(new Reading(source, page, System.nanoTime() + ADDED_SOURCE_TIMEOUT.toNanos()));
            }
            return latest.get();
        }
    }
}
