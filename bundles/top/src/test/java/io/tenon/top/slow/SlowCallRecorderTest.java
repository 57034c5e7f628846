package io.tenon.top.slow;

import static io.tenon.top.slow.SlowCallRecorder.MAX_CALLS;
import static io.tenon.top.slow.SlowCallRecorder.WINDOW_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.ClientCall.Kind;
import io.tenon.api.call.EndedCall;
import io.tenon.api.call.KeyAccess;
import io.tenon.api.call.SlowCall;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SlowCallRecorderTest {
    private final SlowCallRecorder recorder = new SlowCallRecorder();

    private void end(Kind kind, long totalNanos, long endedNanos, String text) {
        var call = new ClientCall(new Client(Client.Edge.GRPC, text, text, "10.0.0.1", 4000), kind, "Range",
                List.of(KeyAccess.of(KeyAccess.Use.READ, ByteString.copyFromUtf8(text), ByteString.EMPTY)), "", 1, endedNanos - totalNanos,
                OptionalLong.empty());
        recorder.onEnd(new EndedCall(call, CallOutcome.refused(Refusal.unknown(text)), 0, endedNanos));
    }

    private List<Long> totals(long nowNanos) {
        return recorder.slowest(nowNanos).stream().map(call -> call.total().toNanos()).toList();
    }

    @Test
    void slowestCallsAreKeptInOrder() {
        LongStream.range(0, 100).forEach(at -> end(Kind.GET, at * 37 % 100, 0, "a"));
        assertEquals(LongStream.range(0, MAX_CALLS).map(at -> 99 - at).boxed().toList(), totals(0));
    }

    @Test
    void slowerWritesDisplaceNoRead() {
        end(Kind.LIST, 1, 0, "a");
        LongStream.range(100, 200).forEach(total -> end(Kind.WRITE, total, 0, "a"));
        assertEquals(1, totals(0).getLast());
    }

    @Test
    void expiredCallsKeepNoFasterCallOut() {
        LongStream.range(100, 200).forEach(total -> end(Kind.GET, total, 0, "a"));
        end(Kind.GET, 5, WINDOW_NANOS + 1, "a");
        assertEquals(List.of(5L), totals(WINDOW_NANOS + 1));
        assertEquals(List.of(), totals(2 * WINDOW_NANOS + 2));
    }

    @Test
    void forgottenCallsKeepNoFasterCallOut() {
        LongStream.range(100, 200).forEach(total -> end(Kind.WRITE, total, 0, "a"));
        recorder.forget();
        end(Kind.WRITE, 5, 0, "a");
        assertEquals(List.of(5L), totals(0));
    }

    @Test
    void commandsAndSnapshotsAreLeftOut() {
        end(Kind.COMMAND, 5, 0, "a");
        end(Kind.SNAPSHOT, 5, 0, "a");
        assertEquals(List.of(), totals(0));
    }

    @Test
    void longKeysAndNamesAreTruncated() {
        end(Kind.GET, 5, 0, "a".repeat(1 << 20));
        SlowCall call = recorder.slowest(0).getFirst();
        assertEquals(SlowCallRecorder.MAX_KEY_BYTES, call.key().size());
        for (String text : List.of(call.client().user(), call.client().certificate(), call.refusal().orElseThrow())) {
            assertEquals(SlowCallRecorder.MAX_TEXT_CHARS, text.length());
        }
    }
}
