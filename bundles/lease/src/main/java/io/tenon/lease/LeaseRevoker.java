package io.tenon.lease;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.loop.ExpiryClock;
import io.tenon.api.proposal.Proposals;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.LeaseCheckpoint;
import io.tenon.wire.etcdserverpb.LeaseCheckpointRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.RequestHeader;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's timed work on leases: it revokes those that ended through the log, and logs the remaining time of long ones.
 * Called on the apply loop; answers come back on it.
 */
final class LeaseRevoker {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseRevoker.class);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** Leases that may be found expired in one search, and that may wait for their revocation. */
    private static final int MOST_EXPIRED = 500;
    private static final int MOST_LOOKS = 16_000;
    /** Revocations in flight at once. Each round through the log takes long under load, so the leases of one search share a round. */
    private static final int MOST_IN_FLIGHT = MOST_EXPIRED;
    private static final int CHECKPOINTS_PER_ENTRY = 1000;
    private static final Lessor.Limits LIMITS = new Lessor.Limits(MOST_EXPIRED, MOST_LOOKS);

    private final Lessor lessor;
    private final Proposals proposals;
    private final Supplier<RequestHeader> asRoot;
    private final ExpiryClock clock;
    /** Leases that ended; at most {@link #MOST_EXPIRED}, because the next search waits until they are gone. */
    private final ArrayDeque<Long> expired = new ArrayDeque<>();
    private LeaseCheckpointRequest.Builder checkpoints = LeaseCheckpointRequest.newBuilder();
    private int inFlight;
    private boolean confirming;
    private boolean sending;
    /** Counts leaderships: answers to proposals of an earlier one are ignored. */
    private int leadership;
    private long lookAtNanos;
    private long nowNanos;

    /** @param asRoot the header for what needs permissions */
    LeaseRevoker(Lessor lessor, Proposals proposals, Supplier<RequestHeader> asRoot, ExpiryClock clock) {
        this.clock = clock;
        this.asRoot = asRoot;
        this.lessor = lessor;
        this.proposals = proposals;
    }

    /** Leadership began, ended or was taken over from another version of the bundle: nothing is in flight. */
    void changed(long atNanos) {
        leadership++;
        expired.clear();
        inFlight = 0;
        confirming = false;
        lookAtNanos = atNanos;
        nowNanos = atNanos;
    }

    void tick(long atNanos) {
        nowNanos = atNanos;
        if (!lessor.leads() || nowNanos - lookAtNanos < 0 || !expired.isEmpty()) {
            return;
        }
        boolean all = lessor.look(clock.nanos(nowNanos), LIMITS, new Found());
        proposeCheckpoints();
        boolean foundMost = expired.size() >= MOST_EXPIRED;
        // A search that stopped at its limit continues at the next tick.
        lookAtNanos = all || foundMost ? nowNanos + LOOK_NANOS : nowNanos;
        if (!expired.isEmpty()) {
            confirm();
        }
    }

    /** Searches without waiting for the next search; true if this member leads, and no lease that has ended is left. */
    boolean lookNow(long atNanos) {
        lookAtNanos = atNanos;
        tick(atNanos);
        return lessor.leads() && expired.isEmpty() && inFlight == 0 && !lessor.isDue(clock.nanos(atNanos));
    }

    /** Receives the leases that are due. */
    private final class Found implements Lessor.Due {

        @Override
        public void expired(int place) {
            expired.add(lessor.table().id(place));
        }

        @Override
        public void checkpoint(int place) {
            long remainingSeconds = lessor.remainingSecondsUp(place, clock.nanos(nowNanos));
            if (remainingSeconds < lessor.table().ttlSeconds(place)) {
                checkpoints.addCheckpoints(LeaseCheckpoint.newBuilder().setID(lessor.table().id(place)).setRemainingTTL(remainingSeconds));
            }
            if (checkpoints.getCheckpointsCount() == CHECKPOINTS_PER_ENTRY) {
                proposeCheckpoints();
            }
        }
    }

    private void proposeCheckpoints() {
        if (checkpoints.getCheckpointsCount() == 0) {
            return;
        }
        LeaseCheckpointRequest request = checkpoints.build();
        checkpoints = LeaseCheckpointRequest.newBuilder();
        proposals.proposeWhileLeading(InternalRaftRequest.newBuilder().setLeaseCheckpoint(request).build(), Reply.of(applied -> { },
                refusal -> LOG.warn("lease checkpoints refused, next after the interval leases={} reason=\"{}\"", request.getCheckpointsCount(),
                        refusal.text())));
    }

    /** A leader that was deposed and does not know it must not revoke: the new leader counts anew. */
    private void confirm() {
        if (confirming) {
            return;
        }
        confirming = true;
        proposals.confirmLeadership(inThisLeadership(() -> {
            confirming = false;
            send();
        }, refusal -> {
            confirming = false;
            LOG.warn("expired leases not revoked, leadership not confirmed leases={} reason=\"{}\"", expired.size(), refusal.text());
            for (Long id = expired.poll(); id != null; id = expired.poll()) {
                retry(id);
            }
        }));
    }

    /** By a controlled clock, which may be paused, this is at the next search. */
    private void retry(long id) {
        lessor.retry(id, clock.nanos(nowNanos + RETRY_NANOS));
    }

    /** An answer may come before the proposal returns; the loop, not the recursion, takes the next lease then. */
    private void send() {
        if (sending) {
            return;
        }
        sending = true;
        while (inFlight < MOST_IN_FLIGHT && !expired.isEmpty()) {
            long id = expired.poll();
            // While it waited its client may have revoked it, and may have been granted another of the same id.
            if (lessor.hasEnded(id)) {
                inFlight++;
                revoke(id);
            }
        }
        sending = false;
    }

    private void revoke(long id) {
        InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder().setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(id));
        RequestHeader root = asRoot.get();
        if (!root.getUsername().isEmpty()) {
            request.setHeader(root);
        }
        proposals.proposeWhileLeading(request.build(), inThisLeadership(() -> {
            inFlight--;
            send();
        }, refusal -> {
            inFlight--;
            if (!refusal.equals(Refusals.LEASE_NOT_FOUND)) {
                LOG.warn("expired lease not revoked, will try again lease={} reason=\"{}\"", Long.toHexString(id), refusal.text());
                retry(id);
            }
            send();
        }));
    }

    /** A reply that is ignored after the leadership in which the request was sent. */
    private <T> Reply<T> inThisLeadership(Runnable answered, Consumer<Refusal> refused) {
        int askedIn = leadership;
        return Reply.of(answer -> {
            if (askedIn == leadership) {
                answered.run();
            }
        }, refusal -> {
            if (askedIn == leadership) {
                refused.accept(refusal);
            }
        });
    }
}
