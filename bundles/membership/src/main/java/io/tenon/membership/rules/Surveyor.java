package io.tenon.membership.rules;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes one {@link Survey} after the other, and logs why a peer does not answer. Owned by the thread of the rules.
 *
 * <p>A process can do nothing until a peer answers, and a call includes the TLS handshake. So the timeout doubles while calls use it up and no other process
 * answers. It does not grow for a single silent peer, which would slow every round.
 *
 * <p>{@link Askers} relies on the questions of each running member, so a member repeats them while a longer round lasts.
 */
final class Surveyor {
    static final Duration MAX_CALL_TIMEOUT = Survey.CALL_TIMEOUT.multipliedBy(8);
    private static final Logger LOG = LoggerFactory.getLogger(Surveyor.class);

    private final Surroundings process;
    private Duration callTimeout = Survey.CALL_TIMEOUT;
    private Map<String, String> lastFailures = Map.of();
    private long endedRounds;

    Surveyor(Surroundings process) {
        this.process = process;
    }

    /** As {@link Survey#take}, with the current timeout. */
    void take(Collection<String> addresses, Survey.Question question, Consumer<Survey> done) {
        long startNanos = process.thread().nowNanos();
        if (question.role() == Survey.Question.Role.MEMBER && !callTimeout.equals(Survey.CALL_TIMEOUT)) {
            repeatUntilEnd(endedRounds, addresses, question);
        }
        new Survey.Round(process, addresses, callTimeout, survey -> {
            endedRounds++;
            logNewFailures(survey);
            adaptTimeout(survey, process.thread().nowNanos() - startNanos);
            done.accept(survey);
        }).begin(question);
    }

    private void repeatUntilEnd(long round, Collection<String> addresses, Survey.Question question) {
        process.thread().schedule(Survey.CALL_TIMEOUT, () -> {
            if (endedRounds == round) {
                // Only the arrival of these questions matters. The next round gets the answers.
                Survey.take(process, addresses, question, _ -> { });
                repeatUntilEnd(round, addresses, question);
            }
        });
    }

    private void logNewFailures(Survey survey) {
        survey.failures().forEach((address, reason) -> {
            if (!reason.equals(lastFailures.get(address))) {
                LOG.info("a peer does not tell its state url={} timeout={}s reason=\"{}\"", address, callTimeout.toSeconds(), Notice.oneLine(reason));
            }
        });
        lastFailures = Map.copyOf(survey.failures());
    }

    private void adaptTimeout(Survey survey, long elapsedNanos) {
        List<String> own = List.copyOf(PeerList.keys(process.settings().peerUrls()));
        if (!own.containsAll(survey.answers().keySet())) {
            callTimeout = Survey.CALL_TIMEOUT;
        } else if (elapsedNanos >= callTimeout.toNanos() && callTimeout.compareTo(MAX_CALL_TIMEOUT) < 0) {
            callTimeout = callTimeout.multipliedBy(2);
        }
    }
}
