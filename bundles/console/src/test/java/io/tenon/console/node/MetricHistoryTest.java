package io.tenon.console.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.metrics.Histogram;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.console.node.MetricHistory.Sample;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MetricHistoryTest {
    private final Histogram syncs = Histogram.of(Histogram.Unit.SECONDS, 0.001);
    private long seconds = 1_000;
    private long served;
    private long unavailable;
    private final MetricHistory history = new MetricHistory(() -> List.<MetricSource>of(_ -> {
        throw new IllegalStateException("this bundle is stopping");
    }, this::report), () -> Instant.ofEpochSecond(seconds));

    private void report(MetricSink sink) {
        sink.counter("grpc_server_handled_total", "", served, "grpc_code", "OK", "grpc_type", "unary");
        sink.counter("grpc_server_handled_total", "", unavailable, "grpc_code", "Unavailable", "grpc_type", "unary");
        sink.counter("grpc_server_handled_total", "", unavailable, "grpc_code", "Unavailable", "grpc_type", "bidi_stream");
        sink.histogram("etcd_disk_wal_fsync_duration_seconds", "", syncs);
    }

    private Sample after(int gapSeconds) {
        seconds += gapSeconds;
        return (Sample) history.after(0).getLast();
    }

    @Test
    void samplesHaveRatesAndMeansAndSurviveAReset() {
        history.sample();
        served = 90;
        unavailable = 10;
        syncs.record(500_000);
        syncs.record(3_500_000);
        Sample first = after(10);
        assertEquals(List.of(10f, 1f, Optional.of(2f)), List.of(first.requests(), first.failed(), first.logSyncMillis()));
        served = 0;
        Sample second = after(10);
        assertEquals(List.of(0f, Optional.empty()), List.of(second.requests(), second.logSyncMillis()));
    }

    @Test
    void onlyTheLastHourIsKept() {
        history.sample();
        for (int sample = 0; sample < 4_000; sample++) {
            seconds++;
            history.sample();
            history.sample();
        }
        assertEquals(MetricHistory.MOST_SAMPLES, history.after(0).size());
        assertEquals(2, history.after((seconds - 2) * 1_000).size());
        seconds -= 600;
        assertEquals((seconds - 1) * 1_000, after(0).time());
    }
}
