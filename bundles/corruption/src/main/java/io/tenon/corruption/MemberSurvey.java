package io.tenon.corruption;

import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.comparison.ComparedMember.Verdict;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
    private static final int OK = 200;
    /** A member answers this only after a linearizable read, and so has applied every entry that this member had applied before. */
    private static final Question CATCH_UP = new Question(PeerRequest.get("/downgrade/enabled"), LIMIT, (before, _) -> before);
    private static final List<Question> AFTER_HASH = List.of(new Question(PeerRequest.get(AuthEndpoint.PATH), LIMIT, PeerReading::withAuth),
            new Question(PeerRequest.get("/version"), LIMIT, PeerReading::withVersion),
            new Question(PeerRequest.get("/members"), LIMIT, PeerReading::withMembers));

    private final HashRequests hashRequests;
    private final LongSupplier clock;
    private final long revision;
    private final Question hash;
    private final Question newestHash;
    private final ArrayDeque<ClusterMember> left;
    private final List<PeerReading> readings = new ArrayList<>();
    private final Set<Long> caughtUp = new HashSet<>();
    /** The addresses of each member, from the one that has answered on. */
    private final Map<Long, PeerAddress> reached = new HashMap<>();
    private List<Question> first = List.of();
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
     * @param clock    the time of the loop's step
     * @param revision of the hashes; 0 for the newest
     */
    MemberSurvey(HashRequests hashRequests, LongSupplier clock, long revision, List<ClusterMember> others) {
        this.hashRequests = hashRequests;
        this.clock = clock;
        this.revision = revision;
        left = new ArrayDeque<>(others);
        hash = new Question(hashRequests.question(revision), HASH_LIMIT, (before, answer) -> PeerReading.of(before.member(), answer));
        newestHash = new Question(hashRequests.question(0), HASH_LIMIT, this::readNewest);
    }

    /** A member that has reached the revision meanwhile is compared in the next round. */
    private PeerReading readNewest(PeerReading before, PeerAnswer answer) {
        PeerReading newest = PeerReading.of(before.member(), answer);
        return newest.hash().filter(told -> told.revision() < revision).isPresent() ? newest : before;
    }

    /** Lets each member catch up before it is asked, so that its newest revision can be compared too. */
    void catchUpFirst() {
        first = List.of(CATCH_UP);
    }

    /** Whether the member had applied all entries of this one when it told its hash. */
    boolean hasCaughtUp(long member) {
        return caughtUp.contains(member);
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
        peer.ifPresentOrElse(address -> askHash(address, nothing, next), () -> next.accept(nothing));
    }

    /** A member that lacks the revision is only behind, unless it still lacks it when it has applied all entries. Then its newest hash counts. */
    private void askHash(PeerAddress peer, PeerReading nothing, Consumer<PeerReading> then) {
        Consumer<PeerReading> rest = reading -> ask(peer, reading, reading.otherwise() == Verdict.NO_ANSWER ? List.of() : AFTER_HASH, then);
        Consumer<PeerReading> newest = reading -> ask(peer, reading, lacksRevision(reading) && hasCaughtUp(peer.id()) ? List.of(newestHash) : List.of(), rest);
        ask(peer, nothing, first, _ -> ask(peer, nothing, first.isEmpty() || hasCaughtUp(peer.id()) ? List.of(hash) : List.of(), reading -> {
            if (lacksRevision(reading) && first.isEmpty()) {
                ask(peer, reading, List.of(CATCH_UP), _ -> ask(peer, reading, hasCaughtUp(peer.id()) ? List.of(hash) : List.of(), newest));
            } else {
                newest.accept(reading);
            }
        }));
    }

    private static boolean lacksRevision(PeerReading reading) {
        return reading.otherwise() == Verdict.BEHIND;
    }

    /** Asks a member the questions that are left, at its first address that answers. */
    private void ask(PeerAddress peer, PeerReading before, List<Question> toAsk, Consumer<PeerReading> then) {
        askAt(reached.getOrDefault(peer.id(), peer), before, toAsk, then);
    }

    private void askAt(PeerAddress peer, PeerReading before, List<Question> toAsk, Consumer<PeerReading> then) {
        if (toAsk.isEmpty() || peer.urls().isEmpty()) {
            then.accept(before);
            return;
        }
        Question question = toAsk.getFirst();
        List<Question> more = toAsk.subList(1, toAsk.size());
        if (question.request.path().equals(AuthEndpoint.PATH) && (before.program().isEmpty() || before.hash().isEmpty())) {
            askAt(peer, before, more, then); // A member of etcd, whose program is not known yet, or one that is not compared.
            return;
        }
        long startNanos = clock.getAsLong();
        hashRequests.call(new PeerAddress(peer.id(), peer.urls().subList(0, 1)), question.request, question.limit, Reply.of(answer -> {
            if (!question.equals(CATCH_UP)) {
                longestNanos = Math.max(longestNanos, clock.getAsLong() - startNanos);
            } else if (answer.status() == OK) {
                caughtUp.add(peer.id());
            }
            reached.put(peer.id(), peer);
            askAt(peer, read(question, before, answer), more, then);
        }, refusal -> {
            long tookNanos = clock.getAsLong() - startNanos;
            if (!question.request.path().equals(HashEndpoint.PATH) || tookNanos < question.limit.toNanos()) {
                askAt(new PeerAddress(peer.id(), peer.urls().subList(1, peer.urls().size())), before, toAsk, then);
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
