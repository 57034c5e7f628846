package io.tenon.rollout.peer;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.rollout.record.MemberReport;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Asks for the members' reports on behalf of a process that is no member yet, and so has no {@link ReportExchange}. Thread-safe. */
public record RecordQuery(PeerCalls calls, PeerTrust trust) {
    private static final PeerRequest QUESTION = new PeerRequest("GET", ReportExchange.PATH, "from=0&stamp=0", Map.of(), ByteString.EMPTY);
    private static final Duration TIMEOUT = Duration.ofMillis(ReportExchange.FIRST_ANSWER_TIMEOUT_MILLIS);
    /** How long the other peers are awaited after the first informed one, so that a silent one costs little time. */
    private static final Duration STRAGGLER_TIMEOUT = Duration.ofSeconds(1);

    /** @param distrust why this process and the peer exchange no choices, as a sentence. The report then has only its status */
    public record PeerReport(MemberReport report, Optional<String> distrust) {
        /** False for a peer that may be new itself. */
        private boolean isInformed() {
            return report.record().exists() || report.status().obstacle().isEmpty();
        }
    }

    /** @param failure why the peer has told neither its report nor that it has none */
    private record Outcome(URI url, boolean isAnswered, Optional<PeerReport> report, Optional<String> failure) {
        private boolean isInformed() {
            return report.filter(PeerReport::isInformed).isPresent();
        }
    }

    /**
     * The reports of the peers that have rollouts. Blocks.
     *
     * @throws IOException the cluster's choices are unknown, because no peer answers, or because a trusted one fails and no other is informed
     */
    public List<PeerReport> reports(List<URI> peers) throws IOException, InterruptedException {
        List<Outcome> outcomes = trust.mode() == PeerTrust.Mode.OFF ? List.of() : ask(peers);
        List<Outcome> trusted = outcomes.stream().filter(outcome -> trust.refusal(outcome.url).isEmpty()).toList();
        boolean isSilent = outcomes.stream().noneMatch(Outcome::isAnswered) && peers.stream().anyMatch(url -> trust.refusal(url).isEmpty());
        boolean fails = trusted.stream().anyMatch(outcome -> outcome.isAnswered && outcome.failure.isPresent());
        if (isSilent || fails && outcomes.stream().noneMatch(Outcome::isInformed)) {
            throw new IOException("it asks the other members whether the cluster has chosen encryption" + trusted.stream()
                    .flatMap(outcome -> outcome.failure.map(failure -> "; " + outcome.url + " " + failure).stream()).collect(Collectors.joining())
                    + ". Start a member, or its bundle rollout; or start this one with --tenon-rollout=off to join without the cluster's choices");
        }
        return outcomes.stream().flatMap(outcome -> outcome.report.stream()).toList();
    }

    private List<Outcome> ask(List<URI> urls) throws InterruptedException {
        BlockingQueue<Outcome> arrivals = new LinkedBlockingQueue<>();
        urls.forEach(url -> calls.call(url, QUESTION, TIMEOUT, Reply.of(answer -> arrivals.add(outcome(url, answer)),
                refusal -> arrivals.add(new Outcome(url, false, Optional.empty(), Optional.of("does not answer: " + refusal.text()))))));
        List<Outcome> outcomes = new ArrayList<>();
        while (outcomes.size() < urls.size()) {
            Outcome next = arrivals.poll(outcomes.stream().anyMatch(Outcome::isInformed) ? STRAGGLER_TIMEOUT.toMillis() : ReportExchange.LOST_CALL_MILLIS,
                    TimeUnit.MILLISECONDS);
            if (next == null) {
                break;
            }
            outcomes.add(next);
        }
        return outcomes;
    }

    private Outcome outcome(URI url, PeerAnswer answer) {
        if (answer.status() == 404 || answer.status() == 403) {
            return new Outcome(url, true, Optional.empty(), Optional.empty());
        }
        try {
            ReportExchange.ReportMessage message = ReportExchange.decode(answer);
            Optional<String> distrust = trust.refusal(url).map("this member "::concat).or(() -> message.refusal().map(reason -> url + " " + reason));
            return new Outcome(url, true, Optional.of(new PeerReport(distrust.isPresent() ? message.report().statusOnly() : message.report(), distrust)),
                    Optional.empty());
        } catch (IOException unusable) {
            return new Outcome(url, true, Optional.empty(), Optional.of(unusable.getMessage()));
        }
    }
}
