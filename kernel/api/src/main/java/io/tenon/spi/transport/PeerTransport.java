package io.tenon.spi.transport;

import io.tenon.api.consensus.Message;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Carries messages to other members, and brings what comes from them to the {@link PeerInbox}. Several may be active: the kernel gives a
 * message to the first, in their {@link #order}, that reaches its member. Never blocks, never throws, and may drop messages: consensus
 * retries. A stopped transport drops messages, and reports their members unreachable. It must not deliver a message twice: the leader would log a
 * forwarded proposal twice.
 *
 * <p>An added transport reaches only the members that have it too, and connects through {@link PeerStreams}. It follows the members in the {@link PeerBook}. It
 * queues messages up to a limit in bytes, reports a loss by {@link PeerInbox#unreachable}, and verifies each message before it delivers it. A lost proposal of
 * a follower times out.
 *
 * <p>To prevent elections under load, keep heartbeats and votes apart from entries. Keep read requests behind proposals. To stop without a failed request,
 * return late messages from {@link #trySend}, and let the deactivation wait until the messages on their way are delivered, in both directions.
 * {@code PeerTransportContract} of the testkit tests a transport, and {@code bundles/transport-zstd} is the example.
 */
@ProviderType
public interface PeerTransport {

    /** Short name for logs and status: {@code http}, {@code local}, … */
    String name();

    /**
     * Preference among the transports that reach a member: the lowest order is used, and of equal ones the first by name. {@code local} has
     * 10, {@code zstd} 15, {@code http} 20. Fixed.
     */
    int order();

    /** Whether messages to this member may be given to this transport now. A cheap read. Thread-safe. */
    boolean reaches(long member);

    /** Messages to members that it reaches, none with a snapshot; to each member they go in this order. Called on the raft loop. */
    void send(List<Message> messages);

    /**
     * As {@link #send}, but returns the messages that it has not taken, which the kernel gives to the next transport. The kernel sends only through this
     * method. A transport overrides it if it may cease to reach a member just after {@link #reaches} was asked, and must lose no proposal then.
     */
    default List<Message> trySend(List<Message> messages) {
        send(messages);
        return List.of();
    }

    /**
     * False for a transport that runs only beside another one, because it uses {@link PeerStreams}. A member hands leadership over and holds its proposals
     * before its last standalone transport stops. Fixed.
     */
    default boolean isStandalone() {
        return true;
    }

    /**
     * For how long messages have come from and gone to this member without a break, in nanoseconds; empty when they do not. Called on any
     * thread. A transport without connections says that a member it reaches has always been connected.
     */
    default OptionalLong connectedForNanos(long member) {
        return reaches(member) ? OptionalLong.of(Long.MAX_VALUE) : OptionalLong.empty();
    }

    /** True if the member is known to be one of Tenon, which logs a proposal with a term only in that term (ADR 46). A cheap read. Thread-safe. */
    default boolean acceptsProposalTerms(long member) {
        return false;
    }

    /**
     * False until the transport has had contact with the member, and so cannot answer {@link #acceptsProposalTerms} yet. Proposals for it wait until then. A
     * cheap read. Thread-safe.
     */
    default boolean hasIdentified(long member) {
        return true;
    }

    /** The member's server as of its last connection, also while it is down; empty before the first one. A cheap read. Thread-safe. */
    default Optional<PeerVersion> version(long member) {
        return Optional.empty();
    }

    /** Sends a snapshot apart from the messages, so that it delays none; returns at once. Thread-safe. */
    void sendSnapshot(OutgoingSnapshot snapshot);
}
