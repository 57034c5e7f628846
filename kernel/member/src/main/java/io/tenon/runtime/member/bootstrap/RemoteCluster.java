package io.tenon.runtime.member.bootstrap;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.JsonFields;
import io.tenon.api.cluster.MemberIds;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running cluster as one of its members describes it ({@code GET /members}); {@code source} is the address that was asked. */
record RemoteCluster(URI source, long clusterId, List<ClusterMember> members) {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteCluster.class);
    static final String PATH = "/members";

    /** Invalid answers are logged and left out. */
    static List<RemoteCluster> of(List<BlockingPeerCalls.Response> responses) {
        return responses.stream().flatMap(response -> read(response).stream()).toList();
    }

    private static Optional<RemoteCluster> read(BlockingPeerCalls.Response response) {
        try {
            JsonFields list = JsonFields.parse("{\"members\":" + response.answer().body().toStringUtf8() + "}");
            List<ClusterMember> members = list.objects("members").stream().map(RemoteCluster::member).toList();
            return Optional.of(new RemoteCluster(response.base(), MemberIds.parseHex(response.answer().header("X-Etcd-Cluster-ID")), members));
        } catch (IllegalArgumentException bad) {
            LOG.warn("peer sent an invalid list of members address={} reason=\"{}\"", response.base(), bad.getMessage());
            return Optional.empty();
        }
    }

    private static ClusterMember member(JsonFields fields) {
        return new ClusterMember(fields.unsigned("id"), fields.texts("peerURLs"), fields.flag("isLearner"), fields.text("name"),
                fields.texts("clientURLs"));
    }

    Optional<ClusterMember> member(long id) {
        return members.stream().filter(member -> member.id() == id).findFirst();
    }

    /** True if the member has run. It publishes its client URLs through the log after each start, and has none before. */
    static boolean hasRun(ClusterMember member) {
        return !member.clientUrls().isEmpty();
    }

    /** The member as one of these answers describes it, if that answer says that it has run. Other answers may be stale, so one is enough. */
    static Optional<ClusterMember> published(List<RemoteCluster> answers, long id) {
        return answers.stream().flatMap(answer -> answer.member(id).stream()).filter(RemoteCluster::hasRun).findFirst();
    }
}
