package io.tenon.simulator.member;

import io.tenon.api.NodeControl;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.SnapshotOutcome;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.lease.Leases;
import io.tenon.api.loop.LoopRole;
import io.tenon.api.watch.Watches;
import io.tenon.lease.LeaseMachine;
import io.tenon.raft.priority.PriorityLoop;
import io.tenon.runtime.host.slot.Slots;
import io.tenon.runtime.member.Node;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.bootstrap.ForceNewCluster;
import io.tenon.runtime.member.bootstrap.NewCluster;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.consensus.ElectionOptions;
import io.tenon.runtime.member.leader.LeadershipHandover;
import io.tenon.runtime.member.peer.PeerAddresses;
import io.tenon.runtime.member.peer.Transports;
import io.tenon.runtime.member.seat.MemberSeats;
import io.tenon.runtime.member.seat.Seats;
import io.tenon.runtime.member.service.ProposalService;
import io.tenon.runtime.member.snapshot.EtcdDatabaseFiles;
import io.tenon.simulator.check.Violation;
import io.tenon.simulator.disk.SimulatedMachine;
import io.tenon.simulator.world.RandomStream;
import io.tenon.simulator.world.SimulatedNetwork;
import io.tenon.spi.consensus.ConsensusProvider;
import io.tenon.spi.election.ElectionOption;
import io.tenon.spi.election.ElectionRule;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.spi.transport.PeerTransport;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** One life of a member: a whole node on a simulated machine. Its memory ends with it. */
public final class SimulatedProcess implements SimulatedNetwork.Receiver {
    static final String MEMBERS_PATH = "/members";
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;
    private static final long RETRY_NANOS = 10_000_000;

    private final SimulatedMember member;
    private final SimulatedMachine machine;
    private final SimulatedHost host;
    private final SimulationContext context;
    private final ProposalService proposals = new ProposalService();
    private final Slots slots = new Slots();
    private final PeerAddresses book = new PeerAddresses();
    private final ElectionOptions options = new ElectionOptions();
    private final Transports transports = new Transports();
    private final LifecycleThread lifecycle;
    private final StateMachineFactory machines;
    private final SimulatedBundles bundles;
    private NodeParts parts;
    private Seats seats;
    private LeadershipHandover leadership;
    private boolean takesCalls = true;
    private AllElectionRules rules = new AllElectionRules(Set.of());
    private Optional<PriorityLoop> priorities = Optional.empty();
    private boolean alive = true;

    SimulatedProcess(SimulatedMember member, SimulationContext context, RandomStream random) {
        this.member = member;
        this.context = context;
        machine = member.machine();
        host = new SimulatedHost(context.schedule(), random.split(), member.pace(), this::run);
        lifecycle = new LifecycleThread(host);
        machines = new StateMachineFactory(member.config(), proposals, slots, host, host.workers());
        bundles = new SimulatedBundles(member, context, host, machines, book, control());
    }

    /** No simulated event ends a node for good, so both calls are failures. */
    private NodeControl control() {
        return new NodeControl() {

            @Override
            public void fail(String message) {
                failed(message);
            }

            @Override
            public void finish(String message) {
                failed(message);
            }
        };
    }

    /** Opens the data on the disk and joins the cluster. */
    void start(Set<ElectionRule> first, RandomStream random) throws IOException, StartRefusedException {
        Node node = new Node(member.config(), new Node.Environment(host, machine.engines(), () -> context.schedule().nowNanos() / 1_000_000, random::bits,
                new NewCluster(member.config()), book, EtcdDatabaseFiles.none(), this::failed, member.maxUnsavedBytes()));
        rules = new AllElectionRules(first);
        options.add(rules);
        bundles.all(PeerTransport.class).forEach(transports::add);
        if (ForceNewCluster.isAskedFor(member.config())) {
            host.writeLogAtOnce();
        }
        seats = node.start(new Node.Providers(bundles.first(LogStore.class).orElseThrow(), bundles.first(StorageEngine.class).orElseThrow(),
                bundles.first(ConsensusProvider.class).orElseThrow(), bundles.all(StateMachine.class), first), made -> wire(node, made));
        host.writeLogLater();
        seats.settle();
        context.network().connect(member.id(), this);
    }

    private Seats wire(Node node, NodeParts made) {
        parts = made;
        proposals.node(Optional.of(made));
        made.messageRouter().transports(transports.inOrder());
        MemberSeats ofMember = MemberSeats.of(node, made, member.config().timing(),
                new MemberSeats.Host(bundles, options, transports, lifecycle, leaving -> { }));
        leadership = ofMember.leadership();
        return new Seats(ofMember.with(slots.seats(bundles, provider -> provider instanceof StateMachine state && ofMember.machines().isInUse(state))));
    }

    /** Stops a bundle, as an operator or a deployment does, and starts its next version a while later. Nothing happens while it is stopped. */
    public void replace(ReplaceableBundle bundle, long awayNanos) {
        lifecycle.execute(() -> replace(bundle, awayNanos, () -> { }));
    }

    /** Stops a bundle until this time of the schedule. If it is being replaced already, its next version is stopped. */
    public void keepAway(ReplaceableBundle bundle, long untilNanos) {
        call(() -> lifecycle.execute(() -> {
            long leftNanos = untilNanos - context.schedule().nowNanos();
            if (leftNanos > 0 && bundles.isRunning(bundle)) {
                replace(bundle, leftNanos, () -> { });
            } else if (leftNanos > 0) {
                host.after(RETRY_NANOS, () -> keepAway(bundle, untilNanos));
            }
        }));
    }

    /** Updates a bundle as the host does: a leader that cannot hand leadership over refuses the update. Calls {@code done} in either case. */
    public void update(ReplaceableBundle bundle, long awayNanos, Runnable done) {
        Runnable end = () -> {
            leadership.stay(LeadershipHandover.Reason.UPDATE);
            context.cluster().tell(each -> each.updateEnded(member.id()));
            done.run();
        };
        lifecycle.execute(() -> {
            if (!ReplaceableBundle.OF_CONSENSUS.contains(bundle)) {
                replace(bundle, awayNanos, end);
            } else if (leadership.leave(LeadershipHandover.Reason.UPDATE)) {
                context.cluster().tell(each -> each.updateBegins(member.id()));
                replace(bundle, awayNanos, end);
            } else {
                context.trace().count("update refused");
                end.run();
            }
        });
    }

    /**
     * Prepares an orderly stop as the host does: hands leadership over, takes no new calls, and answers those that have begun.
     *
     * @param answered true when no call is open
     * @param close    ends the process
     */
    public void drain(BooleanSupplier answered, Runnable close) {
        lifecycle.execute(() -> {
            leadership.leave(LeadershipHandover.Reason.STOP);
            takesCalls = false;
            lifecycle.until(answered, member.config().timing().requestTimeout());
            context.schedule().after(0, close);
        });
    }

    /** False once an orderly stop has closed the client port. */
    public boolean takesCalls() {
        return takesCalls;
    }

    boolean hasTransport() {
        return bundles.first(PeerTransport.class).isPresent();
    }

    private void replace(ReplaceableBundle bundle, long awayNanos, Runnable started) throws IOException, StartRefusedException {
        Optional<Object> provider = bundles.withdraw(bundle);
        if (provider.isEmpty()) {
            return;
        }
        seats.leave(provider.get());
        SimulatedBundles.deactivate(provider.get());
        if (bundle.endsConsensus()) {
            context.cluster().tell(each -> each.ended(member.id()));
        }
        if (bundle == ReplaceableBundle.TRANSPORT) {
            context.network().disconnect(member.id());
        }
        host.after(awayNanos, () -> lifecycle.execute(() -> {
            start(bundle);
            started.run();
        }));
    }

    private void start(ReplaceableBundle bundle) throws IOException, StartRefusedException {
        Object provider = bundles.start(bundle);
        if (provider instanceof PeerTransport transport) {
            transports.add(transport);
            context.network().connect(member.id(), this);
        }
        seats.arrive(provider);
    }

    /** Starts the option {@code raft-priority}. Without it, the process answers surveys as a member of etcd does. */
    public void runPriorities(long priority, PriorityLoop.Node node) {
        PriorityLoop loop = new PriorityLoop(priority, member.config().timing().election(), node,
                new PriorityLoop.Peers(book, transports, bundles.peerCalls(), proposals, proposals));
        priorities = Optional.of(loop);
        host.attach(LoopRole.WATCH, "leader-priority", loop).wake();
    }

    /** Puts other election rules in force, now and for the next consensus. */
    void goBy(Set<ElectionRule> next) {
        options.remove(rules);
        rules = new AllElectionRules(next);
        options.add(rules);
        consensus().ifPresent(now -> now.changeRules(next));
    }

    /** Runs a piece of this process's work. An error is the fault of the disk, or a violation. */
    private void run(Runnable work) {
        if (!alive) {
            return;
        }
        try {
            work.run();
        } catch (Violation violation) {
            throw violation;
        } catch (RuntimeException | Error failure) {
            if (!machine.isOff()) {
                throw new Violation("NodesDoNotFail", "member %s: %s".formatted(member.name(), failure), failure);
            }
        }
        if (alive && machine.isOff()) {
            member.powerFailed();
        }
    }

    private void failed(String why) {
        if (!machine.isOff()) {
            throw new Violation("NodesDoNotFail", "member %s stops: %s".formatted(member.name(), why));
        }
    }

    /** Ends all work of this process. */
    void end() {
        alive = false;
        lifecycle.end();
        context.network().disconnect(member.id());
    }

    /** Stops orderly, as when an operator stops it. */
    void stopInOrder() {
        run(() -> {
            consensus().ifPresent(Consensus::close);
            parts.log().close();
            parts.stop();
        });
    }

    @Override
    public void receive(Message message) {
        member.release().ifPresent(release -> release.receives(message));
        run(() -> consensus().ifPresent(now -> now.receive(message)));
    }

    @Override
    public void receiveSnapshot(Message message, byte[] export, Consumer<SnapshotOutcome> answer) {
        member.release().ifPresent(release -> release.receives(message));
        host.runBlocking("snapshot-receive", () -> {
            try {
                parts.snapshots().inbox().receiveSnapshot(message, new ByteArrayInputStream(export));
                answer.accept(SnapshotOutcome.DELIVERED);
            } catch (IOException refused) {
                context.trace().note(message.index(), () -> member.name() + " refuses a snapshot: " + refused.getMessage());
                answer.accept(SnapshotOutcome.FAILED);
            }
        });
    }

    @Override
    public void ask(PeerRequest request, Consumer<PeerAnswer> answer) {
        if (request.path().equals(MEMBERS_PATH)) {
            // Its callers ask only whether this process runs, so a paused one does not answer.
            call(() -> answer.accept(PeerAnswer.text(OK, "[]")));
            return;
        }
        if (request.path().equals(PriorityLoop.PATH)) {
            call(() -> priorities.ifPresentOrElse(loop -> loop.handle(request, Reply.of(answer, refusal -> answer.accept(PeerAnswer.text(UNAVAILABLE, "")))),
                    () -> answer.accept(PeerAnswer.text(NOT_FOUND, "404 page not found"))));
            return;
        }
        if (request.path().equals("/version")) {
            answer.accept(member.release().orElseThrow().versionAnswer());
            return;
        }
        run(() -> bundles.first(LeaseMachine.class).ifPresentOrElse(leases -> leases.handle(request,
                Reply.of(answer, refusal -> answer.accept(PeerAnswer.text(UNAVAILABLE, refusal.text())))),
                () -> answer.accept(PeerAnswer.text(UNAVAILABLE, Refusals.SERVER_STOPPED.text()))));
    }

    @Override
    public void unreachable(long peer) {
        run(() -> consensus().ifPresent(now -> now.peerUnreachable(peer)));
    }

    /** Pauses the process, but not its clock. */
    public void pause(long nanos) {
        host.pause(nanos);
    }

    boolean isPaused() {
        return host.isPaused();
    }

    public boolean isAlive() {
        return alive;
    }

    /** Empty while its bundle or that of the log is stopped. */
    public Optional<Consensus> consensus() {
        return parts.consensus().get();
    }

    /** The present status; empty like {@link #consensus}. */
    public Optional<ConsensusStatus> status() {
        return consensus().map(Consensus::status);
    }

    public NodeParts parts() {
        return parts;
    }

    public ProposalService proposals() {
        return proposals;
    }

    public PeerAddresses book() {
        return book;
    }

    public KeyValues keys() {
        return machines.slot(KeyValues.class);
    }

    public Cluster cluster() {
        return machines.slot(Cluster.class);
    }

    public Leases leases() {
        return machines.slot(Leases.class);
    }

    public Watches watches() {
        return machines.slot(Watches.class);
    }

    /** The thread of a client's connection to this process. */
    public Executor home() {
        return host.home();
    }

    /** Does something within the process, as a client's connection would, soon. */
    public void call(Runnable work) {
        host.after(0, work);
    }

    /** All election options that a simulated process has, as one. */
    private record AllElectionRules(Set<ElectionRule> rules) implements ElectionOption {

        @Override
        public String name() {
            return "rules";
        }

        @Override
        public String documentation() {
            return "";
        }
    }
}
