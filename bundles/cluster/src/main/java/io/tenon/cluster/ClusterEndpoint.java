package io.tenon.cluster;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.config.Compat;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.maintenance.Maintenance;
import io.tenon.api.proposal.Proposals;
import io.tenon.cluster.Promotions.PromotionCall;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.wire.etcdserverpb.Member;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import io.tenon.wire.etcdserverpb.MemberPromoteRequest;
import io.tenon.wire.etcdserverpb.MemberPromoteResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Answers other members' questions about the cluster, as etcd does. Only a learner withholds from etcd what could fail its start or its join (ADR 21).
 * Thread-safe.
 */
@Component(service = PeerEndpoint.class)
public final class ClusterEndpoint implements PeerEndpoint {
    static final String MEMBERS = "/members";
    static final String DOWNGRADE_ENABLED = "/downgrade/enabled";
    private static final List<String> PATHS = List.of(MEMBERS, PromotionCall.PATH, VersionPoll.PATH, DOWNGRADE_ENABLED);
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int NO_SUCH_METHOD = 405;
    private static final int PRECONDITION_FAILED = 412;
    private static final int FAILED = 500;
    private static final int UNAVAILABLE = 503;
    private static final String JSON = "application/json";
    private static final String BEARER = "Bearer ";
    private static final String INTERNAL_ERROR = "{\"message\":\"Internal Server Error\"}";

    private final Compat compat;
    private final Proposals proposals;
    private final Cluster cluster;
    private final Maintenance maintenance;
    private final Gate gate;

    @Activate
    public ClusterEndpoint(@Reference NodeConfig config, @Reference(target = Slot.TARGET) Proposals proposals,
                           @Reference(target = Slot.TARGET) Cluster cluster, @Reference(target = Slot.TARGET) Maintenance maintenance,
                           @Reference(target = Slot.TARGET) Gate gate) {
        compat = config.compat();
        this.proposals = proposals;
        this.cluster = cluster;
        this.maintenance = maintenance;
        this.gate = gate;
    }

    @Override
    public List<String> paths() {
        return PATHS;
    }

    /** No request has a body that matters. */
    @Override
    public int mostBodyBytes() {
        return 1 << 10;
    }

    @Override
    public void handle(PeerRequest request, Reply<PeerAnswer> reply) {
        String method = request.path().startsWith(PromotionCall.PATH) ? "POST" : "GET";
        if (!request.method().equals(method)) {
            reply.accept(with(PeerAnswer.text(NO_SUCH_METHOD, "Method Not Allowed"), "Allow", method));
            return;
        }
        if (!request.mayBeFromEtcd() || method.equals("POST")) {
            answer(request, reply);
            return;
        }
        long self;
        try {
            self = proposals.header(0).getMemberId();
        } catch (RefusedException notRunning) {
            answerAsLearner(request, reply);
            return;
        }
        cluster.memberList(MemberListRequest.getDefaultInstance(), new CallContext(Runnable::run, ""), reply.step(list -> {
            if (list.getMembersList().stream().anyMatch(member -> member.getID() == self && !member.getIsLearner())) {
                answer(request, reply);
            } else {
                answerAsLearner(request, reply);
            }
        }));
    }

    private void answer(PeerRequest request, Reply<PeerAnswer> reply) {
        try {
            switch (request.path()) {
                case MEMBERS -> members(reply);
                case VersionPoll.PATH -> version(cluster.clusterVersion(), reply);
                case DOWNGRADE_ENABLED -> downgradeEnabled(reply);
                default -> promote(request, reply);
            }
        } catch (RefusedException notRunning) {
            reply.refuse(notRunning.refusal());
        }
    }

    /**
     * A member of etcd that joins believes the first list that it gets, and ends if any member reports a newer cluster. It skips errors. A leader needs the
     * server's version, and one of 3.5 also that of the cluster, which is then too old to end any member.
     */
    private void answerAsLearner(PeerRequest request, Reply<PeerAnswer> reply) {
        if (request.path().equals(VersionPoll.PATH)) {
            version(cluster.clusterVersion().filter(version -> !ClusterVersion.of(version).release().atLeast(Compat.V3_6)), reply);
        } else {
            reply.accept(PeerAnswer.text(UNAVAILABLE, "this member of Tenon has no vote yet; ask a voter"));
        }
    }

    private void members(Reply<PeerAnswer> reply) {
        String clusterId = clusterId();
        cluster.memberList(MemberListRequest.getDefaultInstance(), new CallContext(Runnable::run, ""),
                MemberMessages.<MemberListResponse, PeerAnswer>mapped(reply, list -> members(list.getMembersList(), clusterId)));
    }

    private static PeerAnswer members(List<Member> members, String clusterId) {
        String text = MemberMessages.json(members.stream().map(MemberMessages::toMember).toList());
        return ofCluster(PeerAnswer.of(OK, JSON, ByteString.copyFromUtf8(text)), clusterId);
    }

    private void version(Optional<String> clusterVersion, Reply<PeerAnswer> reply) {
        String versions = "{\"etcdserver\":" + text(compat.serverVersion()) + ",\"etcdcluster\":" + text(clusterVersion.orElse("not_decided"));
        if (!compat.atLeast(Compat.V3_6)) {
            reply.accept(versionAnswer(versions + "}"));
            return;
        }
        Consumer<String> answer = storage -> reply.accept(versionAnswer(versions + ",\"storage\":" + text(storage.isEmpty() ? "unknown" : storage) + "}"));
        maintenance.status(new CallContext(Runnable::run, ""), Reply.of(status -> answer.accept(status.getStorageVersion()), refusal -> answer.accept("")));
    }

    private PeerAnswer versionAnswer(String json) {
        PeerAnswer answer = PeerAnswer.of(OK, JSON, ByteString.copyFromUtf8(json));
        return cluster.followsPeers() ? with(answer, VersionPoll.FOLLOWS_HEADER, "true") : answer;
    }

    private static String text(String value) {
        return MemberJson.appendText(new StringBuilder(), value).toString();
    }

    private void downgradeEnabled(Reply<PeerAnswer> reply) {
        String clusterId = clusterId();
        proposals.awaitLinearizable(Reply.of(index -> {
            String enabled = String.valueOf(cluster.downgradeInfo().getEnabled());
            reply.accept(ofCluster(PeerAnswer.of(OK, "text/plain", ByteString.copyFromUtf8(enabled)), clusterId));
        }, refusal -> reply.accept(ofCluster(PeerAnswer.text(FAILED, "failed linearized read"), clusterId))));
    }

    private void promote(PeerRequest request, Reply<PeerAnswer> reply) {
        String clusterId = clusterId();
        String text = request.path().substring(PromotionCall.PATH.length());
        long id;
        try {
            id = Long.parseUnsignedLong(text);
        } catch (NumberFormatException none) {
            reply.accept(ofCluster(PeerAnswer.text(NOT_FOUND, "member " + text + " not found in cluster"), clusterId));
            return;
        }
        promote(id, new CallContext(Runnable::run, token(request.header("Authorization"))), Reply.of(
                promoted -> reply.accept(members(promoted.getMembersList(), clusterId)),
                refusal -> reply.accept(ofCluster(notPromoted(refusal), clusterId))));
    }

    /** The forwarding member sends its client's token along: the leader checks it itself. */
    private void promote(long id, CallContext context, Reply<MemberPromoteResponse> reply) {
        gate.admit(new Demand.Admin(), context, Reply.of(
                admission -> cluster.memberPromote(MemberPromoteRequest.newBuilder().setID(id).build(), admission.call(), new PeerReply(reply)),
                reply::refuse));
    }

    /** Marks a promotion as forwarded by a peer, on its way through the slot. */
    record PeerReply(Reply<MemberPromoteResponse> reply) implements Reply<MemberPromoteResponse> {

        @Override
        public void accept(MemberPromoteResponse answer) {
            reply.accept(answer);
        }

        @Override
        public void refuse(Refusal refusal) {
            reply.refuse(refusal);
        }
    }

    private static String token(String authorization) {
        return authorization.startsWith(BEARER) ? authorization.substring(BEARER.length()) : authorization;
    }

    private static PeerAnswer notPromoted(Refusal refusal) {
        if (refusal.equals(Refusals.MEMBER_NOT_FOUND)) {
            return PeerAnswer.text(NOT_FOUND, PromotionCall.NOT_FOUND);
        }
        if (refusal.equals(Refusals.CAN_ONLY_PROMOTE_A_LEARNER_MEMBER)) {
            return PeerAnswer.text(PRECONDITION_FAILED, PromotionCall.NO_LEARNER);
        }
        if (refusal.equals(Refusals.CAN_ONLY_PROMOTE_A_LEARNER_MEMBER_WHICH_IS_IN_SYNC_WITH_LEADER)) {
            return PeerAnswer.text(PRECONDITION_FAILED, refusal.text());
        }
        return PeerAnswer.of(FAILED, JSON, ByteString.copyFromUtf8(INTERNAL_ERROR));
    }

    /** @throws RefusedException no node runs yet; the refusal does not wait, because members that start together ask one another */
    private String clusterId() {
        return MemberIds.hex(proposals.header(0).getClusterId());
    }

    private static PeerAnswer ofCluster(PeerAnswer answer, String clusterId) {
        return with(answer, "X-Etcd-Cluster-Id", clusterId);
    }

    private static PeerAnswer with(PeerAnswer answer, String name, String value) {
        Map<String, String> headers = new HashMap<>(answer.headers());
        headers.put(name, value);
        return new PeerAnswer(answer.status(), Map.copyOf(headers), answer.body());
    }
}
