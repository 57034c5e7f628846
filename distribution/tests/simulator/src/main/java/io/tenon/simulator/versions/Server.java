package io.tenon.simulator.versions;

import com.google.protobuf.ByteString;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.config.Compat;
import io.tenon.api.consensus.Message;
import io.tenon.api.proposal.Proposals;
import io.tenon.cluster.ClusterMachine;
import io.tenon.cluster.ClusterServices;
import io.tenon.cluster.VersionRestart;
import io.tenon.simulator.check.Violation;
import io.tenon.simulator.member.Interception;
import io.tenon.simulator.member.ServerRelease;
import io.tenon.simulator.member.SimulatedMember;
import io.tenon.simulator.member.SimulationContext;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerLinks;
import io.tenon.spi.transport.PeerVersion;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.Request;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A member with its program and version. A member of etcd is a node of Tenon without Tenon's precautions: it knows no version of a peer, logs the forms of its
 * own version, and fails on an entry that this version cannot apply.
 */
final class Server implements ServerRelease, VersionRestart {
    private static final long RESTART_NANOS = 1_500_000_000L;
    private static final int OK = 200;

    private final SimulatedMember member;
    private final Kind kind;
    private final List<Server> all;
    private final SimulationContext context;
    /** The entries up to here are from before its addition. */
    private final long addedAtIndex;
    /** The peers' versions as of the last message from each, since this member's start. */
    private final Map<Long, PeerVersion> known = new HashMap<>();
    private int minor;
    private ClusterMachine machine;
    private boolean following;

    /** Who changes the member's version. */
    enum Kind { ETCD, TENON_WITH_FLAG, TENON }

    /**
     * @param minor of the version 3.x
     */
    static Server of(SimulatedMember member, Kind kind, int minor, VersionedCluster cluster) {
        Server server = new Server(member, kind, cluster.servers(), cluster.context());
        server.minor = minor;
        member.release(server);
        cluster.servers().add(server);
        return server;
    }

    private Server(SimulatedMember member, Kind kind, List<Server> all, SimulationContext context) {
        this.member = member;
        this.kind = kind;
        this.all = all;
        this.context = context;
        addedAtIndex = context.cluster().lastCommitted();
    }

    SimulatedMember member() {
        return member;
    }

    Kind kind() {
        return kind;
    }

    int minor() {
        return minor;
    }

    /** The cluster bundle of its latest process. */
    ClusterMachine machine() {
        return machine;
    }

    /** True from its decision to follow its peers until its new start. */
    boolean isFollowing() {
        return following;
    }

    /** Stops it in order, and starts it a while later with this version. */
    void restartAs(int next) {
        member.stopped();
        minor = next;
        context.schedule().after(RESTART_NANOS, () -> {
            following = false;
            member.start();
        });
    }

    @Override
    public Map<String, String> flags() {
        return Map.of("tenon-compat", "3." + Math.max(minor, 5));
    }

    @Override
    public ClusterMachine cluster(Parts parts) {
        known.clear();
        PeerLinks links = new PeerLinks() {
            @Override
            public OptionalLong connectedForNanos(long other) {
                return context.network().connectedForNanos(member.id(), other);
            }

            @Override
            public Optional<PeerVersion> version(long other) {
                return versionOf(other);
            }
        };
        Proposals proposals = kind != Kind.ETCD ? parts.proposals() : Interception.of(Proposals.class, parts.proposals(), (method, arguments, target) -> {
            if (method.startsWith("propose")) {
                arguments[0] = inFormOfEtcd((InternalRaftRequest) arguments[0]);
            }
            return target.call();
        });
        machine = new ClusterMachine(proposals, parts.config(), new ClusterServices(parts.proposals(), parts.calls(), links, parts.control(), this));
        return machine;
    }

    /** Up to 3.5, etcd logs attributes and versions as v2 requests, whatever its peers are. The node that stands for 3.4 must not count itself as 3.5. */
    private InternalRaftRequest inFormOfEtcd(InternalRaftRequest request) {
        boolean ofVersion = request.hasClusterVersionSet() || request.getV2().getPath().equals("/0/version");
        String version = request.hasV2() ? request.getV2().getVal() : request.getClusterVersionSet().getVer();
        if (minor <= 5 && ofVersion) {
            return v2Put("/0/version", minor == 4 && version.equals("3.5.0") ? "3.4.0" : version);
        }
        if (minor <= 5 && request.hasClusterMemberAttrSet()) {
            var attributes = request.getClusterMemberAttrSet().getMemberAttributes();
            return v2Put("/0/members/" + Long.toHexString(member.id()) + "/attributes",
                    MemberJson.writeAttributes(attributes.getName(), attributes.getClientUrlsList()));
        }
        return request;
    }

    static InternalRaftRequest v2Put(String path, String value) {
        return InternalRaftRequest.newBuilder().setV2(Request.newBuilder().setMethod("PUT").setPath(path).setVal(value)).build();
    }

    /** A transport learns the version with the connection, and keeps it while the peer is down. */
    @Override
    public Optional<PeerVersion> versionOf(long other) {
        if (kind == Kind.ETCD) {
            return Optional.empty();
        }
        if (context.network().connectedForNanos(member.id(), other).isPresent()) {
            Server peer = find(other);
            known.put(other, new PeerVersion(peer.kind == Kind.ETCD ? PeerVersion.Program.ETCD : PeerVersion.Program.TENON, 3, peer.minor));
        }
        return Optional.ofNullable(known.get(other));
    }

    private Server find(long id) {
        return all.stream().filter(server -> server.member.id() == id).findFirst().orElseThrow();
    }

    @Override
    public PeerAnswer versionAnswer() {
        String text = "{\"etcdserver\":\"3.%d.1\",\"etcdcluster\":\"%s\"}".formatted(minor, machine.clusterVersion().orElse("not_decided"));
        return new PeerAnswer(OK, machine.followsPeers() ? Map.of("X-Tenon-Follows-Peers", "true") : Map.of(), ByteString.copyFromUtf8(text));
    }

    /** A real leader of etcd has replaced the entries of earlier versions by a snapshot, so those that it sends to a new member do not count. */
    @Override
    public void receives(Message message) {
        if (kind == Kind.ETCD) {
            long firstIndex = find(message.from()).kind == Kind.ETCD ? addedAtIndex + 1 : 0;
            EtcdReadsAll.check(member.name(), minor, message, firstIndex);
        }
    }

    @Override
    public Optional<String> obstacle() {
        return kind == Kind.TENON ? Optional.empty() : Optional.of("its version is fixed");
    }

    @Override
    public void begin(Compat version) {
        if (following) {
            return;
        }
        all.stream().filter(Server::isFollowing).findFirst().ifPresent(other -> {
            throw new Violation("FollowersRestartInTurn", "%s restarts while %s does".formatted(member.name(), other.member.name()));
        });
        following = true;
        context.trace().count(version.ordinal() + 5 > minor ? "member follows an upgrade" : "member follows a downgrade");
        context.schedule().after(0, () -> restartAs(version.ordinal() + 5));
    }

    @Override
    public String toString() {
        return "%s (%s 3.%d, %s)".formatted(member.name(), kind, minor, !member.isUp() ? "down"
                : "cluster " + machine.clusterVersion().orElse("?") + (machine.downgradeInfo().getEnabled() ? ", downgrading" : "")
                        + (machine.isAtRest() ? "" : ", not published") + machine.versionHold().map(hold -> ", " + hold).orElse(""));
    }
}
