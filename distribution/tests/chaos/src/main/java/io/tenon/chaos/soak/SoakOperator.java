package io.tenon.chaos.soak;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.tenon.chaos.FaultKind;
import io.tenon.chaos.FaultSchedule;
import io.tenon.chaos.Nemesis;
import io.tenon.chaos.history.Anomaly;
import io.tenon.chaos.history.WallClock;
import io.tenon.chaos.load.KvCalls;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.MemberClient;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.harness.OperatorShell;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FileTree;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** Carries out the events of a run. Each method returns when its fault has ended. One thread. */
final class SoakOperator {
    static final String HEAVY_USER = "batch";

    static final List<String> BUNDLES = List.of("raft", "wal", "transport-http", "mvcc", "lease", "auth", "watch", "cluster", "storage-mvstore",
            "corruption", "listener", "api-grpc", "history", "kubernetes", "backup", "backup-s3", "audit", "fairness", "top", "membership", "metrics",
            "rollout");
    private static final List<FaultKind> PARTITIONS = List.of(FaultKind.ISOLATE, FaultKind.ISOLATE_LEADER, FaultKind.MUTE_LEADER, FaultKind.DEAF_LEADER,
            FaultKind.ONE_WAY, FaultKind.BRIDGE);
    private static final int MAX_HOLD_MILLIS = 20_000;
    private static final int HEAVY_CALLERS = 64;
    /** Keeps the store below its quota on a fast machine. */
    private static final int MAX_PUTS_OF_HEAVY_CALLER = 100;
    private static final int HEAVY_VALUE_BYTES = 10_000;
    private static final ByteString HEAVY_FIRST = ByteString.copyFromUtf8("batch/");
    private static final ByteString HEAVY_END = ByteString.copyFromUtf8("batch0");

    private final SoakMembers members;
    private final ProcessCluster cluster;
    private final Surroundings around;
    private final Nemesis nemesis;
    private final SoakChoices choices;
    private final Random random;
    private final int holdMillis;
    private int accidents;
    private int largeDeletions;
    private int swaps;
    private int restarts;

    /** @param watched the revision that all watchers have received */
    record Surroundings(KubernetesLoad kubernetes, BackupBucket bucket, LongSupplier watched, Consumer<Anomaly> anomalies) {
    }

    SoakOperator(SoakMembers members, Surroundings around, SoakPlan plan) {
        this.members = members;
        this.around = around;
        cluster = members.cluster();
        nemesis = new Nemesis(cluster, around.watched);
        random = new Random(plan.seed());
        holdMillis = (int) Math.min(MAX_HOLD_MILLIS, plan.round().toMillis() / 3);
        choices = new SoakChoices(members, Duration.ofSeconds(Math.max(1, holdMillis / 4_000)));
    }

    /** Replaces the installation of one member after the other, and lets each mix of versions serve under a leader of each version. */
    void upgrade() throws InterruptedException {
        for (MemberProcess member : cluster.members()) {
            cluster.lead(member);
            Thread.sleep(holdMillis);
            announce(member.name() + " is upgraded");
            if (member.hasCrashed()) {
                throw new ProcessCluster.StuckException(member.name() + " has ended by itself; see " + member.logFile());
            }
            member.stop();
            members.launchCurrent(member);
            members.awaitVoters();
            cluster.lead(member);
            Thread.sleep(holdMillis);
        }
    }

    /** All members have to run this build. */
    void run(List<SoakEvent> events) throws IOException, InterruptedException {
        for (SoakEvent event : events) {
            run(event);
        }
    }

    private void run(SoakEvent event) throws IOException, InterruptedException {
        switch (event) {
            case KILL -> {
                killOne();
                Thread.sleep(holdMillis);
            }
            case PARTITION -> inflict(any(PARTITIONS));
            case SLOW_DISK -> inflict(any(List.of(FaultKind.SLOW_DISK, FaultKind.SLOW_DISK_LEADER, FaultKind.SLOW_SYNCS)));
            case LOST_VOLUME -> {
                FileTree.remove(killOne().data());
                choices.forgetKept();
            }
            case UPDATE -> update(perhapsLeading(members.maintained()));
            case SWAP -> swap(perhapsLeading(members.maintained()));
            case UNDO -> undoDeletedNamespace();
            case S3_OUTAGE -> interruptBucket();
            case HEAVY_CLIENT -> runHeavyClient(any(cluster.members()));
            case ROLLOUT -> rollOut();
            case KEPT_CHOICES -> keepChoicesAndRestart();
            case TRANSPORT -> {
                perhapsLeading(members.maintained());
                choices.swapTransport(any(cluster.members()));
            }
            case ENCRYPTION -> choices.changeKey(any(cluster.members()));
            case LARGE_DELETION -> undoLargeDeletion();
        }
        nemesis.undo();
        nemesis.crashes().forEach(crash -> around.anomalies.accept(new Anomaly(Anomaly.Kind.CRASHED, crash)));
        members.awaitVoters();
        choices.check();
    }

    void loseAllMembers() throws IOException {
        announce("all members and their volumes are lost");
        cluster.members().forEach(MemberProcess::kill);
        for (MemberProcess member : cluster.members()) {
            FileTree.remove(member.data());
        }
        choices.forgetKept();
    }

    /** Bootstraps a new cluster, which has to have the choices of the lost one. */
    void recoverFromBackup() throws IOException {
        members.bootstrapFrom(BackupBucket.URL);
        choices.supplyJar();
        members.awaitVoters();
        choices.check();
        choices.awaitEncrypted();
    }

    private MemberProcess perhapsLeading(MemberProcess member) {
        if (random.nextBoolean()) {
            cluster.lead(member);
        }
        return member;
    }

    private MemberProcess killOne() {
        MemberProcess member = perhapsLeading(members.restarted());
        announce(member.name() + " is killed" + (cluster.leader().equals(Optional.of(member)) ? ", as the leader" : ""));
        member.kill();
        return member;
    }

    private void inflict(FaultKind kind) throws InterruptedException {
        int choice = random.nextInt(1 << 16);
        announce(kind + ", choice " + choice + "; the leader is " + cluster.leader().map(MemberProcess::name).orElse("unknown"));
        nemesis.run(new FaultSchedule.Step(0, List.of(kind), choice, holdMillis, 0));
    }

    private void update(MemberProcess member) {
        List<String> commands = new ArrayList<>(BUNDLES.stream().map(bundle -> "update " + bundle).toList());
        Collections.shuffle(commands, random);
        runInShell(member, commands);
    }

    /** The member ends with its first engine, so that its use of memory and disk can be compared over time. */
    private void swap(MemberProcess member) throws InterruptedException {
        // etcd's format cannot be encrypted.
        String engine = swaps++ % 2 == 0 && !choices.isEncrypted() ? "bolt" : "rocksdb";
        runInShell(member, List.of("storage swap " + engine + " --wait"));
        Thread.sleep(holdMillis);
        runInShell(member, List.of("storage swap mvstore --wait"));
    }

    private void rollOut() throws IOException, InterruptedException {
        choices.rollOutFlag(any(cluster.members()));
        choices.rollOutJar(any(cluster.members()));
        choices.cancelRollout(any(cluster.members()));
    }

    /** Kills and orderly restarts take turns. Before a kill the choices are new, and before an orderly restart they replace older ones. */
    private void keepChoicesAndRestart() throws IOException {
        if (restarts++ % 2 == 0) {
            choices.resetKept();
            choices.check();
            choices.keep();
            killOne();
            return;
        }
        choices.keep();
        MemberProcess member = perhapsLeading(members.restarted());
        announce(member.name() + " is restarted");
        member.stop();
        member.launch();
    }

    private void undoDeletedNamespace() {
        String name = "accident-" + ++accidents;
        around.kubernetes.createNamespace(name);
        List<String> before = around.kubernetes.objectsOf(name);
        long first = revision() + 1;
        around.kubernetes.deleteNamespace(name);
        long last = revision();
        if (accidents % 2 == 1) {
            compact(last);
        }
        runInShell(any(cluster.members()), List.of("undo --revisions " + first + "-" + last + " --namespace " + name + " --yes"));
        List<String> after = around.kubernetes.objectsOf(name);
        if (before.isEmpty() || !before.equals(after)) {
            around.anomalies.accept(new Anomaly(Anomaly.Kind.WRONG_RECOVERY, name + " has " + after.size() + " of " + before.size()
                    + " objects after the undo; missing or changed: "
                    + before.stream().filter(line -> !after.contains(line)).map(line -> line.substring(0, line.indexOf(' '))).toList()));
            return;
        }
        around.kubernetes.deleteNamespace(name);
    }

    private void undoLargeDeletion() {
        LargeDeletion keys = new LargeDeletion(any(cluster.members()).client());
        Map<ByteString, ByteString> written = keys.write(random);
        announce(LargeDeletion.KEYS + " keys are deleted by one request");
        long revision = keys.delete();
        int left = keys.read().size();
        if (left > 0) {
            around.anomalies.accept(new Anomaly(Anomaly.Kind.WRONG_RECOVERY, left + " keys are left after their deletion at revision " + revision));
        }
        if (largeDeletions++ % 2 == 0) {
            compact(revision);
        }
        runInShell(any(cluster.members()), List.of("undo --revisions " + revision + "-" + revision + " --yes"));
        Map<ByteString, ByteString> restored = keys.read();
        if (!restored.equals(written)) {
            around.anomalies.accept(new Anomaly(Anomaly.Kind.WRONG_RECOVERY, "the " + restored.size() + " keys after the undo of revision " + revision
                    + " differ from the " + written.size() + " that it deleted"));
        }
        keys.delete();
    }

    private void compact(long revision) {
        announce("the history is compacted, so that the undo needs the recycle bin");
        ProcessCluster.await("the watchers to pass revision " + revision, () -> around.watched.getAsLong() > revision);
        members.longLived().client().call(EtcdMethod.COMPACT, CompactionRequest.newBuilder().setRevision(revision).build(), SoakMembers.CALL_TIMEOUT_MILLIS);
    }

    long revision() {
        return members.longLived().client().call(EtcdMethod.RANGE, RangeRequest.newBuilder().setKey(HEAVY_FIRST).build(), SoakMembers.CALL_TIMEOUT_MILLIS)
                .getHeader().getRevision();
    }

    private void interruptBucket() throws InterruptedException {
        if (random.nextBoolean()) {
            announce("S3 does not answer");
            around.bucket.server().pause();
        } else {
            announce("S3 refuses connections");
            around.bucket.server().kill();
        }
        Thread.sleep(2L * holdMillis);
        around.bucket.serve();
    }

    /** Writes and lists a prefix as fast as the member allows, and then deletes it. */
    private void runHeavyClient(MemberProcess member) {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(holdMillis);
        Map<String, Integer> outcomes = new ConcurrentHashMap<>();
        try (MemberClient client = members.connect(member, HEAVY_USER); ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.range(0, HEAVY_CALLERS).forEach(caller -> callers.execute(() -> {
                for (int count = 0; System.nanoTime() - endNanos < 0; count++) {
                    outcomes.merge(heavyCall(client, caller, count), 1, Integer::sum);
                }
            }));
        }
        announce("the heavy client of " + member.name() + " has ended: " + new TreeMap<>(outcomes));
        if (!outcomes.containsKey("puts")) {
            around.anomalies.accept(new Anomaly(Anomaly.Kind.FAILED_REQUEST, "no put of the heavy client has succeeded: " + outcomes));
        }
        member.client().call(EtcdMethod.DELETE, DeleteRangeRequest.newBuilder().setKey(HEAVY_FIRST).setRangeEnd(HEAVY_END).build(),
                SoakMembers.CALL_TIMEOUT_MILLIS);
    }

    private static String heavyCall(MemberClient client, int caller, int count) {
        try {
            if (caller % 8 == 0 || count >= MAX_PUTS_OF_HEAVY_CALLER) {
                client.call(EtcdMethod.RANGE, RangeRequest.newBuilder().setKey(HEAVY_FIRST).setRangeEnd(HEAVY_END).setLimit(100).build(),
                        SoakMembers.CALL_TIMEOUT_MILLIS);
                return "lists";
            }
            byte[] value = new byte[HEAVY_VALUE_BYTES];
            ThreadLocalRandom.current().nextBytes(value);
            client.call(EtcdMethod.PUT, PutRequest.newBuilder().setKey(HEAVY_FIRST.concat(ByteString.copyFromUtf8(caller + "/" + count % 10)))
                    .setValue(ByteString.copyFrom(value)).build(), SoakMembers.CALL_TIMEOUT_MILLIS);
            return "puts";
        } catch (StatusRuntimeException refused) {
            return KvCalls.reason(refused);
        }
    }

    private void runInShell(MemberProcess member, List<String> commands) {
        announce(member.name() + ": " + String.join(", ", commands));
        CommandResult result = new OperatorShell(member.data()).runAll(commands);
        if (result.exitCode() != 0) {
            around.anomalies.accept(new Anomaly(Anomaly.Kind.FAILED_MAINTENANCE, member.name() + ": " + result.output().strip()));
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static void announce(String text) {
        System.out.println(WallClock.now() + "   " + text);
    }
}
