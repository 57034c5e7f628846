package io.tenon.cluster;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.NodeControl;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.Reconfiguration;
import io.tenon.api.config.Compat;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.PeerProgress;
import io.tenon.api.proposal.Precondition;
import io.tenon.spi.state.MembershipPort;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerLinks;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.spi.transport.PeerVersion;
import io.tenon.testkit.state.ImmediateProposals;
import io.tenon.testkit.state.MemoryTables;
import io.tenon.testkit.state.StateNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/** A cluster machine on a node in memory, whose proposals are applied at once. */
final class ClusterFixture {
    static final String BOOTSTRAP = "{\"id\":10276657743932975437,\"peerURLs\":[\"http://localhost:2380\"],\"name\":\"default\"}";
    static final CallContext CALL = new CallContext(Runnable::run, "");

    long unixSeconds = 1_700_000_000;

    final ImmediateProposals proposals = new ImmediateProposals();
    final FakeReconfiguration reconfiguration = new FakeReconfiguration(this::applyLogged);
    final FakePeerCalls calls = new FakePeerCalls();
    /** How long each connected member has been connected. */
    final Map<Long, Long> connectedNanos = new HashMap<>();
    /** The reasons with which the node was ended. */
    final List<String> ends = new ArrayList<>();
    /** The version that each member has connected with. */
    final Map<Long, PeerVersion> versions = new HashMap<>();
    /** The versions that the node was asked to restart with. */
    final List<Compat> restarts = new ArrayList<>();
    Optional<String> restartObstacle = Optional.empty();
    final ClusterMachine machine;
    final StateNode node;

    ClusterFixture(Compat compat, MemoryTables tables) {
        machine = new ClusterMachine(proposals, config(compat),
                new ClusterServices(reconfiguration, calls, new Links(), new Ends(ends), new Restart(), () -> Instant.ofEpochSecond(unixSeconds)));
        node = StateNode.start(tables, machine);
        proposals.connect(node);
    }

    private void applyLogged(ConfChange.Step step, String context, Reply<List<ClusterMember>> reply) {
        outcome(step, context).refusal().ifPresentOrElse(reply::refuse, () -> reply.accept(machine.members()));
    }

    MembershipPort.Outcome outcome(ConfChange.Step step, String context) {
        AtomicReference<MembershipPort.Outcome> applied = new AtomicReference<>();
        ConfChange change = new ConfChange(true, 7, ConfChange.Transition.AUTO, List.of(step), ByteString.copyFromUtf8(context));
        node.within(apply -> applied.set(machine.applyConfChange(apply, change)));
        return applied.get();
    }

    /** A fresh store, before its first entry. */
    static ClusterFixture fresh(Compat compat) {
        return new ClusterFixture(compat, new MemoryTables());
    }

    /** A store after the entry that every single member begins with. */
    static ClusterFixture bootstrapped(Compat compat) {
        ClusterFixture fixture = fresh(compat);
        fixture.change(ConfChange.Kind.ADD_VOTER, StateNode.MEMBER_ID, BOOTSTRAP);
        return fixture;
    }

    /** Applies a configuration change and returns the node id that consensus gets: 0 when it had no effect. */
    long change(ConfChange.Kind kind, long member, String context) {
        return outcome(new ConfChange.Step(kind, member), context).change().steps().getFirst().nodeId();
    }

    void apply(ClusterEntry entry) {
        node.apply(entry.proposal(EntryForm.V3_REQUEST, 0));
    }

    /** The member at {@code http://m<id>:1} has been connected for long, and answers with these versions. A member of Tenon follows its peers. */
    void connect(long member, PeerVersion.Program program, String server, String cluster) {
        versions.put(member, PeerVersion.read(program, server + ".1").orElseThrow());
        connectedNanos.put(member, Long.MAX_VALUE);
        calls.answers.put("http://m" + Long.toUnsignedString(member) + ":1" + VersionPoll.PATH, new PeerAnswer(200,
                program == PeerVersion.Program.TENON ? Map.of(VersionPoll.FOLLOWS_HEADER, "true") : Map.of(),
                ByteString.copyFromUtf8("{\"etcdserver\":\"" + server + ".1\",\"etcdcluster\":\"" + cluster + "\"}")));
    }

    /** Lets this many ticks of a tenth of a second go by. */
    void tick(int times) {
        for (int i = 0; i < times; i++) {
            node.tick(100_000_000);
        }
    }

    /** A row as text, or empty. */
    Optional<String> row(Bucket bucket, String key) {
        return node.saved().get(bucket, key.getBytes(StandardCharsets.UTF_8))
                .map(value -> new String(value, StandardCharsets.UTF_8));
    }

    static String resource(String name) {
        try (var stream = ClusterFixture.class.getResourceAsStream("/" + name)) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static NodeConfig config(Compat compat) {
        return config(compat, Map.of());
    }

    static NodeConfig config(Compat compat, Map<String, String> flags) {
        Map<String, String> given = new HashMap<>(flags);
        given.put("tenon-compat", compat.minorVersion());
        return Flags.parse(given);
    }

    private final class Links implements PeerLinks {

        @Override
        public OptionalLong connectedForNanos(long member) {
            return connectedNanos.containsKey(member) ? OptionalLong.of(connectedNanos.get(member)) : OptionalLong.empty();
        }

        @Override
        public Optional<PeerVersion> version(long member) {
            return Optional.ofNullable(versions.get(member));
        }
    }

    private final class Restart implements VersionRestart {

        @Override
        public Optional<String> obstacle() {
            return restartObstacle;
        }

        @Override
        public void begin(Compat version) {
            restarts.add(version);
        }
    }

    private record Ends(List<String> ends) implements NodeControl {

        @Override
        public void fail(String message) {
            ends.add("failed: " + message);
        }

        @Override
        public void finish(String message) {
            ends.add(message);
        }
    }

    /** Peers that answer at once, or never. */
    static final class FakePeerCalls implements PeerCalls {
        /** Answers by address and path; a member without one cannot be reached. */
        final Map<String, PeerAnswer> answers = new HashMap<>();
        final List<PeerRequest> requests = new ArrayList<>();
        final List<URI> asked = new ArrayList<>();
        /** If set, calls get neither an answer nor a refusal. */
        boolean silent;

        @Override
        public void call(URI base, PeerRequest request, Duration limit, Reply<PeerAnswer> reply) {
            requests.add(request);
            asked.add(base);
            PeerAnswer answer = answers.get(base + request.path());
            if (silent) {
                return;
            }
            if (answer == null) {
                reply.refuse(Refusal.unknown("no answer from " + base));
            } else {
                reply.accept(answer);
            }
        }
    }

    /** A log that applies changes at once, and a leader whose progress the test sets. */
    static final class FakeReconfiguration implements Reconfiguration {
        /** The step and the context of every change that was logged. */
        final List<String> logged = new ArrayList<>();
        /** Empty while this member does not lead. */
        Optional<LeaderProgress> progress = Optional.of(new LeaderProgress(0, new TreeMap<>()));
        /** If set, first attempts are lost in a change of leader, and their next steps are added to {@link #lost}. */
        boolean loses;
        final Deque<Runnable> lost = new ArrayDeque<>();
        private final Applier applier;

        /** Applies a change and answers. */
        interface Applier {
            void apply(ConfChange.Step step, String context, Reply<List<ClusterMember>> reply);
        }

        FakeReconfiguration(Applier applier) {
            this.applier = applier;
        }

        /** Notes how far a member's log reaches. */
        void match(long member, long index) {
            SortedMap<Long, PeerProgress> members = new TreeMap<>(progress.orElseThrow().members());
            members.put(member, new PeerProgress(index, index + 1, PeerProgress.State.REPLICATING));
            progress = Optional.of(new LeaderProgress(progress.get().commit(), members));
        }

        @Override
        public void change(ConfChange.Step step, String context, Reply<List<ClusterMember>> reply) {
            change(step, context, (_, refuse) -> refuse.accept(Refusals.LEADER_CHANGED), reply);
        }

        @Override
        public void change(ConfChange.Step step, String context, Precondition precondition, Reply<List<ClusterMember>> reply) {
            Runnable log = () -> {
                logged.add(step.kind() + " " + context);
                applier.apply(step, context, reply);
            };
            if (loses) {
                lost.add(() -> precondition.check(log, reply::refuse));
            } else {
                log.run();
            }
        }

        @Override
        public void progress(Reply<LeaderProgress> reply) {
            progress.ifPresentOrElse(reply::accept, () -> reply.refuse(Refusals.NOT_LEADER));
        }
    }
}
