package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.tenon.harness.RawCalls;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A client for short assertions. */
public final class EtcdClient implements AutoCloseable {
    public static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    private static final AtomicLong PROBES = new AtomicLong();
    private final Optional<TenonServer> server;
    private final RawCalls calls;

    public EtcdClient(TenonServer server) {
        this(Optional.of(server), server.endpoint());
    }

    /** @param endpoint HOST:PORT */
    public EtcdClient(String endpoint) {
        this(Optional.empty(), endpoint);
    }

    private EtcdClient(Optional<TenonServer> server, String endpoint) {
        this.server = server;
        this.calls = new RawCalls(endpoint);
    }

    public RawCalls calls() {
        return calls;
    }

    public static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    public static PutRequest putOf(String key, ByteString value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(value).build();
    }

    public RawCalls.Reply put(String key, ByteString value) {
        return call("KV/Put", putOf(key, value));
    }

    /** Puts a value and returns the revision. */
    public long putOk(String key, ByteString value) throws Exception {
        return PutResponse.parseFrom(ok("KV/Put", putOf(key, value))).getHeader().getRevision();
    }

    public RangeResponse get(String key) throws Exception {
        return RangeResponse.parseFrom(ok("KV/Range", RangeRequest.newBuilder().setKey(bytes(key)).build()));
    }

    /** All keys. */
    public RangeResponse all() throws Exception {
        return RangeResponse.parseFrom(ok("KV/Range", RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build()));
    }

    public void compact(long revision) {
        ok("KV/Compact", CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
    }

    /** @param method such as {@code KV/Put}, or its full name if its package is not etcdserverpb */
    public RawCalls.Reply call(String method, MessageLite request) {
        return calls.unary(method, request.toByteArray());
    }

    public byte[] ok(String method, MessageLite request) {
        RawCalls.Reply outcome = call(method, request);
        assertTrue(outcome.status().isOk(), method + ": " + outcome.status());
        return outcome.messages().getFirst();
    }

    void refused(Status.Code code, String text, String method, MessageLite request) {
        Status status = call(method, request).status();
        assertEquals(code + ": " + text, status.getCode() + ": " + status.getDescription(), method);
    }

    /** Checks that the server runs, writes and reads. */
    public void assertServed() throws Exception {
        server.ifPresent(node -> assertTrue(node.isAlive(), () -> "the server has ended:\n" + node.log()));
        String key = "probe/" + PROBES.incrementAndGet();
        putOk(key, bytes(key));
        assertEquals(bytes(key), get(key).getKvs(0).getValue());
    }

    /** Sends small requests one after the other, each of which must be answered; returns how long the slowest write with its read took. */
    long slowestMillisUntil(long untilNanos) throws Exception {
        long slowestNanos = 0;
        while (System.nanoTime() - untilNanos < 0) {
            long beginNanos = System.nanoTime();
            assertServed();
            slowestNanos = Math.max(slowestNanos, System.nanoTime() - beginNanos);
            TimeUnit.MILLISECONDS.sleep(10);
        }
        return TimeUnit.NANOSECONDS.toMillis(slowestNanos);
    }

    @Override
    public void close() {
        calls.close();
    }
}
