package io.tenon.corruption;

import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the other members for all that is compared, once. It asks one after the other: a member of etcd applies no writes while it hashes its keyspace, so
 * two of them never do it at the same time. Runs in the steps of one loop.
 */
final class MemberSurvey {
    private static final Logger LOG = LoggerFactory.getLogger(MemberSurvey.class);
    private static final Duration HASH_LIMIT = Duration.ofMinutes(1);
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private final HashRequests hashRequests;
    private final LongSupplier clock;
    private final List<Question> questions;
    private final ArrayDeque<ClusterMember> left;
    private final List<PeerReading> readings = new ArrayList<>();
    private long longestNanos;

    /** @param read adds the answer to what is known */
    private record Question(PeerRequest request, Duration limit, Reading read) {
    }

    /** Adds an answer to what a member has said before. */
    private interface Reading {
        PeerReading with(PeerReading before, PeerAnswer answer);
    }

    /**
     * Asks nothing yet.
     *
     * @param clock        the time of the loop's step
     * @param hashQuestion what the others are asked first
     */
    MemberSurvey(HashRequests hashRequests, LongSupplier clock, PeerRequest hashQuestion, List<ClusterMember> others) {
        this.hashRequests = hashRequests;
        this.clock = clock;
        left = new ArrayDeque<>(others);
        questions = List.of(new Question(hashQuestion, HASH_LIMIT, (before, answer) -> PeerReading.of(before.member(), answer)),
                new Question(PeerRequest.get(AuthEndpoint.PATH), LIMIT, PeerReading::withAuth),
                new Question(PeerRequest.get("/version"), LIMIT, PeerReading::withVersion),
                new Question(PeerRequest.get("/members"), LIMIT, PeerReading::withMembers));
    }

    /** @param then called with what each member has said, in a step of the loop */
    void ask(Consumer<List<PeerReading>> then) {
        if (left.isEmpty()) {
            then.accept(readings);
            return;
        }
        PeerReading nothing = PeerReading.unreachable(left.remove());
        Optional<PeerAddress> peer = hashRequests.book().page().member(nothing.member().id());
        Consumer<PeerReading> next = reading -> {
            readings.add(reading);
            ask(then);
        };
        peer.ifPresentOrElse(address -> ask(address, nothing, questions, next), () -> next.accept(nothing));
    }

    /** Asks a member the questions that are left, at its first address that answers. */
    private void ask(PeerAddress peer, PeerReading before, List<Question> toAsk, Consumer<PeerReading> then) {
        if (toAsk.isEmpty() || peer.urls().isEmpty()) {
            then.accept(before);
            return;
        }
        Question question = toAsk.getFirst();
        List<Question> more = toAsk.subList(1, toAsk.size());
        if (question.request.path().equals(AuthEndpoint.PATH) && before.program().isEmpty()) {
            ask(peer, before, more, then); // A member of etcd, whose program is not known before it has told its version.
            return;
        }
        long startNanos = clock.getAsLong();
        hashRequests.call(new PeerAddress(peer.id(), peer.urls().subList(0, 1)), question.request, question.limit, Reply.of(answer -> {
            longestNanos = Math.max(longestNanos, clock.getAsLong() - startNanos);
            ask(peer, read(question, before, answer), more, then);
        }, refusal -> {
            long tookNanos = clock.getAsLong() - startNanos;
            if (!question.request.path().equals(HashEndpoint.PATH) || tookNanos < question.limit.toNanos()) {
                ask(new PeerAddress(peer.id(), peer.urls().subList(1, peer.urls().size())), before, toAsk, then);
            } else {
                // The member may still be hashing. The same question at its next address would begin a second hash.
                longestNanos = Math.max(longestNanos, tookNanos);
                then.accept(before);
            }
        }));
    }

    private static PeerReading read(Question question, PeerReading before, PeerAnswer answer) {
        try {
            return question.read.with(before, answer);
        } catch (IllegalArgumentException unreadable) {
            LOG.warn("cannot read the answer of a member member={} path={} reason=\"{}\"", MemberIds.hex(before.member().id()), question.request.path(),
                    unreadable.getMessage());
            return before;
        }
    }

    /** How long the slowest answer took, or the wait for a hash that did not come in time. */
    long longestNanos() {
        return longestNanos;
    }
}
