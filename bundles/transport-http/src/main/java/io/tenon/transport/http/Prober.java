package io.tenon.transport.http;

import io.tenon.api.Reply;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.transport.http.client.HttpCalls;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks each peer regularly for its time, and measures the round trip and the difference of the clocks, and has its streams checked. */
final class Prober {
    static final Duration INTERVAL = Duration.ofSeconds(4);
    private static final Duration LARGEST_DIFFERENCE = Duration.ofSeconds(1);
    /** A clock may stay wrong for long: warn no more often than this. */
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(5);
    private static final Pattern NOW = Pattern.compile("\"Now\":\"([^\"]+)\"");
    private static final int OK = 200;
    private static final Logger LOG = LoggerFactory.getLogger(Prober.class);

    private final HttpCalls calls;
    private final PeerRegistry peerRegistry;
    private final Map<Long, Long> warnedNanos = new ConcurrentHashMap<>();

    Prober(HttpCalls calls, PeerRegistry peerRegistry) {
        this.calls = calls;
        this.peerRegistry = peerRegistry;
    }

    /** One round. Returns at once. */
    void probe() {
        peerRegistry.members().forEach(this::probe);
    }

    private void probe(Peer peer) {
        peer.checkStreams();
        long sentNanos = System.nanoTime();
        calls.call(peer.urls().pick(), PeerRequest.get(RaftHandler.PROBING), INTERVAL, Reply.of(answer -> {
            Duration roundTrip = Duration.ofNanos(System.nanoTime() - sentNanos);
            if (answer.status() == OK) {
                remoteTime(answer.body().toStringUtf8()).ifPresent(remote -> compare(peer, remote, roundTrip));
            }
        }, refusal ->
            // The streams find out whether a peer can be reached, and log it.
            LOG.debug("probing failed peer={} reason=\"{}\"", Identity.hex(peer.id()), refusal.text())));
    }

    static Optional<Instant> remoteTime(String body) {
        Matcher now = NOW.matcher(body);
        try {
            return now.find() ? Optional.of(Instant.parse(now.group(1))) : Optional.empty();
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    private void compare(Peer peer, Instant remote, Duration roundTrip) {
        peer.traffic().probed(roundTrip);
        Duration difference = Duration.between(remote, Instant.now()).minus(Duration.ofNanos(roundTrip.toNanos() / 2));
        if (isSure(difference, roundTrip) && mayWarn(peer.id())) {
            LOG.warn("prober found high clock drift peer={} difference={} round-trip={}", Identity.hex(peer.id()), difference, roundTrip);
        }
    }

    /** The peer read its clock at an unknown moment of the round trip, so a slow one says little about the clock. */
    static boolean isSure(Duration difference, Duration roundTrip) {
        return difference.abs().compareTo(LARGEST_DIFFERENCE.plus(Duration.ofNanos(roundTrip.toNanos() / 2))) > 0;
    }

    private boolean mayWarn(long peer) {
        long now = System.nanoTime();
        Long before = warnedNanos.get(peer);
        boolean may = before == null || now - before > WARNING_INTERVAL.toNanos();
        if (may) {
            warnedNanos.put(peer, now);
        }
        return may;
    }
}
