package io.tenon.rollout.peer;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.rollout.record.MemberReport;
import io.tenon.rollout.record.PeerView.Presence;
import io.tenon.rollout.record.RecordCodec;
import io.tenon.rollout.rules.RolloutMachine;
import io.tenon.rollout.rules.RolloutMachine.Answer;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Asks the peers for their reports, and answers their questions. Each question names the stamp of the asking member's own report, so the peer asks back if it
 * lacks that one. A change thus spreads at once, and the regular questions only detect silence. Owned by one thread.
 */
public final class ReportExchange {
    public static final String PATH = "/tenon/rollout/1/report";
    static final long ACTIVE_INTERVAL_MILLIS = 1_000;
    public static final long IDLE_INTERVAL_MILLIS = 30_000;
    /** Limits the questions that a changing report, or any request to the peer port, can cause. */
    static final long MIN_INTERVAL_MILLIS = 50;
    /** The peer port of a starting member may open before this bundle has started, and then answers as a member of etcd does. */
    static final long FOREIGN_DELAY_MILLIS = 10_000;
    /** The transport has not kept the timeout of a call. */
    static final long LOST_CALL_MILLIS = 3 * RolloutMachine.CALL_TIMEOUT_MILLIS;
    /** For the repeated calls to a peer that has sent no report yet. They include a handshake, and a start waits for their answer. */
    static final long FIRST_ANSWER_TIMEOUT_MILLIS = LOST_CALL_MILLIS - 1_000;
    static final int MAX_REPORT_BYTES = 8 << 20;
    private static final int MAX_REASON_CHARS = 300;
    private static final Pattern QUERY = Pattern.compile("from=([0-9a-f]{1,16})&stamp=([0-9a-f]{1,16})");

    private final NodeIdentity identity;
    private final PeerAccess access;
    private final Runnable wake;
    private final Executor transport;
    private final Map<Long, Link> links = new HashMap<>();
    private Optional<MemberReport> published = Optional.empty();
    private long stamp = ThreadLocalRandom.current().nextLong();

    /** The questions to one peer. At most one is open. */
    private static final class Link {
        /** The open question, which a thread of the transport completes. */
        Optional<CompletableFuture<Outcome>> open = Optional.empty();
        boolean isDue = true;
        long askedMillis = Long.MIN_VALUE / 2;
        long concludedMillis = Long.MIN_VALUE;
        long knownStamp;
        int failures;
        boolean hadRollouts;
        long notFoundSinceMillis = Long.MAX_VALUE;
    }

    /**
     * The answer to a request for a member's report.
     *
     * @param stamp   changes with the report
     * @param refusal why the member accepts no choices from the one that asks. The report then has only its status
     */
    record ReportMessage(long cluster, long member, long stamp, Optional<String> refusal, MemberReport report) {

        ReportMessage {
            Objects.requireNonNull(refusal, "refusal");
            Objects.requireNonNull(report, "report");
        }
    }

    private record Outcome(URI url, Optional<PeerAnswer> answer, String failure) {
    }

    /**
     * @param wake      called on any thread when {@link #receive} has work
     * @param transport runs the calls of the transport, whose jar may be on trial and block
     */
    public ReportExchange(NodeIdentity identity, PeerAccess access, Runnable wake, Executor transport) {
        this.transport = transport;
        this.identity = identity;
        this.access = access;
        this.wake = wake;
    }

    /** @param report whose state is durable */
    public void publish(MemberReport report) {
        if (!published.equals(Optional.of(report))) {
            published = Optional.of(report);
            stamp++;
            askSoon();
        }
    }

    public void askSoon() {
        links.values().forEach(link -> link.isDue = true);
    }

    /** True if each peer has answered a question that was sent at this time or later, or has failed to. */
    public boolean hasAskedAllSince(long sinceMillis) {
        return links.values().stream().allMatch(link -> link.concludedMillis >= sinceMillis);
    }

    /**
     * Sends the questions that are due.
     *
     * @return when the next one is due
     */
    public long ask(long nowMillis, Pace pace) {
        List<PeerAddress> peers = access.peers(identity.memberId());
        links.keySet().retainAll(peers.stream().map(PeerAddress::id).toList());
        long nextMillis = nowMillis + IDLE_INTERVAL_MILLIS;
        for (PeerAddress peer : peers) {
            Link link = links.computeIfAbsent(peer.id(), _ -> new Link());
            boolean isUndecided = link.hadRollouts && link.notFoundSinceMillis != Long.MAX_VALUE;
            long dueMillis = link.askedMillis
                    + (link.isDue ? MIN_INTERVAL_MILLIS : pace == Pace.ACTIVE || isUndecided ? ACTIVE_INTERVAL_MILLIS : IDLE_INTERVAL_MILLIS);
            if (link.open.isEmpty() && nowMillis >= dueMillis) {
                send(peer, link, nowMillis);
            } else if (link.open.isEmpty()) {
                nextMillis = Math.min(nextMillis, dueMillis);
            } else if (nowMillis - link.askedMillis >= LOST_CALL_MILLIS) {
                conclude(link.open.get(), new Outcome(URI.create(""), Optional.empty(), "this member's transport is blocked"));
            }
        }
        return nextMillis;
    }

    /** How often peers are asked without a cause. */
    public enum Pace { ACTIVE, IDLE }

    private void send(PeerAddress peer, Link link, long nowMillis) {
        var outcome = new CompletableFuture<Outcome>();
        link.open = Optional.of(outcome);
        link.isDue = false;
        link.askedMillis = nowMillis;
        List<URI> urls = access.urls(peer);
        if (urls.isEmpty()) {
            conclude(outcome, new Outcome(URI.create(""), Optional.empty(), "it has no peer URL"));
            return;
        }
        URI url = urls.get(Math.floorMod(link.failures, urls.size()));
        String query = "from=" + MemberIds.hex(identity.memberId()) + "&stamp=" + Long.toHexString(stamp);
        var request = new PeerRequest("GET", PATH, query, Map.of(), ByteString.EMPTY);
        Reply<PeerAnswer> reply = Reply.of(answer -> conclude(outcome, new Outcome(url, Optional.of(answer), "")),
                refusal -> conclude(outcome, new Outcome(url, Optional.empty(), refusal.text())));
        long timeoutMillis = link.failures > 0 && !link.hadRollouts ? FIRST_ANSWER_TIMEOUT_MILLIS : RolloutMachine.CALL_TIMEOUT_MILLIS;
        transport.execute(() -> access.calls().call(url, request, Duration.ofMillis(timeoutMillis), reply));
    }

    private void conclude(CompletableFuture<Outcome> question, Outcome outcome) {
        question.complete(outcome);
        wake.run();
    }

    /** Passes on the answers that have arrived, each with the id of its peer. */
    public void receive(BiConsumer<Long, Answer> receiver) {
        links.forEach((peer, link) -> link.open.filter(CompletableFuture::isDone).map(CompletableFuture::join).ifPresent(outcome -> {
            link.open = Optional.empty();
            link.concludedMillis = link.askedMillis;
            Answer answer = outcome.answer.map(answered -> interpret(peer, link, outcome.url, answered))
                    .orElseGet(() -> absent(link, "does not answer: " + outcome.failure));
            link.failures += answer.presence() == Presence.ABSENT ? 1 : 0;
            receiver.accept(peer, answer);
        }));
    }

    private Answer interpret(long peer, Link link, URI url, PeerAnswer answer) {
        link.notFoundSinceMillis = answer.status() == 404 ? Math.min(link.notFoundSinceMillis, link.askedMillis) : Long.MAX_VALUE;
        if (answer.status() == 404) {
            link.hadRollouts &= link.askedMillis - link.notFoundSinceMillis < FOREIGN_DELAY_MILLIS;
            return link.hadRollouts ? absent(link, "has not started the bundle rollout")
                    : new Answer(link.askedMillis, Presence.FOREIGN, "runs " + access.program(peer), Optional.empty());
        } else if (answer.status() == 403) {
            return new Answer(link.askedMillis, Presence.REFUSING, firstLine(answer), Optional.empty());
        }
        try {
            ReportMessage message = decode(answer);
            if (message.cluster() != identity.clusterId() || message.member() != peer) {
                return absent(link, "does not answer: another member has its address " + url);
            }
            link.knownStamp = message.stamp();
            link.hadRollouts = true;
            Optional<String> refusal = message.refusal().or(() -> access.trust().refusal(url).map(reason -> "is not trusted, because this member " + reason));
            return new Answer(link.askedMillis, refusal.isPresent() ? Presence.REFUSING : Presence.PRESENT, refusal.orElse(""),
                    Optional.of(refusal.isPresent() ? message.report().statusOnly() : message.report()));
        } catch (IOException unusable) {
            return absent(link, unusable.getMessage());
        }
    }

    /** @throws IOException the message is the rest of a sentence about the peer */
    static ReportMessage decode(PeerAnswer answer) throws IOException {
        if (answer.status() != 200 || answer.body().size() > MAX_REPORT_BYTES) {
            throw new IOException("has no report: " + (answer.status() == 200 ? "it is too large" : answer.status() + " " + firstLine(answer)));
        }
        try {
            return RecordCodec.decode(answer.body().toStringUtf8(), ReportMessage.class);
        } catch (IOException malformed) {
            throw new IOException("has no report: " + malformed.getMessage(), malformed);
        }
    }

    private static Answer absent(Link link, String reason) {
        return new Answer(link.askedMillis, Presence.ABSENT, reason, Optional.empty());
    }

    private static String firstLine(PeerAnswer answer) {
        return answer.body().substring(0, Math.min(answer.body().size(), MAX_REASON_CHARS)).toStringUtf8().lines().findFirst().orElse("");
    }

    /** Answers a request for the published report. Nothing in the request is trusted: it can only make this member ask a peer earlier. */
    public PeerAnswer answer(PeerRequest request) {
        Matcher query = QUERY.matcher(request.query());
        if (!query.matches()) {
            return PeerAnswer.text(400, "the query has to be from=ID&stamp=STAMP");
        } else if (published.isEmpty()) {
            return PeerAnswer.text(503, "the member starts");
        }
        long from = Long.parseUnsignedLong(query.group(1), 16);
        Optional.ofNullable(links.get(from)).filter(link -> link.knownStamp != Long.parseUnsignedLong(query.group(2), 16)).ifPresent(link -> link.isDue = true);
        Optional<String> refusal = access.refusal(from, identity.memberId());
        var message = new ReportMessage(identity.clusterId(), identity.memberId(), stamp, refusal,
                refusal.isPresent() ? published.get().statusOnly() : published.get());
        return PeerAnswer.of(200, "application/json", ByteString.copyFromUtf8(RecordCodec.encode(message)));
    }
}
