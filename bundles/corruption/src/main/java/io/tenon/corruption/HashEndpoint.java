package io.tenon.corruption;

import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.cluster.JsonFields;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.kv.KeyValues;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashKVResponse;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Tells other members this one's HashKV. As in etcd the method is GET, and the revision is in its body. A learner does not tell it to a check that can raise an
 * alarm or fail a start, and such a check skips a member that answers with an error (ADR 21). Thread-safe.
 */
@Component(service = PeerEndpoint.class, immediate = true)
public final class HashEndpoint implements PeerEndpoint {
    static final String PATH = "/members/hashkv";
    static final String CLUSTER_ID = "X-Etcd-Cluster-ID";
    /** By this header members of Tenon know one another. Those of etcd ignore it. */
    static final String TENON_VERSION = "X-Tenon-Version";
    /** Marks a question of such a check on a member of Tenon. */
    static final String ENFORCED = "X-Tenon-Enforced";
    private static final int UNAVAILABLE = 503;
    private static final int MOST_BODY_BYTES = 64 << 10;
    private static final int OK = 200;
    private static final int BAD_REQUEST = 400;
    private static final int NO_SUCH_METHOD = 405;
    private static final int OTHER_CLUSTER = 412;
    private static final CallContext PEER = new CallContext(Runnable::run, "");

    private final KeyValues keys;
    private final Voting voting;
    private final String clusterId;
    private final ReportedVersion version;

    /** Tells whether the hash of this member may have consequences for others. */
    interface Voting {
        void counts(Reply<Boolean> reply);

        /** A member that joins is in no list of its own until it has caught up, and is not known to be a learner either. */
        static Voting of(Cluster cluster, LocalMember self, DifferenceGuard guard) {
            return reply -> cluster.memberList(MemberListRequest.getDefaultInstance(), PEER, reply.step(list -> reply.accept(!guard.differsAsLearner()
                    && list.getMembersList().stream().anyMatch(member -> member.getID() == self.memberId() && !member.getIsLearner()))));
        }
    }

    @Activate
    public HashEndpoint(@Reference ReportedVersion version, @Reference(target = Slot.TARGET) KeyValues keys, @Reference(target = Slot.TARGET) Cluster cluster,
                        @Reference LocalMember self, @Reference DifferenceGuard guard) {
        this(keys, self, Voting.of(cluster, self, guard), version);
    }

    HashEndpoint(KeyValues keys, LocalMember self, Voting voting, ReportedVersion version) {
        this.voting = voting;
        this.keys = keys;
        this.version = version;
        clusterId = MemberIds.hex(self.clusterId());
    }

    @Override
    public List<String> paths() {
        return List.of(PATH);
    }

    @Override
    public int mostBodyBytes() {
        return MOST_BODY_BYTES;
    }

    @Override
    public void handle(PeerRequest request, Reply<PeerAnswer> reply) {
        if (!request.method().equals("GET")) {
            PeerAnswer no = PeerAnswer.text(NO_SUCH_METHOD, "Method Not Allowed");
            reply.accept(new PeerAnswer(no.status(), with(no.headers(), "Allow", "GET"), no.body()));
            return;
        }
        String named = request.header(CLUSTER_ID);
        if (!named.isEmpty() && !named.equals(clusterId)) {
            reply.accept(PeerAnswer.text(OTHER_CLUSTER, "cluster ID mismatch"));
            return;
        }
        if (!request.mayBeFromEtcd() && request.header(ENFORCED).isEmpty()) {
            hash(request, reply);
            return;
        }
        voting.counts(reply.step(counts -> {
            if (counts) {
                hash(request, reply);
            } else {
                reply.accept(PeerAnswer.text(UNAVAILABLE, "a learner of Tenon compares its data itself, and tells no hash that could raise an alarm"));
            }
        }));
    }

    private void hash(PeerRequest request, Reply<PeerAnswer> reply) {
        try {
            long revision = JsonFields.parse(request.body().toStringUtf8()).unsigned("revision");
            keys.hashKv(HashKVRequest.newBuilder().setRevision(revision).build(), PEER, new Answer(reply));
        } catch (IllegalArgumentException unreadable) {
            reply.accept(PeerAnswer.text(BAD_REQUEST, "error unmarshalling request"));
        }
    }

    private static Map<String, String> with(Map<String, String> headers, String name, String value) {
        Map<String, String> more = new java.util.HashMap<>(headers);
        more.put(name, value);
        return Map.copyOf(more);
    }

    private final class Answer implements Reply<HashKVResponse> {
        private final Reply<PeerAnswer> reply;

        Answer(Reply<PeerAnswer> reply) {
            this.reply = reply;
        }

        @Override
        public void accept(HashKVResponse response) {
            reply.accept(new PeerAnswer(OK, Map.of("Content-Type", "application/json", CLUSTER_ID, clusterId, TENON_VERSION, version.text()),
                    HashAnswer.write(response)));
        }

        private PeerAnswer noHash(String reason) {
            PeerAnswer answer = PeerAnswer.text(BAD_REQUEST, reason);
            return new PeerAnswer(answer.status(), with(answer.headers(), TENON_VERSION, version.text()), answer.body());
        }

        @Override
        public void refuse(Refusal refusal) {
            if (refusal.equals(Refusals.FUTURE_REVISION)) {
                reply.accept(noHash("mvcc: required revision is a future revision"));
            } else if (refusal.equals(Refusals.COMPACTED)) {
                reply.accept(noHash("mvcc: required revision has been compacted"));
            } else {
                reply.refuse(refusal);
            }
        }
    }
}
