package io.tenon.runtime.member.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.spi.transport.PeerAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The members that transports serve while a joining member catches up. It is the third; the log's first change only names the first. */
final class PeerAddressesTest {
    private static final long SELF = 3;

    private final PeerAddresses peerAddresses = new PeerAddresses();

    private static ClusterMember member(long id, String url) {
        return ClusterMember.ofBootstrap(id, "m" + id, List.of(url));
    }

    private static List<ClusterMember> members(long... ids) {
        return LongStream.of(ids).mapToObj(id -> member(id, "http://host" + id + ":2380")).toList();
    }

    private List<Long> served() {
        return peerAddresses.page().members().stream().map(PeerAddress::id).sorted().toList();
    }

    @Test
    void foundMembersStayUntilJoiningMemberIsApplied() {
        peerAddresses.found(SELF, members(1, 2, 3));
        peerAddresses.applied(members(1), Set.of());
        assertEquals(List.of(1L, 2L, 3L), served());
        peerAddresses.applied(members(1, 4), Set.of());
        assertEquals(List.of(1L, 2L, 3L, 4L), served());
        peerAddresses.applied(members(1, 3, 4), Set.of());
        assertEquals(List.of(1L, 3L, 4L), served());
        peerAddresses.applied(members(1, 4), Set.of());
        assertEquals(List.of(1L, 4L), served());
    }

    @Test
    void storedIpv4AddressInBracketsIsDialled() {
        assertEquals(List.of(URI.create("https://10.0.0.1:2380")), PeerAddresses.urls(member(1, "https://[10.0.0.1]:2380")));
    }

    @Test
    void removedMembersAreDropped() {
        peerAddresses.found(SELF, members(1, 2, 3));
        peerAddresses.applied(members(1), Set.of(2L));
        assertEquals(List.of(1L, 3L), served());
        assertEquals(Set.of(2L), peerAddresses.page().removed());
        peerAddresses.applied(members(1), Set.of(2L, SELF));
        assertEquals(List.of(1L), served());
    }

    @Test
    void foundAddressReplacesOlderOneOfLog() {
        peerAddresses.found(SELF, List.of(member(1, "http://new:2380"), member(SELF, "http://self:2380")));
        peerAddresses.applied(List.of(member(1, "http://old:2380")), Set.of());
        assertEquals(Optional.of(new PeerAddress(1, List.of(URI.create("http://new:2380")))), peerAddresses.page().member(1));
    }

    @Test
    void appliedMembersAreUsedByDefault() {
        peerAddresses.applied(members(1, 2), Set.of());
        peerAddresses.applied(members(2), Set.of(1L));
        assertEquals(List.of(2L), served());
    }

    @Test
    void peerUrlsOfAllFormsOfEtcdAreUsed() {
        peerAddresses.applied(List.of(ClusterMember.ofBootstrap(1, "one",
                List.of("http://etcd_1:2380", "https://[::1]:2380", "unix://a", "http://a", "no url"))), Set.of());
        assertEquals(List.of(URI.create("http://etcd_1:2380"), URI.create("https://[::1]:2380"), URI.create("unix://a")),
                peerAddresses.page().member(1).orElseThrow().urls());
    }
}
