package io.tenon.rollout.probe;

import io.tenon.api.status.Problem;
import io.tenon.api.status.StatusBoard;
import io.tenon.rollout.rules.ProbeResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The problems and the unfinished first attempts that a member had before a change. They do not count, because the change may be their repair (ADR 96). */
record KnownProblems(List<Problem> problems, List<String> pending) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /**
     * Waits for the first attempts that are under way, so that the change is not blamed for their outcome.
     *
     * @param deadlineNanos by {@link System#nanoTime}
     */
    static KnownProblems of(StatusBoard member, long deadlineNanos) throws InterruptedException {
        while (!member.pending().isEmpty() && deadlineNanos - System.nanoTime() > 0) {
            Thread.sleep(POLL_INTERVAL);
        }
        List<String> pending = member.pending();
        return new KnownProblems(member.problems(), pending);
    }

    /** Members differ during each rollout, so the problems of the configuration do not count. */
    ProbeResult compare(StatusBoard member) {
        // In the other order, an attempt that fails between the two reads would be missed.
        Optional<String> attempt = member.pending().stream().filter(text -> !pending.contains(text)).findFirst();
        return member.problems().stream().filter(problem -> problem.kind() != Problem.Kind.CONFIGURATION && !has(problem)).findFirst()
                .map(problem -> new ProbeResult(ProbeResult.Kind.PROBLEM, "it has a new problem: " + problem.text()))
                .or(() -> attempt.map(text -> new ProbeResult(ProbeResult.Kind.PENDING, text))).orElse(ProbeResult.HEALTHY);
    }

    private boolean has(Problem problem) {
        return problems.stream().anyMatch(known -> known.kind() == problem.kind() && known.subject().equals(problem.subject()));
    }
}
