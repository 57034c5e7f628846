package io.tenon.tracing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Metadata;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The {@code tracestate} headers of a call, as they reach the parent of its span. */
class TraceStateTest {

    /** Returns the keys of the entries that are passed on, in order. */
    private static List<String> keysOf(String... states) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER), "00-" + "1".repeat(32) + "-" + "2".repeat(16) + "-01");
        for (String state : states) {
            headers.put(Metadata.Key.of("tracestate", Metadata.ASCII_STRING_MARSHALLER), state);
        }
        Context parent = W3CTraceContextPropagator.getInstance().extract(Context.root(), headers, new CallTracer.TraceHeaders());
        List<String> keys = new ArrayList<>();
        Span.fromContext(parent).getSpanContext().getTraceState().forEach((key, value) -> keys.add(key));
        return keys;
    }

    private static String entry(String key, int lengthChars) {
        return key + "=" + "v".repeat(lengthChars - key.length() - 1);
    }

    @Test
    void severalHeadersAreCombinedInOrder() {
        assertEquals(List.of(), keysOf());
        assertEquals(List.of("a", "b", "c"), keysOf("a=1, b=2", "", " ,c=3"));
    }

    @Test
    void listOf512CharactersIsKept() {
        assertEquals(List.of("a", "b"), keysOf(entry("a", 256), entry("b", 255)));
        assertEquals(List.of("a"), keysOf(entry("a", 256), entry("b", 256)));
    }

    @Test
    void longEntriesAreRemovedFirstAndThenTheLastOnes() {
        assertEquals(List.of("b", "c", "d"), keysOf(entry("a", 200), entry("b", 128), entry("c", 128), entry("d", 128)));
        assertEquals(List.of("b", "c", "d"), keysOf(entry("a", 129), entry("b", 128), entry("c", 128), entry("d", 128), entry("e", 128)));
    }

    @Test
    void onlyTheFirst32EntriesAreKept() {
        assertEquals(IntStream.range(0, 32).mapToObj(number -> "k" + number).toList(),
                keysOf(IntStream.range(0, 40).mapToObj(number -> "k" + number + "=1").toArray(String[]::new)));
    }
}
