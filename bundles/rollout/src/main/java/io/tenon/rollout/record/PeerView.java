package io.tenon.rollout.record;

import java.util.Optional;

/**
 * A member of the cluster, as another member or itself sees it.
 *
 * @param name   the member's id in hexadecimal digits if it has never started
 * @param reason why it is not {@link Presence#PRESENT}, as the rest of a sentence that begins with its name; otherwise empty
 * @param report always there if it is present. A member that refuses may have told its status
 */
public record PeerView(long id, String name, boolean isLearner, Presence presence, String reason, Optional<MemberReport> report) {

    /** Whether a member takes part in rollouts. */
    public enum Presence {
        PRESENT,
        /** It runs etcd, or a profile without this bundle. Rollouts leave it alone. */
        FOREIGN,
        /** It answers, but {@code --tenon-rollout} of either side allows no exchange of choices. */
        REFUSING,
        /** It has not answered recently. */
        ABSENT
    }

    /** The report of a member that takes part. */
    public Optional<MemberReport> presentReport() {
        return report.filter(_ -> presence == Presence.PRESENT);
    }
}
