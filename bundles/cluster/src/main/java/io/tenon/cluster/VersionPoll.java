package io.tenon.cluster;

import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.JsonFields;
import io.tenon.api.cluster.MemberIds;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One round of {@code GET /version} to all other members. Answers come on any thread; the apply loop checks whether all have arrived. */
final class VersionPoll {
    static final String PATH = "/version";
    /** In the answer of a member that restarts by itself with the version of its peers. */
    static final String FOLLOWS_HEADER = "X-Tenon-Follows-Peers";
    private static final Logger LOG = LoggerFactory.getLogger(VersionPoll.class);
    /** For one address. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);
    /** For all; the version of a member that has not answered by then is unknown. */
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

    private final PeerCalls calls;
    private final List<ClusterMember> others;
    private final long deadlineNanos;
    private final Map<Long, Optional<Answer>> answers = new ConcurrentHashMap<>();

    /**
     * The versions that a member reports.
     *
     * @param server  without its patch number
     * @param cluster empty while the member knows none
     */
    record Answer(ClusterMember member, ClusterVersion server, Optional<ClusterVersion> cluster, boolean followsPeers) {
    }

    private VersionPoll(PeerCalls calls, List<ClusterMember> others, long deadlineNanos) {
        this.calls = calls;
        this.others = others;
        this.deadlineNanos = deadlineNanos;
    }

    static VersionPoll begin(PeerCalls calls, List<ClusterMember> others, long nowNanos) {
        VersionPoll poll = new VersionPoll(calls, others, nowNanos + TIMEOUT_NANOS);
        others.forEach(member -> poll.ask(member, MemberUrls.callable(member)));
        return poll;
    }

    boolean isOver(long nowNanos) {
        return answers.size() == others.size() || nowNanos - deadlineNanos >= 0;
    }

    /** The others' versions in the order of the members; empty for those that have not answered. */
    List<Optional<ClusterVersion>> versions() {
        return others.stream().map(member -> answer(member).map(Answer::server)).toList();
    }

    /** The answers that have arrived, in the order of the members. */
    List<Answer> answers() {
        return others.stream().flatMap(member -> answer(member).stream()).toList();
    }

    private Optional<Answer> answer(ClusterMember member) {
        return answers.getOrDefault(member.id(), Optional.empty());
    }

    private void ask(ClusterMember member, List<URI> urls) {
        if (urls.isEmpty()) {
            answers.put(member.id(), Optional.empty());
            return;
        }
        calls.call(urls.getFirst(), PeerRequest.get(PATH), CALL_TIMEOUT, Reply.of(answer -> {
            Optional<Answer> versions = read(member, answer);
            if (versions.isPresent()) {
                answers.put(member.id(), versions);
            } else {
                askNext(member, urls, "status " + answer.status());
            }
        }, refusal -> askNext(member, urls, refusal.text())));
    }

    private void askNext(ClusterMember member, List<URI> urls, String reason) {
        LOG.debug("version of a member is unknown member={} url={} reason=\"{}\"", MemberIds.hex(member.id()), urls.getFirst(), reason);
        ask(member, urls.subList(1, urls.size()));
    }

    private static Optional<Answer> read(ClusterMember member, PeerAnswer answer) {
        if (answer.status() != 200) {
            return Optional.empty();
        }
        try {
            JsonFields fields = JsonFields.parse(answer.body().toStringUtf8());
            return Optional.of(new Answer(member, ClusterVersion.of(fields.text("etcdserver")).ofCluster(), ClusterVersion.read(fields.text("etcdcluster")),
                    answer.header(FOLLOWS_HEADER).equals("true")));
        } catch (IllegalArgumentException unreadable) {
            LOG.warn("a member's version cannot be read reason=\"{}\"", unreadable.getMessage());
            return Optional.empty();
        }
    }
}
