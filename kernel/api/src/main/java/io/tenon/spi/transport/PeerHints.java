package io.tenon.spi.transport;

import java.util.List;
import java.util.Set;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Tells the transports where members have answered, before the log says so (ADR 52). A member with managed membership starts isolated: until the first hint it
 * exchanges no Raft message and serves no client (ADR 69). Provided by the kernel as a slot. Thread-safe; all methods return at once.
 */
@ProviderType
public interface PeerHints {

    /**
     * Replaces all earlier hints, and admits all members. The {@link PeerBook} then has these addresses for these members, except for removed ones. A member
     * whose hint has no URL is not dialed.
     */
    void hint(List<PeerAddress> members);

    /**
     * As {@link #hint(List)}, but Raft messages are exchanged only with the admitted members, and the others are not dialed.
     *
     * @param admitted if it is empty, a member that starts does not serve clients, even if it is the only voter
     */
    void hint(List<PeerAddress> members, Set<Long> admitted);

    /** False while only some members are admitted, or none. */
    boolean admitsAll();
}
