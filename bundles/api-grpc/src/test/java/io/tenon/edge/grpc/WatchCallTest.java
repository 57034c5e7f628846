package io.tenon.edge.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.api.watch.StoreReadingSink;
import io.tenon.api.watch.StoredEvents;
import io.tenon.api.watch.WatchReply;
import io.tenon.spi.state.Change;
import io.tenon.wire.etcdserverpb.StatusRequest;
import io.tenon.wire.etcdserverpb.StatusResponse;
import io.tenon.wire.etcdserverpb.WatchCancelRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchProgressRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import io.tenon.wire.mvccpb.Event;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WatchCallTest {
    private static final WatchRequest CREATE =
            WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"))).build();

    private GrpcFixture grpcFixture;
    private ClientCall<WatchRequest, WatchResponse> call;
    private final StreamRecorder<WatchResponse> client = new StreamRecorder<>();

    @BeforeEach
    void open() throws Exception {
        grpcFixture = new GrpcFixture(0);
        grpcFixture.log.changes = WatchCallTest::change;
    }

    @AfterEach
    void close() throws Exception {
        grpcFixture.close();
    }

    /** Opens the stream and reads all that arrives. */
    private FakeWatches.FakeStream watch(WatchRequest request, Metadata headers) throws InterruptedException {
        call = grpcFixture.stream("etcdserverpb.Watch/Watch", WatchRequest.getDefaultInstance(), WatchResponse.getDefaultInstance());
        call.start(client, headers);
        call.request(Integer.MAX_VALUE);
        call.sendMessage(request);
        var stream = grpcFixture.watches.opened.poll(30, TimeUnit.SECONDS);
        assertTrue(client.next().getCreated());
        return stream;
    }

    private FakeWatches.FakeStream watch() throws InterruptedException {
        return watch(CREATE, new Metadata());
    }

    private static ByteString event(int valueBytes) {
        return Event.newBuilder().setKv(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("a"))
                .setValue(ByteString.copyFrom(new byte[valueBytes])).setModRevision(5)).build().toByteString();
    }

    @Test
    void eventsAreSentUnchanged() throws Exception {
        var stream = watch();
        assertTrue(stream.send(WatchReply.Kind.EVENTS, List.of(event(3), event(4))));
        var response = client.next();
        assertEquals(FakeWatches.HEADER, response.getHeader());
        assertEquals(2, response.getEventsCount());
        assertEquals(4, response.getEvents(1).getKv().getValue().size());
        assertFalse(response.getFragment());
    }

    @Test
    void emptyWatchRequestIsIgnored() throws Exception {
        watch();
        call.sendMessage(WatchRequest.getDefaultInstance());
        call.sendMessage(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()).build());
        assertEquals(-1, client.next().getWatchId());
        call.sendMessage(WatchRequest.newBuilder().setCancelRequest(WatchCancelRequest.getDefaultInstance()).build());
        assertTrue(client.next().getCanceled());
    }

    @Test
    void everyFieldOfARefusalIsWritten() throws Exception {
        var stream = watch();
        stream.sink.send(new WatchReply(FakeWatches.HEADER, -1, WatchReply.Kind.REFUSED, 9, "because", List.of(), false));
        assertEquals(WatchResponse.newBuilder().setHeader(FakeWatches.HEADER).setWatchId(-1).setCreated(true).setCanceled(true)
                .setCompactRevision(9).setCancelReason("because").build(), client.next());
    }

    @Test
    void halfCloseDoesNotEndTheStream() throws Exception {
        var stream = watch();
        call.halfClose();
        assertTrue(client.isOpen());
        stream.send(WatchReply.Kind.EVENTS, List.of(event(1)));
        assertEquals(1, client.next().getEventsCount());
    }

    @Test
    void cancelledCallClosesWatchStream() throws Exception {
        var stream = watch();
        call.cancel("gone", null);
        assertTrue(stream.closed.await(30, TimeUnit.SECONDS));
        assertTrue(stream.send(WatchReply.Kind.EVENTS, List.of(event(1))), "a late response is dropped");
    }

    @Test
    void engineRefusalEndsStream() throws Exception {
        var stream = watch();
        stream.sink.end(Refusals.WATCH_CANCELED);
        assertEquals("CANCELLED: etcdserver: watch canceled", client.end());
        assertTrue(stream.closed.await(30, TimeUnit.SECONDS));
    }

    @Test
    void removedServiceEndsStreamAfterLastResponse() throws Exception {
        var stream = watch();
        stream.send(WatchReply.Kind.EVENTS, List.of(event(1)));
        grpcFixture.ports.removeService(grpcFixture.services.get(2));
        assertEquals(1, client.next().getEventsCount());
        assertEquals("UNAVAILABLE: etcdserver: server stopped", client.end());
        assertTrue(stream.closed.await(30, TimeUnit.SECONDS));
    }

    @Test
    void slowReaderPausesTheEngine() throws Exception {
        call = grpcFixture.stream("etcdserverpb.Watch/Watch", WatchRequest.getDefaultInstance(), WatchResponse.getDefaultInstance());
        call.start(client, new Metadata());
        call.request(1);
        call.sendMessage(CREATE);
        client.next();
        var stream = grpcFixture.watches.opened.poll(30, TimeUnit.SECONDS);
        int sent = 0;
        do {
            assertTrue(++sent < 1000, "a client that does not read is never felt");
        } while (stream.send(WatchReply.Kind.EVENTS, List.of(event(100_000))) ? hasSent() : stream.hasRoomSoon());
        call.request(Integer.MAX_VALUE);
        assertTrue(stream.writable.tryAcquire(30, TimeUnit.SECONDS), "reading lets the engine continue");
        for (int i = 0; i < sent; i++) {
            client.next();
        }
    }

    /** Waits until the answer has reached the event loop after the response, so that the transport knows of it before the next message. */
    private boolean hasSent() {
        grpcFixture.call("etcdserverpb.Maintenance/Status", StatusRequest.getDefaultInstance(), StatusResponse.getDefaultInstance());
        return true;
    }

    @Test
    void largeResponseIsFragmentedOnRequest() throws Exception {
        var create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).setFragment(true);
        var stream = watch(WatchRequest.newBuilder().setCreateRequest(create).build(), new Metadata());
        stream.send(WatchReply.Kind.EVENTS, Collections.nCopies(3, event(900_000)));
        var first = client.next();
        var last = client.next();
        assertEquals("2 true, 1 false", first.getEventsCount() + " " + first.getFragment() + ", " + last.getEventsCount() + " "
                + last.getFragment());
        assertEquals(first.getHeader(), last.getHeader());
        stream.send(WatchReply.Kind.EVENTS, List.of(event(2_500_000)));
        assertFalse(client.next().getFragment(), "a single event is never cut");
    }

    @Test
    void largeResponseIsNotFragmentedByDefault() throws Exception {
        watch().send(WatchReply.Kind.EVENTS, Collections.nCopies(3, event(900_000)));
        assertEquals(3, client.next().getEventsCount());
    }

    @Test
    void overloadEndsStreamSoThatClientsResume() throws Exception {
        watch().sink.end(Refusals.TOO_MANY_REQUESTS);
        assertEquals("UNAVAILABLE: etcdserver: too many requests", client.end());
    }

    @Test
    void responsesKeepTheirOrderAroundOneInPieces() throws Exception {
        var stream = watch();
        List<Integer> sizes = List.of(1, 1_000_000, 2, 3, 70_000, 100_000, 4);
        sizes.forEach(size -> stream.send(WatchReply.Kind.EVENTS, List.of(event(size))));
        for (int size : sizes) {
            assertEquals(event(size), client.next().getEvents(0).toByteString());
        }
    }

    private static Event deletion(int number) {
        return Event.newBuilder().setType(Event.EventType.DELETE)
                .setKv(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("key" + number)).setModRevision(5)).build();
    }

    private static KeyValue previous(ByteString key) {
        return KeyValue.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[900_000])).build();
    }

    private static List<Event> withPrevious(int... numbers) {
        return IntStream.of(numbers).mapToObj(WatchCallTest::deletion).map(event -> event.toBuilder().setPrevKv(previous(event.getKv().getKey())).build())
                .toList();
    }

    private static Change change(long sub) {
        KeyValue deleted = deletion((int) sub).getKv();
        return new Change(Change.Type.DELETE, deleted.getKey(), deleted.toByteString(), false);
    }

    private static WatchReply withoutEvents(boolean fragments) {
        return new WatchReply(FakeWatches.HEADER, 0, WatchReply.Kind.EVENTS, 0, "", List.of(), fragments);
    }

    private static StoredEvents stored(int count) {
        return new StoredEvents(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setRangeEnd(ByteString.copyFromUtf8("l")).setPrevKv(true)
                .build(), Place.of(5), count);
    }

    private void sendStored(FakeWatches.FakeStream stream, int count) {
        assertTrue(((StoreReadingSink) stream.sink).offer(withoutEvents(stream.fragments), stored(count)));
    }

    @Test
    void manyStoredEventsAreOneResponse() throws Exception {
        var stream = watch();
        sendStored(stream, 150_000);
        assertTrue(IntStream.range(0, 150_000).mapToObj(WatchCallTest::deletion).toList().equals(client.next().getEventsList()));
        assertTrue(stream.writable.tryAcquire(30, TimeUnit.SECONDS));
    }

    @Test
    void compactionOfStoredEventsLetsTheClientResume() throws Exception {
        var readsBeforeCompaction = new AtomicInteger(10_000 + 5_000);
        grpcFixture.log.changes = sub -> Optional.of(change(sub)).filter(_ -> readsBeforeCompaction.getAndDecrement() > 0)
                .orElseThrow(Refusals.COMPACTED::asException);
        sendStored(watch(), 10_000);
        assertEquals("UNAVAILABLE: etcdserver: the events of a watch were compacted before the client had read them", client.end());
    }

    @Test
    void tooLargeMessageLosesItsPreviousValues() {
        grpcFixture.log.previousValues = key -> Optional.of(previous(key).toByteString());
        var response = new StoredResponse(withoutEvents(false), stored(3), grpcFixture.log, 1_000_000);
        assertEquals(Optional.empty(), response.measureSome());
        assertTrue(response.measureSome().orElseThrow().sizeBytes() < 100);
        var tooMany = new StoredResponse(withoutEvents(false), stored(1000), grpcFixture.log, 1_000);
        assertEquals(Optional.empty(), tooMany.measureSome());
        assertEquals(StatusCode.RESOURCE_EXHAUSTED, StoredResponse.status(assertThrows(RefusedException.class, tooMany::measureSome).refusal()).code());
    }

    @Test
    void storedEventsHaveTheirPreviousValues() throws Exception {
        grpcFixture.log.previousValues = key -> Optional.of(previous(key).toByteString());
        sendStored(watch(), 3);
        assertTrue(withPrevious(0, 1, 2).equals(client.next().getEventsList()));
    }

    @Test
    void previousValuesFromTheStoreAreFragmented() throws Exception {
        grpcFixture.log.previousValues = key -> Optional.of(previous(key).toByteString());
        var create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).setFragment(true);
        sendStored(watch(WatchRequest.newBuilder().setCreateRequest(create).build(), new Metadata()), 3);
        var first = client.next();
        var last = client.next();
        assertTrue(first.getFragment() && withPrevious(0, 1).equals(first.getEventsList()));
        assertTrue(!last.getFragment() && withPrevious(2).equals(last.getEventsList()));
    }

    @Test
    void compactionWhileSendingOnlyDropsPreviousValues() throws Exception {
        var readsBeforeCompaction = new AtomicInteger(3 + 1);
        grpcFixture.log.previousValues = key -> Optional.of(previous(key).toByteString()).filter(_ -> readsBeforeCompaction.getAndDecrement() > 0);
        var stream = watch();
        sendStored(stream, 3);
        assertEquals(List.of("key0 true", "key1 false", "key2 false"),
                client.next().getEventsList().stream().map(event -> event.getKv().getKey().toStringUtf8() + " " + event.hasPrevKv()).toList());
        stream.send(WatchReply.Kind.EVENTS, List.of(event(1)));
        assertEquals(1, client.next().getEventsCount());
    }

    @Test
    void unreadStreamEndsForOneThatWaitsForMemory() throws Exception {
        var paused = new StreamRecorder<WatchResponse>();
        var pausedCall = grpcFixture.stream("etcdserverpb.Watch/Watch", WatchRequest.getDefaultInstance(), WatchResponse.getDefaultInstance());
        pausedCall.start(paused, new Metadata());
        pausedCall.request(1);
        pausedCall.sendMessage(CREATE);
        paused.next();
        var unread = grpcFixture.watches.opened.poll(30, TimeUnit.SECONDS);
        unread.send(WatchReply.Kind.EVENTS, Collections.nCopies(40, event(1_000_000)));
        var reader = watch();
        var reply = new WatchReply(FakeWatches.HEADER, 0, WatchReply.Kind.EVENTS, 0, "", List.of(event(100_000)), false);
        assertFalse(reader.sink.hasMemoryFor(reply));
        while (!unread.closed.await(10, TimeUnit.MILLISECONDS)) {
            grpcFixture.nowNanos.addAndGet(WatchMemory.STALL_TIMEOUT.toNanos());
            Optional.ofNullable(grpcFixture.reviews.poll()).ifPresent(Runnable::run);
        }
        assertTrue(reader.writable.tryAcquire(30, TimeUnit.SECONDS));
        assertTrue(reader.sink.hasMemoryFor(reply));
        reader.sink.send(reply);
        assertEquals(1, client.next().getEventsCount());
        pausedCall.request(1);
        assertTrue(paused.end().startsWith("UNAVAILABLE: etcdserver: the client did not read"));
    }

    @Test
    void streamThatWaitsForTheStoreIsNotStalled() throws Exception {
        var reading = new CompletableFuture<Void>();
        var storeIsBack = new CompletableFuture<Void>();
        grpcFixture.log.previousValues = _ -> {
            reading.complete(null);
            storeIsBack.join();
            return Optional.empty();
        };
        var stream = watch();
        try {
            sendStored(stream, 1);
            reading.get();
            stream.send(WatchReply.Kind.EVENTS, Collections.nCopies(40, event(1_000_000)));
            assertFalse(stream.sink.hasMemoryFor(new WatchReply(FakeWatches.HEADER, 0, WatchReply.Kind.EVENTS, 0, "", List.of(event(100_000)), false)));
            grpcFixture.nowNanos.addAndGet(WatchMemory.STALL_TIMEOUT.toNanos());
            grpcFixture.reviews.remove().run();
        } finally {
            storeIsBack.complete(null);
        }
        assertEquals(List.of(deletion(0)), client.next().getEventsList());
    }

    @Test
    void streamRequiringLeaderEndsWithoutOne() throws Exception {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        watch(CREATE, headers);
        assertTrue(client.isOpen());
        grpcFixture.node.leaderKnown = false;
        assertEquals("UNAVAILABLE: etcdserver: no leader", client.end());
    }

    @Test
    void streamNotRequiringLeaderContinuesWithoutOne() throws Exception {
        var stream = watch();
        grpcFixture.node.leaderKnown = false;
        assertTrue(client.isOpen());
        stream.send(WatchReply.Kind.EVENTS, List.of(event(1)));
        client.next();
    }
}
