package io.tenon.simulator.entry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.EntryType;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestHeader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The log alone decides the effect of an entry: the state after each of these is the one recorded from etcd after the same bytes. */
class LoggedEntriesTest {
    private static final InternalRaftRequest PUT = InternalRaftRequest.newBuilder().setHeader(RequestHeader.newBuilder().setID(1))
            .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("later"))).build();

    /** A line of the file. */
    record Case(String name, String entries, String outcome, String members) {

        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Case> recorded() {
        try (InputStream in = LoggedEntriesTest.class.getResourceAsStream("/logged-entries.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().filter(line -> !line.startsWith("#")).map(line -> {
                String[] columns = line.split("\\|", -1);
                return new Case(columns[0], columns[1], columns[2], columns[3]);
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("recorded")
    void stateMatchesEtcd(Case recorded) {
        try (SingleMember member = new SingleMember()) {
            Arrays.stream(recorded.entries.split(" ")).forEach(entry -> log(member, entry));
            // Some entries crash etcd, and again at each start.
            if (!recorded.outcome.equals("ends") && !recorded.outcome.equals("waits")) {
                assertEquals(recorded.members, member.members());
                assertEquals(recorded.outcome, member.hash());
            }
            assertGoesOn(member, recorded);
            member.restart();
            assertGoesOn(member, recorded);
        }
    }

    /** No entry is applied after an unreadable one: a newer version may be able to read it. */
    private static void assertGoesOn(SingleMember member, Case recorded) {
        member.log(EntryType.NORMAL, PUT.toByteArray());
        assertEquals(!recorded.outcome.equals("waits"), member.hasAppliedAll());
    }

    private static void log(SingleMember member, String entry) {
        String[] parts = entry.split(":", -1);
        EntryType type = switch (parts[0]) {
            case "normal" -> EntryType.NORMAL;
            case "change" -> EntryType.CONF_CHANGE;
            case "changes" -> EntryType.CONF_CHANGE_V2;
            default -> throw new IllegalArgumentException(entry);
        };
        member.log(type, HexFormat.of().parseHex(parts[1]));
    }
}
