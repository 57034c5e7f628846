package io.tenon.cluster;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.cluster.Reconfiguration.LeaderProgress;
import io.tenon.api.consensus.ConfChange.Kind;
import io.tenon.api.consensus.ConfChange.Step;
import io.tenon.api.consensus.PeerProgress;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.proposal.Proposals;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.spi.transport.PeerVersion;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Promotes learners to voters. A leader checks the progress of the learner and changes the configuration; other members forward the call to the
 * leader, and retry until the request's deadline or until their client gives up. Each attempt begins with the leader's check. Owned by the apply loop but for
 * {@link #promote}.
 *
 * <pre>
 * stage           event                                                            leads to
 * Idle            the call arrives, or a tick before its deadline                  Awaiting; a learner of Tenon is asked first
 * Idle, Awaiting  the deadline has passed                                          a refusal
 * Awaiting        the learner objects                                              a refusal
 * Awaiting        this member leads                                                Applying
 * Awaiting        this member does not lead                                        a client's call is forwarded; a peer's is refused
 * Awaiting        the leader gives a final answer                                  that answer
 * Awaiting        no other leader is known, or it gives no final answer            Idle
 * Applying        the committed entries are applied                                Logged if the checks pass; otherwise a refusal
 * Applying        they are not applied within a second                             a refusal
 * Logged          the leader has changed, for a client's call in a running bundle  Idle
 * Logged          any other result                                                 that result
 * all but Logged  the caller has left, or the bundle stops                         a refusal
 * </pre>
 */
final class Promotions {
    private static final Logger LOG = LoggerFactory.getLogger(Promotions.class);
    private static final String OBJECTION_PATH = "/tenon/promotion";
    private static final int OBJECTION = 412;
    private static final Duration OBJECTION_TIMEOUT = Duration.ofSeconds(2);
    /** Promotions that may be in progress at once. */
    private static final int MOST_UNDER_WAY = 256;
    /** Share of the leader's log that a learner must have to be promoted. */
    private static final double READY = 0.9;
    private static final long APPLIED_WAIT_NANOS = Duration.ofSeconds(1).toNanos();

    private final Proposals proposals;
    private final ClusterServices services;
    private final Rules rules;
    private final Supplier<Membership> membership;
    private final List<Promotion> underway = new ArrayList<>();
    /** Work from other threads. */
    private final Queue<Runnable> brought = new ConcurrentLinkedQueue<>();
    /** Before the first tick the time is unknown, and calls wait for it. */
    private boolean ticked;
    private final PromotionMetrics metrics = new PromotionMetrics();
    /** The time of the last tick. Like the next two fields, it is valid only if {@link #ticked}. */
    private long nowNanos;
    /** The applied index at the last tick. */
    private long applied;
    /** The id of this member. */
    private long self;
    /** True once this version of the bundle gets no more ticks. */
    private boolean ended;

    /** Who asks. A peer's call gets one attempt, because only the peer knows whether its client still waits; it asks again itself. */
    enum Origin { CLIENT, PEER }

    /** @param strict empty without the strict check */
    record Rules(Optional<StrictReconfigCheck> strict, Duration timeout) {
    }

    Promotions(Proposals proposals, ClusterServices services, Rules rules, Supplier<Membership> membership) {
        this.proposals = proposals;
        this.services = services;
        this.rules = rules;
        this.membership = membership;
    }

    /** Thread-safe. */
    PromotionMetrics metrics() {
        return metrics;
    }

    boolean isIdle() {
        return underway.isEmpty() && brought.isEmpty();
    }

    /** Thread-safe. */
    void promote(long id, String token, Origin origin, Reply<List<ClusterMember>> reply) {
        Runnable begin = () -> begin(id, token, origin, reply);
        boolean taken = proposals.onApplyLoop(() -> {
            if (ticked) {
                begin.run();
            } else {
                brought.add(begin);
            }
        });
        if (!taken) {
            reply.refuse(Refusals.TOO_MANY_REQUESTS);
        }
    }

    private void begin(long id, String token, Origin origin, Reply<List<ClusterMember>> reply) {
        if (underway.size() >= MOST_UNDER_WAY) {
            reply.refuse(Refusals.TOO_MANY_REQUESTS);
            return;
        }
        Promotion promotion = new Promotion(id, token, origin, reply);
        underway.add(promotion);
        promotion.begin();
    }

    /** @param appliedIndex of the last applied entry */
    void tick(long member, long appliedIndex, long tickNanos) {
        self = member;
        ticked = true;
        nowNanos = tickNanos;
        applied = appliedIndex;
        takeIn();
        List.copyOf(underway).forEach(Promotion::proceed);
    }

    /** Hands work of another thread to the apply loop; at the latest with the next tick. */
    private void bring(Runnable work) {
        brought.add(work);
        proposals.onApplyLoop(this::takeIn);
    }

    private void takeIn() {
        for (Runnable work = brought.poll(); work != null; work = brought.poll()) {
            work.run();
        }
    }

    /** Ends this version of the bundle: refuses waiting calls; those in the log are answered when they are applied. */
    void end(Refusal refusal) {
        ended = true;
        takeIn();
        underway.stream().filter(promotion -> !(promotion.stage instanceof Stage.Logged)).toList()
                .forEach(promotion -> promotion.end(() -> promotion.reply.refuse(refusal)));
    }

    /** The stage of a promotion. */
    private sealed interface Stage {

        /** To be begun at the next tick. */
        record Idle() implements Stage {
        }

        /** Waits for the leader's progress, or for the leader's answer. */
        record Awaiting() implements Stage {
        }

        /** This member leads, and has to apply all entries that were committed then. */
        record Applying(LeaderProgress progress, long deadlineNanos) implements Stage {
        }

        /** The configuration is being changed. */
        record Logged() implements Stage {
        }
    }

    private final class Promotion {
        private final long id;
        private final String token;
        private final Origin origin;
        private final Reply<List<ClusterMember>> reply;
        private final long deadlineNanos = nowNanos + rules.timeout().toNanos();
        /** Has no meaning once the promotion is over. */
        private Stage stage = new Stage.Idle();
        /** True once the call has its answer and has left {@code underway}. Also read by the threads of the transport. */
        private volatile boolean over;

        Promotion(long id, String token, Origin origin, Reply<List<ClusterMember>> reply) {
            this.id = id;
            this.token = token;
            this.origin = origin;
            this.reply = reply;
        }

        void begin() {
            stage = new Stage.Awaiting();
            boolean isTenon = services.links().version(id).filter(version -> version.program() == PeerVersion.Program.TENON).isPresent();
            askLearner(membership.get().member(id).filter(member -> isTenon && member.learner()).map(MemberUrls::callable).orElse(List.of()));
        }

        /** A learner of Tenon objects while its data differ (ADR 21). Any other answer is no objection: an older one does not know the question. */
        private void askLearner(List<URI> urls) {
            if (urls.isEmpty()) {
                services.reconfiguration().progress(Reply.of(progress -> bring(() -> leads(progress)), refusal -> bring(this::forward)));
                return;
            }
            services.calls().call(urls.getFirst(), PeerRequest.get(OBJECTION_PATH), OBJECTION_TIMEOUT, Reply.of(answer -> bring(() -> {
                if (answer.status() == OBJECTION) {
                    refuseAsObjected(answer.body().toStringUtf8().strip());
                } else {
                    askLearner(List.of());
                }
            }), refusal -> bring(() -> askLearner(urls.subList(1, urls.size())))));
        }

        /** A member of etcd that has forwarded the call understands only etcd's own errors. */
        private void refuseAsObjected(String reason) {
            Refusal notInSync = Refusals.CAN_ONLY_PROMOTE_A_LEARNER_MEMBER_WHICH_IS_IN_SYNC_WITH_LEADER;
            LOG.warn("a learner refuses its promotion learner={} reason=\"{}\"", MemberIds.hex(id), reason);
            metrics.failed(notInSync);
            end(() -> reply.refuse(origin == Origin.PEER ? notInSync : Refusal.of(notInSync.code(), notInSync.text() + ": " + reason)));
        }

        void proceed() {
            if (!reply.isWanted() && !(stage instanceof Stage.Logged)) {
                end(() -> reply.refuse(Refusals.REQUEST_CANCELED));
                return;
            }
            switch (stage) {
                case Stage.Idle idle when nowNanos - deadlineNanos < 0 -> begin();
                case Stage.Applying(LeaderProgress progress, long untilNanos) when applied < progress.commit() -> {
                    if (nowNanos - untilNanos >= 0) {
                        end(() -> reply.refuse(Refusals.REQUEST_TIMED_OUT_WAITING_FOR_THE_APPLIED_INDEX_TOOK_TOO_LONG));
                    }
                }
                case Stage.Applying(LeaderProgress progress, long untilNanos) -> decide(progress);
                case Stage.Idle idle -> end(() -> reply.refuse(Refusals.REQUEST_TIMED_OUT));
                case Stage.Awaiting awaiting -> {
                    if (nowNanos - deadlineNanos >= 0) {
                        end(() -> reply.refuse(Refusals.REQUEST_TIMED_OUT));
                    }
                }
                case Stage.Logged logged -> { }
            }
        }

        private void leads(LeaderProgress progress) {
            if (!over) {
                stage = new Stage.Applying(progress, nowNanos + APPLIED_WAIT_NANOS);
            }
        }

        private void decide(LeaderProgress progress) {
            Optional<Refusal> refusal = refusal(progress);
            if (refusal.isPresent()) {
                metrics.failed(refusal.get());
                end(() -> reply.refuse(refusal.get()));
                return;
            }
            stage = new Stage.Logged();
            services.reconfiguration().change(new Step(Kind.ADD_VOTER, id), MemberJson.writePromotion(id), reply.step(members -> {
                metrics.succeeded();
                end(() -> reply.accept(members));
            }, this::notLogged));
        }

        private void notLogged(Refusal refusal) {
            if (refusal.equals(Refusals.LEADER_CHANGED) && origin == Origin.CLIENT && !ended) {
                stage = new Stage.Idle();
            } else {
                metrics.failed(refusal);
                end(() -> reply.refuse(refusal));
            }
        }

        private boolean isWanted() {
            return !over && reply.isWanted();
        }

        /** A member that is a voter already is refused when the change is applied, as in etcd, where the change takes a place in the log. */
        private Optional<Refusal> refusal(LeaderProgress progress) {
            Optional<ClusterMember> member = membership.get().member(id);
            if (member.isEmpty()) {
                return Optional.of(Refusals.MEMBER_NOT_FOUND);
            }
            long leaderMatch = match(progress, self);
            if (match(progress, id) < leaderMatch * READY) {
                return Optional.of(Refusals.CAN_ONLY_PROMOTE_A_LEARNER_MEMBER_WHICH_IS_IN_SYNC_WITH_LEADER);
            }
            return rules.strict().flatMap(check -> check.ofPromotion(membership.get()));
        }

        private static long match(LeaderProgress progress, long member) {
            return Optional.ofNullable(progress.members().get(member)).map(PeerProgress::match).orElse(0L);
        }

        private void forward() {
            if (over) {
                return;
            }
            if (origin == Origin.PEER) {
                end(() -> reply.refuse(Refusals.NOT_LEADER));
                return;
            }
            Optional<ClusterMember> leader = membership.get().member(proposals.leader());
            long leftNanos = deadlineNanos - nowNanos;
            if (leader.isEmpty() || leader.get().id() == self || leftNanos <= 0) {
                stage = new Stage.Idle();
                return;
            }
            new PromotionCall(services.calls(), id, token, this::isWanted).ask(MemberUrls.callable(leader.get()), Duration.ofNanos(leftNanos),
                    answer -> bring(() -> answered(answer)));
        }

        private void answered(PromotionCall.Answer answer) {
            if (over) {
                return;
            }
            switch (answer) {
                case PromotionCall.Answer.Promoted(List<ClusterMember> members) -> end(() -> reply.accept(members));
                case PromotionCall.Answer.Refused(Refusal refusal) -> end(() -> reply.refuse(refusal));
                case PromotionCall.Answer.Unknown unknown -> stage = new Stage.Idle();
            }
        }

        void end(Runnable answer) {
            if (!over) {
                over = true;
                underway.remove(this);
                answer.run();
            }
        }
    }

    /** {@code POST /members/promote/<id>} to the leader, at one of its addresses after the other until one gives a final answer, while that is wanted. */
    record PromotionCall(PeerCalls calls, long id, String token, BooleanSupplier wanted) {
        static final String PATH = "/members/promote/";
        static final String NOT_FOUND = "membership: ID not found";
        static final String NO_LEARNER = "membership: can only promote a learner member";

        /** The result of the call. */
        sealed interface Answer {

            record Promoted(List<ClusterMember> members) implements Answer {
            }

            record Refused(Refusal refusal) implements Answer {
            }

            /** No answer, or none that is final. */
            record Unknown() implements Answer {
            }
        }

        /** @param answered called on a thread of the transport, or by this call */
        void ask(List<URI> urls, Duration limit, Consumer<Answer> answered) {
            if (urls.isEmpty() || !wanted.getAsBoolean()) {
                answered.accept(new Answer.Unknown());
                return;
            }
            List<URI> others = urls.subList(1, urls.size());
            calls.call(urls.getFirst(), request(), limit, Reply.of(answer -> {
                Answer read = read(answer);
                if (read instanceof Answer.Unknown) {
                    LOG.warn("promotion got no final answer leader={} status={}", urls.getFirst(), answer.status());
                    ask(others, limit, answered);
                } else {
                    answered.accept(read);
                }
            }, refusal -> {
                LOG.warn("promotion not answered leader={} reason=\"{}\"", urls.getFirst(), refusal.text());
                ask(others, limit, answered);
            }));
        }

        private PeerRequest request() {
            Map<String, String> headers = token.isEmpty() ? Map.of() : Map.of("Authorization", token);
            return new PeerRequest("POST", PATH + Long.toUnsignedString(id), "", headers, ByteString.EMPTY);
        }

        private static Answer read(PeerAnswer answer) {
            String text = answer.body().toStringUtf8().strip();
            return switch (answer.status()) {
                case 200 -> promoted(text);
                case 404 -> text.equals(NOT_FOUND) ? new Answer.Refused(Refusals.MEMBER_NOT_FOUND) : new Answer.Unknown();
                case 412 -> notReady(text);
                default -> new Answer.Unknown();
            };
        }

        private static Answer promoted(String text) {
            try {
                return new Answer.Promoted(MemberMessages.ofJson(text));
            } catch (IllegalArgumentException unreadable) {
                LOG.warn("the leader's members cannot be read reason=\"{}\"", unreadable.getMessage());
                return new Answer.Unknown();
            }
        }

        private static Answer notReady(String text) {
            Refusal notInSync = Refusals.CAN_ONLY_PROMOTE_A_LEARNER_MEMBER_WHICH_IS_IN_SYNC_WITH_LEADER;
            if (text.equals(notInSync.text())) {
                return new Answer.Refused(notInSync);
            }
            return text.equals(NO_LEARNER) ? new Answer.Refused(Refusals.CAN_ONLY_PROMOTE_A_LEARNER_MEMBER) : new Answer.Unknown();
        }
    }

    /** Counts the results of promotions that this member decided on while it led. Written by the apply loop, read by any thread. */
    static final class PromotionMetrics {
        private final LongAdder succeeded = new LongAdder();
        /** By the text of the refusal, of which there are a few. */
        private final Map<String, LongAdder> failed = new ConcurrentSkipListMap<>();

        void succeeded() {
            succeeded.increment();
        }

        void failed(Refusal refusal) {
            failed.computeIfAbsent(refusal.text(), first -> new LongAdder()).increment();
        }

        void report(MetricSink sink) {
            sink.counter("etcd_server_learner_promote_successes", "Learners that this member made voters while it led.", succeeded.sum());
            failed.forEach((reason, count) -> sink.counter("etcd_server_learner_promote_failures", "Learners that did not become voters.", count.sum(),
                    "Reason", reason));
        }
    }
}
