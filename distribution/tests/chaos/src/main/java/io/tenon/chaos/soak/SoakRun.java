package io.tenon.chaos.soak;

import io.tenon.chaos.history.Anomaly;
import io.tenon.chaos.history.HistoryChecker;
import io.tenon.chaos.history.Operation;
import io.tenon.chaos.history.RoundHistory;
import io.tenon.chaos.history.WallClock;
import io.tenon.chaos.load.ClientFactory;
import io.tenon.chaos.load.ClusterLoad;
import io.tenon.chaos.load.LoadSettings;
import io.tenon.chaos.machine.Disks;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.HashComparison;
import io.tenon.chaos.member.MemberClient;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.chaos.network.NamespaceNetwork;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One run: it starts all programs, and then repeats rounds of load, one event, and the checks. It ends at the first round with an anomaly, or
 * with the recovery of the lost cluster. One thread.
 */
final class SoakRun implements AutoCloseable {
    private static final String BUCKET_LINE = "S3";
    /** The retention and several periods. */
    private static final int MAX_IDLE_TIMER_MINUTES = 20;
    /** The members' request timeout, and a second for the client. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(8);

    private final SoakPlan plan;
    private final Path pageFile;
    private final BackgroundTasks tasks = new BackgroundTasks();
    private final KeyspaceMirror mirror = new KeyspaceMirror(tasks::report);
    private final NamespaceNetwork network = new NamespaceNetwork();
    private final ProcessCluster cluster;
    private final RenewedCertificates certificates;
    private final BackupBucket bucket;
    private final SoakMembers members;
    private final KubernetesLoad kubernetes;
    private final MetricsObserver metrics;
    private final KeyspaceWatcher watcher;
    private final Random random;
    private final LoggedErrors errors = new LoggedErrors();
    private final Map<String, LastEffect> lastEffects = new HashMap<>();
    private final SoakPage page = new SoakPage();
    private final Map<String, Long> events = new TreeMap<>();
    private final Map<String, Long> checked = new TreeMap<>();
    /** The last revisions of the recent rounds, by {@link System#nanoTime}. The backup has all revisions from the first one on. */
    private final NavigableMap<Long, Long> recentRevisions = new TreeMap<>();
    private List<Operation> undecided = List.of();
    private long startNanos = System.nanoTime();

    /** The clients whose requests have to succeed in a round. */
    private enum Promise {
        NONE,
        /** Members restart, so only clients that know all members are served. Each client of leases knows only one. */
        BALANCED_CLIENTS,
        ALL_CLIENTS;

        boolean covers(Operation operation) {
            return this == ALL_CLIENTS || this == BALANCED_CLIENTS && !operation.action().key().startsWith("chaos/lease/");
        }
    }

    private record LastEffect(long count, double minute) {
    }

    SoakRun(SoakPlan plan, Disks disks, Path folder, Path pageFile) throws IOException {
        this.plan = plan;
        this.pageFile = pageFile;
        random = new Random(plan.seed());
        cluster = new ProcessCluster(folder, List.of(), disks, network);
        certificates = new RenewedCertificates(folder.resolve("certificates"), plan.period());
        bucket = new BackupBucket(folder.resolve("s3"));
        members = new SoakMembers(cluster, plan, certificates, folder);
        kubernetes = new KubernetesLoad(folder.resolve("kubernetes"), cluster.members(), certificates, plan.period());
        metrics = new MetricsObserver(members, tasks::report);
        watcher = new KeyspaceWatcher(cluster, mirror);
    }

    /** Runs to the end, writes the page, and returns the anomalies. */
    List<Anomaly> run() throws IOException, InterruptedException {
        boolean judged = plan.duration().compareTo(SoakPlan.MIN_JUDGED_DURATION) >= 0;
        try {
            start();
            LoadSettings settings = new LoadSettings(10, 100, 8, 3, 2, 3, plan.seed());
            SoakOperator operator;
            try (MemberClient balanced = members.connectToAll(); ClusterLoad load = new ClusterLoad(cluster, settings, clients(settings, balanced))) {
                operator = new SoakOperator(members,
                        new SoakOperator.Surroundings(kubernetes, bucket, () -> Math.min(load.everybodyHas(), mirror.revision()), tasks::report), plan);
                rounds(load, operator);
                load.counts().forEach((outcome, times) -> System.out.printf(Locale.ROOT, "%,12d  %s%n", times, outcome));
            }
            if (tasks.anomalies().isEmpty()) {
                if (judged) {
                    judgeWholeRun();
                }
                recover(operator);
            }
        } catch (IOException | RuntimeException | AssertionError failure) {
            // Await reports a timeout as an AssertionError.
            tasks.report(new Anomaly(Anomaly.Kind.STUCK, failure + Stream.of(failure.getStackTrace())
                    .filter(frame -> frame.getClassName().startsWith("io.tenon.")).map(frame -> "\n  at " + frame).collect(Collectors.joining())));
        }
        List<Anomaly> anomalies = tasks.anomalies();
        String verdict = !anomalies.isEmpty() ? "The run has failed." : judged ? "The run has passed."
                : "The run has passed, but growth and timers are judged only from one hour on.";
        writePage(verdict);
        tables().forEach((title, rows) -> System.out.println(title + ": " + rows));
        anomalies.forEach(System.out::println);
        System.out.println(verdict + " Its charts are in " + pageFile);
        return anomalies;
    }

    /** The upgrade is the first round. */
    private ClientFactory clients(LoadSettings settings, MemberClient balanced) {
        return round -> (round.number() == 1 && plan.upgradeFrom().isPresent() ? ClientFactory.fightingThrough(balanced, settings)
                : ClientFactory.fighting(settings)).clients(round);
    }

    private void start() throws IOException {
        if (plan.delay().isPositive()) {
            network.delayPeers(plan.delay());
        }
        System.out.println(WallClock.now() + " starting MinIO and the members");
        bucket.serve();
        certificates.renew(members.hosts());
        tasks.repeat("the renewal of certificates", plan.period(), () -> certificates.renew(members.hosts()));
        members.start(bucket.memberFlags());
        members.addUser(KubernetesLoad.USER);
        members.addUser(SoakOperator.HEAVY_USER);
        tasks.repeat("the watcher of all keys", Duration.ofMillis(100), watcher::watchOnce);
        tasks.repeat("the reader of metrics", Duration.ofSeconds(5), metrics::observe);
        // Between rounds, these calls renew the token with which watchers open their streams.
        tasks.repeat("the reader of the status", Duration.ofSeconds(2), cluster::leader);
        System.out.println(WallClock.now() + " starting Kubernetes");
        kubernetes.start(tasks);
        kubernetes.awaitWorking();
        metrics.awaitRecoverable();
        startNanos = System.nanoTime();
        recentRevisions.put(startNanos, mirror.revision());
    }

    private void rounds(ClusterLoad load, SoakOperator operator) throws IOException, InterruptedException {
        if (plan.upgradeFrom().isPresent()) {
            round(List.of("UPGRADE"), Promise.BALANCED_CLIENTS, load, operator::upgrade);
        }
        EventOrder order = new EventOrder(plan.events(), plan.perRound(), plan.seed());
        while (tasks.anomalies().isEmpty() && (!order.hasCompletedATurn() || System.nanoTime() - startNanos < plan.duration().toNanos())) {
            List<SoakEvent> chosen = order.nextRound();
            Promise promise = chosen.getFirst().allowsNoFailure() ? Promise.ALL_CLIENTS : Promise.NONE;
            round(chosen.stream().map(SoakEvent::name).toList(), promise, load, () -> operator.run(chosen));
        }
    }

    private void round(List<String> names, Promise promise, ClusterLoad load, BackgroundTasks.Repeated event) throws IOException, InterruptedException {
        long roundStartNanos = System.nanoTime();
        long endNanos = roundStartNanos + plan.round().toNanos();
        System.out.println(WallClock.now() + " " + String.join(", ", names));
        names.forEach(name -> events.merge(name, 1L, Long::sum));
        load.begin();
        Thread.sleep(plan.round().dividedBy(10));
        event.run();
        load.watchFromThePast();
        kubernetes.awaitWorking();
        TimeUnit.NANOSECONDS.sleep(endNanos - System.nanoTime());
        load.end();
        RoundHistory history = load.history(undecided, List.of());
        checkClients(history);
        checkFailures(history.operations(), promise, roundStartNanos);
        checkMembers(history.end());
        checkBackup(history.end());
        measure(names, history.operations());
        checkTimers();
        writePage("The run has not ended." + growth().stream().map(text -> " So far this grows: " + text + ".").collect(Collectors.joining()));
    }

    /** Comes last, because it replaces the members whose growth is judged. Leases go on expiring, so the backup may end at any of several revisions. */
    private void recover(SoakOperator operator) throws IOException {
        System.out.println(WallClock.now() + " RECOVERY");
        events.put("RECOVERY", 1L);
        kubernetes.kill();
        long saved = operator.revision();
        ProcessCluster.await("the watcher of all keys to reach revision " + saved, () -> mirror.revision() >= saved);
        metrics.awaitBackup();
        operator.loseAllMembers();
        watcher.stop();
        operator.recoverFromBackup();
        for (MemberProcess member : cluster.members()) {
            // A recovery marks its first revision as compacted.
            long first = metrics.compactRevision(member);
            KeyspaceDigest.Sum found = sumOf(member, first);
            if (first <= mirror.revision() || !mirror.hadSince(saved, found)) {
                tasks.report(new Anomaly(Anomaly.Kind.WRONG_RECOVERY, member.name() + " begins with " + found + " at revision " + first
                        + ", and the lost cluster had " + mirror.sumAt(saved) + " at revision " + saved));
            }
        }
        kubernetes.launch();
        kubernetes.awaitWorking();
        metrics.awaitBackup();
        for (MemberProcess member : cluster.members()) {
            errors.newIn(member.logFile()).forEach(tasks::report);
        }
    }

    private void checkClients(RoundHistory history) {
        ProcessCluster.await("the watcher of all keys to reach revision " + history.end(), () -> mirror.revision() >= history.end());
        HistoryChecker.Result result = HistoryChecker.check(history, mirror::isOfOtherKeys);
        result.anomalies().forEach(tasks::report);
        undecided = result.undecided();
        if (history.operations().stream().noneMatch(Operation::changed)) {
            tasks.report(new Anomaly(Anomaly.Kind.FAILED_REQUEST, "no write of the checking clients has succeeded in this round"));
        }
        checked.merge("operations of the checking clients", (long) history.operations().size(), Long::sum);
        checked.merge("histories of keys that the search left undecided", (long) result.undecidedKeys(), Long::sum);
        checked.put("revisions", history.end());
        checked.put("requests to Kubernetes", kubernetes.succeeded());
    }

    private void checkMembers(long revision) throws IOException, InterruptedException {
        for (MemberProcess member : cluster.members()) {
            certificates.check(member);
            errors.newIn(member.logFile()).forEach(tasks::report);
            KeyspaceDigest.Sum found = sumOf(member, revision);
            if (!found.equals(mirror.sumAt(revision))) {
                tasks.report(new Anomaly(Anomaly.Kind.WRONG_READ, member.name() + " has " + found + " at revision " + revision
                        + ", and the watcher of all keys " + mirror.sumAt(revision)));
            }
        }
        HashComparison.differ(cluster, revision).ifPresent(tasks::report);
    }

    private static KeyspaceDigest.Sum sumOf(MemberProcess member, long revision) {
        RangeRequest all = RangeRequest.newBuilder().setKey(KeyspaceWatcher.ALL_KEYS).setRangeEnd(KeyspaceWatcher.ALL_KEYS).setRevision(revision).build();
        KeyspaceDigest digest = new KeyspaceDigest();
        member.client().call(EtcdMethod.RANGE, all, SoakMembers.CALL_TIMEOUT_MILLIS).getKvsList().forEach(digest::put);
        return digest.sum();
    }

    /** Recovers a random revision that retention has to keep for another minute. */
    private void checkBackup(long last) throws IOException {
        recentRevisions.put(System.nanoTime(), last);
        metrics.awaitBackup();
        recentRevisions.headMap(Math.min(recentRevisions.lastKey(), System.nanoTime() - plan.retention().minusMinutes(1).toNanos())).clear();
        long first = recentRevisions.firstEntry().getValue();
        long revision = random.nextLong(first, last + 1);
        bucket.checkRecovery(revision, mirror.sumAt(revision)).ifPresent(tasks::report);
        checked.merge("recoveries from the backup", 1L, Long::sum);
        mirror.forgetBefore(first);
    }

    private void measure(List<String> names, List<Operation> operations) throws IOException {
        double minute = minutes();
        if (names.getLast().equals(SoakEvent.UPDATE.name())) {
            page.markUpdated(members.maintained().name(), minute);
        }
        for (MemberProcess member : cluster.members()) {
            Map<Quantity, Double> measured = ResourceProbe.measure(member);
            measured.forEach((quantity, value) -> page.add(quantity, member.name(), minute, value));
            Files.writeString(member.logFile().resolveSibling("resources.log"), String.format(Locale.ROOT, "minute %.1f %s%n", minute, measured),
                    StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
        page.add(Quantity.BACKUP, BUCKET_LINE, minute, ResourceProbe.diskMib(bucket.objects()));
        double[] millis = operations.stream().mapToDouble(operation -> (operation.toNanos() - operation.fromNanos()) / 1e6).sorted().toArray();
        double median = millis[millis.length / 2];
        double p99 = millis[millis.length * 99 / 100];
        page.add(Quantity.LATENCY, "median", minute, median);
        page.add(Quantity.LATENCY, "p99", minute, p99);
        System.out.printf(Locale.ROOT, "%s   minute %.0f of %d: %,d operations, median %.0f ms, p99 %.0f ms, longest %.0f ms%n",
                WallClock.now(), minute, plan.duration().toMinutes(), operations.size(), median, p99, millis[millis.length - 1]);
    }

    /** A request to Kubernetes that began before the round may have met the fault of the previous one. */
    private void checkFailures(List<Operation> operations, Promise promise, long roundStartNanos) {
        List<FailedRequest> ofClients = operations.stream().flatMap(operation -> FailedRequest.of(operation).stream()).toList();
        List<FailedRequest> ofKubernetes = kubernetes.takeFailures();
        page.add(Quantity.FAILURES, "checking clients", minutes(), ofClients.size());
        page.add(Quantity.FAILURES, "Kubernetes", minutes(), ofKubernetes.size());
        Stream.concat(ofClients.stream().map(FailedRequest::reason), ofKubernetes.stream().map(_ -> "a request to Kubernetes"))
                .collect(Collectors.groupingBy(reason -> reason, TreeMap::new, Collectors.counting()))
                .forEach((reason, times) -> System.out.printf(Locale.ROOT, "%s   %,d failed: %s%n", WallClock.now(), times, reason));
        if (promise != Promise.NONE) {
            List<Operation> promised = operations.stream().filter(promise::covers).toList();
            Stream.concat(promised.stream().flatMap(operation -> FailedRequest.of(operation).stream()),
                    ofKubernetes.stream().filter(failed -> failed.fromNanos() - roundStartNanos >= 0)).map(FailedRequest::toAnomaly).forEach(tasks::report);
            promised.stream().filter(operation -> operation.toNanos() - operation.fromNanos() > MAX_WAIT.toNanos())
                    .forEach(late -> tasks.report(FailedRequest.of(late, "it has taken longer than the request timeout").toAnomaly()));
            checked.merge("operations that had to succeed", (long) promised.size(), Long::sum);
        }
    }

    private void checkTimers() {
        timers().forEach((timer, count) -> {
            LastEffect last = lastEffects.merge(timer, new LastEffect(count, minutes()), (before, now) -> before.count == now.count ? before : now);
            if (minutes() - last.minute > MAX_IDLE_TIMER_MINUTES) {
                tasks.report(new Anomaly(Anomaly.Kind.IDLE_TIMER, timer + " has not happened for " + MAX_IDLE_TIMER_MINUTES + " minutes"));
            }
        });
    }

    private List<String> growth() {
        long updates = Stream.of(SoakEvent.values()).mapToLong(event -> events.getOrDefault(event.name(), 0L) * event.updates()).sum();
        return Stream.of(members.longLived().name(), members.maintained().name(), BUCKET_LINE)
                .flatMap(line -> page.growthOf(line, line.equals(members.maintained().name()) ? updates : 0).stream().map(growth -> line + ": " + growth))
                .toList();
    }

    private void judgeWholeRun() {
        growth().forEach(growth -> tasks.report(new Anomaly(Anomaly.Kind.GROWTH, growth)));
        timers().forEach((timer, times) -> {
            if (times < SoakPlan.MIN_TIMER_EFFECTS) {
                tasks.report(new Anomaly(Anomaly.Kind.IDLE_TIMER, timer + " has happened only " + times + " times"));
            }
        });
    }

    private Map<String, Long> timers() {
        Map<String, Long> timers = metrics.effects();
        timers.put("expiry of a token", (long) members.expiredTokens());
        timers.put("expiry of a certificate", certificates.expired());
        timers.put("rotation of the audit log", namesIn(SoakMembers.auditFolder(members.longLived())).filter(name -> name.endsWith(".jsonl"))
                .mapToLong(name -> Long.parseLong(name.replaceAll("\\D", "")) - 1).max().orElse(0));
        return timers;
    }

    /** None if the member has not created this folder yet. */
    private static Stream<String> namesIn(Path folder) {
        return Stream.ofNullable(folder.toFile().list()).flatMap(Stream::of);
    }

    private Map<String, Map<String, Long>> tables() {
        return new TreeMap<>(Map.of("Checked", checked, "Events", events, "Timers", timers()));
    }

    private void writePage(String verdict) throws IOException {
        Files.writeString(pageFile, page.html(String.format(Locale.ROOT, "%s It has lasted %.0f minutes, with seed %d and a delay of %d ms between members.",
                verdict, minutes(), plan.seed(), plan.delay().toMillis()), tasks.anomalies(), tables()));
    }

    private double minutes() {
        return (System.nanoTime() - startNanos) / 60e9;
    }

    @Override
    public void close() {
        tasks.close();
        metrics.close();
        kubernetes.close();
        cluster.close();
        bucket.close();
    }
}
