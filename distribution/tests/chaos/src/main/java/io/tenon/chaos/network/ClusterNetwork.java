package io.tenon.chaos.network;

import io.tenon.servers.ServerAddresses;
import java.util.List;

/**
 * The connections between members, by their names, each direction separately; those between members and clients never change. One thread changes it;
 * {@link #close} may come from another one.
 */
public interface ClusterNetwork extends AutoCloseable {

    /** A new member's place in it. */
    ServerAddresses join(String member);

    /** Removes a member, whose process has ended. */
    void leave(String member);

    /** The words before the command that starts the member's program. */
    List<String> prefix(String member);

    /** Requests with this id come from this member. */
    void know(long memberId, String member);

    /** Cuts one direction; the other one does not change. Connections stay open. */
    void cut(String from, String to);

    /** Delays data from one to the other, by up to about this time. */
    void slow(String from, String to, int delayMillis);

    /** Restores all connections. */
    void heal();

    @Override
    void close();
}
