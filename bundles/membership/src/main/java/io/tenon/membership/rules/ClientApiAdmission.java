package io.tenon.membership.rules;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.JsonFields;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets an applicant into a cluster in which no member runs this bundle, through etcd's JSON API (ADR 52). The cluster's own check of reconfigurations guards
 * the quorum. Owned by the thread of the rules.
 */
final class ClientApiAdmission {
    private static final Logger LOG = LoggerFactory.getLogger(ClientApiAdmission.class);
    private static final String API = "/v3/cluster/member/";
    private static final int MAX_ANSWER_BYTES = 256 << 10;
    private static final int MAX_QUOTED_BYTES = 200;

    private final Surroundings process;
    /** Counts the attempts, so that each goes to the next member. */
    private int attempts;

    ClientApiAdmission(Surroundings process) {
        this.process = process;
    }

    /** Takes one step. Calls {@code join} or {@code wait}, once. */
    void apply(PeerState.Peer self, Survey survey, BiConsumer<NodeIdentity, List<ClusterMember>> join, Consumer<Notice> wait) {
        List<PeerState.InCluster> answers = List.copyOf(survey.all(PeerState.InCluster.class).values());
        PeerState.InCluster first = answers.getFirst();
        ClusterView view = new ClusterView(first.clusterId(), first.members(), self.list(), survey);
        Optional<ClusterMember> own = view.otherAt(self.urls(), 0);
        if (view.listed(PeerState.Waiting.class).values().stream().noneMatch(waiting -> waiting.peer().id() == self.id())) {
            // Otherwise a mistake in this process's URL would remove the member that runs there.
            wait.accept(Notice.waiting("this process does not answer at " + self.urls() + ", which it advertises"));
        } else if (answers.stream().anyMatch(other -> other.clusterId() != first.clusterId() || !other.members().equals(first.members()))
                || !view.hasQuorumOf(member -> !member.learner())) {
            wait.accept(Notice.waiting("a majority of the voters must be in the list, answer, and have the same members"));
        } else if (own.filter(member -> member.learner() && !member.started() && member.clientUrls().isEmpty()).isPresent()) {
            join.accept(new NodeIdentity(own.get().id(), first.clusterId()), first.members());
        } else if (own.filter(member -> member.started() && !member.name().equals(self.name())).isPresent()) {
            wait.accept(Notice.forOperator("the cluster has the member " + own.get().name() + " at this process's URL; update or remove that member"));
        } else {
            new Attempt(self, view, own, wait).begin();
        }
    }

    /** One removal of the predecessor, or one addition. */
    private final class Attempt {
        private final PeerState.Peer self;
        private final ClusterView view;
        private final Optional<ClusterMember> predecessor;
        private final Consumer<Notice> wait;

        Attempt(PeerState.Peer self, ClusterView view, Optional<ClusterMember> predecessor, Consumer<Notice> wait) {
            this.self = self;
            this.view = view;
            this.predecessor = predecessor;
            this.wait = wait;
        }

        void begin() {
            List<URI> urls = view.members().stream().filter(member -> !member.learner() && view.isLive(member)).flatMap(member -> member.clientUrls().stream())
                    .map(PeersChoice::normalize).flatMap(Optional::stream).map(URI::create).toList();
            if (urls.isEmpty()) {
                fail("no member has a client URL");
                return;
            }
            URI url = urls.get(Math.floorMod(attempts++, urls.size()));
            // A member may advertise localhost, where this machine has another etcd.
            call(url, "list", "{}", listed -> {
                if (!isOfCluster(listed)) {
                    fail(url + " is not a member of that cluster");
                } else if (predecessor.isPresent()) {
                    change(url, "remove", "{\"ID\":\"" + Long.toUnsignedString(predecessor.get().id()) + "\"}");
                } else {
                    change(url, "add", "{\"isLearner\":true,\"peerURLs\":" + PeerState.texts(self.urls()) + "}");
                }
            });
        }

        private boolean isOfCluster(PeerAnswer answer) {
            try {
                return answer.body().size() <= MAX_ANSWER_BYTES && JsonFields.parse(answer.body().toStringUtf8()).object("header")
                        .filter(header -> header.text("cluster_id").equals(Long.toUnsignedString(view.clusterId()))).isPresent();
            } catch (IllegalArgumentException unreadable) {
                return false;
            }
        }

        private void change(URI url, String action, String json) {
            call(url, action, json, done -> {
                LOG.info("changed the members through the client API change={} endpoint={}", action, url);
                wait.accept(Notice.waiting("the members have not all applied the change yet"));
            });
        }

        private void call(URI url, String action, String json, Consumer<PeerAnswer> onSuccess) {
            PeerRequest request = PeerRequest.post(API + action, "application/json", ByteString.copyFromUtf8(json));
            process.calls().call(url, request, Survey.CALL_TIMEOUT, Reply.of(process.thread(), answer -> {
                if (answer.status() == Survey.OK) {
                    onSuccess.accept(answer);
                } else {
                    fail(answer.body().substring(0, Math.min(answer.body().size(), MAX_QUOTED_BYTES)).toStringUtf8().strip());
                }
            }, refusal -> fail(refusal.text())));
        }

        private void fail(String reason) {
            wait.accept(Notice.forOperator("no member of cluster " + MemberIds.hex(view.clusterId()) + " has --tenon-peers, and its client API did not add this "
                    + "process (" + reason + "). If that lasts, run: "
                    + predecessor.map(member -> "etcdctl member remove " + MemberIds.hex(member.id()) + "; ").orElse("")
                    + "etcdctl member add " + self.name() + " --learner --peer-urls " + String.join(",", self.urls())));
        }
    }
}
