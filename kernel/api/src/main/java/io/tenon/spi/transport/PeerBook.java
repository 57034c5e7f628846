package io.tenon.spi.transport;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Who the members are and where they listen, for transports. Provided by the kernel as a slot; it follows the applied configuration changes.
 * Until these include this member itself, it also holds the members that were found at the start. Thread-safe.
 */
public interface PeerBook {

    /** The newest page; a volatile read. */
    Page page();

    /**
     * Runs {@code changed} after every change of the page, until the registration is closed. It may run on the apply loop, so it returns
     * at once. Read the page after this returns, so that no change is missed.
     */
    Registration onChange(Runnable changed);

    /**
     * The members at one instant.
     *
     * @param members this one among them, learners too
     * @param removed ids that may never come back
     */
    record Page(List<PeerAddress> members, Set<Long> removed) {
        /** Nothing is known yet. */
        public static final Page EMPTY = new Page(List.of(), Set.of());

        public Page {
            members = List.copyOf(members);
            removed = Set.copyOf(removed);
        }

        /** A member that is not removed. */
        public Optional<PeerAddress> member(long id) {
            return members.stream().filter(member -> member.id() == id).findFirst();
        }
    }

    /** Ends the callbacks when it is closed. */
    interface Registration extends AutoCloseable {

        @Override
        void close();
    }
}
