package io.tenon.runtime.member.seat;

import io.tenon.api.config.NodeConfig.Timing;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.leader.LeadershipHandover;
import io.tenon.runtime.member.loop.WaitStrategy;
import io.tenon.runtime.member.peer.Transports;
import io.tenon.spi.transport.PeerTransport;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The seat of the transports to other members. Without a transport, proposals wait in the member: a proposal that is lost on its way to the leader
 * looks like a logged one, so it would not be proposed again.
 */
final class TransportSeat implements Seat<PeerTransport> {
    private static final Logger LOG = LoggerFactory.getLogger(TransportSeat.class);

    private final NodeParts parts;
    private final Transports transports;
    private final LeadershipHandover leadership;
    private final WaitStrategy waits;
    private final Duration requestTimeout;

    TransportSeat(NodeParts parts, LeadershipHandover leadership, Timing timing, MemberSeats.Host host) {
        this.parts = parts;
        requestTimeout = timing.requestTimeout();
        transports = host.transports();
        this.leadership = leadership;
        waits = host.waits();
    }

    @Override
    public Class<PeerTransport> contract() {
        return PeerTransport.class;
    }

    @Override
    public void arrive(PeerTransport transport) {
        settle();
    }

    @Override
    public void settle() {
        parts.messageRouter().transports(transports.inOrder());
        if (!transports.inOrder().isEmpty()) {
            parts.consensus().releaseProposals();
            leadership.stay(LeadershipHandover.Reason.TRANSPORT);
            // The proposals that waited are sent at a tick.
            parts.applyLoop().tickSoon();
        }
    }

    /**
     * The last transport stays until leadership is handed over and no proposal is on its way, or none can arrive any more. It does not wait for an election:
     * this member may have the only log that can win, and does not campaign before the next transport is there.
     */
    @Override
    public void leave(PeerTransport transport) {
        if (transports.isOnly(transport)) {
            leadership.leave(LeadershipHandover.Reason.TRANSPORT);
            if (hasOtherMembers()) {
                parts.consensus().holdProposals();
                waits.until(() -> parts.pipeline().underWay() <= 0 || !leadership.hasConnectedLeader(), requestTimeout);
                LOG.info("proposals wait for a transport under-way={}", parts.pipeline().underWay());
            }
        }
        transports.remove(transport);
        parts.messageRouter().transports(transports.inOrder());
    }

    private boolean hasOtherMembers() {
        return parts.machines().membershipInPlace().filter(membership -> membership.members().size() > 1).isPresent();
    }
}
