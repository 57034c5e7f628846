package io.tenon.edge.v2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.answer.AnswerMemory;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.text.JsonStrings;
import io.tenon.api.v2.V2Event;
import io.tenon.api.v2.V2LargeAnswer;
import io.tenon.api.v2.V2Node;
import io.tenon.api.v2.V2Result;
import io.tenon.api.v2.V2Tree;
import io.tenon.api.v2.V2Watch;
import io.tenon.api.v2.V2Watcher;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.Request;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.Test;

class LargeAnswersTest {
    private final List<String> steps = new ArrayList<>();
    private final Queue<Reply<V2Result>> reads = new ArrayDeque<>();
    private final Queue<Reply<AnswerMemory.Share>> takers = new ArrayDeque<>();
    private final RecordedReply<V2Result> reply = new RecordedReply<>();
    private final ReservingKeysRead read = new ReservingKeysRead(new WaitingTree(), new KeysRequest(Request.getDefaultInstance(), false, true),
            (bytes, taker) -> {
                steps.add("take " + bytes);
                takers.add(taker);
            }, reply, (_, _) -> steps.add("answer"));

    private static V2Node file(String key, String value) {
        return new V2Node(key, Optional.of(value), V2Node.Kind.FILE, Optional.empty(), List.of(), 2, 1);
    }

    private static V2Node directory(String key, V2Node... nodes) {
        return new V2Node(key, Optional.empty(), V2Node.Kind.DIRECTORY, Optional.empty(), List.of(nodes), 0, 0);
    }

    private static V2Event get(V2Node node) {
        return new V2Event("get", node, Optional.empty(), 2);
    }

    private static List<String> pieces(V2Event event) {
        List<String> pieces = new ArrayList<>();
        new KeysJson(event, Instant.EPOCH).forEachRemaining(piece -> pieces.add(StandardCharsets.UTF_8.decode(piece).toString()));
        return pieces;
    }

    @Test
    void smallAnswerIsOnePieceInTheFormOfEtcd() {
        V2Node expiring = new V2Node("/1/d/t", Optional.of(""), V2Node.Kind.FILE, Optional.of(1_500_000_000L), List.of(), 2, 1);
        V2Node root = directory("/1", directory("/1/d", expiring, directory("/1/d/e")), file("/1/k", "<"));
        assertEquals(List.of("""
                {"action":"set","node":{"dir":true,"nodes":[{"key":"/d","dir":true,"nodes":[{"key":"/d/t","value":"",\
                "expiration":"1970-01-01T00:00:01.5Z","ttl":2,"modifiedIndex":2,"createdIndex":1},{"key":"/d/e","dir":true}]},\
                {"key":"/k","value":"\\u003c","modifiedIndex":2,"createdIndex":1}]},"prevNode":{"key":"/p","dir":true}}
                """), pieces(new V2Event("set", root, Optional.of(directory("/1/p")), 2)));
    }

    @Test
    void largeValueIsEncodedInSmallPieces() {
        String value = "a😀\u0001ü".repeat(100_000);
        List<String> pieces = pieces(get(file("/1/k", value)));
        assertTrue(pieces.stream().allMatch(piece -> piece.length() < KeysJson.PIECE_CHARS + 200));
        assertEquals("{\"action\":\"get\",\"node\":{\"key\":\"/k\",\"value\":" + JsonStrings.GO.quote(value) + ",\"modifiedIndex\":2,\"createdIndex\":1}}\n",
                String.join("", pieces));
        assertEquals(String.join("", pieces).getBytes(StandardCharsets.UTF_8).length, KeysJson.sizeBytes(get(file("/1/k", value)), Instant.EPOCH));
    }

    @Test
    void nextPieceWaitsForTheClient() {
        Queue<Callback> writes = new ArrayDeque<>();
        new PieceWriter(new KeysJson(get(file("/1/k", "v".repeat(KeysJson.PIECE_CHARS))), Instant.EPOCH), (last, _, written) -> {
            steps.add("last=" + last);
            writes.add(written);
        }, Callback.from(() -> steps.add("end"))).iterate();
        assertEquals(List.of("last=false"), steps);
        writes.remove().succeeded();
        writes.remove().succeeded();
        assertEquals(List.of("last=false", "last=true", "end"), steps);
    }

    @Test
    void eventCountsOnceUntilItsLastWatcherHasWrittenIt() {
        var limiter = new LargeAnswerLimiter(null);
        V2Node shared = file("/1/d/k", "v".repeat(1 << 20));
        V2Event large = get(directory("/1/d", Collections.nCopies((int) (HeapBudget.V2_STORE.bytes() >> 20), shared).toArray(V2Node[]::new)));
        assertTrue(limiter.takeEvent(large));
        assertTrue(limiter.takeEvent(large), "a second watcher");
        limiter.giveBackEvent(large);
        assertFalse(limiter.takeEvent(get(shared)));
        limiter.giveBackEvent(large);
        assertTrue(limiter.takeEvent(get(shared)));
    }

    @Test
    void grownDirectoryWaitsAgainWithoutItsShare() {
        read.accept(new V2LargeAnswer(800, 1));
        assertEquals(List.of("take 900"), steps);
        takers.remove().accept(new RecordedShare());
        reads.remove().accept(new V2LargeAnswer(1600, 2));
        takers.remove().accept(new RecordedShare());
        reads.remove().accept(get(file("/1/k", "")));
        assertEquals(List.of("take 900", "read 900", "release", "take 1800", "read 1800", "answer"), steps);
    }

    @Test
    void refusedReadReleasesItsShare() {
        read.accept(new V2LargeAnswer(800, 1));
        takers.remove().accept(new RecordedShare());
        reads.remove().refuse(Refusals.TOO_MANY_REQUESTS);
        assertEquals("release", steps.getLast());
        assertEquals(Refusals.TOO_MANY_REQUESTS, reply.refusal());
    }

    private final class RecordedShare implements AnswerMemory.Share {

        @Override
        public void touch() {
            steps.add("touch");
        }

        @Override
        public void shrinkTo(long bytes) {
            steps.add("shrink");
        }

        @Override
        public void release() {
            steps.add("release");
        }
    }

    private final class WaitingTree implements V2Tree {

        @Override
        public void read(String path, Depth depth, long maxBytes, Reply<V2Result> result) {
            steps.add("read " + maxBytes);
            reads.add(result);
        }

        @Override
        public void propose(Request request, Reply<V2Result> result) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void watch(V2Watch watch, V2Watcher watcher) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Map<String, Long> counts() {
            throw new UnsupportedOperationException();
        }
    }
}
