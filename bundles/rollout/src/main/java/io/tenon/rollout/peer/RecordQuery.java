package io.tenon.rollout.peer;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Asks for the cluster's record on behalf of a process that is no member yet, and so has no {@link ReportExchange}. Thread-safe. */
public record RecordQuery(PeerCalls calls, PeerTrust trust) {
    private static final PeerRequest QUESTION = new PeerRequest("GET", ReportExchange.PATH, "from=0&stamp=0", Map.of(), ByteString.EMPTY);
    private static final Duration TIMEOUT = Duration.ofMillis(ReportExchange.FIRST_ANSWER_TIMEOUT_MILLIS);
    /** How long the other peers are awaited after the first record, so that a silent one costs little time. */
    private static final Duration STRAGGLER_TIMEOUT = Duration.ofSeconds(1);
    /** The first handshakes of a new JVM may time out. */
    private static final int MAX_ATTEMPTS = 2;

    private record Outcome(URI url, Optional<PeerAnswer> answer) {
    }

    /**
     * The newest record of the trusted peers. Blocks. Empty if none of them has rollouts, or none answers; the join then reports the latter.
     *
     * @throws IOException a peer runs, but cannot tell its record now, and no other has told one
     */
    public Optional<ClusterRecord> newest(List<URI> peers) throws IOException, InterruptedException {
        List<URI> trusted = peers.stream().filter(url -> trust.refusal(url).isEmpty()).toList();
        List<ClusterRecord> records = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        boolean isAnswered = false;
        for (int attempt = 0; attempt < MAX_ATTEMPTS && !isAnswered; attempt++) {
            for (Outcome outcome : ask(trusted)) {
                isAnswered = true;
                try {
                    ReportExchange.recordIn(outcome.answer.orElseThrow()).ifPresent(records::add);
                } catch (IOException unusable) {
                    failures.add(outcome.url + " " + unusable.getMessage());
                }
            }
        }
        if (records.isEmpty() && !failures.isEmpty()) {
            throw new IOException("it asks the other members for the cluster's choices; " + String.join("; ", failures));
        }
        return records.stream().max(Comparator.comparing(ClusterRecord::version));
    }

    /** The outcomes that have an answer. */
    private List<Outcome> ask(List<URI> urls) throws InterruptedException {
        BlockingQueue<Outcome> arrivals = new LinkedBlockingQueue<>();
        urls.forEach(url -> calls.call(url, QUESTION, TIMEOUT,
                Reply.of(answer -> arrivals.add(new Outcome(url, Optional.of(answer))), _ -> arrivals.add(new Outcome(url, Optional.empty())))));
        List<Outcome> outcomes = new ArrayList<>();
        while (outcomes.size() < urls.size()) {
            boolean hasReport = outcomes.stream().flatMap(outcome -> outcome.answer.stream()).anyMatch(answer -> answer.status() == 200);
            Outcome next = arrivals.poll(hasReport ? STRAGGLER_TIMEOUT.toMillis() : ReportExchange.LOST_CALL_MILLIS, TimeUnit.MILLISECONDS);
            if (next == null) {
                break;
            }
            outcomes.add(next);
        }
        return outcomes.stream().filter(outcome -> outcome.answer.isPresent()).toList();
    }
}
