package io.tenon.runtime.member.seat;

import io.tenon.api.config.NodeConfig.Timing;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.status.Lack;
import io.tenon.runtime.member.Node;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.leader.LeadershipHandover;
import io.tenon.spi.consensus.ConsensusProvider;
import io.tenon.spi.log.LogSession;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.state.Handover;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The seat of consensus, and of the log that it writes. When either leaves, both are closed; when both are there, consensus starts again from
 * the log, which hands its state from one session to the next. Meanwhile proposals and reads wait, within their timeouts, and nothing is applied.
 * Accepted proposals are in the log; dropped ones are proposed again.
 */
final class ConsensusSeat extends Seat<ConsensusProvider> {
    private static final Logger LOG = LoggerFactory.getLogger(ConsensusSeat.class);

    private final Node node;
    private final NodeParts parts;
    private final ApplyLoopCalls applyLoop;
    private final LeadershipHandover leadership;
    private final long electionNanos;
    private final MemberSeats.Host host;
    private boolean detached;
    private long detachedAtNanos;
    /** The last status of the closed consensus. */
    private Optional<ConsensusStatus> last = Optional.empty();
    /** The state of the closed log. */
    private Optional<Handover> logState = Optional.empty();

    ConsensusSeat(Node node, ApplyLoopCalls applyLoop, LeadershipHandover leadership, Timing timing, MemberSeats.Host host) {
        super(ConsensusProvider.class);
        this.node = node;
        parts = applyLoop.parts();
        this.applyLoop = applyLoop;
        this.leadership = leadership;
        electionNanos = timing.election().toNanos();
        this.host = host;
    }

    /** The seat of the log. */
    Seat<LogStore> ofLog() {
        return Seat.of(LogStore.class, store -> { }, store -> detach());
    }

    @Override
    public void arrive(ConsensusProvider provider) throws IOException, StartRefusedException {
        settle();
    }

    @Override
    public void settle() throws IOException, StartRefusedException {
        Optional<LogStore> log = host.deployed().first(LogStore.class);
        Optional<ConsensusProvider> provider = host.deployed().first(ConsensusProvider.class);
        if (!detached || log.isEmpty() || provider.isEmpty()) {
            return;
        }
        try {
            attach(log.get(), provider.get());
        } catch (IOException | StartRefusedException | RuntimeException | LinkageError failure) {
            // What a failed version has done to the log is not known: the next one reads it.
            parts.log().take().ifPresent(LogSession::close);
            throw failure;
        }
    }

    /**
     * Starts consensus from the log. If the log names a snapshot that cannot be installed because a bundle is missing, consensus is not
     * started until an earlier seat changes.
     */
    private void attach(LogStore store, ConsensusProvider provider) throws IOException, StartRefusedException {
        if (parts.log().session().isEmpty()) {
            Optional<Handover> state = logState;
            logState = Optional.empty();
            node.reopenLog(parts, store, state);
        }
        Snapshot logged = parts.log().recovery().snapshot();
        if (!applyLoop.settle(logged)) {
            LOG.warn("consensus waits until a snapshot can be installed snapshot-index={} hint=\"start the bundles that are stopped\"", logged.index());
            return;
        }
        node.resumeConsensus(parts, provider, host.options().rules());
        parts.consensus().get().ifPresent(this::rejoinLeader);
        detached = false;
        LOG.info("consensus started applied-index={} away-ms={}", parts.applyLoop().applied().index(),
                (parts.host().nowNanos() - detachedAtNanos) / 1_000_000);
    }

    /**
     * Consensus has started again. It would wait for the next heartbeat to know the leader, and proposals with it. So it gets the last one again, which Raft
     * tolerates of every message; the leader then sends the entries that were missed. After an election timeout there may be another leader.
     */
    private void rejoinLeader(Consensus consensus) {
        leadership.stay(LeadershipHandover.Reason.CONSENSUS);
        last.filter(status -> status.leader() != 0 && !status.isLeader() && parts.host().nowNanos() - detachedAtNanos < electionNanos)
                .ifPresent(follower -> consensus.receive(Message.of(MessageType.HEARTBEAT, follower.id(), follower.leader(), follower.term())));
    }

    @Override
    public void leave(ConsensusProvider provider) {
        detach();
    }

    private void detach() {
        if (!detached) {
            leadership.leave(LeadershipHandover.Reason.CONSENSUS);
            last = parts.consensus().get().map(Consensus::status);
            detached = true;
            detachedAtNanos = parts.host().nowNanos();
            endConsensus();
        }
        // Also a log that was reopened for a consensus that could not start yet.
        parts.log().take().ifPresent(open -> logState = open.handOver());
    }

    private void endConsensus() {
        // From now on proposals and reads wait in the member.
        Optional<Consensus> gone = parts.consensus().take();
        // Between two entries, because a configuration change waits for the answer of consensus.
        applyLoop.runAtRest(parts.applyLoop()::holdEntries);
        gone.ifPresent(Consensus::close);
        applyLoop.run(parts.applyLoop()::consensusLeft);
        LOG.info("consensus stopped applied-index={}", parts.applyLoop().applied().index());
    }

    @Override
    public List<Lack> lacks() {
        return parts.consensus().get().isPresent() ? List.of()
                : List.of(new Lack("the log or consensus", parts.pipeline().size() + " requests", "its bundle is away"));
    }
}
