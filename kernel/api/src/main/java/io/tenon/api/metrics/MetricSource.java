package io.tenon.api.metrics;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Reports metrics. An OSGi service of any bundle, for as long as it has something to report; {@code /metrics} shows all sources that are there.
 *
 * <p>Counters and gauges need no type of their own: they are fields of the parts that count, a volatile number with one writer or a
 * {@link java.util.concurrent.atomic.LongAdder} with several.
 *
 * <p>Only {@code /metrics} reads an added source. The console's charts and the statistics of the v2 API do not.
 */
@ConsumerType
public interface MetricSource {

    /**
     * Reports every metric of this source with its current value. Called at each scrape on a thread of the HTTP port, perhaps on several at
     * once: reads fields and waits for nothing. If this method throws, the page leaves out all that this source has reported.
     */
    void report(MetricSink sink);
}
