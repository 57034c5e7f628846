package io.tenon.membership.rules;

import io.tenon.api.cluster.MemberIds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * The members that have asked this process lately. A member that no list has, and whose addition the other survivors have missed, shows itself only by its
 * questions. It may have the latest writes, and its own log may name it as the survivor. Thread-safe.
 */
final class Askers {
    /** A running member asks again within this time: a pause and a round. {@link Surveyor} repeats the questions of a longer round. */
    static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(15);
    /** A new process has been asked by every running member after this time: a pause and a call. */
    static final Duration LISTEN_TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_IDS = 2 * PeersChoice.MAX_PEERS;

    private final Surroundings.Scheduler thread;
    private final Map<Long, Asked> lastAsked = new TreeMap<>();
    private long startNanos;

    private record Asked(long nanos, Optional<String> address) {
    }

    Askers(Surroundings.Scheduler thread) {
        this.thread = thread;
        startNanos = thread.nowNanos();
    }

    /** The member does not run, so its peer port may still be closed. The time until now does not count as listening. */
    synchronized void listenAgain() {
        startNanos = thread.nowNanos();
    }

    synchronized void note(Survey.Question question) {
        forgetSilent();
        if (question.role() == Survey.Question.Role.MEMBER && question.id() != 0 && (lastAsked.size() < MAX_IDS || lastAsked.containsKey(question.id()))) {
            lastAsked.put(question.id(), new Asked(thread.nowNanos(), question.address()));
        }
    }

    private void forgetSilent() {
        long nowNanos = thread.nowNanos();
        lastAsked.values().removeIf(asked -> nowNanos - asked.nanos() > MEMORY_TIMEOUT.toNanos());
    }

    /** The addresses that the members with such an id have told. */
    synchronized List<String> addresses(LongPredicate counts) {
        forgetSilent();
        return lastAsked.entrySet().stream().filter(asked -> counts.test(asked.getKey())).flatMap(asked -> asked.getValue().address().stream()).toList();
    }

    /** The notice, unless it names a survivor while a member asks, or may soon ask, that no answer of the survey knows. */
    synchronized Notice check(Notice notice, Survey survey) {
        if (notice.advice().filter(Notice.Advice.Force.class::isInstance).isEmpty()) {
            return notice;
        }
        if (thread.nowNanos() - startNanos < LISTEN_TIMEOUT.toNanos()) {
            return Notice.waiting("the cluster has lost its quorum. This process names a survivor when it has run for " + LISTEN_TIMEOUT.toSeconds() + " s");
        }
        forgetSilent();
        List<String> unknown = lastAsked.keySet().stream().filter(id -> survey.all(PeerState.Running.class).values().stream()
                .noneMatch(state -> state.peer().id() == id || state.member(id).isPresent())).map(MemberIds::hex).toList();
        return unknown.isEmpty() ? notice : Notice.forOperator("the cluster has lost its quorum, and no survivor is named, because members that no list has "
                + "are running, and may have later writes: " + String.join(", ", unknown) + ". Add them to --tenon-peers, or follow the advice in their logs. "
                + "Stop them if they belong to another cluster");
    }
}
