package io.tenon.rollout.peer;

import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerLinks;
import io.tenon.spi.transport.PeerVersion;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/** The other members, and the URLs at which this member asks them. Thread-safe. */
public record PeerAccess(PeerBook book, PeerCalls calls, PeerLinks links, PeerTrust trust) {

    /** None with {@code --tenon-rollout=off}. */
    List<PeerAddress> peers(long self) {
        return book.page().members().stream().filter(member -> member.id() != self && trust.mode() != PeerTrust.Mode.OFF).toList();
    }

    List<URI> trustedUrls(PeerAddress peer) {
        return peer.urls().stream().filter(url -> trust.refusal(url).isEmpty()).toList();
    }

    /** A peer without a trusted URL is asked only for its status. */
    List<URI> urls(PeerAddress peer) {
        return trustedUrls(peer).isEmpty() ? peer.urls() : trustedUrls(peer);
    }

    /** Why this member accepts no choices from another one. Any caller can name an unknown id, so this member's own URLs decide for that. */
    Optional<String> refusal(long peer, long self) {
        PeerBook.Page page = book.page();
        return page.member(peer).or(() -> page.member(self)).filter(known -> trustedUrls(known).isEmpty())
                .flatMap(known -> known.urls().stream().findFirst()).flatMap(trust::refusal);
    }

    /** True if another member could tell this one the cluster's choices. */
    public boolean hasTrustedPeer(long self) {
        return peers(self).stream().anyMatch(peer -> !trustedUrls(peer).isEmpty());
    }

    /** The program of a member that does not know rollouts. */
    String program(long peer) {
        return links.version(peer).map(version -> version.program() == PeerVersion.Program.ETCD ? version.toString() : "Tenon without the bundle rollout")
                .orElse("etcd, or Tenon without the bundle rollout");
    }
}
