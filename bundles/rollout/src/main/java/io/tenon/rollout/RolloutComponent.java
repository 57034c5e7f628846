package io.tenon.rollout;

import io.tenon.api.ClientAddresses;
import io.tenon.api.NodeControl;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.call.ClientCalls;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.status.Lack;
import io.tenon.api.status.NodeStatus;
import io.tenon.api.status.ProblemSource;
import io.tenon.api.status.StatusBoard;
import io.tenon.api.swap.EngineSwaps;
import io.tenon.rollout.code.SignedJars;
import io.tenon.rollout.member.EngineChange;
import io.tenon.rollout.member.MemberParts;
import io.tenon.rollout.member.MemberPolicy;
import io.tenon.rollout.member.MemberValues;
import io.tenon.rollout.member.StateFile;
import io.tenon.rollout.member.TaskRunner;
import io.tenon.rollout.peer.JarTransfer;
import io.tenon.rollout.peer.PeerAccess;
import io.tenon.rollout.peer.PeerTrust;
import io.tenon.rollout.peer.ReportExchange;
import io.tenon.rollout.probe.MemberProbe;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.rules.LocalCondition;
import io.tenon.spi.backup.ChoiceSource;
import io.tenon.spi.node.StartCheck;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerLinks;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.tls.TlsFlags;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** Connects the {@link RolloutAgent} to its member, and holds the member's start until it has the cluster's choices. Thread-safe. */
@Component(service = {}, immediate = true)
public final class RolloutComponent implements RolloutAgent.Host, StartCheck, PeerEndpoint {
    /** A start that is held for a shorter time is not reported. */
    private static final long LACK_DELAY_MILLIS = 2_000;
    private static final long MEMBERS_TIMEOUT_MILLIS = 10_000;

    private final BundleContext bundles;
    private final MemberValues values;
    private final MemberPolicy policy;
    private final Cluster cluster;
    private final NodeControl node;
    private final MemberProbe probe;
    private final PeerAccess access;
    private final JarTransfer transfer;
    private final ChoiceRecovery recovery;
    private final RolloutAgent agent;
    private final boolean hadState;
    /** Peers that share the authority with clients may have choices from 0.4.0, which trusted them. */
    private final boolean sharesAuthority;
    private final List<ServiceRegistration<?>> services;
    private volatile List<ClusterMember> members = List.of();
    private volatile long caughtUpMillis = Long.MAX_VALUE;
    private volatile boolean mayServe;
    /** Owned by the agent's thread. */
    private CompletableFuture<Void> membersAnswer = CompletableFuture.completedFuture(null);
    private long membersAskedMillis;
    private Optional<Lack> lack = Optional.empty();
    private Optional<ServiceRegistration<Lack>> shownLack = Optional.empty();

    /** The slots with which this bundle reaches other members. */
    @Component(service = PeerPorts.class)
    public static final class PeerPorts {
        private final PeerAccess access;
        private final Cluster cluster;

        @Activate
        public PeerPorts(@Reference NodeConfig config, @Reference(target = Slot.TARGET) PeerBook book, @Reference(target = Slot.TARGET) PeerCalls calls,
                         @Reference(target = Slot.TARGET) PeerLinks links, @Reference(target = Slot.TARGET) Cluster cluster) {
            access = new PeerAccess(book, calls, links, PeerTrust.of(config));
            this.cluster = cluster;
        }
    }

    @Activate
    public RolloutComponent(BundleContext bundles, @Reference NodeConfig config, @Reference PeerPorts peers, @Reference MemberProbe probe,
                            @Reference(target = Slot.TARGET) StatusBoard board, @Reference(target = Slot.TARGET) BundleChoices choices,
                            @Reference(target = Slot.TARGET) EngineSwaps swaps, @Reference(target = Slot.TARGET) ClientCalls calls,
                            @Reference(target = Slot.TARGET) NodeControl node) {
        this.bundles = bundles;
        this.node = node;
        this.probe = probe;
        cluster = peers.cluster;
        access = peers.access;
        Path folder = config.dataDirectory().resolve("member").resolve("tenon").resolve("rollout");
        Optional<Path> signers = Optional.of(config.text("tenon-rollout-signers-file")).filter(file -> !file.isEmpty()).map(Path::of);
        var jars = new SignedJars(folder.resolve("jars"), signers, Optional.ofNullable(bundles.getProperty("tenon.installation")).map(Path::of));
        values = new MemberValues(config, choices, board, jars);
        transfer = new JarTransfer(jars, access);
        policy = MemberPolicy.of(config, jars);
        // In a serving member, "config set" has restarted this bundle. The kernel takes that change back if the bundle fails.
        if (bundles.getServiceReference(ClientAddresses.class) != null) {
            refusalOfLocks().ifPresent(reason -> {
                throw BadFlagException.refused(reason);
            });
        }
        var parts = new MemberParts(values, policy, new EngineChange(swaps, values), transfer);
        var file = new StateFile(folder.resolve("STATE"));
        recovery = new ChoiceRecovery(values);
        hadState = access.trust().mode() != PeerTrust.Mode.OFF && (file.exists() || recovery.isRestored());
        sharesAuthority = access.trust().mode() != PeerTrust.Mode.OFF && new TlsFlags(config.flags(), config.dataDirectory()).sharedAuthority().isPresent();
        agent = new RolloutAgent(this, file, access, new TaskRunner(parts, probe, calls, node));
        Supplier<Optional<String>> release = () -> values.patchRelease(agent.state().adopted());
        services = List.of(bundles.registerService(new String[] {StartCheck.class.getName(), PeerEndpoint.class.getName()}, this, new Hashtable<>()),
                bundles.registerService(SignedJars.class, jars, new Hashtable<>()),
                bundles.registerService(Rollouts.class, new ShellRequests(agent, access.trust(), board, transfer), new Hashtable<>()),
                bundles.registerService(new String[] {ChoiceSource.class.getName(), ProblemSource.class.getName()}, recovery, new Hashtable<>()),
                bundles.registerService(Supplier.class, release, new Hashtable<>(Map.of("tenon.patch.release", true))));
        agent.start();
        if (hadState) {
            agent.wake();
        }
    }

    /** The kernel does not ask the check of a bundle that starts in a serving member. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindClientAddresses(ClientAddresses addresses) {
        if (!mayServe) {
            caughtUpMillis = Math.min(caughtUpMillis, agent.nowMillis());
            mayServe = true;
            agent.wake();
        }
    }

    void unbindClientAddresses(ClientAddresses addresses) {
        // An update of the listener does not begin another start.
    }

    @Override
    public boolean passed() {
        if (access.trust().mode() == PeerTrust.Mode.OFF && recovery.isRestored()) {
            node.fail("this member was recovered with the cluster's choices, which it cannot adopt with --tenon-rollout=off. " + recovery.advice());
            return false;
        }
        if (caughtUpMillis == Long.MAX_VALUE) {
            // The member adopts no choice before it has caught up.
            Optional<String> refusal = refusalOfLocks();
            if (refusal.isPresent()) {
                node.fail(refusal.get());
                return false;
            }
            caughtUpMillis = agent.nowMillis();
            // A member whose cluster can have no choices starts as it would without this bundle.
            mayServe = !hadState && !sharesAuthority && !access.hasTrustedPeer(identity().orElseThrow().memberId());
            if (!mayServe) {
                agent.askAll();
            }
        }
        return mayServe;
    }

    private Optional<String> refusalOfLocks() {
        return policy.refusalOfLocks(values.config().flags().keySet(), values.choices().bundles().stream().map(PlannedBundle::name).toList())
                .filter(_ -> access.trust().mode() != PeerTrust.Mode.OFF);
    }

    @Override
    public List<String> paths() {
        return List.of(ReportExchange.PATH, JarTransfer.PATH);
    }

    @Override
    public int mostBodyBytes() {
        return 0;
    }

    @Override
    public void handle(PeerRequest request, Reply<PeerAnswer> reply) {
        if (!request.method().equals("GET")) {
            reply.accept(PeerAnswer.text(405, "Method Not Allowed"));
        } else if (access.trust().mode() == PeerTrust.Mode.OFF) {
            reply.accept(PeerAnswer.text(403, "has --tenon-rollout=off"));
        } else if (request.path().equals(JarTransfer.PATH)) {
            transfer.serve(request, reply);
        } else {
            agent.ask(request, reply);
        }
    }

    @Override
    public String name() {
        return values.config().name();
    }

    @Override
    public Optional<NodeIdentity> identity() {
        return values.board().read().running().map(NodeStatus.Running::identity);
    }

    @Override
    public Optional<ConsensusStatus> consensus() {
        return values.board().read().running().flatMap(NodeStatus.Running::consensus);
    }

    @Override
    public LocalCondition condition(ConsensusStatus consensus, Map<ChoiceSubject, String> adopted) {
        askForMembers();
        // A member that is off asks no peer, so it must not wait for answers.
        boolean awaitsChoices = caughtUpMillis != Long.MAX_VALUE && access.trust().mode() != PeerTrust.Mode.OFF;
        return new LocalCondition(consensus.term(), consensus.leader(), members, awaitsChoices, values.all(adopted), probe.obstacle(),
                values.board().read().running().map(NodeStatus.Running::revision).orElse(0L));
    }

    /** The answer is late only while the bundle cluster is replaced or faulty. The last list serves until then. */
    private void askForMembers() {
        if (agent.nowMillis() - MEMBERS_TIMEOUT_MILLIS < membersAskedMillis && !membersAnswer.isDone()) {
            return;
        }
        membersAskedMillis = agent.nowMillis();
        CompletableFuture<Void> answered = new CompletableFuture<>();
        membersAnswer = answered;
        RolloutAgent.OTHER_BUNDLES.execute(() -> cluster.memberList(MemberListRequest.getDefaultInstance(), NodeOwner.READER, Reply.of(list -> {
            List<ClusterMember> before = members;
            members = list.getMembersList().stream()
                    .map(member -> new ClusterMember(member.getID(), member.getPeerURLsList(), member.getIsLearner(), member.getName(), List.of())).toList();
            answered.complete(null);
            if (!members.equals(before)) {
                agent.wake();
            }
        }, _ -> answered.complete(null))));
    }

    @Override
    public List<ChoiceSubject> copies() {
        return values.copies();
    }

    @Override
    public void restore(StateFile file) throws IOException {
        recovery.restore(file);
    }

    @Override
    public void onStep(RolloutAgent.State state) {
        recovery.onStep(state, members);
        if (state.startObstacle().isEmpty()) {
            mayServe = true;
        }
        Optional<Lack> now = state.startObstacle().filter(_ -> !mayServe && agent.nowMillis() - LACK_DELAY_MILLIS >= caughtUpMillis)
                .map(reason -> new Lack("the cluster's choices", "clients", reason));
        if (!now.equals(lack)) {
            lack = now;
            shownLack.ifPresent(ServiceRegistration::unregister);
            shownLack = now.map(shown -> bundles.registerService(Lack.class, shown, new Hashtable<>()));
        }
    }

    @Override
    public void fail(String message) {
        node.fail(message);
    }

    @Deactivate
    void close() throws InterruptedException {
        services.forEach(ServiceRegistration::unregister);
        agent.close();
        probe.end();
    }
}
