package io.tenon.simulator.backup;

import static io.tenon.simulator.backup.BackupWorld.MILLISECOND;
import static io.tenon.simulator.backup.BackupWorld.SECOND;

import io.tenon.api.NodeTimeoutException;
import io.tenon.api.Reply;
import io.tenon.api.backup.BackupStatus;
import io.tenon.api.backup.ChangeFeed;
import io.tenon.api.backup.ChangeFeed.StoreView;
import io.tenon.backup.BackupDriver;
import io.tenon.backup.BackupMember;
import io.tenon.backup.Surroundings;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.StateHash;
import io.tenon.backup.rules.Action;
import io.tenon.backup.rules.Lane;
import io.tenon.backup.rules.Outcome;
import io.tenon.runtime.member.storage.ChangeBuffer;
import io.tenon.simulator.check.Violation;
import io.tenon.simulator.member.MachineSpeed;
import io.tenon.simulator.member.SimulatedHost;
import io.tenon.simulator.world.RandomStream;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** One life of a member: the backup's {@link BackupDriver} on a {@link ModelNode}. This class stands for the bundle's threads and for the peer transport. */
final class BackupProcess implements BackupMember, TargetRoute.Caller {
    private static final long REQUEST_TIMEOUT_NANOS = 7 * SECOND;
    static final long STOP_TIMEOUT_NANOS = 2 * SECOND;
    private static final long MAX_PEER_NANOS = 10 * MILLISECOND;
    /** A thread that makes more steps than this in no time would spin on a server. */
    private static final int MAX_STEPS_AT_ONCE = 1_000;
    /** The leader sends a snapshot to some of the members that lack more entries than this. */
    private static final int MIN_SNAPSHOT_ENTRIES = 4;

    private final ModelMember member;
    private final MemberFlags flags;
    private final RandomStream random;
    private final BackupSite site;
    private final BackupWorld world;
    private final TrueHistory history;
    private final SimulatedHost host;
    private final BlockingThreads threads;
    private final ModelNode node;
    private final BackupDriver driver;
    private final long startNanos;
    /** Idle steps would be much of the work of a run, so most processes wake up late. That makes no promise easier to keep. */
    private final int upkeepSlowness;
    private final Map<Lane, Runnable> wakers = new EnumMap<>(Lane.class);
    private final Set<Lane> woken = EnumSet.noneOf(Lane.class);
    private final NavigableMap<Long, Long> appliedNanos = new TreeMap<>();
    /** The objects that this process has read before they were damaged. */
    private final Set<String> readIntact = new HashSet<>();
    /** The start of the last verification of all objects that this process has completed. */
    private long verifiedNanos = -1;
    private boolean isStopping;
    private boolean isAlive = true;

    BackupProcess(ModelMember member, MemberFlags flags, RandomStream random) throws IOException {
        this.member = member;
        this.flags = flags;
        this.random = random;
        site = member.cluster().site();
        world = site.world();
        history = member.cluster().history();
        startNanos = world.nowNanos();
        upkeepSlowness = random.happens(0.2) ? 1 : 3;
        host = new SimulatedHost(world.schedule(), random.split(), new MachineSpeed(), this::run);
        threads = new BlockingThreads(host);
        node = new ModelNode(history, member.machine().engine(), host, new ChangeBuffer(member.identity(), flags.bufferBytes(), member::wallMillis));
        TargetRoute route = new TargetRoute(world, site.target(), threads, random.split(), this);
        BackupStore store = new BackupStore(() -> route, flags.key().map(site.reader()::key), Runnable::run, flags.settings().tuning().partBytes());
        driver = new BackupDriver(flags.settings(), this, new Surroundings(new Surroundings.Clocks(member::wallMillis, host::nowNanos), () -> store,
                this::askPeers, member, site.reader().scratch(), this::wakeUp));
        driver.trace(this::onOutcome);
    }

    /** The driver reports an unchecked exception as a failure like any other, with the name of its class. */
    private void onOutcome(Action action, Outcome outcome) {
        threads.requireProcess();
        if (outcome instanceof Outcome.Failed failed && failed.reason().matches("(?s).*\\bjava\\.\\w+\\.\\w+.*")) {
            throw new IllegalStateException(action + " fails with " + failed.reason());
        }
        if (!(action instanceof Action.WriteAges || action instanceof Action.ReadAges)) {
            String kind = action.getClass().getSimpleName();
            world.count(outcome instanceof Outcome.Failed ? "action failed: " + kind : "action: " + kind);
            world.note(kind.hashCode(), () -> "%s has done %s: %s".formatted(name(), kind, outcome instanceof Outcome.Failed ? outcome : "ok"));
        }
    }

    private void run(Runnable work) {
        try {
            if (isAlive) {
                work.run();
            }
        } catch (Violation violation) {
            throw violation;
        } catch (RuntimeException failure) {
            throw new Violation("NodesDoNotFail", "member %s: %s".formatted(name(), failure), failure);
        }
    }

    void start() {
        appliedNanos.put(node.revision(), startNanos);
        replicate();
        for (Lane lane : Lane.values()) {
            threads.start(() -> runLane(lane));
        }
        host.after(0, this::probe);
        publish();
    }

    /** Every start of a member puts its attributes into the log. */
    private void publish() {
        host.after(random.between(MILLISECOND, SECOND), () -> {
            if (member.isCutOff()) {
                publish();
            } else {
                member.cluster().commit(clients -> clients.publish(member.identity().memberId()));
            }
        });
    }

    private void runLane(Lane lane) {
        int stepsAtOnce = 0;
        while (true) {
            long beforeNanos = world.nowNanos();
            boolean isLast = isStopping;
            long pauseNanos = step(lane).toNanos();
            stepsAtOnce = pauseNanos == 0 && world.nowNanos() == beforeNanos ? stepsAtOnce + 1 : 0;
            if (stepsAtOnce > MAX_STEPS_AT_ONCE) {
                throw new IllegalStateException("the lane " + lane + " never pauses");
            }
            if (isLast && pauseNanos > 0) {
                return;
            }
            if (pauseNanos > 0 && !woken.remove(lane)) {
                threads.sleep(lane == Lane.UPKEEP ? pauseNanos * upkeepSlowness : pauseNanos, waker -> wakers.put(lane, waker));
                wakers.remove(lane);
            }
        }
    }

    private Duration step(Lane lane) {
        try {
            return driver.step(lane);
        } catch (InterruptedException impossible) {
            throw new IllegalStateException("no simulated thread is interrupted", impossible);
        }
    }

    private void wakeUp(Lane lane) {
        Optional.ofNullable(wakers.remove(lane)).ifPresentOrElse(Runnable::run, () -> woken.add(lane));
    }

    private void probe() {
        host.after(driver.probe().toNanos(), this::probe);
    }

    private void askPeers(String question, Consumer<String> answers) {
        for (BackupProcess peer : member.cluster().processes()) {
            if (!peer.equals(this) && !member.isCutOff() && !peer.member.isCutOff()) {
                peer.host.after(peerNanos(), () -> peer.driver.answer(question).ifPresent(answer -> host.after(peerNanos(), () -> answers.accept(answer))));
            }
        }
    }

    private long peerNanos() {
        return random.between(MILLISECOND, MAX_PEER_NANOS);
    }

    /** The leader sends the entries that are committed now. */
    void replicate() {
        whenApplied(() -> { });
    }

    private void whenApplied(Runnable action) {
        long index = history.lastIndex();
        if (!member.isCutOff()) {
            host.after(peerNanos(), () -> {
                receive(index);
                action.run();
            });
        }
    }

    private void receive(long index) {
        if (index - node.appliedIndex() > MIN_SNAPSHOT_ENTRIES && random.happens(0.3)) {
            world.count("fault: snapshot from the leader");
            member.note("gets a snapshot at index " + index);
            node.installSnapshot(index);
        } else if (index > node.appliedIndex()) {
            node.applyUpTo(index);
            if (random.happens(0.05)) {
                node.flush();
            }
        }
        appliedNanos.putIfAbsent(node.revision(), world.nowNanos());
    }

    void pause(long nanos) {
        member.note("is paused for " + Duration.ofNanos(nanos));
        host.pause(nanos);
    }

    /** Stops as the bundle does: the last changes get some time to be uploaded. */
    void stop(Runnable close) {
        isStopping = true;
        host.after(0, () -> {
            driver.stop();
            wakeUp(Lane.CHANGES);
        });
        host.after(STOP_TIMEOUT_NANOS, () -> world.schedule().after(0, () -> {
            if (isAlive) {
                close.run();
            }
        }));
    }

    boolean isStopping() {
        return isStopping;
    }

    void end() {
        isAlive = false;
        threads.end();
    }

    /** As {@code backup save}. */
    void save() {
        member.note("is asked to save a base");
        host.after(0, () -> driver.save().thenRun(() -> world.count("command: base saved")));
    }

    /** As {@code backup verify}. */
    void verify() {
        long askedNanos = world.nowNanos();
        member.note("is asked to verify");
        host.after(0, () -> driver.verify().thenAccept(result -> {
            member.note("has verified: " + result);
            world.count(result.failure().isPresent() ? "command: verification has found faults" : "command: verified");
            verifiedNanos = Math.max(verifiedNanos, askedNanos);
        }));
    }

    /** Damage before this time was found by a verification of this process; negative if there was none. */
    long verifiedNanos() {
        return verifiedNanos;
    }

    boolean hasReadIntact(String object) {
        return readIntact.contains(object);
    }

    BackupStatus.Continuous status() {
        return driver.status();
    }

    ModelMember member() {
        return member;
    }

    MemberFlags flags() {
        return flags;
    }

    TrueHistory history() {
        return history;
    }

    long appliedRevision() {
        return node.revision();
    }

    /** When this process first had this revision or a later one. */
    long appliedNanos(long revision) {
        return appliedNanos.ceilingEntry(revision).getValue();
    }

    long startNanos() {
        return startNanos;
    }

    @Override
    public ChangeFeed feed() {
        return node;
    }

    @Override
    public void catchUp() {
        if (threads.<Boolean>await(done -> whenApplied(() -> done.accept(true)), REQUEST_TIMEOUT_NANOS, _ -> { }).isEmpty()) {
            throw timeout();
        }
    }

    private NodeTimeoutException timeout() {
        world.disturbFor(0);
        return new NodeTimeoutException("the request has timed out", new IOException("no leader answers"));
    }

    @Override
    public void whenCurrent(Runnable action) {
        whenApplied(action);
    }

    @Override
    public StoreView view() {
        return threads.<StoreView>await(done -> node.view(Reply.of(done, _ -> { })), REQUEST_TIMEOUT_NANOS, StoreView::close).orElseThrow(this::timeout);
    }

    /** A member reads the keys as a client does, so they are the true ones here. */
    @Override
    public Hashed hash(long seenIndex, BooleanSupplier isCancelled) {
        try (StoreView view = view()) {
            StateHash hash = StateHash.ofTables(view.rows());
            for (KeyValue kv : history.entry(view.position().index()).state().keys().values()) {
                hash = hash.withKey(kv.toByteArray());
            }
            return new Hashed(BackupMember.stateOf(view, seenIndex), hash);
        }
    }

    @Override
    public long usableBytes() {
        return 1L << 40;
    }

    @Override
    public String name() {
        return member.name();
    }

    @Override
    public TargetRoute.Condition condition() {
        return member.condition();
    }

    @Override
    public void onPut(String name, byte[] content) {
        site.plainText().onPut(this, name, content);
        site.retention().onPut(this, name);
    }

    @Override
    public void onRead(String name) {
        if (!site.target().damaged().containsKey(name)) {
            readIntact.add(name);
        }
    }

    @Override
    public void onDelete(String name, TargetRoute.Effect<Boolean> deletion) throws IOException {
        site.retention().onDelete(this, name, deletion);
    }
}
