package io.tenon.chaos.soak;

import io.tenon.chaos.history.WallClock;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.chaos.network.NamespaceNetwork;
import io.tenon.chaos.soak.MemberChoices.Choice;
import io.tenon.harness.FileSearch;
import io.tenon.harness.KeyFile;
import io.tenon.harness.OperatorShell;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Makes the choices of a run, by rollouts and with {@code --keep}, and checks that each member has exactly those. All members have to run this build. A failed
 * command or check throws, because the expected choices are unknown after it. One thread.
 */
final class SoakChoices {
    private static final String CLUSTER_FLAG = "max-txn-ops";
    /** The long-lived member gets this update too. The bundle has no state, so its replacement hides no leak. */
    private static final String CLUSTER_BUNDLE = "raft-prevote";
    private static final String CANCELLED_BUNDLE = "mvcc";
    /** A key that Kubernetes writes at its start, and then every few seconds. */
    private static final String STORED_NAME = "/registry/masterleases/" + NamespaceNetwork.OWN_HOST;
    private static final String KEPT_FLAG = "quota-backend-bytes";
    private static final String KEPT_BUNDLE = "lease";
    private static final String STOPPED_BUNDLE = "console";
    private static final Choice ZSTD_RUNS = new Choice("transport-zstd", "start");
    private static final Choice ZSTD_IS_STOPPED = new Choice("transport-zstd", "stop");
    /** The values of the flags are above their defaults, so they refuse no request. */
    private static final long MIN_TXN_OPS = 1_000;
    private static final long MIN_QUOTA_BYTES = 2L << 30;

    private final SoakMembers members;
    private final ProcessCluster cluster;
    private final Duration observation;
    /** By the names of their flags and bundles, like the next two. */
    private final Map<String, Choice> ofCluster = new HashMap<>();
    /** The cluster's exceptions for the maintained member. */
    private final Map<String, Choice> ofMaintained = new HashMap<>();
    /** The restarted member's own choices, which end with its volume. */
    private final Map<String, Choice> ofRestarted = new HashMap<>();
    private final Set<Choice> made = new HashSet<>();
    private final Map<MemberProcess, KeyFile> keys = new HashMap<>();
    private Optional<Path> clusterJar = Optional.empty();
    /** Gives each value and version a number of its own, so that an outdated one is recognized. */
    private int serial;

    /** @param observation of each member in a rollout; at least a second */
    SoakChoices(SoakMembers members, Duration observation) {
        this.members = members;
        this.observation = observation;
        cluster = members.cluster();
    }

    void rollOutFlag(MemberProcess via) {
        long value = MIN_TXN_OPS + ++serial;
        rollOut(via, "set " + CLUSTER_FLAG + "=" + value);
        expect(ofCluster, new Choice(CLUSTER_FLAG, "set " + value));
    }

    void rollOutJar(MemberProcess via) throws IOException {
        String version = nextVersion();
        Path jar = members.signedJar(CLUSTER_BUNDLE, version);
        rollOut(via, "deploy " + jar);
        expect(ofCluster, new Choice(CLUSTER_BUNDLE, "update " + version));
        clusterJar = Optional.of(jar);
    }

    /** A backup has no jars, so a recovered cluster waits until its operator gives it the fix of a shipped bundle. */
    void supplyJar() {
        clusterJar.ifPresent(jar -> Await.value(Duration.ofMinutes(3), "a recovered member that takes " + jar,
                () -> send(members.longLived(), "rollout deploy " + jar), result -> result.exitCode() == 0));
    }

    /** The first call turns encryption on for all members. Later calls rotate only the maintained member's key, because a rotation replaces the store. */
    void changeKey(MemberProcess via) throws IOException {
        KeyFile key = members.newKey(++serial);
        String change = "set " + KeyFile.FLAG + "=" + key.path();
        Choice choice = new Choice(KeyFile.FLAG, "set " + key.path());
        if (isEncrypted()) {
            rollOut(via, change + " --member " + members.maintained().name());
            expect(ofMaintained, choice);
            keys.put(members.maintained(), key);
        } else {
            if (readableFiles().isEmpty()) {
                throw new ProcessCluster.StuckException("the search finds " + STORED_NAME + " in no plain file, so it cannot check the encryption");
            }
            rollOut(via, change);
            expect(ofCluster, choice);
            cluster.members().forEach(member -> keys.put(member, key));
        }
        awaitEncrypted();
    }

    boolean isEncrypted() {
        return !keys.isEmpty();
    }

    /** Waits until each member has rewritten all its files with its chosen key, and then searches the files. */
    void awaitEncrypted() throws IOException {
        keys.forEach((member, key) -> key.awaitComplete(new OperatorShell(member.data())));
        List<Path> readable = isEncrypted() ? readableFiles() : List.of();
        if (!readable.isEmpty()) {
            throw new ProcessCluster.StuckException("these files of encrypted members have " + STORED_NAME + " in plain text: " + readable);
        }
    }

    private List<Path> readableFiles() throws IOException {
        List<Path> files = new ArrayList<>();
        for (MemberProcess member : cluster.members()) {
            FileSearch.find(member.data(), List.of(STORED_NAME)).getOrDefault(STORED_NAME, List.of()).forEach(file -> files.add(member.data().resolve(file)));
        }
        return files;
    }

    /** Cancels the rollout of a jar while its first member serves with it. The leader would be the last one, so the long-lived member leads. */
    void cancelRollout(MemberProcess via) throws IOException, InterruptedException {
        String version = nextVersion();
        Path jar = members.signedJar(CANCELLED_BUNDLE, version);
        made.add(new Choice(CANCELLED_BUNDLE, "update " + version));
        cluster.lead(members.longLived());
        awaitRollouts();
        CompletableFuture<CommandResult> rollout = CompletableFuture.supplyAsync(() -> send(via, "rollout deploy " + jar + " --yes --observe 1h"),
                task -> Thread.ofPlatform().daemon().name("soak-rollout").start(task));
        Await.value("the first trial of " + jar, () -> status(via), status -> rollout.isDone() || status.contains(": observing"));
        Thread.sleep(observation);
        if (!rollout.isDone()) {
            run(members.longLived(), "rollout cancel");
        }
        CommandResult result = rollout.join();
        if (result.exitCode() != 1 || !result.output().contains("was taken back: cancelled by ")) {
            throw new ProcessCluster.StuckException("the rollout of " + jar + " was not cancelled: " + result.output().strip());
        }
    }

    /**
     * Lets all links compress, updates the transport on the maintained member, and then stops it there. So the other events meet both transports, and each
     * member has the same links at each measurement of its memory and threads.
     */
    void swapTransport(MemberProcess via) throws InterruptedException {
        String exception = " --member " + members.maintained().name();
        rollOut(via, "start " + ZSTD_RUNS.name() + (ofMaintained.containsKey(ZSTD_RUNS.name()) ? exception : ""));
        expect(ofCluster, ZSTD_RUNS);
        ofMaintained.remove(ZSTD_RUNS.name());
        check();
        run(members.maintained(), "update " + ZSTD_RUNS.name());
        check();
        Thread.sleep(observation);
        rollOut(via, "stop " + ZSTD_RUNS.name() + exception);
        expect(ofMaintained, ZSTD_IS_STOPPED);
    }

    /** Keeps a value, a jar and a stopped bundle on the restarted member. */
    void keep() throws IOException {
        MemberProcess member = members.restarted();
        String version = nextVersion();
        long quotaBytes = MIN_QUOTA_BYTES + serial;
        run(member, "config set " + KEPT_FLAG + "=" + quotaBytes + " --keep");
        expect(ofRestarted, new Choice(KEPT_FLAG, "set " + quotaBytes));
        run(member, "update " + KEPT_BUNDLE + " " + members.signedJar(KEPT_BUNDLE, version) + " --keep");
        expect(ofRestarted, new Choice(KEPT_BUNDLE, "update " + version));
        if (!ofRestarted.containsKey(STOPPED_BUNDLE)) {
            run(member, "stop " + STOPPED_BUNDLE + " --keep");
            expect(ofRestarted, new Choice(STOPPED_BUNDLE, "stop"));
        }
    }

    /** Resets the choices of {@link #keep}. */
    void resetKept() {
        ofRestarted.keySet().stream().sorted().forEach(name -> run(members.restarted(), "choices reset " + name));
        forgetKept();
    }

    /** The restarted member has lost its volume. It has to adopt the cluster's choices again. */
    void forgetKept() {
        ofRestarted.clear();
    }

    /** Waits, because a member starts its shell after it serves, and a link changes its transport in the background. */
    void check() {
        for (MemberProcess member : cluster.members()) {
            Map<String, String> transports = cluster.members().stream().filter(peer -> peer != member).collect(Collectors.toMap(MemberProcess::name,
                    peer -> expected(member).contains(ZSTD_RUNS) && expected(peer).contains(ZSTD_RUNS) ? "zstd" : "http"));
            Await.value("the choices of " + member.name(), () -> MemberChoices.of(member).differences(expected(member), made, transports), List::isEmpty);
        }
    }

    private Set<Choice> expected(MemberProcess member) {
        Map<String, Choice> choices = new HashMap<>(ofCluster);
        choices.putAll(member == members.maintained() ? ofMaintained : member == members.restarted() ? ofRestarted : Map.of());
        return Set.copyOf(choices.values());
    }

    private void expect(Map<String, Choice> scope, Choice choice) {
        scope.put(choice.name(), choice);
        made.add(choice);
    }

    /** Above that of the installation, and above all that a member has adopted. */
    private String nextVersion() {
        return "99.0." + ++serial;
    }

    private void rollOut(MemberProcess via, String change) {
        awaitRollouts();
        run(via, "rollout " + change + " --yes --observe " + SoakPlan.flag(observation));
    }

    /** After an upgrade, a restart or a fault, a member needs a moment until it knows that all others are ready for a rollout. */
    private void awaitRollouts() {
        for (MemberProcess member : cluster.members()) {
            Await.value("rollouts on " + member.name(), () -> status(member),
                    status -> status.lines().filter(line -> line.strip().endsWith("takes part")).count() == SoakMembers.SIZE);
        }
    }

    private static String status(MemberProcess member) {
        return new OperatorShell(member.data()).run("rollout status").output();
    }

    private static void run(MemberProcess member, String command) {
        CommandResult result = send(member, command);
        if (result.exitCode() != 0) {
            throw new ProcessCluster.StuckException(command + " has failed on " + member.name() + ": " + result.output().strip());
        }
    }

    private static CommandResult send(MemberProcess member, String command) {
        System.out.println(WallClock.now() + "   " + member.name() + ": " + command);
        return new OperatorShell(member.data()).run(command);
    }
}
