package io.tenon.edge.v2;

import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.Reconfiguration;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.metrics.Histogram;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.status.BundleFaults;
import io.tenon.api.status.NodeStatus;
import io.tenon.api.text.JsonStrings;
import io.tenon.api.v2.V2Tree;
import io.tenon.http.HttpResponses;
import io.tenon.http.RequestExecutor;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code /v2/stats}: the tree's counts, and this member's traffic with the others. */
@Component(service = Handler.class, property = {"tenon.http.path=/v2/stats/*", "tenon.public=true"})
public final class StatsHandler extends Handler.Abstract {
    private static final Logger LOG = LoggerFactory.getLogger(StatsHandler.class);

    private final V2Tree tree;
    private final Reconfiguration reconfiguration;
    private final NodeHeaders node;
    private final List<MetricSource> sources = new CopyOnWriteArrayList<>();

    @Activate
    public StatsHandler(@Reference(target = Slot.TARGET) V2Tree tree, @Reference(target = Slot.TARGET) Reconfiguration reconfiguration,
                        @Reference NodeHeaders node) {
        this.tree = tree;
        this.reconfiguration = reconfiguration;
        this.node = node;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindSource(MetricSource source, ServiceReference<MetricSource> reference) {
        // The statistics show only Tenon's metrics, and the source of an added bundle might block.
        if (Optional.ofNullable(reference.getBundle()).filter(bundle -> !BundleFaults.isAdded(bundle.getLocation())).isPresent()) {
            sources.add(source);
        }
    }

    void unbindSource(MetricSource source) {
        sources.remove(source);
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        String what = Request.getPathInContext(request);
        if (!what.matches("/v2/stats/(store|self|leader)")) {
            HttpResponses.notFound(response, callback);
        } else if (!request.getMethod().equals("GET")) {
            HttpResponses.methodNotAllowed(response, "GET", callback);
        } else if (what.endsWith("/store")) {
            HttpResponses.answer(response, HttpResponses.JSON, tree.counts().entrySet().stream().map(count -> "\"" + count.getKey() + "\":" + count.getValue())
                    .collect(Collectors.joining(",", "{", "}")), callback);
        } else if (what.endsWith("/self")) {
            HttpResponses.answer(response, HttpResponses.JSON, self(), callback);
        } else {
            reconfiguration.progress(Reply.of(RequestExecutor.of(request),
                    progress -> HttpResponses.answer(response, HttpResponses.JSON, followers(progress.members().keySet()), callback),
                    refusal -> V2Responses.error(response, HttpStatus.FORBIDDEN_403, "not current leader", callback)));
        }
        return true;
    }

    private PeerMetrics metrics() {
        var metrics = new PeerMetrics();
        for (MetricSource source : sources) {
            try {
                source.report(metrics);
            } catch (RuntimeException | LinkageError failure) {
                // Its bundle may be stopping: the statistics lack its part.
                LOG.debug("cannot read the metrics of a source source={}", source.getClass().getName(), failure);
            }
        }
        return metrics;
    }

    private String self() {
        Optional<ConsensusStatus> raft = node.running().flatMap(NodeStatus.Running::consensus);
        String state = raft.filter(ConsensusStatus::isLeader).isPresent() ? "StateLeader" : "StateFollower";
        PeerMetrics metrics = metrics();
        Duration followed = Duration.ofNanos((long) (metrics.number("tenon_leader_seconds").doubleValue() * 1e9));
        Instant start = ProcessHandle.current().info().startInstant().orElse(Instant.EPOCH);
        return "{\"name\":" + JsonStrings.GO.quote(node.name()) + ",\"id\":\"" + MemberIds.hex(raft.map(ConsensusStatus::id).orElse(0L))
                + "\",\"state\":\"" + state + "\",\"startTime\":\"" + start
                + "\",\"leaderInfo\":{\"leader\":\"" + MemberIds.hex(raft.map(ConsensusStatus::leader).orElse(0L))
                + "\",\"uptime\":\"" + text(followed) + "\",\"startTime\":\"" + Instant.now().minus(followed) + "\"},\"recvAppendRequestCnt\":"
                + metrics.number("tenon_appends_received_total").longValue()
                + ",\"sendAppendRequestCnt\":" + metrics.number("tenon_appends_sent_total").longValue() + "}";
    }

    /** As Go writes durations. */
    private static String text(Duration time) {
        String seconds = BigDecimal.valueOf(time.toSecondsPart() * 1_000_000_000L + time.toNanosPart(), 9).stripTrailingZeros().toPlainString() + "s";
        String minutes = time.toMinutes() > 0 ? time.toMinutesPart() + "m" + seconds : seconds;
        return time.toHours() > 0 ? time.toHours() + "h" + minutes : minutes;
    }

    /** @param members all members, including this one */
    private String followers(Set<Long> members) {
        PeerMetrics metrics = metrics();
        long self = node.running().map(running -> running.identity().memberId()).orElse(0L);
        return "{\"leader\":\"" + MemberIds.hex(self) + "\",\"followers\":" + members.stream().filter(member -> member != self).map(MemberIds::hex)
                .map(member -> "\"" + member + "\":" + metrics.json(member)).collect(Collectors.joining(",", "{", "}")) + "}";
    }

    /** The node's metrics without labels, and those of the network to other members. Times are as exact as the buckets of the histogram. */
    private static final class PeerMetrics implements MetricSink {
        private static final String ROUND_TRIPS = "etcd_network_peer_round_trip_time_seconds";
        private static final String FAILURES = "etcd_network_peer_sent_failures_total";
        private static final double SECOND_MILLIS = 1000;

        private final Map<String, Histogram> roundTrips = new HashMap<>();
        /** By member. */
        private final Map<String, Number> failures = new HashMap<>();
        private final Map<String, Number> numbers = new HashMap<>();

        /** 0 if the node does not have it now. */
        Number number(String name) {
            return numbers.getOrDefault(name, 0);
        }

        @Override
        public void counter(String name, String help, Number value, String... labels) {
            if (name.equals(FAILURES)) {
                failures.put(labels[1], value);
            } else {
                gauge(name, help, value, labels);
            }
        }

        @Override
        public void gauge(String name, String help, Number value, String... labels) {
            if (labels.length == 0) {
                numbers.put(name, value);
            }
        }

        @Override
        public void histogram(String name, String help, Histogram values, String... labels) {
            if (name.equals(ROUND_TRIPS)) {
                roundTrips.put(labels[1], values);
            }
        }

        /** @param member its id in hexadecimal */
        String json(String member) {
            Times times = Optional.ofNullable(roundTrips.get(member)).map(Times::of).orElse(Times.NONE);
            return String.format(Locale.ROOT, "{\"latency\":{\"current\":%.6f,\"average\":%.6f,\"standardDeviation\":%.6f,\"minimum\":%.6f,\"maximum\":%.6f},"
                    + "\"counts\":{\"fail\":%d,\"success\":%d}}", times.average, times.average, times.deviation, times.least, times.most,
                    failures.getOrDefault(member, 0L).longValue(), times.count);
        }

        /** Times in milliseconds. */
        private record Times(long count, double average, double deviation, double least, double most) {
            static final Times NONE = new Times(0, 0, 0, 0, 0);

            static Times of(Histogram seconds) {
                long count = 0;
                double squares = 0;
                double least = 0;
                double most = 0;
                for (int bucket = 0; bucket <= seconds.buckets(); bucket++) {
                    long here = seconds.count(bucket);
                    double lower = bucket == 0 ? 0 : seconds.bound(bucket - 1) * SECOND_MILLIS;
                    double upper = bucket == seconds.buckets() ? lower : seconds.bound(bucket) * SECOND_MILLIS;
                    if (here > 0) {
                        least = count == 0 ? lower : least;
                        most = upper;
                        count += here;
                        squares += here * Math.pow((lower + upper) / 2, 2);
                    }
                }
                if (count == 0) {
                    return NONE;
                }
                double average = seconds.sum() * SECOND_MILLIS / count;
                return new Times(count, average, Math.sqrt(Math.max(0, squares / count - average * average)), least, most);
            }
        }
    }
}
