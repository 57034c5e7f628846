package io.tenon.rollout.probe;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.rollout.probe.OwnCalls.Call;
import io.tenon.rollout.rules.ProbeResult;
import io.tenon.rollout.rules.ProbeResult.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * One probe. It waits for trouble to pass until its deadline, so that an election or a busy machine seldom leaves it unanswered. Owned by the calling thread.
 *
 * @param deadlineNanos by {@link System#nanoTime}
 */
record ProbeRound(Subject member, ClientObserver clients, long deadlineNanos) {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
    /** A write may take this much longer than twice the time of the other calls, which include a log entry. */
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(3);

    /** The member on trial. Only the last two methods block. */
    interface Subject {
        /** A finding that no waiting cures. */
        Optional<String> fault();

        Optional<String> obstacle();

        List<Call> beginCalls();

        /** @param timeout of each write */
        ProbeResult write(Duration timeout) throws InterruptedException;

        /** Compares the problems and the HTTP probes with those before the change. */
        ProbeResult compare();
    }

    ProbeResult run() throws InterruptedException {
        long startNanos = System.nanoTime();
        ProbeResult result = attempt();
        while (result.kind() == Kind.UNANSWERED) {
            // The calls of clients have met the same trouble.
            clients.excuseFailures();
            if (!pause()) {
                return unless(this::fault, result);
            }
            result = attempt();
        }
        if (result.kind() != Kind.HEALTHY) {
            return unless(this::fault, result);
        }
        Optional<String> hanging = clients.hangingSince(startNanos);
        while (hanging.isPresent() && fault().isEmpty() && pause()) {
            hanging = clients.hangingSince(startNanos);
        }
        return unless(this::fault, hanging.or(clients::takeFailures).map(text -> new ProbeResult(Kind.UNANSWERED, text)).orElseGet(member::compare));
    }

    private Optional<String> fault() {
        return member.fault().or(clients::fault);
    }

    private static ProbeResult unless(Supplier<Optional<String>> fault, ProbeResult otherwise) {
        return fault.get().map(text -> new ProbeResult(Kind.FAILED, text)).orElse(otherwise);
    }

    /** False if no time is left for another attempt. */
    private boolean pause() throws InterruptedException {
        if (deadlineNanos - System.nanoTime() < 2 * RETRY_INTERVAL.toNanos()) {
            return false;
        }
        Thread.sleep(RETRY_INTERVAL);
        return true;
    }

    /** The writes are judged only while the other calls are answered, so an election is not taken for a refusal. */
    private ProbeResult attempt() throws InterruptedException {
        long startNanos = System.nanoTime();
        ProbeResult result = call();
        if (result.kind() != Kind.HEALTHY) {
            return result;
        }
        ProbeResult written = member.write(WRITE_TIMEOUT.plusNanos(2 * (System.nanoTime() - startNanos)));
        // A rule or a rate limit may hit the trial's writes, and let those of clients pass.
        return clients.takePassedPut() && written.kind() == Kind.REFUSED ? ProbeResult.HEALTHY : written;
    }

    private ProbeResult call() throws InterruptedException {
        ProbeResult result = unless(this::fault, member.obstacle().map(text -> new ProbeResult(Kind.UNANSWERED, text)).orElse(ProbeResult.HEALTHY));
        List<Call> calls = result.kind() == Kind.HEALTHY ? member.beginCalls() : List.of();
        try {
            for (Call call : calls) {
                ProbeResult next = await(call);
                result = next.kind().compareTo(result.kind()) > 0 ? next : result;
            }
            return result;
        } finally {
            calls.forEach(call -> call.answer().cancel(false));
        }
    }

    private ProbeResult await(Call call) throws InterruptedException {
        try {
            call.answer().get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            return ProbeResult.HEALTHY;
        } catch (TimeoutException late) {
            return new ProbeResult(Kind.UNANSWERED, call.name() + " had no answer");
        } catch (ExecutionException failure) {
            Refusal refusal = failure.getCause() instanceof RefusedException refused ? refused.refusal() : Refusal.unknown(failure.getCause().toString());
            String text = call.name() + " has failed with \"" + refusal.text() + "\"";
            return switch (RefusalKind.of(refusal)) {
                case ANSWER -> call.isOfClient() ? ProbeResult.HEALTHY
                        : new ProbeResult(refusal.equals(Refusals.TOO_MANY_REQUESTS) ? Kind.UNANSWERED : Kind.REFUSED, text);
                case ABANDONED, TRANSIENT, UNEXPLAINED -> new ProbeResult(Kind.UNANSWERED, text);
                case FAULT -> new ProbeResult(Kind.FAILED, text);
            };
        }
    }
}
