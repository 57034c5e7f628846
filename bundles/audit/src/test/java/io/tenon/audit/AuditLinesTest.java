package io.tenon.audit;

import static io.tenon.audit.Calls.ALICE;
import static io.tenon.audit.Calls.access;
import static io.tenon.audit.Calls.call;
import static io.tenon.audit.Calls.changed;
import static io.tenon.audit.Calls.put;
import static io.tenon.audit.Calls.refused;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.ClientCall.Kind;
import io.tenon.api.call.EndedCall;
import io.tenon.api.call.KeyAccess;
import io.tenon.api.call.KeyAccess.Branch;
import io.tenon.api.call.KeyAccess.Use;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AuditLinesTest {
    private final AuditLines lines = Calls.lines();

    private String text(EndedCall ended) {
        return new String(lines.call(ended, 0), UTF_8);
    }

    @Test
    void linesEqualTheGoldenFile() throws IOException {
        ClientCall txn = call(new Client(Client.Edge.JSON, "", "api", "::1", 7), Kind.WRITE, "Txn", access(Use.COMPARE, "/b", ""),
                new KeyAccess(Use.PUT, ByteString.copyFromUtf8("/not-taken"), ByteString.EMPTY, 5, Branch.SUCCESS),
                new KeyAccess(Use.DELETE, ByteString.fromHex("ff"), ByteString.fromHex("00"), 0, Branch.FAILURE));
        var login = new ClientCall(new Client(Client.Edge.GRPC, "", "", "10.0.0.2", 9), Kind.LOGIN, "Authenticate", List.of(), "user=bob", 0, 0,
                OptionalLong.empty());
        Stream<byte[]> written = Stream.of(lines.header(), lines.start(AuditLines.Predecessor.NOTHING), lines.call(changed(put("/a\n\"ü"), 17), 0),
                lines.call(new EndedCall(txn, new CallOutcome(Optional.empty(), 18, true, Branch.FAILURE, 0), 0, 0), 100),
                lines.call(refused(login, Refusals.AUTHENTICATION_FAILED_INVALID_USER_ID_OR_PASSWORD), 0),
                lines.call(refused(put("/c"), Refusals.REQUEST_TIMED_OUT), 0), lines.dropped(12), lines.refused(3), lines.stop());
        try (InputStream golden = getClass().getResourceAsStream("/format-1/audit-0000000001.jsonl")) {
            assertEquals(new String(golden.readAllBytes(), UTF_8), written.map(line -> new String(line, UTF_8)).collect(Collectors.joining()));
        }
    }

    @Test
    void hugeTextsMakeOneBoundedLine() {
        for (String character : List.of("\n", "\u0001", "€", "😀")) {
            String huge = character.repeat(100_000);
            var keys = new ArrayList<>(Collections.nCopies(5, access(Use.DELETE, character.repeat(200), character.repeat(200))));
            keys.addAll(Collections.nCopies(1_000, access(Use.DELETE, huge, huge)));
            var call = new ClientCall(new Client(Client.Edge.OTHER, huge, huge, huge, 1), Kind.WRITE, huge, keys, huge, 0, 0, OptionalLong.empty());
            String line = text(refused(call, Refusal.unknown("etcdserver: " + huge)));
            assertTrue(line.getBytes(UTF_8).length <= AuditLines.MAX_LINE_BYTES);
            assertEquals(line.length() - 1, line.indexOf('\n'));
            assertTrue(line.contains("\"more_keys\":"));
        }
    }

    @Test
    void longKeyIsCutAndMarked() {
        assertTrue(text(changed(put("k".repeat(1025)), 2)).endsWith("\"key\":\"" + "k".repeat(1024) + "\",\"cut\":true}]}\n"));
    }

    @Test
    void longNamesWithOneBeginningStayDistinct() {
        String start = "n".repeat(300);
        assertNotEquals(text(changed(put("k").withUser(start + "a"), 2)), text(changed(put("k").withUser(start + "b"), 2)));
    }

    @Test
    void comparisonsDoNotDisplaceChangedKeys() {
        var keys = new ArrayList<>(Collections.nCopies(128, access(Use.COMPARE, "c".repeat(1_000), "")));
        keys.add(access(Use.DELETE, "/victim", ""));
        assertTrue(text(changed(call(ALICE, Kind.WRITE, "Txn", keys.toArray(KeyAccess[]::new)), 2)).contains("/victim"));
    }

    @Test
    void errorThatMayQuoteAValueIsOmitted() {
        assertFalse(text(refused(put("k"), Refusal.unknown("Compare failed [secret != other]"))).contains("secret"));
    }
}
