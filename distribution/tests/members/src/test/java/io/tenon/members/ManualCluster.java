package io.tenon.members;

import io.tenon.api.Refusal;
import io.tenon.api.config.Compat;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.SnapshotOutcome;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.transport.OutgoingSnapshot;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerLinks;
import io.tenon.spi.transport.PeerTransport;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;

/** Three members, one clock, and a network that the test controls. */
final class ManualCluster {
    static final String INITIAL = "a=http://localhost:1,b=http://localhost:2,c=http://localhost:3";
    private static final int MOST_ROUNDS = 20_000;
    private static final long MIN_PAUSE_NANOS = 50_000;
    private static final long MAX_PAUSE_NANOS = 10_000_000;
    private static final Duration WORK_TIMEOUT = Duration.ofMinutes(1);

    final TreeMap<String, InProcessMember> members = new TreeMap<>();
    final List<Long> snapshotIndexes = new ArrayList<>();
    final List<String> refusals = new ArrayList<>();
    /** Changes the stream of a snapshot between members. */
    UnaryOperator<InputStream> wire = stream -> stream;
    /** Changes the message that announces a snapshot's state. */
    UnaryOperator<Message> announcement = message -> message;
    /** How often the transport delivers a message. */
    ToIntFunction<Message> deliveries = _ -> 1;
    /** The form of snapshots between members. */
    SnapshotForm form = SnapshotForm.EXPORT;
    /** Snapshots wait in {@link #snapshots} while this is set. */
    boolean snapshotsHeld;
    final ArrayDeque<OutgoingSnapshot> snapshots = new ArrayDeque<>();
    private final TreeSet<String> cut = new TreeSet<>();
    private final ArrayDeque<Message> mail = new ArrayDeque<>();
    private final InProcessMember.Setting setting;
    /** Overflows after a second. */
    private long nowNanos = Long.MAX_VALUE - Duration.ofSeconds(1).toNanos();

    ManualCluster(Path folder, StorageEngine engine) throws Exception {
        this(folder, engine, List.of("a", "b", "c"));
    }

    /** Of three members, only these are started. */
    ManualCluster(Path folder, StorageEngine engine, List<String> names) throws Exception {
        this(folder, engine, names, Compat.V3_5);
    }

    /** Three members that follow this version of etcd. */
    ManualCluster(Path folder, StorageEngine engine, Compat compat) throws Exception {
        this(folder, engine, List.of("a", "b", "c"), compat);
    }

    ManualCluster(Path folder, StorageEngine engine, List<String> names, Compat compat) throws Exception {
        this(engine, compat, InProcessMember.Setting.MAX_UNSAVED_BYTES);
        for (String name : names) {
            start(name, folder.resolve(name));
        }
    }

    /** No member is started yet. */
    ManualCluster(StorageEngine engine, Compat compat, long maxUnsavedBytes) {
        this(engine, Map.of("tenon-compat", compat.minorVersion()), maxUnsavedBytes);
    }

    /** No member is started yet. All get these flags. */
    ManualCluster(StorageEngine engine, Map<String, String> flags, long maxUnsavedBytes) {
        setting = new InProcessMember.Setting(INITIAL, NodeConfig.Bootstrap.State.NEW, engine, () -> nowNanos, new Side(), flags, maxUnsavedBytes);
    }

    InProcessMember start(String name, Path data) throws Exception {
        return started(new InProcessMember(name, data, setting));
    }

    /** Starts a member with another engine than the others. */
    InProcessMember startWith(String name, Path data, StorageEngine engine) throws Exception {
        return started(new InProcessMember(name, data,
                new InProcessMember.Setting(INITIAL, NodeConfig.Bootstrap.State.NEW, engine, () -> nowNanos, new Side(), Map.of(), setting.maxUnsavedBytes())));
    }

    /** Lets a member crash while it starts, at one of the places that are added to the list. */
    InProcessMember startCrashing(String name, Path data, int crashAt, List<String> passed) throws Exception {
        CrashPoints crashPoints = InProcessMember.crashPoints(data);
        crashPoints.arm(crashAt);
        try {
            return started(new InProcessMember(name, data, setting, crashPoints));
        } finally {
            passed.addAll(crashPoints.passed());
        }
    }

    private InProcessMember started(InProcessMember member) {
        member.transport(new ManualTransport(member.name));
        members.put(member.name, member);
        return member;
    }

    /** Starts a member that was added, with the flags that name it too. */
    InProcessMember join(String name, String cluster, Path data) throws Exception {
        return join(name, cluster, data, 0);
    }

    /** @param quotaBytes 0 for the default */
    InProcessMember join(String name, String cluster, Path data, long quotaBytes) throws Exception {
        return started(new InProcessMember(name, data, setting.joining(cluster, quotaBytes)));
    }

    /** Three members over copies of the data that three others left. */
    static ManualCluster copyOf(Path base, Path folder, StorageEngine engine) throws Exception {
        CrashingDirectory.copy(base, folder);
        return new ManualCluster(folder, engine);
    }

    /** Stops all members orderly. */
    void stop() {
        up().forEach(InProcessMember::stop);
        members.clear();
    }

    /** The member's process is gone. */
    void kill(String name) {
        members.remove(name);
    }

    void cut(String name) {
        cut.add(name);
    }

    void heal(String name) {
        cut.remove(name);
    }

    InProcessMember member(String name) {
        return members.get(name);
    }

    private List<InProcessMember> up() {
        return List.copyOf(members.values());
    }

    InProcessMember leader() {
        return up().stream().filter(member -> !cut.contains(member.name) && member.leads()).findFirst().orElseThrow();
    }

    boolean hasLeader() {
        return up().stream().anyMatch(member -> !cut.contains(member.name) && member.leads());
    }

    private boolean reaches(String from, long to) {
        return !cut.contains(from) && up().stream().anyMatch(member -> member.id() == to && !cut.contains(member.name));
    }

    /** Delivers messages in flight and steps every member once; a little time passes. */
    void round() {
        round(Duration.ofMillis(5));
    }

    private void round(Duration time) {
        advance(time);
        for (int left = mail.size(); left > 0; left--) {
            Message message = mail.remove();
            up().stream().filter(member -> member.id() == message.to() && !cut.contains(member.name))
                    .forEach(member -> guarded(member, () -> member.parts.snapshots().inbox().receive(message)));
        }
        for (int left = snapshotsHeld ? 0 : snapshots.size(); left > 0; left--) {
            deliver(snapshots.remove());
        }
        up().forEach(member -> guarded(member, member.host::round));
    }

    /** Steps every member until another thread has done its work. No time passes, because the number of rounds is not predictable. */
    <T> T await(CompletableFuture<T> work) {
        long startNanos = System.nanoTime();
        while (!work.isDone()) {
            long waitedNanos = System.nanoTime() - startNanos;
            if (waitedNanos > WORK_TIMEOUT.toNanos()) {
                throw new AssertionError("work on another thread does not end");
            }
            up().forEach(member -> guarded(member, member.host::round));
            // The pauses grow, because some work waits for a timeout of several seconds.
            LockSupport.parkNanos(Math.clamp(waitedNanos / 100, MIN_PAUSE_NANOS, MAX_PAUSE_NANOS));
        }
        return work.join();
    }

    void advance(Duration time) {
        nowNanos += time.toNanos();
    }

    /** Lets time pass without a member missing a heartbeat. */
    void advanceSlowly(Duration time) {
        for (long end = nowNanos + time.toNanos(); nowNanos - end < 0; ) {
            round();
        }
    }

    /** As above, in larger steps, for a time without requests. */
    void rest(Duration time) {
        for (long end = nowNanos + time.toNanos(); nowNanos - end < 0; ) {
            round(Duration.ofMillis(50));
        }
    }

    private void guarded(InProcessMember member, Runnable work) {
        try {
            work.run();
        } catch (CrashPoints.Crash crash) {
            kill(member.name);
        }
    }

    void deliver(OutgoingSnapshot snapshot) {
        snapshot.ended(arrives(snapshot) ? SnapshotOutcome.DELIVERED : SnapshotOutcome.FAILED);
    }

    private boolean arrives(OutgoingSnapshot snapshot) {
        InProcessMember target = up().stream().filter(member -> member.id() == snapshot.message().to() && !cut.contains(member.name)).findFirst().orElse(null);
        if (target == null) {
            return false;
        }
        try {
            form.receive(target.parts.snapshots().inbox(), announcement.apply(snapshot.message()), wire.apply(form.state(snapshot)));
            snapshotIndexes.add(snapshot.message().snapshot().index());
            return true;
        } catch (IOException refused) {
            refusals.add(refused.getMessage());
            return false;
        } catch (CrashPoints.Crash crash) {
            kill(target.name);
            return false;
        }
    }

    void until(String what, BooleanSupplier holds) {
        for (int round = 0; round < MOST_ROUNDS; round++) {
            if (holds.getAsBoolean()) {
                return;
            }
            round();
        }
        throw new AssertionError("never: " + what + ", " + up().stream().map(member -> member.name + " applied " + member.applied() + " "
                + member.status() + member.failures).toList() + " " + new TreeSet<>(refusals));
    }

    /** The leader decides on the cluster's version only while all members answer. */
    void awaitClusterVersion() {
        until("the cluster has a version", () -> up().stream().allMatch(member -> member.cluster.clusterVersion()
                .equals(Optional.of(member.config.compat().clusterVersion()))));
    }

    /** Puts this many rows, each answered before the next. */
    void fill(String prefix, int count) {
        for (int at = 0; at < count; at++) {
            String key = prefix + at;
            until("a leader", this::hasLeader);
            var reply = leader().put(key, "value of " + key + " ".repeat(500));
            until(key + " is put", reply::done);
        }
    }

    void compact(long revision) {
        var reply = leader().propose(InternalRaftRequest.newBuilder().setCompaction(CompactionRequest.newBuilder().setRevision(revision)).build());
        until("compacted", reply::done);
    }

    /** All members that are up have applied the same, and it is the same. */
    void converge() {
        until("all have applied the same", () -> hasLeader() && up().size() == 3
                && up().stream().allMatch(member -> member.applied() == leader().applied() && member.status().commit() == leader().status().commit()
                && member.applied() == member.status().commit()));
        int expected = leader().hash();
        for (InProcessMember member : up()) {
            if (member.hash() != expected) {
                throw new AssertionError(member.name + " has another hash than the leader at " + member.applied() + ": " + member.differences(leader()));
            }
        }
    }

    /** Delivers this member's proposals to the leader, and then cuts the member off. */
    void roundWithoutAnswersTo(String name) {
        guarded(member(name), member(name).host::round);
        cut(name);
    }

    void fallBehindNow(String name) {
        long last = member(name).status().lastIndex();
        for (int turn = 0; turn < 50 && leader().parts.log().firstIndex() <= last + 1; turn++) {
            fill("during" + turn + "-", 20);
        }
        if (leader().parts.log().firstIndex() <= last + 1) {
            throw new AssertionError("the log goes back to " + leader().parts.log().firstIndex());
        }
        // The core learns which entries the log has released with the leader's next own snapshot.
        fill("more", 30);
    }

    /** Lets a follower fall so far behind that the log no longer has the entries it needs. */
    InProcessMember fallBehind(String name) {
        fill("before", 5);
        cut(name);
        until("another leader", () -> hasLeader() && !leader().name.equals(name));
        fallBehindNow(name);
        return member(name);
    }

    private final class ManualTransport implements PeerTransport {
        private final String from;

        ManualTransport(String from) {
            this.from = from;
        }

        @Override
        public String name() {
            return "hand";
        }

        @Override
        public int order() {
            return 1;
        }

        @Override
        public boolean acceptsProposalTerms(long member) {
            return true;
        }

        @Override
        public boolean reaches(long member) {
            return ManualCluster.this.reaches(from, member);
        }

        @Override
        public void send(List<Message> messages) {
            messages.forEach(message -> mail.addAll(Collections.nCopies(deliveries.applyAsInt(message), message)));
        }

        @Override
        public void sendSnapshot(OutgoingSnapshot snapshot) {
            snapshots.add(snapshot);
        }
    }

    /** Members that are not cut off are connected, and answer on their peer port. */
    private final class Side implements InProcessMember.Network {

        @Override
        public PeerCalls calls(String from) {
            return (base, request, limit, reply) -> {
                Optional<InProcessMember> to = up().stream().filter(member -> member.peerUrl.equals(base) && reaches(from, member.id())).findFirst();
                if (to.isPresent()) {
                    to.get().endpoint.handle(request, reply);
                } else {
                    reply.refuse(Refusal.unknown("no answer from " + base));
                }
            };
        }

        @Override
        public PeerLinks links(String from) {
            return to -> ManualCluster.this.reaches(from, to) ? OptionalLong.of(Long.MAX_VALUE) : OptionalLong.empty();
        }
    }
}
