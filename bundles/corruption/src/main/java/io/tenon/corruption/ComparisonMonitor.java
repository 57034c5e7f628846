package io.tenon.corruption;

import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.auth.Auth;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.comparison.ComparisonResult;
import io.tenon.api.comparison.MemberComparison;
import io.tenon.api.config.CorruptionChecks;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.loop.LoopRole;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.proposal.Proposals;
import io.tenon.api.status.Problem;
import io.tenon.api.status.ProblemSource;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerCalls;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Runs the comparison that every member makes by itself, beside those of {@link CorruptionMonitor}, which the leader makes for etcd's flags. */
@Component(service = {MemberComparison.class, MetricSource.class, ProblemSource.class}, immediate = true)
public final class ComparisonMonitor implements MemberComparison, MetricSource, ProblemSource {
    private final ComparisonReporter reporter;
    private final ComparisonLoop loop;
    private final LoopHandle handle;

    @Activate
    public ComparisonMonitor(@Reference(target = Slot.TARGET) KeyValues keys, @Reference(target = Slot.TARGET) KeyHistory history,
                             @Reference(target = Slot.TARGET) Cluster cluster, @Reference(target = Slot.TARGET) Auth auth,
                             @Reference(target = Slot.TARGET) Proposals proposals,
                             @Reference(target = Slot.TARGET) PeerCalls calls, @Reference(target = Slot.TARGET) PeerBook book,
                             @Reference(target = Slot.TARGET) LoopHost host, @Reference LocalMember self, @Reference NodeConfig config,
                             @Reference DifferenceGuard guard, @Reference ReportedVersion version) {
        reporter = new ComparisonReporter(config.isOn("tenon-compare-alarm") ? Optional.of(new CorruptAlarm(proposals, config.compat())) : Optional.empty());
        Duration interval = CorruptionChecks.atLeastMinPeriod(config.duration("tenon-compare-interval"));
        HashRequests hashRequests = new HashRequests(new HashRequests.Services(keys, calls, book), self);
        loop = new ComparisonLoop(new ComparisonLoop.Services(hashRequests, cluster, auth, history, keys::compactionHashes,
                () -> PeerReading.tenon(version.text())),
                new ComparisonLoop.Schedule(interval, nowNanos -> host.nextBeatNanos(nowNanos, interval.toNanos()), InstantSource.system()), guard,
                reporter);
        handle = host.attach(LoopRole.WATCH, "member-comparison", loop);
        loop.onWork(handle::wake);
    }

    @Override
    public void latest(Reply<ComparisonResult> reply) {
        loop.latest(reply);
    }

    @Override
    public void compareNow(Reply<ComparisonResult> reply) {
        loop.compareNow(reply);
    }

    @Override
    public void report(MetricSink sink) {
        reporter.report(sink);
    }

    @Override
    public List<Problem> problems() {
        return reporter.problem().stream().toList();
    }

    @Deactivate
    void deactivate() {
        handle.close();
        loop.close();
    }
}
