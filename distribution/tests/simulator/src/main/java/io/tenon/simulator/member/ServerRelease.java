package io.tenon.simulator.member;

import io.tenon.api.NodeControl;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.Message;
import io.tenon.cluster.ClusterMachine;
import io.tenon.runtime.member.service.ProposalService;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerVersion;
import java.util.Map;
import java.util.Optional;

/** The program and version of a member, in runs where these differ. In all other runs a member has none, and no member learns the version of another. */
public interface ServerRelease {

    /** Flags of the next start. */
    Map<String, String> flags();

    /** The parts that a process makes its cluster bundle from. */
    record Parts(NodeConfig config, ProposalService proposals, PeerCalls calls, NodeControl control) {
    }

    ClusterMachine cluster(Parts parts);

    /** The version that this member's transport knows of another. */
    Optional<PeerVersion> versionOf(long other);

    /** The answer to {@code GET /version}. */
    PeerAnswer versionAnswer();

    /** Called before the member takes a message. */
    void receives(Message message);
}
