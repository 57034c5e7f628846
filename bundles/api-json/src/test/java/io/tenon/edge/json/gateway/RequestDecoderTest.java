package io.tenon.edge.json.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.Refusals;
import io.tenon.api.request.RequestMemory;
import io.tenon.edge.json.gateway.JsonClient.RequestSource.Next;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RequestDecoderTest {
    private static final int MEMORY_BYTES = 1 << 20;

    @Test
    @Timeout(60)
    void textThatLostItsMemoryIsRefusedWhenMoreArrives() throws InterruptedException {
        AtomicLong nowNanos = new AtomicLong();
        RequestMemory memory = new RequestMemory(MEMORY_BYTES, RequestMemory.STALL_TIME, nowNanos::get);
        CountDownLatch silentTooLong = new CountDownLatch(1);
        RequestDecoder decoder = new RequestDecoder(PutRequest.getDescriptor(), new RequestDecoder.Limits(MEMORY_BYTES, memory, new ReentrantLock()),
                silentTooLong::countDown);
        assertEquals(Optional.empty(), decoder.add(("{\"value\":\"" + "A".repeat(MEMORY_BYTES / 2)).getBytes(StandardCharsets.US_ASCII)));
        nowNanos.set(RequestMemory.STALL_TIME.toNanos());
        memory.hold(MEMORY_BYTES, () -> { }).orElseThrow().run();
        silentTooLong.await();
        Next.Refused refused = assertInstanceOf(Next.Refused.class, decoder.add("\"}".getBytes(StandardCharsets.US_ASCII)).orElseThrow());
        assertTrue(refused.status().toString().contains(Refusals.TOO_MANY_REQUESTS.text()));
    }

    @Test
    void textWithoutMemoryIsDroppedAtOnce() {
        RequestMemory memory = new RequestMemory(MEMORY_BYTES, RequestMemory.STALL_TIME, () -> 0);
        RequestDecoder decoder = new RequestDecoder(PutRequest.getDescriptor(), new RequestDecoder.Limits(MEMORY_BYTES, memory, new ReentrantLock()),
                () -> { });
        byte[] half = "A".repeat(MEMORY_BYTES / 2).getBytes(StandardCharsets.US_ASCII);
        assertEquals(Optional.empty(), decoder.add("{\"value\":\"".getBytes(StandardCharsets.US_ASCII)));
        assertEquals(Optional.empty(), decoder.add(half));
        assertInstanceOf(Next.Refused.class, decoder.add(half).orElseThrow());
        assertEquals(0, memory.takenBytes());
        assertTrue(assertInstanceOf(Next.Refused.class, decoder.end()).status().toString().contains(Refusals.TOO_MANY_REQUESTS.text()));
    }
}
