package io.tenon.bench;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import java.io.PrintStream;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;

/**
 * The result of a run.
 *
 * @param requests   that ended in the measured time
 * @param histogram  latencies in nanoseconds of those that succeeded
 * @param cpuSeconds of the server, in the measured time
 * @param retryShare of all attempts, for loads that try again
 * @param generatorCpuSeconds of this process, in the measured time
 */
record LoadResult(double seconds, long requests, Histogram histogram, Map<String, LongAdder> errors, Optional<Double> cpuSeconds,
              Optional<Long> residentBytes, Optional<Double> retryShare, double generatorCpuSeconds) {
    private static final double[] PERCENTILES = {50, 90, 99, 99.9};

    LoadResult withRetryShare(double share) {
        return new LoadResult(seconds, requests, histogram, errors, cpuSeconds, residentBytes, Optional.of(share), generatorCpuSeconds);
    }

    double perSecond() {
        return requests / seconds;
    }

    double p99Millis() {
        return histogram.getValueAtPercentile(99) / 1e6;
    }

    long failures() {
        return errors.values().stream().mapToLong(LongAdder::sum).sum();
    }

    /** @throws IllegalStateException a request has failed */
    LoadResult withoutFailures() {
        if (!errors.isEmpty()) {
            throw new IllegalStateException("requests have failed: " + errors);
        }
        return this;
    }

    /** CPU time of the generator per request. It competes with the servers on the same machine. */
    double generatorCpuMicros() {
        return generatorCpuSeconds * 1e6 / Math.max(1, requests);
    }

    /** CPU time of the server per request. */
    double cpuMicros() {
        if (requests == 0) {
            throw new IllegalStateException(String.format("the server has answered no request in %.0f s", seconds));
        }
        return cpuSeconds.orElse(0.0) * 1e6 / requests;
    }

    void print(PrintStream out, String name) {
        out.printf("%s: %,d requests in %.1f s%n", name, requests, seconds);
        out.printf("  throughput  %,12.0f /s%n", perSecond());
        for (double percentile : PERCENTILES) {
            out.printf("  p%-10s %,12.3f ms%n", trimmed(percentile), histogram.getValueAtPercentile(percentile) / 1e6);
        }
        out.printf("  max         %,12.3f ms%n", histogram.getMaxValue() / 1e6);
        retryShare.ifPresent(share -> out.printf("  retries     %,12.2f %% of the attempts%n", share * 100));
        cpuSeconds.filter(_ -> requests > 0)
                .ifPresent(cpu -> out.printf("  server CPU  %,12.1f us/request (%.2f cores)%n", cpu * 1e6 / requests, cpu / seconds));
        out.printf("  own CPU     %,12.1f us/request%n", generatorCpuMicros());
        residentBytes.ifPresent(bytes -> out.printf("  server RSS  %,12.0f MiB%n", bytes / 1048576.0));
        errors.forEach((text, count) -> out.printf("  error       %,12d x %s%n", count.sum(), text));
    }

    void printJson(PrintStream out, String name) {
        JsonObject json = new JsonObject();
        json.addProperty("load", name);
        json.addProperty("requests", requests);
        json.addProperty("seconds", seconds);
        json.addProperty("per_second", perSecond());
        for (double percentile : PERCENTILES) {
            json.addProperty("p" + trimmed(percentile) + "_ms", histogram.getValueAtPercentile(percentile) / 1e6);
        }
        json.addProperty("max_ms", histogram.getMaxValue() / 1e6);
        retryShare.ifPresent(share -> json.addProperty("retry_share", share));
        cpuSeconds.filter(_ -> requests > 0).ifPresent(cpu -> json.addProperty("server_cpu_us_per_request", cpu * 1e6 / requests));
        json.addProperty("generator_cpu_us_per_request", generatorCpuMicros());
        residentBytes.ifPresent(bytes -> json.addProperty("server_rss_bytes", bytes));
        JsonObject errorCounts = new JsonObject();
        errors.forEach((text, count) -> errorCounts.addProperty(text, count.sum()));
        json.add("errors", errorCounts);
        out.println(new GsonBuilder().create().toJson(json));
    }

    private static String trimmed(double percentile) {
        return percentile == Math.rint(percentile) ? Integer.toString((int) percentile) : Double.toString(percentile);
    }
}
