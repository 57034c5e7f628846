package io.tenon.tracing;

import io.grpc.ServerInterceptor;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.resources.ResourceBuilder;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.TracingChoice;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import java.time.Duration;
import java.util.Hashtable;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Offers the client port an interceptor that traces calls, if the flags ask for it. A collector that is slow or away loses spans and delays no call. */
@Component(service = {}, immediate = true)
public final class TracingComponent {
    private static final Logger LOG = LoggerFactory.getLogger(TracingComponent.class);
    /** Spans that wait for the collector; more are dropped. A span has 1 KiB, and at most {@link CallTracer#MOST_HEADER_CHARS} more from its client. */
    private static final int MOST_QUEUED_SPANS = 4096;
    /** A node has less than two seconds for its whole stop. */
    private static final Timing TIMING = new Timing(Duration.ofSeconds(1), Duration.ofMillis(500));

    private final Optional<Tracing> tracing;

    /** @param flushTimeout how long a stop waits until the collector has the last spans */
    record Timing(Duration exportInterval, Duration flushTimeout) {
    }

    @Activate
    public TracingComponent(BundleContext context, @Reference NodeConfig config) {
        this(context, config, TIMING);
    }

    TracingComponent(BundleContext context, NodeConfig config, Timing timing) {
        tracing = TracingChoice.of(config.flags()).map(choice -> start(context, choice, timing));
    }

    private static Tracing start(BundleContext context, TracingChoice choice, Timing timing) {
        String address = choice.collector().host() + ":" + choice.collector().port();
        var started = new Tracing(context, choice, timing);
        LOG.info("distributed tracing enabled address={} sampling-rate={}", address, choice.samplesPerMillion());
        return started;
    }

    @Deactivate
    void stop() {
        tracing.ifPresent(Tracing::stop);
    }

    /** The SDK with its services. */
    private static final class Tracing implements MetricSource {
        private final Duration flushTimeout;
        private final TraceCollector collector;
        private final SdkTracerProvider provider;
        private final CallTracer tracer;
        private final ServiceRegistration<ServerInterceptor> interceptor;
        private final ServiceRegistration<MetricSource> metrics;

        Tracing(BundleContext context, TracingChoice choice, Timing timing) {
            flushTimeout = timing.flushTimeout();
            collector = new TraceCollector(choice.collector());
            // As in etcd, a client that sends a trace context has decided already.
            Sampler sampler = Sampler.parentBased(Sampler.traceIdRatioBased((double) choice.samplesPerMillion() / TracingChoice.MILLION));
            provider = SdkTracerProvider.builder().setResource(resource(choice)).setSampler(sampler).addSpanProcessor(
                    BatchSpanProcessor.builder(collector).setMaxQueueSize(MOST_QUEUED_SPANS).setScheduleDelay(timing.exportInterval()).build()).build();
            tracer = new CallTracer(provider.get(TracingComponent.class.getPackageName()));
            metrics = context.registerService(MetricSource.class, this, new Hashtable<>());
            interceptor = context.registerService(ServerInterceptor.class, tracer, new Hashtable<>());
        }

        private static Resource resource(TracingChoice choice) {
            ResourceBuilder resource = Resource.builder().put("service.name", choice.serviceName());
            return (choice.instanceId().isEmpty() ? resource : resource.put("service.instance.id", choice.instanceId())).build();
        }

        @Override
        public void report(MetricSink sink) {
            sink.counter("tenon_trace_spans_total", "Spans of sampled calls that have ended.", tracer.endedCount());
            sink.counter("tenon_trace_spans_exported_total", "Spans that the collector has accepted.", collector.exportedCount());
            sink.counter("tenon_trace_spans_failed_total", "Spans that were lost because the collector did not accept them.", collector.failedCount());
        }

        void stop() {
            interceptor.unregister();
            metrics.unregister();
            tracer.close();
            if (!provider.shutdown().join(flushTimeout.toMillis(), TimeUnit.MILLISECONDS).isDone()) {
                LOG.warn("the last spans may be lost, because the collector has not accepted them before the stop timeout-ms={}", flushTimeout.toMillis());
            }
            collector.disconnect();
        }
    }
}
