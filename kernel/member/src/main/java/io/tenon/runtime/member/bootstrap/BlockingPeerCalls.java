package io.tenon.runtime.member.bootstrap;

import io.tenon.api.Reply;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks several peer ports at once and waits for all. Only the start of a member may wait like this, because nothing runs yet that it could block. */
final class BlockingPeerCalls {
    private static final Logger LOG = LoggerFactory.getLogger(BlockingPeerCalls.class);
    private static final int OK = 200;
    private static final int MAX_ATTEMPTS = 3;
    private static final long RETRY_DELAY_MILLIS = 500;

    private final Supplier<Optional<PeerCalls>> calls;
    private final CompletableFuture<Void> givenUp = new CompletableFuture<>();
    /** Why the latest call to an address had no good answer. */
    private final Map<URI, String> failures = new ConcurrentHashMap<>();

    BlockingPeerCalls(Supplier<Optional<PeerCalls>> calls) {
        this.calls = calls;
    }

    /** What one address answered. */
    record Response(URI base, PeerAnswer answer) {
    }

    /** Stops waiting for answers, now and later. Thread-safe. */
    void giveUp() {
        givenUp.complete(null);
    }

    /** True if answers may be incomplete: then a missing answer means nothing. */
    boolean givenUp() {
        return givenUp.isDone();
    }

    /**
     * As {@link #ask}, and repeated while an answer is missing and the others do not suffice: a new JVM on a busy machine may be too slow for its first TLS
     * handshakes. No attempt begins after twice the limit, so addresses that stay silent are asked only twice.
     */
    List<Response> askUntil(Predicate<List<Response>> suffice, List<URI> bases, String path, Duration limit) {
        long lastStartNanos = System.nanoTime() + 2 * limit.toNanos();
        for (int attempt = 1; ; attempt++) {
            List<Response> answers = ask(bases, path, limit);
            if (answers.size() == bases.size() || attempt == MAX_ATTEMPTS || System.nanoTime() - lastStartNanos >= 0 || suffice.test(answers)
                    || givenUp.thenApply(_ -> true).completeOnTimeout(false, RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS).join()) {
                return answers;
            }
            LOG.info("no voter has answered, asking again path={} attempt={} max-attempts={}", path, attempt + 1, MAX_ATTEMPTS);
        }
    }

    /** Why these addresses gave no good answer, and what the operator can check. */
    String hint(List<URI> bases) {
        return bases.stream().filter(failures::containsKey).map(base -> failures.get(base) + "; ").collect(Collectors.joining())
                + "check that the addresses are those of running members. If a member has closed the connection, its log has the reason, such as a "
                + "rejected certificate, or a timeout because this machine is overloaded";
    }

    /** The good answers, in the order of the addresses. Peers without a good answer are logged and left out. */
    List<Response> ask(List<URI> bases, String path, Duration limit) {
        Optional<PeerCalls> way = calls.get();
        if (way.isEmpty()) {
            LOG.warn("no transport is deployed to ask other members path={}", path);
            return List.of();
        }
        List<CompletableFuture<Optional<Response>>> open = bases.stream().map(base -> ask(way.get(), base, path, limit)).toList();
        CompletableFuture.anyOf(givenUp, CompletableFuture.allOf(open.toArray(CompletableFuture[]::new))).join();
        return open.stream().flatMap(call -> call.getNow(Optional.empty()).stream()).toList();
    }

    private CompletableFuture<Optional<Response>> ask(PeerCalls calls, URI base, String path, Duration limit) {
        CompletableFuture<Optional<Response>> result = new CompletableFuture<>();
        failures.remove(base);
        calls.call(base, PeerRequest.get(path), limit, Reply.of(answer -> {
            if (answer.status() != OK) {
                LOG.warn("peer answered with an error address={} path={} status={} text=\"{}\"", base, path, answer.status(),
                        answer.body().toStringUtf8().strip());
                failures.put(base, "GET " + base + path + ": status " + answer.status());
            }
            result.complete(answer.status() == OK ? Optional.of(new Response(base, answer)) : Optional.empty());
        }, refusal -> {
            LOG.info("peer does not answer address={} path={} reason=\"{}\"", base, path, refusal.text());
            failures.put(base, refusal.text());
            result.complete(Optional.empty());
        }));
        return result;
    }
}
