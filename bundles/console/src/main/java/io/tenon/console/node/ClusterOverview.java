package io.tenon.console.node;

import io.tenon.api.NodeTimeoutException;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.ReplyFuture;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.Reconfiguration;
import io.tenon.api.comparison.ComparedMember;
import io.tenon.api.comparison.ComparisonResult;
import io.tenon.api.comparison.MemberComparison;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.maintenance.Maintenance;
import io.tenon.api.status.Problem;
import io.tenon.api.status.Problem.Kind;
import io.tenon.api.status.StatusBoard;
import io.tenon.console.node.ClusterState.MemberState;
import io.tenon.console.node.ClusterState.Role;
import io.tenon.console.node.MemberProbes.Figures;
import io.tenon.console.node.MemberProbes.Probe;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.wire.etcdserverpb.Member;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the state of the cluster when a page asks. It logs nothing and needs no leader. Pages that ask together share an answer. Thread-safe. */
public final class ClusterOverview {
    private static final Duration SHARED_FOR = Duration.ofMillis(500);
    private static final long PATIENCE_SECONDS = 2;
    /** An alarm among the errors of a status. To ask for the list of alarms would write an entry to the log. */
    private static final Pattern ALARM = Pattern.compile("memberID:(\\d+) alarm:(\\w+) ?");

    private final Services services;
    private final NodeConfig config;
    private final MemberProbes probes;
    private final AtomicBoolean awaitsComparison = new AtomicBoolean();
    private volatile Optional<ComparisonResult> comparison = Optional.empty();
    private Optional<Findings> last = Optional.empty();
    private long lastNanos;

    /** The slots that are asked. */
    public record Services(StatusBoard board, Cluster cluster, Maintenance maintenance, Reconfiguration consensus, MemberComparison comparison,
                           PeerCalls peers) {
    }

    /**
     * @param cluster   empty while this member cannot tell
     * @param differing ids of the members whose data differed in the last comparison
     */
    record Overview(Optional<ClusterState> cluster, List<OverviewNotice> problems, List<String> differing) {
    }

    /** @param own the member's list of problems */
    private record Findings(Optional<ClusterState> cluster, List<Problem> own) {
    }

    /** What was read for one overview. */
    private record Readings(StatusResponse status, Map<Long, Probe> probes, Optional<Reconfiguration.LeaderProgress> progress, long commit) {
    }

    public ClusterOverview(Services services, NodeConfig config) {
        this.services = services;
        this.config = config;
        probes = new MemberProbes(services.peers);
    }

    /** The overview for a caller with the role root. */
    public Object read() throws InterruptedException {
        return overview(own -> own.stream().map(OverviewNotice::of).toList());
    }

    /** The overview for any other user. */
    public Object readWithoutDetails() throws InterruptedException {
        return overview(own -> own.isEmpty() ? List.of() : List.of(OverviewNotice.HIDDEN));
    }

    private Overview overview(Function<List<Problem>, List<OverviewNotice>> shown) throws InterruptedException {
        Findings found = shared();
        if (found.cluster.isEmpty()) {
            return new Overview(Optional.empty(), shown.apply(found.own), List.of());
        }
        Optional<ComparisonResult> compared = comparison;
        // The cluster's state has these too, with the commands that solve them.
        var own = found.own.stream().filter(problem -> problem.kind() != Kind.ALARM)
                .filter(problem -> problem.kind() != Kind.DATA || compared.filter(ComparisonResult::hasDifference).isEmpty()).toList();
        return new Overview(found.cluster, OverviewNotice.of(found.cluster.get(), shown.apply(own), compared), differing());
    }

    private synchronized Findings shared() throws InterruptedException {
        if (last.isEmpty() || System.nanoTime() - lastNanos > SHARED_FOR.toNanos()) {
            last = Optional.of(find());
            lastNanos = System.nanoTime();
        }
        return last.get();
    }

    private Findings find() throws InterruptedException {
        askForComparison();
        try {
            return new Findings(Optional.of(cluster()), services.board.problems());
        } catch (RefusedException | NodeTimeoutException unanswered) {
            var own = services.board.problems();
            if (own.isEmpty()) {
                throw unanswered;
            }
            return new Findings(Optional.empty(), own);
        }
    }

    private List<String> differing() {
        return comparison.stream().flatMap(result -> result.members().stream()).filter(compared -> compared.verdict().isDifference())
                .map(compared -> MemberIds.hex(compared.member().id())).toList();
    }

    /** For the next overview: the first comparison may take a while, and its bundle may be missing. */
    private void askForComparison() {
        if (awaitsComparison.compareAndSet(false, true)) {
            services.comparison.latest(Reply.of(result -> compared(Optional.of(result)), _ -> compared(Optional.empty())));
        }
    }

    private void compared(Optional<ComparisonResult> result) {
        comparison = result;
        awaitsComparison.set(false);
    }

    private ClusterState cluster() throws InterruptedException {
        List<Member> members = ReplyFuture.<MemberListResponse>begin(reply ->
                services.cluster.memberList(MemberListRequest.getDefaultInstance(), NodeOwner.READER, reply)).await(PATIENCE_SECONDS).getMembersList();
        // The commit index from before the probes: a member that keeps up has applied it when it answers.
        StatusResponse before = status();
        long self = before.getHeader().getMemberId();
        Map<Long, Probe> others = probes.probe(members.stream().filter(member -> member.getID() != self).toList());
        StatusResponse status = status();
        Readings readings = new Readings(status, others, progress(status), before.getRaftIndex());
        List<ClusterState.Alarm> alarms = status.getErrorsList().stream().map(ALARM::matcher).filter(Matcher::matches)
                .map(alarm -> new ClusterState.Alarm(MemberIds.hex(Long.parseUnsignedLong(alarm.group(1))), alarm.group(2))).toList();
        return new ClusterState(MemberIds.hex(status.getHeader().getClusterId()), services.cluster.clusterVersion(), status.getRaftTerm(),
                status.getHeader().getRevision(), Optional.of(config.storage().quotaBytes()).filter(bytes -> bytes != Long.MAX_VALUE),
                members.stream().map(member -> member(member, readings)).sorted(Comparator.comparing(MemberState::label)).toList(), alarms);
    }

    private StatusResponse status() throws InterruptedException {
        return ReplyFuture.<StatusResponse>begin(reply -> services.maintenance.status(NodeOwner.READER, reply)).await(PATIENCE_SECONDS);
    }

    private Optional<Reconfiguration.LeaderProgress> progress(StatusResponse status) throws InterruptedException {
        try {
            return status.getLeader() == status.getHeader().getMemberId()
                    ? Optional.of(ReplyFuture.begin(services.consensus::progress).await(PATIENCE_SECONDS)) : Optional.empty();
        } catch (RefusedException noLongerLeader) {
            return Optional.empty();
        }
    }

    private MemberState member(Member member, Readings readings) {
        StatusResponse status = readings.status;
        long id = member.getID();
        boolean self = id == status.getHeader().getMemberId();
        Probe probe = readings.probes.getOrDefault(id, new Probe(Optional.empty(), status.getVersion(),
                Optional.of(new Figures(status.getRaftAppliedIndex(), status.getDbSize(), status.getDbSizeInUse()))));
        // A member that lacks entries does not know of their commit either.
        long commit = self ? readings.probes.values().stream().flatMap(other -> other.figures().stream()).mapToLong(Figures::appliedIndex)
                .reduce(readings.commit, Math::max) : readings.commit;
        Optional<Long> reached = probe.figures().map(Figures::appliedIndex)
                .or(() -> readings.progress.map(leader -> leader.members().get(id)).map(peer -> peer.match()));
        String program = comparison.stream().flatMap(result -> result.members().stream()).filter(compared -> compared.member().id() == id)
                .map(ComparedMember::program).findFirst().orElse("");
        Role role = id == status.getLeader() ? Role.LEADER : member.getIsLearner() ? Role.LEARNER : Role.FOLLOWER;
        return new MemberState(MemberIds.hex(id), member.getName(), self, role, program, probe.version(), probe.failure(),
                reached.map(index -> Math.max(0, commit - index)), probe.figures().map(Figures::sizeBytes), probe.figures().map(Figures::inUseBytes),
                member.getPeerURLsList(), member.getClientURLsList());
    }
}
