package io.tenon.transport.http;

import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerBook;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The other members in the book, and unknown nodes that have sent requests. Thread-safe. */
final class PeerRegistry {
    /** Limit of unknown nodes that can be answered: a request costs its sender nothing. */
    static final int MOST_REMOTES = 64;
    private static final Duration REMOVAL_LIMIT = Duration.ofSeconds(2);
    private static final Logger LOG = LoggerFactory.getLogger(PeerRegistry.class);

    private final PeerServices parts;
    private final PeerBook book;
    private final Map<Long, Peer> peers = new ConcurrentHashMap<>();
    private boolean closed;

    PeerRegistry(PeerServices parts, PeerBook book) {
        this.parts = parts;
        this.book = book;
    }

    Optional<Peer> find(long id) {
        return Optional.ofNullable(peers.get(id));
    }

    /** A member that is in the book. */
    Optional<Peer> findMember(long id) {
        return find(id).filter(Peer::isMember);
    }

    /** In the order of their ids. */
    List<Peer> members() {
        return peers.values().stream().filter(Peer::isMember).sorted((a, b) -> Long.compareUnsigned(a.id(), b.id())).toList();
    }

    /** Follows the book. May block for a bounded time, for the threads of removed members. */
    void update() {
        List<Peer> gone = new ArrayList<>();
        synchronized (this) {
            if (!closed) {
                PeerBook.Page page = book.page();
                page.members().forEach(member -> follow(member, gone));
                dropOthers(page, gone);
            }
        }
        Deadline deadline = Deadline.in(REMOVAL_LIMIT);
        gone.forEach(peer -> peer.join(deadline));
    }

    private void follow(PeerAddress member, List<Peer> gone) {
        if (member.id() == parts.identity().id() || member.urls().isEmpty()) {
            return;
        }
        Optional<Peer> known = find(member.id());
        if (known.isPresent() && known.get().isMember()) {
            known.get().update(member.urls());
        } else {
            known.ifPresent(remote -> drop(remote, gone));
            peers.put(member.id(), Peer.member(member.id(), member.urls(), parts));
            LOG.info("added remote peer member={} peer={} urls={}", parts.identity().hex(), Identity.hex(member.id()), member.urls());
        }
    }

    /** Unknown nodes stay as long as the book does not list them as removed: the book may be outdated. */
    private void dropOthers(PeerBook.Page page, List<Peer> gone) {
        for (Peer peer : List.copyOf(peers.values())) {
            boolean named = page.member(peer.id()).filter(member -> !member.urls().isEmpty()).isPresent();
            if (page.removed().contains(peer.id()) || peer.isMember() && !named) {
                drop(peer, gone);
                LOG.info("removed remote peer member={} peer={}", parts.identity().hex(), Identity.hex(peer.id()));
            }
        }
    }

    private void drop(Peer peer, List<Peer> gone) {
        peers.remove(peer.id());
        peer.close();
        gone.add(peer);
    }

    /** An unknown node has sent a request: from now on it can be answered. */
    void learn(long id, List<URI> urls) {
        if (id == 0 || id == parts.identity().id() || urls.isEmpty() || peers.containsKey(id) || parts.messageReceiver().isRemoved(id)) {
            return;
        }
        synchronized (this) {
            if (!closed && !peers.containsKey(id) && peers.values().stream().filter(peer -> !peer.isMember()).count() < MOST_REMOTES) {
                peers.put(id, Peer.remote(id, urls, parts));
                LOG.info("request from a node that is not a known member yet member={} peer={} urls={}", parts.identity().hex(), Identity.hex(id), urls);
            }
        }
    }

    /** Closes all connections; no peer is found any more. */
    void close(Deadline deadline) {
        List<Peer> all;
        synchronized (this) {
            closed = true;
            all = List.copyOf(peers.values());
            peers.clear();
        }
        all.forEach(Peer::close);
        all.forEach(peer -> peer.join(deadline));
    }
}
