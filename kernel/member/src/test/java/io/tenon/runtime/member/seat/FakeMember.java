package io.tenon.runtime.member.seat;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.ConsensusStatus.Role;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.PeerProgress;
import io.tenon.api.consensus.Proposal;
import io.tenon.api.consensus.ReadIndexReply;
import io.tenon.api.consensus.Snapshot;
import io.tenon.runtime.member.Node;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.bootstrap.Bootstrap;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.consensus.ElectionOptions;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.runtime.member.folder.LocalEngineDirectory;
import io.tenon.runtime.member.leader.LeadershipHandover;
import io.tenon.runtime.member.loop.WaitStrategy;
import io.tenon.runtime.member.peer.PeerAddresses;
import io.tenon.runtime.member.peer.Transports;
import io.tenon.runtime.member.snapshot.EtcdDatabaseFiles;
import io.tenon.runtime.member.storage.FakeEngineSession;
import io.tenon.spi.consensus.ConsensusProvider;
import io.tenon.spi.log.InspectedLog;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogRecovery;
import io.tenon.spi.log.LogSession;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.state.MembershipPort;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.transport.PeerTransport;
import io.tenon.testkit.ManualLoopHost;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A running member whose providers are fakes that record their calls. It uses only the test's thread: while a seat waits, the loops of the
 * member are stepped.
 */
final class FakeMember implements WaitStrategy, DeployedProviders {
    final List<String> happened = new ArrayList<>();
    final List<Proposal> proposed = new ArrayList<>();
    final ElectionOptions options = new ElectionOptions();
    final Transports transports = new Transports();
    final LogStore log = log("log");
    final StorageEngine engine = engine("table");
    final ConsensusProvider consensus = consensus("raft");
    final NodeParts parts;
    final Seats seats;
    final LeadershipHandover leadership;
    final List<ClusterMember> members = new ArrayList<>();
    /** Members that do not take leadership over. */
    final Set<Long> unresponsive = new HashSet<>();
    /** Members to which the transport of {@link #lead} has no connection. */
    final Set<Long> disconnected = new HashSet<>();
    /** Members that begin an election when they get leadership, and never end it. */
    final Set<Long> neverElected = new HashSet<>();
    /** Entries that are logged, and applied. */
    private long applied;
    /** The leader that consensus reports. */
    long leader = 2;
    int readRequests;
    private OptionalLong winsAtNanos = OptionalLong.empty();
    private final ManualLoopHost host = new ManualLoopHost();
    private final FakeEngineSession rows = new FakeEngineSession();
    private final List<Object> deployed = new ArrayList<>();

    private record Made(NodeParts parts, MemberSeats seats) {
    }

    FakeMember(Path folder) throws IOException, StartRefusedException {
        NodeConfig config = Flags.parse(Map.of("name", "a", "data-dir", folder.toString(), "tenon-storage-engine", "table"));
        deployed.addAll(List.of(log, engine, consensus, cluster(), machine("v2store", 15, 1), machine("lease", 20, 1), machine("auth", 25, 1),
                machine("mvcc", 30, 1)));
        Node node = new Node(config, new Node.Environment(host, new LocalEngineDirectory(DataDirectory.of(config)), () -> 1_000, () -> 1,
                new Alone(), new PeerAddresses(), EtcdDatabaseFiles.none(), happened::add));
        Made made = node.start(new Node.Providers(log, engine, consensus, all(StateMachine.class), Set.of()), started -> new Made(started,
                MemberSeats.of(node, started, config.timing(), new MemberSeats.Host(this, options, transports, this,
                        leaving -> happened.add("engine " + leaving.id() + " leaves")))));
        parts = made.parts();
        seats = new Seats(made.seats().with(List.of()));
        leadership = made.seats().leadership();
        host.stepUntilIdle();
        happened.clear();
    }

    /** It has no log, and no cluster to ask. */
    private static final class Alone implements Bootstrap {

        @Override
        public LogBeginning decide() {
            return LogBeginning.empty(new LogIdentity(1, 2));
        }

        @Override
        public void resume(LogIdentity identity) {
            // There is no other member to ask.
        }
    }

    void deploy(Object provider) throws IOException, StartRefusedException {
        deployed.add(provider);
        seats.arrive(provider);
        host.stepUntilIdle();
    }

    void withdraw(Object provider) throws IOException {
        deployed.remove(provider);
        seats.leave(provider);
        host.stepUntilIdle();
    }

    /** As if so many entries were logged and applied. */
    void apply(long upTo) {
        applied = upTo;
        LogMark mark = new LogMark(1, upTo);
        parts.applyLoop().mustRun(() -> {
            parts.applyLoop().replacing(mark);
            parts.applyLoop().replaced(mark);
        });
        host.stepUntilIdle();
    }

    /** What is missing, by its name. */
    Set<String> missing() {
        Set<String> missing = new TreeSet<>();
        seats.lacks().forEach(lack -> missing.add(lack.missing()));
        return missing;
    }

    StateMachine machine(String id) {
        return all(StateMachine.class).stream().filter(machine -> machine.id().equals(id)).findFirst().orElseThrow();
    }

    StateMachine machine(String id, int order, int version) {
        return new FakeStateMachine(happened, id, order, version);
    }

    /** The machine that knows the members. */
    private StateMachine cluster() {
        return (StateMachine) proxy((_, method, arguments) -> switch (method.getName()) {
            case "members" -> members;
            case "removed" -> Set.of();
            case "confState" -> ConfState.EMPTY;
            default -> method.invoke(machine("cluster", 10, 1), arguments);
        }, StateMachine.class, MembershipPort.class);
    }

    StorageEngine engine(String id) {
        return new StorageEngine() {

            @Override
            public String id() {
                return id;
            }

            @Override
            public int formatVersion() {
                return 1;
            }

            @Override
            public EngineSession open(Path folder, io.tenon.spi.storage.EngineOptions with) {
                happened.add(id + " opened");
                return rows;
            }
        };
    }

    LogStore log(String name) {
        return (LogStore) proxy((_, method, _) -> switch (method.getName()) {
            case "identify" -> Optional.empty();
            case "create", "open" -> {
                happened.add(name + " opened");
                yield session(name);
            }
            case "inspect" -> {
                happened.add(name + " opened");
                yield InspectedLog.of(session(name));
            }
            default -> throw new AssertionError(method);
        }, LogStore.class);
    }

    private LogSession session(String name) {
        LogRecovery found = new LogRecovery(Snapshot.EMPTY, HardState.EMPTY, 1, applied, 1, 0);
        return (LogSession) proxy((_, method, _) -> switch (method.getName()) {
            case "identity" -> new LogIdentity(1, 2);
            case "recovery" -> found;
            case "firstIndex" -> 1L;
            case "lastIndex" -> applied;
            case "close", "handOver" -> happened.add(name + " closed") ? Optional.empty() : name;
            default -> throw new AssertionError(method);
        }, LogSession.class);
    }

    ConsensusProvider consensus(String name) {
        return start -> {
            happened.add(name + " started with " + start.rules());
            return (Consensus) proxy((_, method, arguments) -> switch (method.getName()) {
                case "status" -> status();
                case "propose" -> proposed.add((Proposal) arguments[0]) ? null : name;
                case "changeRules" -> happened.add(name + " goes by " + arguments[0]) ? null : name;
                case "receive" -> happened.add(name + " hears of leader " + ((Message) arguments[0]).from());
                case "progress" -> tellProgress(arguments[0]);
                case "transferLeadership" -> transfer(name, (Long) arguments[0]);
                case "readIndex" -> {
                    readRequests++;
                    ((ReadIndexReply) arguments[0]).confirmed(0);
                    yield name;
                }
                case "close" -> happened.add(name + " closed") ? null : name;
                case "beginLeaving" -> {
                    ((Runnable) arguments[0]).run();
                    yield name;
                }
                case "holdsForwardedProposals", "decidesAloneSince", "isLogStalled" -> false;
                case "logWait" -> Duration.ZERO;
                case "applied", "endLeaving", "votersConnected" -> null;
                default -> throw new AssertionError(method);
            }, Consensus.class);
        };
    }

    private ConsensusStatus status() {
        if (winsAtNanos.isPresent() && host.nowNanos() - winsAtNanos.getAsLong() < 0) {
            return new ConsensusStatus(1, Role.CANDIDATE, 0, 1, 0, 0, false, Set.of(), 0);
        }
        return new ConsensusStatus(1, leader == 1 ? Role.LEADER : Role.FOLLOWER, leader, 1, 0, 0, false, Set.of(), 0);
    }

    /** After {@link #lead}: the member is only a candidate for this time. */
    void campaignFor(Duration time) {
        winsAtNanos = OptionalLong.of(host.nowNanos() + time.toNanos());
    }

    @SuppressWarnings("unchecked") // The type of the method's argument.
    private boolean tellProgress(Object told) {
        PeerProgress caughtUp = new PeerProgress(0, 1, PeerProgress.State.REPLICATING);
        ((Consumer<SortedMap<Long, PeerProgress>>) told).accept(new TreeMap<>(Map.of(2L, caughtUp, 3L, caughtUp)));
        return true;
    }

    private boolean transfer(String name, long target) {
        if (target == 1) {
            return happened.add(name + (leader == 1 ? " gives the transfer up" : " asks for leadership of 1"));
        }
        leader = unresponsive.contains(target) ? leader : neverElected.contains(target) ? 0 : target;
        return happened.add(name + " hands over to " + target);
    }

    /** Makes this member the leader of three, which have been connected for these times. */
    void lead(Duration second, Duration third) {
        for (long id = 1; id <= 3; id++) {
            members.add(ClusterMember.ofBootstrap(id, "m" + id, List.of()));
        }
        transports.add((PeerTransport) Proxy.newProxyInstance(FakeMember.class.getClassLoader(), new Class<?>[] {PeerTransport.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "name" -> "connected";
                    case "order" -> 1;
                    case "hasIdentified" -> !disconnected.contains(arguments[0]);
                    case "connectedForNanos" -> disconnected.contains(arguments[0]) ? OptionalLong.empty()
                            : OptionalLong.of((arguments[0].equals(2L) ? second : third).toNanos());
                    default -> true;
                }));
        leader = 1;
    }

    static Object proxy(InvocationHandler handler, Class<?>... contracts) {
        return Proxy.newProxyInstance(FakeMember.class.getClassLoader(), contracts, (proxy, method, arguments) -> switch (method.getName()) {
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            case "toString" -> contracts[0].getSimpleName();
            default -> method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, arguments) : handler.invoke(proxy, method, arguments);
        });
    }

    @Override
    public <P> List<P> all(Class<P> contract) {
        return deployed.stream().filter(contract::isInstance).map(contract::cast).toList();
    }

    @Override
    public <T> T await(CompletableFuture<T> answer, Duration most, String from) {
        if (!until(answer::isDone, most)) {
            throw new IllegalStateException(from + " does not answer");
        }
        return answer.join();
    }

    @Override
    public boolean until(BooleanSupplier condition, Duration most) {
        long endNanos = host.nowNanos() + most.toNanos();
        while (!condition.getAsBoolean()) {
            if (host.nowNanos() - endNanos >= 0) {
                return false;
            }
            if (host.step() == 0) {
                host.advance(Duration.ofMillis(50));
            }
        }
        return true;
    }

    void pause(Duration time) {
        until(() -> false, time);
    }
}
