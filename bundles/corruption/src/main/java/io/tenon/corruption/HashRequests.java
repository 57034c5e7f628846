package io.tenon.corruption;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.loop.Inbox;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks this member and the others for their hashes, on behalf of one loop: the answers are handled in that loop's step. The loop does not
 * ask again before all answers came back.
 */
final class HashRequests {
    private static final Logger LOG = LoggerFactory.getLogger(HashRequests.class);
    private static final int MOST_ANSWERS = 1024;
    static final CallContext CALL = new CallContext(Runnable::run, "");
    private static final int OK = 200;

    private final Services services;
    private final LocalMember self;
    /** Answers for the loop; each member has one question in flight, so few wait. */
    private final Inbox<Runnable> answers = new Inbox<>(MOST_ANSWERS);

    /** The services that give the hashes. */
    record Services(KeyValues keys, PeerCalls calls, PeerBook book) {
    }

    /**
     * The answers of the others.
     *
     * @param hashes of those that answered
     * @param asked  how many others there are
     */
    record PeerHashes(Map<Long, HashAnswer> hashes, int asked) {
    }

    /** One question to all others. */
    private static final class Round {
        private final long revision;
        private final PeerRequest question;
        private final Duration limit;
        private final Consumer<PeerHashes> then;
        private final Map<Long, HashAnswer> hashes = new TreeMap<>(Long::compareUnsigned);
        private int asked;
        private int awaited;

        Round(long revision, PeerRequest question, Duration limit, Consumer<PeerHashes> then) {
            this.question = question;
            this.revision = revision;
            this.limit = limit;
            this.then = then;
        }
    }

    /** A call to a member that may have several addresses. */
    private record Call(PeerAddress peer, PeerRequest question, Duration limit, Reply<PeerAnswer> reply) {
    }

    HashRequests(Services services, LocalMember self) {
        this.services = services;
        this.self = self;
    }

    void onWork(Runnable wake) {
        answers.onOffer(wake);
    }

    /** Handles the answers; called in every step of the loop. Returns how many there were. */
    int work() {
        return answers.drain(Runnable::run, MOST_ANSWERS);
    }

    LocalMember self() {
        return self;
    }

    PeerBook book() {
        return services.book;
    }

    /** This member's hash at its newest revision. */
    void own(Consumer<HashAnswer> then, Consumer<Refusal> refused) {
        own(0, then, refused);
    }

    /** This member's hash at a revision; 0 is the newest. */
    void own(long revision, Consumer<HashAnswer> then, Consumer<Refusal> refused) {
        services.keys.hashKv(HashKVRequest.newBuilder().setRevision(revision).build(), CALL, back(response -> then.accept(HashAnswer.of(response)), refused));
    }

    /**
     * Tells whether a hash of this member can be compared. That of a keyspace without keys has every row that a compaction has not removed yet, so it changes
     * while a compaction runs, and each member runs it at its own pace.
     */
    void isComparable(HashAnswer own, Consumer<Boolean> then, Consumer<Refusal> refused) {
        if (own.compactRevision() < 0) {
            then.accept(true);
            return;
        }
        long revision = own.revision();
        ByteString all = ByteString.copyFrom(new byte[1]);
        services.keys.range(RangeRequest.newBuilder().setKey(all).setRangeEnd(all).setRevision(revision).setCountOnly(true).setSerializable(true).build(),
                NodeOwner.READER, back(result -> then.accept(result.count() > 0), refused));
    }

    /**
     * Asks the others for their hashes at a revision, for a check that raises an alarm or ends the start. A member that does not answer is logged.
     *
     * @param limit of each call; a member is called at one address after the other
     */
    void others(long revision, Duration limit, Consumer<PeerHashes> then) {
        ask(new Round(revision, question(revision, Map.of(HashEndpoint.ENFORCED, "true")), limit, then));
    }

    /** As {@link #others}, for a comparison that only reports. Learners of Tenon answer it too. */
    void othersAndLearners(long revision, Duration limit, Consumer<PeerHashes> then) {
        ask(new Round(revision, question(revision), limit, then));
    }

    private void ask(Round round) {
        round.awaited = 1; // This method counts as one, so that the round does not end before all members were asked.
        for (PeerAddress peer : services.book.page().members()) {
            if (peer.id() != self.memberId()) {
                round.asked++;
                round.awaited++;
                ask(round, peer);
            }
        }
        answered(round);
    }

    private void ask(Round round, PeerAddress peer) {
        call(peer, round.question, round.limit, Reply.of(answer -> answered(round, peer, answer), refusal -> {
            notTold(round, peer, refusal.text());
            answered(round);
        }));
    }

    /** The question for a hash at a revision; 0 is the newest. */
    PeerRequest question(long revision) {
        return question(revision, Map.of());
    }

    private PeerRequest question(long revision, Map<String, String> marks) {
        Map<String, String> headers = new HashMap<>(marks);
        headers.putAll(Map.of("Content-Type", "application/json", HashEndpoint.CLUSTER_ID, MemberIds.hex(self.clusterId())));
        return new PeerRequest("GET", HashEndpoint.PATH, "", headers, ByteString.copyFromUtf8("{\"revision\":" + revision + "}"));
    }

    /**
     * Calls a member at one address after the other until one answers.
     *
     * @param limit of each call
     * @param reply called by the loop; refuses with the reason of the last address if none answered
     */
    void call(PeerAddress peer, PeerRequest question, Duration limit, Reply<PeerAnswer> reply) {
        call(new Call(peer, question, limit, reply), 0, Refusal.unknown("the member has no address"));
    }

    private void call(Call call, int urlIndex, Refusal last) {
        if (urlIndex == call.peer.urls().size()) {
            call.reply.refuse(last);
        } else {
            services.calls.call(call.peer.urls().get(urlIndex), call.question, call.limit,
                    back(call.reply::accept, refusal -> call(call, urlIndex + 1, refusal)));
        }
    }

    private void answered(Round round, PeerAddress peer, PeerAnswer answer) {
        String text = answer.body().toStringUtf8();
        try {
            if (answer.status() == OK) {
                round.hashes.put(peer.id(), HashAnswer.read(text));
            } else {
                notTold(round, peer, answer.status() + " " + text.strip());
            }
        } catch (IllegalArgumentException unreadable) {
            notTold(round, peer, "unreadable: " + unreadable.getMessage());
        }
        answered(round);
    }

    private static void notTold(Round round, PeerAddress peer, String reason) {
        LOG.warn("cannot get a member's hash member={} revision={} reason=\"{}\"", MemberIds.hex(peer.id()), round.revision, reason);
    }

    private static void answered(Round round) {
        round.awaited--;
        if (round.awaited == 0) {
            round.then.accept(new PeerHashes(round.hashes, round.asked));
        }
    }

    /** A reply whose answer is handled by the loop. */
    <T> Reply<T> back(Consumer<T> answered, Consumer<Refusal> refused) {
        return Reply.of(answer -> bring(() -> answered.accept(answer)), refusal -> bring(() -> refused.accept(refusal)));
    }

    /** Each member has one pending answer, and there are fewer members than places. */
    private void bring(Runnable work) {
        if (!answers.offer(work)) {
            throw new IllegalStateException(answers.size() + " answers wait for the comparison of members");
        }
    }
}
