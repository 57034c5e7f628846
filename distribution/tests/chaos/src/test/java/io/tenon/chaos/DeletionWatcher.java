package io.tenon.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.MemberClient;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import io.tenon.wire.mvccpb.Event;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A watcher on a connection of its own that checks the events of one deletion as they come, and keeps none. It reads nothing before {@link #read}. */
final class DeletionWatcher implements StreamObserver<WatchResponse>, AutoCloseable {
    private final String name;
    private final MemberClient client;
    private final WatchCreateRequest request;
    private final CompletableFuture<Void> reading = new CompletableFuture<>();
    private volatile boolean created;
    private volatile Optional<String> fault = Optional.empty();
    private volatile Seen seen = new Seen(0, 0, 0);
    private ByteString lastKey = ByteString.EMPTY;

    /** @param revision of all deletions, or 0 without any */
    record Seen(long revision, long deletions, long puts) {
    }

    /** Returns when the member has created the watcher. */
    DeletionWatcher(MemberProcess member, WatchCreateRequest.Builder request) {
        this.request = request.build();
        name = "the watcher of " + request.getKey().toStringUtf8() + " on " + member.name() + " with prev_kv=" + request.getPrevKv();
        client = new MemberClient(member.endpoint());
        client.stream(EtcdMethod.WATCH, this).onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
        ProcessCluster.await(name, () -> created || fault.isPresent());
    }

    DeletionWatcher read() {
        reading.complete(null);
        return this;
    }

    @Override
    public void onNext(WatchResponse response) {
        created = true;
        reading.join();
        if (response.getCanceled()) {
            fail("cancelled with the compact revision " + response.getCompactRevision());
        }
        response.getEventsList().forEach(this::check);
    }

    private void check(Event event) {
        if (event.getType() == Event.EventType.PUT) {
            seen = new Seen(seen.revision, seen.deletions, seen.puts + 1);
            return;
        }
        ByteString key = event.getKv().getKey();
        if (ByteString.unsignedLexicographicalComparator().compare(lastKey, key) >= 0 || seen.puts > 0
                || seen.deletions > 0 && event.getKv().getModRevision() != seen.revision) {
            fail("event " + seen.deletions + " is repeated or out of order");
        }
        if (request.getPrevKv() && !(event.getPrevKv().getKey().equals(key) && !event.getPrevKv().getValue().isEmpty())) {
            fail("event " + seen.deletions + " lacks its previous value");
        }
        lastKey = key;
        seen = new Seen(event.getKv().getModRevision(), seen.deletions + 1, seen.puts);
    }

    @Override
    public void onError(Throwable failure) {
        fail(failure.toString());
    }

    @Override
    public void onCompleted() {
        fail("the stream has ended");
    }

    private void fail(String reason) {
        fault = fault.or(() -> Optional.of(reason));
    }

    /** Waits for that many events. Keys ascend, so their number shows that each key came once. */
    void assertGets(Seen expected) {
        ProcessCluster.await(expected + " at " + name, () -> fault.isPresent() || seen.deletions >= expected.deletions && seen.puts >= expected.puts);
        assertEquals(Optional.empty(), fault, name);
        assertEquals(expected, seen, name);
    }

    @Override
    public void close() {
        client.close();
        read();
    }
}
