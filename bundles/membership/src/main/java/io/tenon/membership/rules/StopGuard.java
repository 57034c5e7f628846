package io.tenon.membership.rules;

import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.membership.rules.PeerState.StopPhase;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the stop of a member while the quorum needs it (ADR 68). It runs the rounds for {@link StopRules}, and ends them at their time limits. The public
 * methods are thread-safe; the state is owned by the thread of the rules.
 */
public final class StopGuard {
    /** How long a member goes on answering in a shutdown of the cluster, so that the others do not take its silence for a fault. */
    static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(3);
    private static final Logger LOG = LoggerFactory.getLogger(StopGuard.class);
    private static final Duration SHORT_PAUSE = Duration.ofMillis(100);
    private static final Duration PAUSE = Duration.ofMillis(500);
    /** Another member that was asked to stop begins a round within this time. */
    private static final Duration NOTICE_PAUSE = Duration.ofMillis(1_500);
    private static final Duration HANDOVER_PAUSE = Duration.ofSeconds(10);

    private final Surroundings process;
    private final MemberRounds.Member member;
    private final MemberRounds rounds;
    private final Notice.Board notices;
    private Optional<Stop> stop = Optional.empty();

    /** Why a member stops. */
    public record Release(Cause cause, String reason) {

        /** Only {@code SAFE} promises that the other voters are a quorum. */
        public enum Cause { SAFE, SHUTDOWN, NO_QUORUM, TWO_VOTERS, LIMIT }
    }

    /** @param rounds answers the peers for this member */
    public StopGuard(Surroundings process, MemberRounds.Member member, MemberRounds rounds) {
        this.process = process;
        this.member = member;
        this.rounds = rounds;
        notices = new Notice.Board(process.thread());
    }

    /**
     * The process was asked to stop. Only the first call counts.
     *
     * @param limit    the longest delay; none if it is not positive
     * @param released called once, on the thread of the rules, when the process may stop
     */
    public void request(Duration limit, Consumer<Release> released) {
        process.thread().execute(() -> {
            if (stop.isEmpty()) {
                stop = Optional.of(new Stop(limit, released));
                stop.get().begin();
            }
        });
    }

    /** The process stops without waiting any longer, as after a second signal. */
    public void abandon() {
        process.thread().execute(() -> stop.ifPresent(running -> running.leave(Release.Cause.LIMIT, "it was told not to wait")));
    }

    /** Why the stop is delayed; without text if it is not. */
    public Notice notice() {
        return notices.current();
    }

    /** One request to stop. */
    private final class Stop {
        private final Duration limit;
        private final Consumer<Release> released;
        private final long askedNanos = process.thread().nowNanos();
        private final StopRules rules = new StopRules(askedNanos);
        /** The end of the last round in which this member had a leader. */
        private long servedNanos = askedNanos;
        private long handoverNanos = askedNanos - HANDOVER_PAUSE.toNanos();
        private boolean shuttingDown;
        private boolean ended;

        Stop(Duration limit, Consumer<Release> released) {
            this.limit = limit;
            this.released = released;
        }

        void begin() {
            rounds.announce(StopPhase.CLAIMING);
            if (!rounds.mayVote()) {
                leave(Release.Cause.SAFE, "it does not vote");
            }
            checkLimits();
            round();
        }

        /** Runs apart from the rounds, which never end if the member hangs. */
        private void checkLimits() {
            long nowNanos = process.thread().nowNanos();
            if (Duration.ofNanos(nowNanos - askedNanos).compareTo(limit) >= 0) {
                leave(Release.Cause.LIMIT, "--tenon-stop-wait allows no longer wait");
            } else if (nowNanos - servedNanos >= StopRules.NO_QUORUM_TIMEOUT.toNanos()) {
                leave(Release.Cause.NO_QUORUM, "it has had no leader for " + StopRules.NO_QUORUM_TIMEOUT.toSeconds() + " s");
            } else if (!ended) {
                process.thread().schedule(PAUSE, this::checkLimits);
            }
        }

        private void round() {
            if (!ended) {
                member.progress().ifPresentOrElse(
                        now -> member.members(Reply.of(process.thread(), members -> survey(now, members), refusal -> roundAfter(PAUSE))),
                        () -> roundAfter(PAUSE));
            }
        }

        private void roundAfter(Duration pause) {
            process.thread().schedule(pause, this::round);
        }

        private void survey(MemberRounds.Progress now, List<ClusterMember> members) {
            long self = now.consensus().id();
            if (members.stream().filter(known -> !known.learner()).map(ClusterMember::id).toList().equals(List.of(self))) {
                leave(Release.Cause.NO_QUORUM, "it is the only voter");
                return;
            }
            PeerList list = process.list().get();
            Stream<String> registered = ClusterView.addressesOf(members).stream().limit(PeersChoice.MAX_PEERS);
            Survey.take(process, Stream.concat(list.urls().stream(), registered).toList(), Survey.Question.ofMember(self, process.settings()), survey -> {
                if (!ended) {
                    decide(now, new ClusterView(now.clusterId(), members, list, survey));
                }
            });
        }

        private void decide(MemberRounds.Progress now, ClusterView view) {
            if (shuttingDown) {
                awaitOthers(view);
                return;
            }
            if (now.consensus().leader() != 0) {
                servedNanos = process.thread().nowNanos();
            }
            switch (rules.next(view, now.consensus(), process.thread().nowNanos())) {
                case StopRules.Step.Leave(Release release) -> leaveVisibly(release, view, now.consensus().id());
                case StopRules.Step.ShutDown() -> {
                    shuttingDown = true;
                    rounds.announce(StopPhase.LEAVING);
                    process.thread().schedule(SHUTDOWN_TIMEOUT, this::shutDown);
                    round();
                }
                case StopRules.Step.Claim() -> {
                    rounds.announce(StopPhase.CLAIMING);
                    roundAfter(SHORT_PAUSE);
                }
                case StopRules.Step.Wait(Notice notice, Optional<ClusterMember> successor) -> {
                    rounds.announce(StopPhase.WAITING);
                    notices.post(notice);
                    successor.ifPresent(this::handOver);
                    roundAfter(PAUSE);
                }
            }
        }

        /** A member that waits must learn that this one was asked to stop. It would otherwise wait for it in a shutdown of the cluster. */
        private void leaveVisibly(Release release, ClusterView view, long self) {
            if (view.members().stream().anyMatch(other -> other.id() != self && isUndecided(view.stopPhase(other)))) {
                rounds.announce(StopPhase.LEAVING);
                process.thread().schedule(NOTICE_PAUSE, () -> leave(release.cause(), release.reason()));
            } else {
                leave(release.cause(), release.reason());
            }
        }

        private static boolean isUndecided(StopPhase phase) {
            return phase == StopPhase.WAITING || phase == StopPhase.CLAIMING;
        }

        private void awaitOthers(ClusterView view) {
            if (view.members().stream().map(view::stopPhase).anyMatch(Stop::isUndecided)) {
                roundAfter(SHORT_PAUSE);
            } else {
                shutDown();
            }
        }

        private void shutDown() {
            leave(Release.Cause.SHUTDOWN, "all voters that run were asked to stop");
        }

        private void handOver(ClusterMember successor) {
            if (process.thread().nowNanos() - handoverNanos >= HANDOVER_PAUSE.toNanos()) {
                handoverNanos = process.thread().nowNanos();
                String name = Notice.oneLine(successor.name());
                member.carryOut(new MemberChange(MemberChange.Kind.HAND_OVER, successor, "the leader was asked to stop"), Reply.of(process.thread(),
                        done -> LOG.info("handed leadership over while the stop waits to={}", name),
                        refusal -> LOG.warn("cannot hand leadership over while the stop waits to={} reason=\"{}\"", name, refusal.text())));
            }
        }

        void leave(Release.Cause cause, String reason) {
            if (!ended) {
                ended = true;
                rounds.announce(StopPhase.LEAVING);
                notices.post(Notice.NONE);
                LOG.info("the member stops reason=\"{}\"", reason);
                released.accept(new Release(cause, reason));
            }
        }
    }
}
