package io.tenon.transport.http;

import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns again and again while the streams with one peer are down. It counts the rounds of the {@link Prober}, so a pause of this process is no outage. Owned by
 * the thread of these rounds.
 */
final class OutageWarning {
    /** At least 16 seconds: longer than a restart of the peer, or the start of a cluster. */
    static final int FIRST_ROUNDS = 5;
    /** A minute. */
    static final int INTERVAL_ROUNDS = 15;
    private static final Logger LOG = LoggerFactory.getLogger(OutageWarning.class);

    private final String member;
    private final PeerTarget peer;
    private long failedRounds;

    /** @param member the id of this member, in hex */
    OutageWarning(String member, PeerTarget peer) {
        this.member = member;
        this.peer = peer;
    }

    /** @param failure why a stream is down; empty if all are up */
    void onRound(Optional<String> failure) {
        if (failure.isEmpty()) {
            if (failedRounds >= FIRST_ROUNDS) {
                LOG.info("peer is reachable again member={} peer={} after-seconds={}", member, peer.hex(), seconds());
            }
            failedRounds = 0;
        } else if (++failedRounds >= FIRST_ROUNDS && (failedRounds - FIRST_ROUNDS) % INTERVAL_ROUNDS == 0) {
            LOG.atWarn().addKeyValue("urls", peer.urls().all().toString()).addKeyValue("reason", failure.get())
                    .log("peer is unreachable member={} peer={} for-seconds={}", member, peer.hex(), seconds());
        }
    }

    private long seconds() {
        return Prober.INTERVAL.multipliedBy(failedRounds).toSeconds();
    }
}
