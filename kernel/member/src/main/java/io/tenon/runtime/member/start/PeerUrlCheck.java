package io.tenon.runtime.member.start;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.config.NodeConfig;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.bootstrap.MembershipAdvice;
import io.tenon.runtime.member.bootstrap.StartKind;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once if a member has restarted with other peer URLs than its cluster knows. It only warns: the member can serve, and the command that updates the
 * URLs needs a cluster that serves. Used by the lifecycle thread.
 */
public final class PeerUrlCheck {
    /** How long a member that is not ready waits before it compares its peer URLs; the cluster may be about to tell it of an update. */
    public static final long TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();
    private static final Logger LOG = LoggerFactory.getLogger(PeerUrlCheck.class);

    private final MembershipAdvice advice;
    private boolean done;

    public PeerUrlCheck(NodeConfig config, StartKind start) {
        advice = new MembershipAdvice(config);
        done = start.updatesPeerUrls();
    }

    public void run(NodeParts now) {
        Optional<ClusterMember> self = now.machines().membershipInPlace().stream().flatMap(membership -> membership.members().stream())
                .filter(member -> member.id() == now.identity().memberId()).findFirst();
        if (self.isPresent() && !done) {
            done = true;
            advice.changedPeerUrls(self.get()).ifPresent(hint -> LOG.warn("the peer URLs of this member have changed hint=\"{}\"", hint));
        }
    }
}
