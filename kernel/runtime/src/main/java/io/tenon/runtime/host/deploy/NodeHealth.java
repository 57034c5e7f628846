package io.tenon.runtime.host.deploy;

import java.time.Duration;
import java.util.Set;
import org.osgi.framework.Bundle;

/** Health of the node, as far as a replaced bundle can affect it. Called by the deploy thread. */
public interface NodeHealth {
    /** No leader: the only problem that may outlast the self-check. */
    String NO_LEADER = "no leader is known";

    /**
     * What is missing behind the slots, one line each; empty if the node is complete or has not started yet. Waits until all earlier changes
     * of bundles are processed, including handovers.
     */
    Set<String> complaints();

    /**
     * If a leader needs this bundle, hands leadership over and keeps it away until {@link #stayAfterUpdate}, which has to follow whatever the result.
     *
     * @return false if the bundle must not be stopped now, because this member still leads
     */
    boolean leaveForUpdate(Bundle bundle);

    /** The member may lead again, once all earlier changes of bundles are processed. Returns at once. Idempotent. */
    void stayAfterUpdate();

    /** Stops the node after a fatal error. Returns at once. */
    void fail(String reason);

    /** Longest time that a cluster with a quorum needs to elect a leader. */
    Duration electionPatience();
}
