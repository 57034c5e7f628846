package io.tenon.runtime.member.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.tenon.api.Refusal;
import io.tenon.api.config.Compat;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Snapshot;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerVersion;
import io.tenon.spi.transport.PeerVersion.Program;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
        return new PeerCompatibility(1, BOOK, member -> peer).check(RequestCodec.kindOf(request).orElseThrow(), request);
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
            assertEquals(minors, etcd.stream().filter(peer -> PeerCompatibility.lastInapplicable(peer, append(entries, 0)).isPresent())
                    .map(PeerVersion::minor).toList().toString());
        }
        assertEquals(Optional.empty(), refusal(Optional.of(new PeerVersion(Program.TENON, 3, 7)), request));
        assertEquals(Optional.empty(), refusal(Optional.empty(), request));
    }

    @Test
    void refusalNamesMemberAndVersion() throws TextFormat.ParseException {
        assertEquals("member ab is etcd 3.6, which cannot apply requests of the v2 API",
                refusal(PeerVersion.read(Program.ETCD, "3.6.14"), request("v2 { Method: 'SYNC' }")).orElseThrow().text());
    }

    @ParameterizedTest
    @ValueSource(strings = {"auth_role_add { name: '%s' }", "auth_user_grant_role { user: 'u' role: '%s' }", "authenticate { name: '%s' }",
        "put { key: 'k' } header { username: '%s' }"})
    void nameThatIsNotUtf8IsKeptFromEtcd37(String text) throws Exception {
        InternalRaftRequest valid = request(text.formatted("cafe"));
        InternalRaftRequest invalid = InternalRaftRequest.parseFrom(valid.toByteString().toString(StandardCharsets.ISO_8859_1).replace("cafe", "caf\u00e9")
                .getBytes(StandardCharsets.ISO_8859_1));
        for (String version : List.of("3.7.1", "3.8.0-alpha.0")) {
            assertEquals(Optional.empty(), refusal(PeerVersion.read(Program.ETCD, version), valid));
            assertEquals("member ab is etcd " + version.substring(0, 3) + ", which cannot apply a request with a name that is not valid UTF-8: "
                    + "use another name", refusal(PeerVersion.read(Program.ETCD, version), invalid).orElseThrow().text());
        }
        List<Entry> committed = List.of(new Entry(1, 1, EntryType.NORMAL, new RequestCodec(Compat.V3_6).encode(invalid, 7)));
        assertTrue(PeerCompatibility.lastInapplicable(new PeerVersion(Program.ETCD, 3, 7), append(committed, 1)).isPresent());
        assertTrue(refusal(Optional.empty(), invalid).orElseThrow().text().contains("may be etcd 3.7"));
        assertEquals(Optional.empty(), refusal(PeerVersion.read(Program.ETCD, "3.6.14"), invalid));
        assertEquals(Optional.empty(), new PeerCompatibility(0xab, BOOK, _ -> Optional.empty()).check(RequestCodec.kindOf(invalid).orElseThrow(), invalid));
    }

    @Test
    void newMemberOfTenonGetsNoLogFromItsBeginning() {
        List<Entry> first = List.of(new Entry(1, 1, EntryType.NORMAL, ByteString.EMPTY));
        PeerVersion tenon = new PeerVersion(Program.TENON, 3, 5);
        assertTrue(PeerCompatibility.lastInapplicable(tenon, append(first, 9)).isPresent());
        assertEquals(Optional.empty(), PeerCompatibility.lastInapplicable(tenon, append(List.of(new Entry(2, 2, EntryType.NORMAL, ByteString.EMPTY)), 9)));
        assertEquals(Optional.empty(), PeerCompatibility.lastInapplicable(new PeerVersion(Program.ETCD, 3, 5), append(first, 9)));
    }

    private static Message append(List<Entry> entries, long commit) {
        return new Message(MessageType.APPEND, 0xab, 1, 1, 0, entries.getFirst().index() - 1, entries, commit, Snapshot.EMPTY, false, 0, ByteString.EMPTY);
    }
}
