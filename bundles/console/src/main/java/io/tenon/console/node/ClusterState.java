package io.tenon.console.node;

import java.util.List;
import java.util.Optional;

/**
 * The cluster as this member sees it. Ids are hexadecimal, as etcd's tools write them.
 *
 * @param version    of the cluster; empty before it is decided
 * @param quotaBytes of this member; empty if it has none
 */
record ClusterState(String cluster, Optional<String> version, long term, long revision, Optional<Long> quotaBytes, List<MemberState> members,
                    List<Alarm> alarms) {

    /** The role of a member. */
    enum Role { LEADER, FOLLOWER, LEARNER }

    /**
     * @param name      empty if the member was added and has never started
     * @param program   {@code tenon} or {@code etcd} with its version, once members were compared
     * @param version   of etcd that it says it is
     * @param failure   why it does not answer; empty if it is up
     * @param behind    committed entries that it has not applied, or not received if only that is known
     * @param sizeBytes with {@code inUseBytes}, empty if its client port does not tell
     */
    record MemberState(String id, String name, boolean self, Role role, String program, String version, Optional<String> failure, Optional<Long> behind,
                       Optional<Long> sizeBytes, Optional<Long> inUseBytes, List<String> peerUrls, List<String> clientUrls) {

        String label() {
            return name.isEmpty() ? id : name;
        }
    }

    /** @param type as etcd names it */
    record Alarm(String member, String type) {
    }
}
