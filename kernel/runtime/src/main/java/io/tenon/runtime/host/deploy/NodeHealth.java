package io.tenon.runtime.host.deploy;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.status.Lack;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.osgi.framework.Bundle;

/** Health of the node, as far as a replaced bundle can affect it. Called by the deploy thread. */
public interface NodeHealth {
    /** A property of the node's identity while the components that need it start. */
    String CLIENTS_WAIT = "tenon.clients.wait";

    /**
     * What is missing behind the slots, one line each; empty if the node is complete or has not started yet. Waits until all earlier changes
     * of bundles are processed, including handovers.
     */
    Set<Complaint> complaints();

    /**
     * If a leader needs this bundle, hands leadership over and keeps it away until {@link #stayAfterUpdate}, which has to follow whatever the result.
     *
     * @return false if the bundle must not be stopped now, because this member still leads
     */
    boolean leaveForUpdate(Bundle bundle);

    /** The member may lead again, once all earlier changes of bundles are processed. Returns at once. Idempotent. */
    void stayAfterUpdate();

    /** The supervisor's part in the start of the member. Called on any thread; no method blocks. */
    interface StartListener {
        /** No client is served before this is empty. */
        List<Lack> lacks();

        /** Asked last, for components that start only when the member is ready. */
        Optional<String> failedProtection();

        /** Blocks until the plan is carried out as far as it can be now. Must not be called on the lifecycle thread. */
        DeployOutcome awaitChanges();

        void onBoot();

        void onBootFailure(Throwable failure);
    }

    /** Called once, before the member starts. */
    void supervise(StartListener listener);

    /** The ids of the engines of the data, of a running swap and of a trial's previous store. Empty unless the member has booted. Returns at once. */
    Set<String> engines();

    /** The ids of the engines that a bundle offers now. */
    List<String> enginesOf(Bundle bundle);

    /** Why the node does not use a provider of this bundle, such as a second one for a seat. Returns at once. */
    Optional<String> refusalOf(Bundle bundle);

    /** Gives the values in force to the process's log, and to the parts of the member if it runs. Blocks until they have them. */
    void followFlags(Set<String> changed);

    /** Tells the flags that the next start will have, after a command has saved its choices. */
    default void followNextStart(NodeConfig next) {
    }

    /** True if another member is known to lead. */
    boolean isFollower();

    /** Stops the node after a fatal error. Returns at once. */
    void fail(String reason);

    /** Longest time that a cluster with a quorum needs to elect a leader. */
    Duration electionPatience();
}
