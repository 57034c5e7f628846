package io.tenon.chaos;

import io.tenon.chaos.history.Anomaly;
import io.tenon.chaos.history.AvailabilityChecker;
import io.tenon.chaos.history.WallClock;
import io.tenon.chaos.member.MemberClient;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.harness.ServerKind;
import io.tenon.servers.BalancedChannel.FailedCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The additional check of {@code chaos --maintenance}: it provides a client that knows all members, collects the calls that fail, and records when members
 * of Go etcd lose leadership. One thread calls its methods.
 */
final class Maintenance implements AutoCloseable {
    private static final long POLL_MILLIS = 25;
    /** A round with more failed calls is an anomaly in any case. */
    private static final int MAX_FAILED_CALLS = 100_000;

    private final ProcessCluster cluster;
    private final MemberClient client;
    private final BlockingQueue<FailedCall> failed = new ArrayBlockingQueue<>(MAX_FAILED_CALLS);
    private final List<AvailabilityChecker.EtcdLeaderLoss> losses = new CopyOnWriteArrayList<>();
    private final List<MemberProcess> etcdMembers;
    private final List<Thread> observers;
    private final Map<String, Long> allowed = new TreeMap<>();
    private volatile boolean overflowed;

    Maintenance(ProcessCluster cluster) {
        this.cluster = cluster;
        client = MemberClient.balanced(cluster.members().stream().map(MemberProcess::endpoint).toList(), call -> {
            if (!failed.offer(call)) {
                overflowed = true;
            }
        });
        etcdMembers = cluster.members().stream().filter(member -> member.kind() == ServerKind.ETCD).toList();
        observers = etcdMembers.stream().map(member -> Thread.ofVirtual().name("leadership of " + member.name()).start(() -> observe(member))).toList();
    }

    MemberClient client() {
        return client;
    }

    private void observe(MemberProcess member) {
        OptionalLong ledNanos = OptionalLong.empty();
        try {
            while (true) {
                long askedNanos = System.nanoTime();
                boolean leads = cluster.status(member).filter(status -> status.getLeader() == status.getHeader().getMemberId()).isPresent();
                if (!leads && ledNanos.isPresent()) {
                    losses.add(new AvailabilityChecker.EtcdLeaderLoss(ledNanos.getAsLong(), System.nanoTime()));
                }
                ledNanos = leads ? OptionalLong.of(askedNanos) : OptionalLong.empty();
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /** Judges the calls that have failed since the last check. No call may be in flight. */
    List<Anomaly> check(List<AvailabilityChecker.Kill> kills) {
        AvailabilityChecker checker = new AvailabilityChecker(etcdMembers.stream().map(MemberProcess::endpoint).collect(Collectors.toSet()), kills, losses);
        losses.clear();
        List<Anomaly> anomalies = new ArrayList<>();
        if (overflowed) {
            anomalies.add(new Anomaly(Anomaly.Kind.FAILED_REQUEST, "more than " + MAX_FAILED_CALLS + " requests failed in one round"));
        }
        for (FailedCall call = failed.poll(); call != null; call = failed.poll()) {
            Anomaly anomaly = new Anomaly(Anomaly.Kind.FAILED_REQUEST, describe(call));
            checker.allowance(call).ifPresentOrElse(reason -> allowed.merge(reason, 1L, Long::sum), () -> anomalies.add(anomaly));
        }
        return anomalies;
    }

    private String describe(FailedCall call) {
        String member = cluster.members().stream().filter(one -> call.endpoint().filter(one.endpoint()::equals).isPresent()).map(MemberProcess::name)
                .findFirst().orElse("no member");
        return String.format("%s through %s from %s to %s: %s %s", call.method(), member, WallClock.at(call.fromNanos()), WallClock.at(call.toNanos()),
                call.status().getCode(), call.status().getDescription());
    }

    /** The number of calls that were allowed to fail, by the reason, over all rounds. */
    Map<String, Long> allowedFailures() {
        return new TreeMap<>(allowed);
    }

    @Override
    public void close() {
        observers.forEach(Thread::interrupt);
        client.close();
    }
}
