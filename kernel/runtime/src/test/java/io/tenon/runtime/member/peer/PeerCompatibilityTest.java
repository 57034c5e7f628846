package io.tenon.runtime.member.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.TextFormat;
import io.tenon.api.Refusal;
import io.tenon.api.config.Compat;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerVersion;
import io.tenon.spi.transport.PeerVersion.Program;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerCompatibilityTest {
    private static final PeerBook BOOK = new PeerBook() {
        @Override
        public Page page() {
            return new Page(List.of(new PeerAddress(0xab, List.of())), Set.of());
        }

        @Override
        public Registration onChange(Runnable changed) {
            throw new AssertionError("no change is followed here");
        }
    };

    private static InternalRaftRequest request(String text) throws TextFormat.ParseException {
        return TextFormat.parse(text, InternalRaftRequest.class);
    }

    private static Optional<Refusal> refusal(Optional<PeerVersion> peer, InternalRaftRequest request) {
        return new PeerCompatibility(BOOK, member -> peer).check(RequestCodec.kindOf(request).orElseThrow(), request);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        put { key: 'k' }                                              | []
        lease_checkpoint { }                                          | []
        auth_enable { }                                               | []
        v2 { Method: 'PUT' Path: '/0/members/ab/attributes' }         | [7]
        v2 { Method: 'PUT' Path: '/0/version' }                       | [7]
        v2 { Method: 'PUT' Path: '/1/0/version' }                     | [6, 7]
        v2 { Method: 'QGET' Path: '/1/key' }                          | [6, 7]
        v2 { Method: 'SYNC' }                                         | [6, 7]
        cluster_member_attr_set { }                                   | [4]
        cluster_version_set { ver: '3.5.0' }                          | [4]
        downgrade_info_set { }                                        | [4]
        auth_status { }                                               | [4]
        auth_user_add { name: 'u' hashedPassword: 'aA==' }            | [4]
        auth_user_change_password { name: 'u' hashedPassword: 'aA==' } | [4]
        """)
    void entryIsKeptFromVersionsThatCannotApplyIt(String text, String minors) throws TextFormat.ParseException {
        InternalRaftRequest request = request(text);
        List<PeerVersion> etcd = IntStream.rangeClosed(4, 7).mapToObj(minor -> new PeerVersion(Program.ETCD, 3, minor)).toList();
        assertEquals(minors, etcd.stream().filter(peer -> refusal(Optional.of(peer), request).isPresent()).map(PeerVersion::minor).toList().toString());
        for (Compat proposer : Compat.values()) {
            List<Entry> entries = List.of(new Entry(1, 1, EntryType.NORMAL, new RequestCodec(proposer).encode(request, 7)));
            assertEquals(minors, etcd.stream().filter(peer -> PeerCompatibility.lastInapplicable(peer, entries).isPresent()).map(PeerVersion::minor)
                    .toList().toString());
        }
        assertEquals(Optional.empty(), refusal(Optional.of(new PeerVersion(Program.TENON, 3, 7)), request));
        assertEquals(Optional.empty(), refusal(Optional.empty(), request));
    }

    @Test
    void refusalNamesMemberAndVersion() throws TextFormat.ParseException {
        assertEquals("member ab is etcd 3.6, which cannot apply requests of the v2 API",
                refusal(PeerVersion.read(Program.ETCD, "3.6.14"), request("v2 { Method: 'SYNC' }")).orElseThrow().text());
    }
}
