package io.tenon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.config.Compat;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.ConfChange.Kind;
import io.tenon.api.maintenance.Maintenance;
import io.tenon.api.proposal.Proposals;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.testkit.state.ImmediateProposals;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.testkit.state.StateNode;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import io.tenon.wire.etcdserverpb.StatusResponse;
import io.tenon.wire.membershippb.Attributes;
import io.tenon.wire.membershippb.ClusterMemberAttrSetRequest;
import io.tenon.wire.membershippb.ClusterVersionSetRequest;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The answers of etcd 3.5.30 on a peer port, and cases that the recording lacks. */
class ClusterEndpointTest {
    private static final long M3 = 8892927503601074867L;
    private static final String RECORDED_CLUSTER = "a223a46688bd050b";
    private static final String RECORDED_VERSION = "3.5.30";

    private final ClusterFixture fixture = ClusterFixture.fresh(Compat.V3_5);
    private final ClusterEndpoint endpoint = endpoint(fixture, Compat.V3_5);

    private static ClusterEndpoint endpoint(ClusterFixture fixture, Compat compat) {
        return new ClusterEndpoint(ClusterFixture.config(compat), fixture.proposals, fixture.machine, maintenance(), StubGate.OPEN);
    }

    /** The answer of an endpoint whose cluster, in the place of this fixture's, does this with the arguments of each call. */
    private RecordedReply<PeerAnswer> promote(Consumer<Object[]> cluster, StubGate gate, Map<String, String> headers) {
        Cluster other = (Cluster) Proxy.newProxyInstance(Cluster.class.getClassLoader(), new Class<?>[] {Cluster.class}, (proxy, method, arguments) -> {
            cluster.accept(arguments);
            return null;
        });
        return RecordedReply.of(reply -> new ClusterEndpoint(ClusterFixture.config(Compat.V3_5), fixture.proposals, other, maintenance(), gate)
                .handle(new PeerRequest("POST", "/members/promote/1", "", headers, ByteString.EMPTY), reply));
    }

    /** Only the status is asked for. */
    @SuppressWarnings("unchecked")
    private static Maintenance maintenance() {
        return (Maintenance) Proxy.newProxyInstance(Maintenance.class.getClassLoader(), new Class<?>[] {Maintenance.class},
                (proxy, method, arguments) -> {
                    ((Reply<StatusResponse>) arguments[1]).accept(StatusResponse.newBuilder().setStorageVersion("3.6.0").build());
                    return null;
                });
    }

    private void member(long id, String name, int port) {
        fixture.change(Kind.ADD_VOTER, id, "{\"id\":" + Long.toUnsignedString(id) + ",\"peerURLs\":[\"http://127.0.0.1:" + port + "\"],\"name\":\""
                + name + "\"}");
        publish(id, name, port - 30);
    }

    private void publish(long id, String name, int clientPort) {
        fixture.node.apply(InternalRaftRequest.newBuilder().setClusterMemberAttrSet(ClusterMemberAttrSetRequest.newBuilder().setMemberID(id)
                .setMemberAttributes(Attributes.newBuilder().setName(name).addClientUrls("http://127.0.0.1:" + clientPort))).build());
    }

    private void recordedCluster() {
        member(MemberIds.parseHex("f74c15fc7ff3553a"), "m0", 41820);
        member(MemberIds.parseHex("48db18de8b4e0930"), "m1", 41821);
        member(MemberIds.parseHex("d686e33593235abd"), "m2", 41822);
        fixture.node.apply(InternalRaftRequest.newBuilder().setClusterVersionSet(ClusterVersionSetRequest.newBuilder().setVer("3.5.0")).build());
    }

    private PeerAnswer ask(PeerRequest request) {
        RecordedReply<PeerAnswer> reply = new RecordedReply<>();
        endpoint.handle(request, reply);
        fixture.tick(reply.done() ? 0 : 2);
        return reply.answer();
    }

    private static PeerRequest post(String path) {
        return new PeerRequest("POST", path, "", Map.of(), ByteString.EMPTY);
    }

    @Test
    void answersEqualRecordedOnesOfEtcd() {
        recordedCluster();
        for (String line : ClusterFixture.resource("peer-http.txt").lines().filter(text -> !text.startsWith("#")).toList()) {
            String[] columns = line.split("\t", -1);
            if (columns[1].endsWith("/" + M3) && fixture.machine.members().size() == 3) {
                fixture.change(Kind.ADD_LEARNER, M3, "{\"id\":" + M3 + ",\"peerURLs\":[\"http://127.0.0.1:41823\"],\"isLearner\":true}");
                publish(M3, "m3", 41793);
            }
            PeerAnswer answer = ask(new PeerRequest(columns[0], columns[1], "", Map.of(), ByteString.EMPTY));
            String cluster = answer.header("X-Etcd-Cluster-Id").replace(MemberIds.hex(StateNode.CLUSTER_ID), RECORDED_CLUSTER);
            String body = answer.body().toStringUtf8().replace("\"", "\\\"").replace("\n", "\\n")
                    .replace(Compat.V3_5.serverVersion(), RECORDED_VERSION);
            assertEquals(line, String.join("\t", columns[0], columns[1], String.valueOf(answer.status()), orDash(answer.header("Allow")),
                    orDash(answer.header("Content-Type")), orDash(cluster), '"' + body + '"'));
        }
    }

    private static String orDash(String header) {
        return header.isEmpty() ? "-" : header;
    }

    @Test
    void undecidedVersionIsReported() {
        assertEquals("{\"etcdserver\":\"3.5.33\",\"etcdcluster\":\"not_decided\"}", ask(PeerRequest.get("/version")).body().toStringUtf8());
        RecordedReply<PeerAnswer> newer = new RecordedReply<>();
        endpoint(fixture, Compat.V3_6).handle(PeerRequest.get("/version"), newer);
        assertEquals("{\"etcdserver\":\"3.6.14\",\"etcdcluster\":\"not_decided\",\"storage\":\"3.6.0\"}", newer.answer().body().toStringUtf8());
    }

    @Test
    void laggingLearnerIsNotPromoted() {
        recordedCluster();
        fixture.change(Kind.ADD_LEARNER, M3, "{\"id\":" + M3 + ",\"peerURLs\":[\"http://127.0.0.1:41823\"],\"isLearner\":true}");
        fixture.reconfiguration.match(StateNode.MEMBER_ID, 100);
        fixture.reconfiguration.match(M3, 89);
        PeerAnswer lags = ask(post("/members/promote/" + M3));
        assertEquals("412 etcdserver: can only promote a learner member which is in sync with leader\n", lags.status() + " " + lags.body().toStringUtf8());
        PeerAnswer failed = promote(arguments -> ((Reply<?>) arguments[2]).refuse(Refusals.REQUEST_TIMED_OUT), StubGate.OPEN, Map.of()).answer();
        assertEquals("500 {\"message\":\"Internal Server Error\"}", failed.status() + " " + failed.body().toStringUtf8());
    }

    @Test
    void promotionCarriesTokenOfCaller() {
        RecordedReply<String> token = new RecordedReply<>();
        promote(arguments -> token.accept(((CallContext) arguments[1]).token()), StubGate.OPEN, Map.of("authorization", "Bearer abc"));
        assertEquals("abc", token.answer());
    }

    @Test
    void promotionWithoutPermissionIsRefused() {
        PeerAnswer refused = promote(arguments -> {
            throw new AssertionError("promoted");
        }, new StubGate(Optional.of(Refusals.PERMISSION_DENIED)), Map.of()).answer();
        assertEquals("500 {\"message\":\"Internal Server Error\"}", refused.status() + " " + refused.body().toStringUtf8());
    }

    @Test
    void requestsAreRefusedBeforeNodeRuns() {
        Proposals none = new ImmediateProposals() {
            @Override
            public ResponseHeader header(long revision) {
                throw Refusals.SERVER_STOPPED.asException();
            }
        };
        RecordedReply<PeerAnswer> reply = new RecordedReply<>();
        new ClusterEndpoint(ClusterFixture.config(Compat.V3_5), none, fixture.machine, maintenance(), StubGate.OPEN).handle(PeerRequest.get("/members"), reply);
        assertEquals(Refusals.SERVER_STOPPED, reply.refusal());
    }

    /** A gate that lets all callers in, or none. */
    private record StubGate(Optional<Refusal> refusal) implements Gate {
        static final StubGate OPEN = new StubGate(Optional.empty());

        @Override
        public boolean isOpen() {
            return refusal.isEmpty();
        }

        @Override
        public void admit(Demand demand, CallContext call, Reply<Admission> reply) {
            if (refusal.isPresent()) {
                reply.refuse(refusal.get());
                return;
            }
            reply.accept(new Admission() {

                @Override
                public CallContext call() {
                    return call;
                }

                @Override
                public boolean holds() {
                    return true;
                }
            });
        }
    }

    @ParameterizedTest
    @CsvSource({"ADD_VOTER, 3.6.0, 200, 3.6.0", "ADD_LEARNER, 3.6.0, 503, not_decided", "ADD_LEARNER, 3.5.0, 503, 3.5.0"})
    void learnerTellsEtcdNothingThatFailsAJoin(ConfChange.Kind kind, String version, int status, String told) {
        ClusterFixture member = ClusterFixture.fresh(Compat.V3_6);
        member.change(kind, StateNode.MEMBER_ID, ClusterFixture.BOOTSTRAP.replace("}", ",\"isLearner\":" + (kind == ConfChange.Kind.ADD_LEARNER) + "}"));
        member.apply(new ClusterEntry.Version(ClusterVersion.of(version)));
        BiFunction<String, String, PeerAnswer> ask = (path, agent) -> RecordedReply.<PeerAnswer>of(reply -> endpoint(member, Compat.V3_6)
                .handle(new PeerRequest("GET", path, "", Map.of("User-Agent", agent), ByteString.EMPTY), reply)).answer();
        for (String path : List.of("/members", "/downgrade/enabled")) {
            assertEquals(List.of(status, 200), List.of(ask.apply(path, "Go-http-client/1.1").status(), ask.apply(path, "curl/8").status()));
        }
        String versions = ask.apply("/version", "Go-http-client/1.1").body().toStringUtf8();
        assertTrue(versions.startsWith("{\"etcdserver\":\"3.6.14\",\"etcdcluster\":\"" + told + "\""), versions);
    }
}
