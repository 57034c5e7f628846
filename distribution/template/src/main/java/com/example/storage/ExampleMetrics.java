package com.example.storage;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Adds a line to {@code /metrics} of the client port, for as long as this bundle runs. */
@Component(service = MetricSource.class, immediate = true)
public final class ExampleMetrics implements MetricSource {
    private final String label;

    @Activate
    public ExampleMetrics(@Reference NodeConfig config) {
        label = config.text("example-label");
    }

    @Override
    public void report(MetricSink sink) {
        sink.gauge("example_info", "Is 1, and has the value of --example-label as a label.", 1, "label", label);
    }
}
