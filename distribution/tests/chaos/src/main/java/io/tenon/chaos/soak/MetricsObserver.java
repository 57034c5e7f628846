package io.tenon.chaos.soak;

import io.tenon.chaos.history.Anomaly;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.servers.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the members' metrics as a monitoring system would: it raises alerts, and counts the effects of timers. Thread-safe. */
final class MetricsObserver implements AutoCloseable {
    /** No event of a run may raise one of these above 0. */
    private static final List<String> ALERTS = List.of("tenon_member_differs", "tenon_backup_gaps", "tenon_backup_timeline_lost",
            "tenon_backup_verification_failed", "tenon_audit_dropped_records_total", "tenon_recycle_bin_failures_total", "tenon_membership_needs_operator");
    private static final String COMPACT_REVISION = "etcd_debugging_mvcc_compact_revision";
    private static final Map<String, String> RISING = Map.of("tenon_backup_oldest_timestamp_seconds", "retention of the backup",
            "tenon_backup_base_timestamp_seconds", "base of the backup", "tenon_backup_verification_timestamp_seconds", "verification of the backup",
            COMPACT_REVISION, "compaction", "tenon_storage_check_passes_total", "verification of stored values");
    private static final String BIN_KEYS = "tenon_recycle_bin_keys";
    private static final String BIN_EXPIRY = "expiry in the recycle bin";
    private static final Duration SCRAPE_TIMEOUT = Duration.ofSeconds(5);

    private final SoakMembers members;
    private final Consumer<Anomaly> anomalies;
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<String, Double> last = new HashMap<>();
    private final Map<String, Long> effects = new TreeMap<>(Map.of(BIN_EXPIRY, 0L));

    MetricsObserver(SoakMembers members, Consumer<Anomaly> anomalies) {
        this.members = members;
        this.anomalies = anomalies;
        RISING.values().forEach(timer -> effects.put(timer, 0L));
    }

    void observe() {
        for (MemberProcess member : members.cluster().running()) {
            Map<String, Double> metrics = scrape(member);
            ALERTS.stream().filter(name -> metrics.getOrDefault(name, 0.0) > 0)
                    .forEach(name -> anomalies.accept(new Anomaly(Anomaly.Kind.ALERT, name + " of " + member.name() + " is " + metrics.get(name))));
            if (member == members.longLived()) {
                count(metrics);
            }
        }
    }

    /** A metric is 0 until its value is known, which is no effect of a timer. */
    private synchronized void count(Map<String, Double> metrics) {
        effects.merge("report of the comparison of members", metrics.containsKey(ALERTS.getFirst()) ? 1L : 0L, Long::sum);
        metrics.forEach((name, value) -> {
            double before = value > 0 ? Objects.requireNonNullElse(last.put(name, value), value) : value;
            if (RISING.containsKey(name) && value > before) {
                effects.merge(RISING.get(name), 1L, Long::sum);
            } else if (name.equals(BIN_KEYS) && value < before) {
                effects.merge(BIN_EXPIRY, 1L, Long::sum);
            }
        });
    }

    /** 0 if the member does not answer. */
    long compactRevision(MemberProcess member) {
        return scrape(member).getOrDefault(COMPACT_REVISION, 0.0).longValue();
    }

    void awaitRecoverable() {
        ProcessCluster.await("the first base of the backup", () -> scrape(members.longLived()).getOrDefault("tenon_backup_base_timestamp_seconds", 0.0) > 0);
    }

    /** Waits until each member has all metrics of the alerts, and reports that the backup has all changes from before this call. */
    void awaitBackup() {
        long calledNanos = System.nanoTime();
        for (MemberProcess member : members.cluster().members()) {
            Await.value(Duration.ofMinutes(3), "the backup and the metrics of " + member.name(), () -> {
                double waitedSeconds = (System.nanoTime() - calledNanos) / 1e9;
                Map<String, Double> metrics = scrape(member);
                double lagSeconds = metrics.getOrDefault("tenon_backup_lag_seconds", Double.NaN);
                boolean current = metrics.getOrDefault("tenon_backup_recoverable", 0.0) == 1 && lagSeconds < waitedSeconds;
                // The first alert has samples only after a comparison, so it counts as a timer.
                return Stream.concat(ALERTS.stream().skip(1).filter(name -> !metrics.containsKey(name)).map(name -> name + " is missing"),
                        current ? Stream.empty() : Stream.of("the backup is not recoverable, or lags by " + lagSeconds + " s")).toList();
            }, List::isEmpty);
        }
    }

    /** The sums over all labels; none if the member does not answer, as during a fault. */
    private Map<String, Double> scrape(MemberProcess member) {
        URI uri = URI.create("http://" + SoakMembers.host(member) + ":" + SoakMembers.METRICS_PORT + "/metrics");
        return http.sendAsync(HttpRequest.newBuilder(uri).timeout(SCRAPE_TIMEOUT).build(), HttpResponse.BodyHandlers.ofString())
                .handle((response, failure) -> failure == null && response.statusCode() == 200 ? response.body() : "").join().lines()
                .filter(line -> line.startsWith("tenon_") || line.startsWith(COMPACT_REVISION))
                .collect(Collectors.toMap(line -> line.split("[{ ]", 2)[0],
                        line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1).replace("Inf", "Infinity")), Double::sum));
    }

    /** How often each timer of the long-lived member has had an effect. */
    synchronized Map<String, Long> effects() {
        return new TreeMap<>(effects);
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
