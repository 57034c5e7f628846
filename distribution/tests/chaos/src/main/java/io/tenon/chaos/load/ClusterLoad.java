package io.tenon.chaos.load;

import io.tenon.chaos.history.KeyState;
import io.tenon.chaos.history.LeaderStall;
import io.tenon.chaos.history.LeaseHistory;
import io.tenon.chaos.history.Operation;
import io.tenon.chaos.history.RoundHistory;
import io.tenon.chaos.history.WatcherHistory;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.MemberClient;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** All clients of a cluster, round by round. Its owner starts and ends rounds; between them no client writes. */
public final class ClusterLoad implements AutoCloseable {
    private static final long CALL_MILLIS = 10_000;

    private final ProcessCluster cluster;
    private final LoadSettings settings;
    private final ClientFactory clientFactory;
    private final Function<SplittableRandom, MemberClient> watchConnections;
    private final OperationLog operationLog = new OperationLog();
    private final List<RecordingWatcher> recorders = new ArrayList<>();
    private final List<RecordingWatcher> lateWatchers = new ArrayList<>();
    private final List<LeaseHistory> lives = new ArrayList<>();
    private final List<Thread> watching = new ArrayList<>();
    private final List<Thread> clients = new ArrayList<>();
    private final SplittableRandom random;
    private volatile boolean running;
    private int round;
    private int late;
    private State start;

    /** The data while no client writes. */
    private record State(long revision, Map<String, KeyState> rows) {
    }

    /** Begins to watch; nothing is written before the first round. */
    public ClusterLoad(ProcessCluster cluster, LoadSettings settings) {
        this(cluster, settings, ClientFactory.fighting(settings));
    }

    /** As above, with other clients of keys. */
    public ClusterLoad(ProcessCluster cluster, LoadSettings settings, ClientFactory clientFactory) {
        this(cluster, settings, clientFactory, cluster::anyClient);
    }

    /** As above, but the clients of keys and the watchers use only this connection. */
    public ClusterLoad(ProcessCluster cluster, LoadSettings settings, MemberClient connection) {
        this(cluster, settings, ClientFactory.fightingThrough(connection, settings), _ -> connection);
    }

    private ClusterLoad(ProcessCluster cluster, LoadSettings settings, ClientFactory clientFactory, Function<SplittableRandom, MemberClient> watchConnections) {
        this.cluster = cluster;
        this.watchConnections = watchConnections;
        this.settings = settings;
        this.clientFactory = clientFactory;
        random = new SplittableRandom(settings.seed());
        start = read();
        for (int number = 0; number < settings.recorders(); number++) {
            recorders.add(watch("recorder-" + number, Optional.empty(), start.revision + 1));
        }
        for (int number = 0; number < settings.keyWatchers(); number++) {
            recorders.add(watch("key-watcher-" + number, Optional.of(settings.key(number % settings.keys())), start.revision + 1));
        }
    }

    private RecordingWatcher watch(String name, Optional<String> key, long first) {
        RecordingWatcher watcher = new RecordingWatcher(name, key, first, watchConnections);
        watching.add(Thread.ofVirtual().name(name).start(watcher));
        return watcher;
    }

    private State read() {
        State[] found = new State[1];
        ProcessCluster.await("a read of everything", () -> {
            MemberProcess member = cluster.running().getFirst();
            RangeResponse answer = member.client().call(EtcdMethod.RANGE, RangeRequest.newBuilder().setKey(KvCalls.FIRST).setRangeEnd(KvCalls.LAST).build(),
                    CALL_MILLIS);
            found[0] = new State(answer.getHeader().getRevision(), answer.getKvsList().stream()
                    .collect(Collectors.toMap(kv -> kv.getKey().toStringUtf8(), KeyState::of, (one, other) -> other, TreeMap::new)));
            return true;
        });
        return found[0];
    }

    /** Starts all clients. */
    public void begin() {
        running = true;
        round++;
        clientFactory.clients(new ClientFactory.Round(round, cluster, operationLog, this::goesOn))
                .forEach(client -> clients.add(Thread.ofVirtual().start(client)));
        for (int number = 0; number < settings.leases(); number++) {
            clients.add(Thread.ofVirtual().start(new LeaseClient("r" + round + "l" + number, cluster, operationLog, this::lived, this::goesOn)));
        }
    }

    private boolean goesOn() {
        return running && !operationLog.isFull();
    }

    private void lived(LeaseHistory life) {
        synchronized (lives) {
            lives.add(life);
        }
    }

    /** One more watcher of everything, from some revision of this round on. */
    public void watchFromThePast() {
        long first = start.revision + 1 + random.nextLong(Math.max(1, everybodyHas() - start.revision));
        lateWatchers.add(watch("late-watcher-" + ++late, Optional.empty(), first));
    }

    /** A revision that all recorders have received; earlier ones may be compacted. */
    public long everybodyHas() {
        return recorders.stream().limit(settings.recorders()).mapToLong(RecordingWatcher::next).min().orElse(1) - 1;
    }

    /** Makes all clients stop, and waits until they have. */
    public void end() throws InterruptedException {
        running = false;
        for (Thread client : clients) {
            client.join();
        }
        clients.clear();
    }

    /**
     * Called after {@link #end}, with all members running: waits until leases have ended and watchers have all events, and returns the history.
     *
     * @param undecided of the round before
     * @param stalls    of this round
     * @throws io.tenon.chaos.member.ProcessCluster.StuckException a watcher makes no progress
     */
    public RoundHistory history(List<Operation> undecided, List<LeaderStall> stalls) {
        awaitLeases();
        State finish = read();
        List<RecordingWatcher> all = new ArrayList<>(recorders);
        all.addAll(lateWatchers);
        for (RecordingWatcher watcher : all) {
            ProcessCluster.await("a watcher to reach revision " + finish.revision, () -> watcher.next() > finish.revision);
        }
        List<WatcherHistory> watched = all.stream().map(RecordingWatcher::take).toList();
        lateWatchers.forEach(RecordingWatcher::close);
        lateWatchers.clear();
        watching.removeIf(thread -> !thread.isAlive());
        List<LeaseHistory> leases;
        synchronized (lives) {
            leases = List.copyOf(lives);
            lives.clear();
        }
        RoundHistory roundHistory = new RoundHistory(start.revision, start.rows, finish.revision, finish.rows, operationLog.take(), undecided, watched, leases,
                stalls);
        start = finish;
        return roundHistory;
    }

    /** A lease that does not expire in time is an anomaly, which the checker reports. */
    private void awaitLeases() {
        long until = System.nanoTime() + 4 * TimeUnit.SECONDS.toNanos(LeaseHolder.HeldLease.TTL_SECONDS);
        while (System.nanoTime() - until < 0 && read().rows.keySet().stream().anyMatch(key -> key.startsWith("chaos/lease/"))) {
            try {
                TimeUnit.MILLISECONDS.sleep(200);
            } catch (InterruptedException stop) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /** The revision of the store, by a linearizable read. */
    public long revision() {
        return read().revision;
    }

    /** Operations that have ended, over all rounds. */
    public long operations() {
        return operationLog.size();
    }

    /** How often each operation had each outcome, over all rounds. */
    public Map<String, Long> counts() {
        return operationLog.counts();
    }

    /** Ends all clients and watchers without waiting for those that wait for an answer. */
    @Override
    public void close() {
        running = false;
        recorders.forEach(RecordingWatcher::close);
        lateWatchers.forEach(RecordingWatcher::close);
        watching.forEach(Thread::interrupt);
        clients.forEach(Thread::interrupt);
    }
}
