package io.tenon.cluster;

import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.consensus.ConfChange;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the members of etcd have accepted a second learner. Each member applies the addition with its own {@code --max-learners}, and the log
 * does not tell their limit. So this member asks them for their list, and applies the entry as they did (ADR 21). Owned by the apply loop.
 *
 * <pre>
 * state   event                                               leads to
 * idle    an addition needs the answer of the voters of etcd  asking; the entry waits
 * asking  all calls have ended without a list                 asking, with new calls
 * asking  a list has arrived                                  idle; the limit admits the learner only if the list has it
 * asking  the timeout has passed                              idle; this member's limit decides, and the entry is reported as uncertain
 * </pre>
 */
final class LearnerAdditions {
    private static final Logger LOG = LoggerFactory.getLogger(LearnerAdditions.class);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int OK = 200;

    private final PeerCalls calls;
    private final PeerRules peers;
    private final long maxLearners;
    /** Present from the first call about an entry until its decision. It is used only for the same index and learner. */
    private Optional<Question> question = Optional.empty();

    /** The calls about one entry. The threads of the transport write its answer. */
    private static final class Question {
        private final long index;
        private final long learner;
        private final long deadlineNanos;
        private final AtomicInteger openCalls = new AtomicInteger();
        /** Whether a voter lists the learner. Empty until the first readable list, and never again afterwards. */
        private volatile Optional<Boolean> isListed = Optional.empty();

        Question(long index, long learner, long deadlineNanos) {
            this.index = index;
            this.learner = learner;
            this.deadlineNanos = deadlineNanos;
        }
    }

    /** @param maxLearners of this member, which holds if no member of etcd answers */
    LearnerAdditions(PeerCalls calls, PeerRules peers, long maxLearners) {
        this.calls = calls;
        this.peers = peers;
        this.maxLearners = maxLearners;
    }

    /** The limit of learners with which a step is applied; empty while an answer is awaited. */
    OptionalLong limit(ApplyContext context, Membership membership, ConfChange.Step step) {
        if (step.kind() != ConfChange.Kind.ADD_LEARNER || membership.learners() < Math.min(1, maxLearners)) {
            return OptionalLong.of(maxLearners);
        }
        if (step.nodeId() == context.header(0).getMemberId()) {
            // This member has found its id in the list of the cluster.
            return OptionalLong.of(Long.MAX_VALUE);
        }
        List<ClusterMember> voters = peers.membersOfEtcd().stream().filter(member -> !member.learner()).toList();
        if (voters.isEmpty()) {
            return peers.awaitsPeers(context) ? OptionalLong.empty() : OptionalLong.of(maxLearners);
        }
        Question asked = question.filter(open -> open.index == context.mark().index() && open.learner == step.nodeId())
                .orElseGet(() -> new Question(context.mark().index(), step.nodeId(), context.nowNanos() + TIMEOUT_NANOS));
        question = Optional.of(asked);
        if (asked.isListed.isEmpty() && context.nowNanos() - asked.deadlineNanos < 0) {
            if (asked.openCalls.get() == 0) {
                voters.stream().flatMap(voter -> MemberUrls.callable(voter).stream()).forEach(url -> ask(asked, url));
            }
            return OptionalLong.empty();
        }
        question = Optional.empty();
        if (asked.isListed.isEmpty()) {
            LOG.warn("no member of etcd has told whether it has accepted a learner, so the own --max-learners decides learner={} max-learners={}",
                    MemberIds.hex(step.nodeId()), maxLearners);
            peers.report(context, List.of());
        }
        return OptionalLong.of(asked.isListed.map(listed -> listed ? Long.MAX_VALUE : 0).orElse(maxLearners));
    }

    /** A member answers the first call only when it has applied all committed entries, so the list after it has the effect of this entry. */
    private void ask(Question asked, URI url) {
        asked.openCalls.incrementAndGet();
        get(asked, url, ClusterEndpoint.DOWNGRADE_ENABLED, _ -> get(asked, url, ClusterEndpoint.MEMBERS, list -> {
            try {
                asked.isListed = Optional.of(MemberMessages.ofJson(list).stream().anyMatch(member -> member.id() == asked.learner));
            } catch (IllegalArgumentException unreadable) {
                LOG.warn("the list of a member cannot be read url={} reason=\"{}\"", url, unreadable.getMessage());
            }
            asked.openCalls.decrementAndGet();
        }));
    }

    private void get(Question asked, URI url, String path, Consumer<String> then) {
        Consumer<String> failed = reason -> {
            LOG.debug("a member does not tell its list url={} path={} reason=\"{}\"", url, path, reason);
            asked.openCalls.decrementAndGet();
        };
        calls.call(url, PeerRequest.get(path), CALL_TIMEOUT, Reply.of(answer -> {
            if (answer.status() == OK) {
                then.accept(answer.body().toStringUtf8());
            } else {
                failed.accept("status " + answer.status());
            }
        }, refusal -> failed.accept(refusal.text())));
    }
}
