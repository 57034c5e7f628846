package io.tenon.runtime.member.peer;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.config.SocketFile;
import io.tenon.api.config.UrlAddress;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerHints;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The members that transports serve. Written by the apply loop (before it runs: by the thread that starts it) and by hints, read by any thread. */
public final class PeerAddresses implements PeerBook, PeerHints {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAddresses.class);

    private final List<Runnable> readers = new CopyOnWriteArrayList<>();
    private volatile Page page = Page.EMPTY;
    private List<ClusterMember> writtenMembers = List.of();
    private Set<Long> writtenRemoved = Set.of();
    /** Members that the start found. They are used until the applied members include the joining one, because the log is older until then. */
    private List<ClusterMember> found = List.of();
    private OptionalLong joining = OptionalLong.empty();
    /** The page without the hints. Guarded by this object, like {@link #hints}. */
    private Page logged = Page.EMPTY;
    private List<PeerAddress> hints = List.of();
    /** The only members with which Raft messages are exchanged; empty if there is no such limit. */
    private volatile Optional<Set<Long>> admitted = Optional.empty();

    @Override
    public Page page() {
        return page;
    }

    @Override
    public Registration onChange(Runnable changed) {
        // A new object each time, unlike a method reference, so that two registrations of one callback can be told apart.
        Runnable reader = new Runnable() {
            @Override
            public void run() {
                changed.run();
            }
        };
        readers.add(reader);
        return () -> readers.remove(reader);
    }

    /**
     * Sets the members that the start of a joining member found. They stay until that member itself is among the applied ones: it catches up
     * from them, and the first changes in the log name only one of them.
     */
    public void found(long self, List<ClusterMember> members) {
        joining = OptionalLong.of(self);
        found = members;
        turn(members, Set.of());
    }

    /**
     * Sets the applied members. Does nothing if the lists are the same objects as last time. Without members nothing was applied yet, and
     * those that the start found stay.
     */
    public void applied(List<ClusterMember> members, Set<Long> removed) {
        if ((members != writtenMembers || removed != writtenRemoved) && !members.isEmpty()) {
            writtenMembers = members;
            writtenRemoved = removed;
            turn(withFound(members, removed), removed);
        }
    }

    /** For members in both lists, the addresses that the start found are used: the log may be about to say that the member moved there. */
    private List<ClusterMember> withFound(List<ClusterMember> members, Set<Long> removed) {
        if (joining.isEmpty() || isIn(members, joining.getAsLong()) || removed.contains(joining.getAsLong())) {
            joining = OptionalLong.empty();
            found = List.of();
            return members;
        }
        List<ClusterMember> all = new ArrayList<>(found);
        all.removeIf(member -> removed.contains(member.id()));
        members.stream().filter(member -> !isIn(found, member.id())).forEach(all::add);
        return all;
    }

    private static boolean isIn(List<ClusterMember> members, long id) {
        return members.stream().anyMatch(member -> member.id() == id);
    }

    private synchronized void turn(List<ClusterMember> members, Set<Long> removed) {
        logged = new Page(members.stream().map(PeerAddresses::address).toList(), removed);
        publish();
    }

    @Override
    public synchronized void hint(List<PeerAddress> members) {
        hints = List.copyOf(members);
        admitted = Optional.empty();
        publish();
    }

    @Override
    public synchronized void hint(List<PeerAddress> members, Set<Long> only) {
        hints = List.copyOf(members);
        admitted = Optional.of(Set.copyOf(only));
        publish();
    }

    @Override
    public boolean admitsAll() {
        return admitted.isEmpty();
    }

    /** True if Raft messages may be sent to this member, and taken from it. */
    public boolean admits(long member) {
        Optional<Set<Long>> only = admitted;
        return only.isEmpty() || only.get().contains(member);
    }

    /** True while no member is admitted. */
    public boolean isIsolated() {
        return admitted.filter(Set::isEmpty).isPresent();
    }

    private void publish() {
        Map<Long, PeerAddress> members = new LinkedHashMap<>();
        logged.members().forEach(member -> members.put(member.id(), member));
        hints.stream().filter(hint -> !logged.removed().contains(hint.id())).forEach(hint -> members.put(hint.id(), hint));
        members.replaceAll((id, address) -> admits(id) ? address : new PeerAddress(id, List.of()));
        Page next = new Page(List.copyOf(members.values()), logged.removed());
        if (!next.equals(page)) {
            page = next;
            readers.forEach(Runnable::run);
        }
    }

    private static PeerAddress address(ClusterMember member) {
        List<URI> urls = urls(member);
        if (urls.size() < member.peerUrls().size()) {
            LOG.warn("ignoring invalid peer URLs member={} told={} dialled={}", Long.toHexString(member.id()),
                    member.peerUrls(), urls);
        }
        return new PeerAddress(member.id(), urls);
    }

    /** The peer URLs of a member. etcd 3.5 accepts any text when a member's URLs are updated; texts that are not URLs are left out. */
    public static List<URI> urls(ClusterMember member) {
        return member.peerUrls().stream().map(PeerAddresses::parse).flatMap(Optional::stream).toList();
    }

    private static Optional<URI> parse(String text) {
        try {
            return Optional.of(new URI(UrlAddress.withBareIpv4(text))).filter(url -> UrlAddress.of(url).isPresent() || SocketFile.of(url).isPresent());
        } catch (URISyntaxException no) {
            return Optional.empty();
        }
    }
}
