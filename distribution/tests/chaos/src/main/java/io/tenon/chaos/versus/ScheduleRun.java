package io.tenon.chaos.versus;

import static io.tenon.chaos.versus.VersusKeys.WATCHED;
import static io.tenon.chaos.versus.VersusKeys.put;

import com.google.protobuf.MessageLite;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.MemberClient;
import io.tenon.chaos.versus.Harm.Watcher;
import io.tenon.chaos.versus.RivalCluster.Machine;
import io.tenon.chaos.versus.TroubleSchedule.Demand;
import io.tenon.chaos.versus.TroubleSchedule.Members;
import io.tenon.chaos.versus.TroubleSchedule.Surge;
import io.tenon.servers.ProcessUsage;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * One play of a schedule against one cluster. Quiet clients write, read, watch and renew a lease at each member at a fixed rate, whatever the answers are.
 * Heavy clients send the surges. Each request has a thread of its own.
 */
final class ScheduleRun implements AutoCloseable {
    /** The default of etcdctl. */
    private static final long TIMEOUT_MILLIS = 5_000;
    private static final long IMPATIENT_MILLIS = 300;
    private static final long QUIET_INTERVAL_MILLIS = 200;
    private static final long ETCDCTL_INTERVAL_MILLIS = 2_000;
    private static final long HEALTHY_INTERVAL_MILLIS = 2_000;
    /** Tenon's rules for unread responses take effect after 5 and 10 s, so a fault in them needs several of these periods. */
    private static final long MIN_UNREAD_MILLIS = 25_000;
    private static final int SMALL_PUTS = 1_000;
    private static final int LARGE_PUTS = 100;
    private static final int LARGE_VALUE_BYTES = 100_000;
    private static final int LISTS = 10;
    private static final int LOGINS = 15;
    private static final long RANGE_BYTES = 8_000_000;
    private static final int RANGE_VALUE_BYTES = 4_000;
    private static final long MIN_HUGE_BYTES = 32 << 20;
    private static final int UNREAD_VALUE_BYTES = 10_000;
    private static final ProcessUsage CLIENTS = new ProcessUsage(ProcessHandle.current().pid());
    private static final AuthenticateRequest LOGIN = AuthenticateRequest.newBuilder().setName(RivalCluster.HEAVY_USER).setPassword(RivalCluster.PASSWORD)
            .build();
    private static final EtcdMethod<AuthenticateRequest, AuthenticateResponse> AUTHENTICATE = EtcdMethod.of("Auth/Authenticate", LOGIN,
            AuthenticateResponse.getDefaultInstance());

    private final RivalCluster cluster;
    private final TroubleSchedule schedule;
    private final long lengthMillis;
    /** In the order of {@link Members}. */
    private final List<Machine> machines;
    private final ClientPrograms programs;
    private final RenewedLeases leases = new RenewedLeases();
    private final RequestTally quiet = new RequestTally(this::isInTime);
    private final Map<Demand, RequestTally> heavy = new EnumMap<>(Demand.class);
    private final Map<Watcher, WatchProbe> watches = new EnumMap<>(Watcher.class);
    private final Map<Watcher, String> lostWatches = new ConcurrentSkipListMap<>();
    private final Queue<Long> servedNanos = new ConcurrentLinkedQueue<>();
    private final List<Callable<Void>> steps = new ArrayList<>();
    /** They run when all members serve again. */
    private final List<Runnable> laterSteps = new ArrayList<>();
    private volatile long startNanos;
    private volatile Optional<Machine> restarted = Optional.empty();

    /** @param evidence lines that say what the members and the machine did meanwhile */
    record Outcome(Harm harm, List<String> evidence) {
    }

    private interface Action {
        void run() throws IOException, InterruptedException;
    }

    /** The schedule has been {@linkplain #prepare prepared}. */
    ScheduleRun(RivalCluster cluster, TroubleSchedule schedule, Duration length) {
        this.cluster = cluster;
        this.schedule = schedule;
        lengthMillis = Math.max(length.toMillis(), schedule.has(Demand.UNREAD_WATCHES) ? MIN_UNREAD_MILLIS : 0);
        machines = cluster.byRole();
        programs = new ClientPrograms(cluster.site());
    }

    /** Compacts the history of earlier plays, and writes the keys that this schedule lists or deletes. */
    static void prepare(RivalCluster cluster, TroubleSchedule schedule) {
        MemberClient client = cluster.byRole().getFirst().heavy();
        VersusKeys.compact(client);
        long heapBytes = (long) cluster.site().heapMebibytes() << 20;
        for (Surge surge : schedule.surges()) {
            switch (surge.kind()) {
                case LARGE_LISTS -> {
                    if (VersusKeys.setUp(client, EtcdMethod.RANGE, VersusKeys.list(VersusKeys.LISTED).toBuilder().setCountOnly(true).build()).getCount() == 0) {
                        VersusKeys.fill(client, VersusKeys.LISTED, RANGE_BYTES, RANGE_VALUE_BYTES);
                    }
                }
                case LARGE_DELETE -> VersusKeys.fill(client, VersusKeys.DELETED, RANGE_BYTES, RANGE_VALUE_BYTES);
                case HUGE_DELETE -> VersusKeys.fill(client, VersusKeys.HUGE, Math.max(MIN_HUGE_BYTES, heapBytes / 8), VersusKeys.MAX_VALUE_BYTES);
                // All responses together are nearly twice as large as the heap, and so as the JVM's direct memory.
                case UNREAD_WATCHES -> VersusKeys.fill(client, VersusKeys.UNREAD, heapBytes * 7 / 4 / surge.amount(), UNREAD_VALUE_BYTES);
                case SMALL_PUTS, LARGE_PUTS, ABANDONED_CALLS, LOGINS, STEADY_PUTS, STEADY_GETS, PROXIED_WATCHES -> { }
            }
        }
    }

    Outcome run() throws IOException, InterruptedException, ExecutionException {
        for (Machine machine : machines) {
            VersusKeys.touch(machine.heavy());
            VersusKeys.touch(machine.member().client());
        }
        planQuietClients();
        for (Surge surge : schedule.surges()) {
            plan(surge, machines.get(surge.member().ordinal()));
        }
        for (WatchProbe watch : watches.values()) {
            watch.awaitCreated();
        }
        List<MemberActivity> activities = new ArrayList<>();
        for (Machine machine : machines) {
            activities.add(new MemberActivity(machine));
        }
        double machineSeconds = MemberActivity.machineSeconds();
        double clientSeconds = CLIENTS.cpuSeconds();
        long term = cluster.term();
        machines.forEach(machine -> leases.grant(role(machine), () -> serving(machine).member().client()));
        play();
        Set<String> ended = cluster.recover();
        Set<String> expired = leases.expired();
        settleWatches();
        Map<Demand, Harm.Requests> ofHeavy = new EnumMap<>(Demand.class);
        heavy.forEach((demand, tally) -> ofHeavy.put(demand, tally.result()));
        Harm harm = new Harm(quiet.result(), ofHeavy, outageMillis(), cluster.term() - term, new Harm.Losses(lostWatches, expired, ended));
        return new Outcome(harm, evidence(activities, MemberActivity.machineSeconds() - machineSeconds, CLIENTS.cpuSeconds() - clientSeconds));
    }

    /** The faults last until the last request has ended or is past its deadline. Otherwise, no request of a short schedule could time out. */
    private void play() throws InterruptedException, ExecutionException {
        SplittableRandom random = new SplittableRandom(schedule.seed());
        for (TroubleSchedule.Fault fault : schedule.faults()) {
            (fault.members() == Members.ALL ? machines : List.of(machines.get(fault.members().ordinal())))
                    .forEach(machine -> cluster.impair(machine, fault, random.split()));
        }
        startNanos = System.nanoTime();
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor(); ExecutorService operator = Executors.newSingleThreadExecutor()) {
            List<Future<Void>> running = new ArrayList<>(steps.stream().map(clients::submit).toList());
            schedule.restart().ifPresent(restart -> running.add(operator.submit(step(millis(restart.startPercent()), () -> {
                restarted = Optional.of(machines.get(restart.member().ordinal()));
                cluster.restart(restarted.orElseThrow(), restart.signal());
            }))));
            clients.shutdown();
            var _ = clients.awaitTermination(lengthMillis + TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            cluster.endFaults();
            for (Future<Void> step : running) {
                step.get();
            }
        }
    }

    /** The clients of a restarted member go on at the next one, as clients with several endpoints do. So the length of a start is not judged. */
    private Machine serving(Machine machine) {
        return restarted.equals(Optional.of(machine)) ? machines.get((machines.indexOf(machine) + 1) % machines.size()) : machine;
    }

    private String role(Machine machine) {
        return TroubleSchedule.words(Members.values()[machines.indexOf(machine)]);
    }

    private void planQuietClients() {
        String key = WATCHED + "quiet/key";
        PutRequest put = put(key, 100);
        RangeRequest get = VersusKeys.get(key);
        long revision = VersusKeys.touch(machines.getFirst().heavy());
        for (Machine machine : machines) {
            for (long millis = 0; millis < lengthMillis; millis += QUIET_INTERVAL_MILLIS) {
                at(millis, () -> {
                    if (quiet.call(serving(machine).member().client(), EtcdMethod.PUT, put, TIMEOUT_MILLIS)) {
                        servedNanos.add(System.nanoTime() - startNanos);
                    }
                });
                at(millis + QUIET_INTERVAL_MILLIS / 2, () -> quiet.call(serving(machine).member().client(), EtcdMethod.RANGE, get, TIMEOUT_MILLIS));
            }
            int index = machines.indexOf(machine);
            Runnable watch = () -> watches.put(Watcher.values()[index], new WatchProbe(machine.member().client(), VersusKeys.watch(WATCHED, revision)));
            if (schedule.restart().filter(restart -> restart.member().ordinal() == index).isPresent()) {
                // A restart ends any watch, so this one is resumed after it.
                laterSteps.add(watch);
            } else {
                watch.run();
            }
        }
        for (int turn = 1; turn * ETCDCTL_INTERVAL_MILLIS < lengthMillis; turn++) {
            Machine machine = machines.get(Math.floorMod(schedule.seed() + turn, machines.size()));
            at(turn * ETCDCTL_INTERVAL_MILLIS,
                    () -> quiet.count(programs.putWithEtcdctl(serving(machine).member()) ? Optional.empty() : Optional.of("etcdctl has failed")));
        }
    }

    private void plan(Surge surge, Machine machine) throws IOException {
        long millis = millis(surge.startPercent());
        MemberClient client = machine.heavy();
        switch (surge.kind()) {
            case SMALL_PUTS -> IntStream.range(0, SMALL_PUTS).forEach(key -> send(surge, millis, EtcdMethod.PUT, put("/heavy/small/" + key, 200)));
            case LARGE_PUTS -> IntStream.range(0, LARGE_PUTS)
                    .forEach(key -> send(surge, millis, EtcdMethod.PUT, put("/heavy/large/" + key, LARGE_VALUE_BYTES)));
            case LARGE_DELETE -> send(surge, millis, EtcdMethod.DELETE, VersusKeys.delete(VersusKeys.DELETED));
            case HUGE_DELETE -> send(surge, millis, EtcdMethod.DELETE, VersusKeys.delete(VersusKeys.HUGE));
            case LARGE_LISTS -> IntStream.range(0, LISTS).forEach(_ -> send(surge, millis, EtcdMethod.RANGE, VersusKeys.list(VersusKeys.LISTED)));
            case STEADY_PUTS -> IntStream.range(0, TroubleSchedule.OPEN_CALLS)
                    .forEach(key -> repeat(surge, EtcdMethod.PUT, put("/heavy/steady/" + key, surge.amount())));
            case STEADY_GETS -> IntStream.range(0, TroubleSchedule.OPEN_CALLS).forEach(_ -> repeat(surge, EtcdMethod.RANGE, VersusKeys.get("/touched")));
            // These callers give up, so only the effect on the other clients counts.
            case LOGINS -> IntStream.range(0, LOGINS)
                    .forEach(_ -> at(millis, () -> new RequestTally(this::isInTime).call(client, AUTHENTICATE, LOGIN, IMPATIENT_MILLIS)));
            case ABANDONED_CALLS -> {
                String token = token(client);
                at(millis, () -> programs.abandonCalls(machine.member(), token, VersusKeys.watch("/unchanged/", 0), put("/heavy/python/key", 1))
                        .ifPresent(reason -> lostWatches.put(Watcher.OF_PYTHON, reason)));
            }
            case PROXIED_WATCHES -> planProxiedWatches(machine);
            case UNREAD_WATCHES -> planUnreadWatches(surge, machine);
        }
    }

    private void planProxiedWatches(Machine machine) throws IOException {
        MemberClient proxy = programs.startProxy(machine.member());
        long revision = VersusKeys.touch(proxy);
        watches.put(Watcher.AT_PROXY, new WatchProbe(proxy, VersusKeys.plainWatch(WATCHED, revision + 1)));
        programs.suspendWatcher(machine.member(), "http://" + proxy.endpoint(), token(proxy), List.of(VersusKeys.plainWatch(WATCHED, revision + 1)));
        laterSteps.add(() -> watches.put(Watcher.LATER_AT_PROXY, new WatchProbe(proxy, VersusKeys.plainWatch(WATCHED, VersusKeys.touch(proxy) + 1))));
    }

    private void planUnreadWatches(Surge surge, Machine machine) throws IOException {
        programs.suspendWatcher(machine.member(), "https://" + machine.member().endpoint(), token(machine.heavy()),
                IntStream.range(0, surge.amount()).mapToObj(_ -> VersusKeys.watch(VersusKeys.UNREAD, 0)).toList());
        send(surge, 0, EtcdMethod.DELETE, VersusKeys.delete(VersusKeys.UNREAD));
        String key = WATCHED + "healthy";
        PutRequest put = put(key, VersusKeys.MAX_VALUE_BYTES);
        for (long millis = HEALTHY_INTERVAL_MILLIS; millis < lengthMillis; millis += HEALTHY_INTERVAL_MILLIS) {
            send(surge, millis, EtcdMethod.PUT, put);
            send(surge, millis + HEALTHY_INTERVAL_MILLIS / 2, EtcdMethod.RANGE, VersusKeys.get(key));
        }
        // Even if all those puts have failed, the watcher at this member has to receive one large event.
        laterSteps.add(() -> VersusKeys.setUp(machines.getLast().heavy(), EtcdMethod.PUT, put));
    }

    private static String token(MemberClient client) {
        return VersusKeys.setUp(client, AUTHENTICATE, LOGIN).getToken();
    }

    private <Q extends MessageLite> void send(Surge surge, long millis, EtcdMethod<Q, ?> method, Q request) {
        RequestTally tally = tally(surge);
        at(millis, () -> tally.call(machines.get(surge.member().ordinal()).heavy(), method, request, TIMEOUT_MILLIS));
    }

    /** Keeps one call open until the end of the schedule. */
    private <Q extends MessageLite> void repeat(Surge surge, EtcdMethod<Q, ?> method, Q request) {
        RequestTally tally = tally(surge);
        at(0, () -> {
            while (isInTime()) {
                if (!tally.call(machines.get(surge.member().ordinal()).heavy(), method, request, TIMEOUT_MILLIS)) {
                    TimeUnit.MILLISECONDS.sleep(IMPATIENT_MILLIS);
                }
            }
        });
    }

    private RequestTally tally(Surge surge) {
        return heavy.computeIfAbsent(surge.kind(), _ -> new RequestTally(this::isInTime));
    }

    private boolean isInTime() {
        return System.nanoTime() - startNanos < TimeUnit.MILLISECONDS.toNanos(lengthMillis);
    }

    private long millis(int percent) {
        return lengthMillis * percent / 100;
    }

    private void at(long millis, Action action) {
        steps.add(step(millis, action));
    }

    private Callable<Void> step(long millis, Action action) {
        return () -> {
            TimeUnit.NANOSECONDS.sleep(startNanos + TimeUnit.MILLISECONDS.toNanos(millis) - System.nanoTime());
            action.run();
            return null;
        };
    }

    /** Writes markers, ever more slowly, until each watch has received some or has ended, or until the timeout makes it a silent one. */
    private void settleWatches() throws InterruptedException {
        laterSteps.forEach(Runnable::run);
        long sinceNanos = System.nanoTime();
        while (!watches.values().stream().allMatch(WatchProbe::isSettled)
                && System.nanoTime() - sinceNanos < TimeUnit.MILLISECONDS.toNanos(RivalCluster.SETUP_TIMEOUT_MILLIS)) {
            VersusKeys.setUp(machines.getFirst().member().client(), EtcdMethod.PUT, WatchProbe.MARKER);
            TimeUnit.NANOSECONDS.sleep((System.nanoTime() - sinceNanos) / 10);
        }
        watches.forEach((watcher, watch) -> watch.loss().ifPresent(reason -> lostWatches.put(watcher, reason)));
    }

    private long outageMillis() {
        long[] times = LongStream.concat(LongStream.of(0), servedNanos.stream().mapToLong(TimeUnit.NANOSECONDS::toMillis)).sorted().toArray();
        long longest = Math.max(0, lengthMillis - times[times.length - 1]);
        for (int at = 1; at < times.length; at++) {
            longest = Math.max(longest, times[at] - times[at - 1]);
        }
        return longest;
    }

    private List<String> evidence(List<MemberActivity> activities, double machineSeconds, double clientSeconds) throws IOException {
        List<String> lines = new ArrayList<>();
        double otherSeconds = machineSeconds - clientSeconds;
        for (int index = 0; index < machines.size(); index++) {
            MemberActivity.Report report = activities.get(index).report(role(machines.get(index)));
            lines.addAll(report.lines());
            otherSeconds -= report.processorSeconds();
        }
        lines.add(String.format(Locale.ROOT, "in these %.1f s, the clients in Java took %.1f s of processor time, and other programs %.1f s",
                (System.nanoTime() - startNanos) / 1e9, clientSeconds, Math.max(0, otherSeconds)));
        return lines;
    }

    @Override
    public void close() {
        leases.close();
        watches.values().forEach(WatchProbe::close);
        programs.close();
    }
}
