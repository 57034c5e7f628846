package io.tenon.chaos.versus;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.MemberClient;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** A watch that has to receive puts of a marker after the schedule. Thread-safe. */
final class WatchProbe implements AutoCloseable {
    static final PutRequest MARKER = VersusKeys.put(VersusKeys.WATCHED + "marker", 1);
    /** A proxy merges equal watches while they run, so one event does not prove that a watch works. */
    private static final int MARKERS = 3;

    private final CountDownLatch answered = new CountDownLatch(1);
    private final AtomicInteger markers = new AtomicInteger();
    private final AtomicReference<String> end = new AtomicReference<>();
    private final StreamObserver<WatchRequest> requests;

    private final class Responses implements StreamObserver<WatchResponse> {
        @Override
        public void onNext(WatchResponse response) {
            if (response.getCanceled()) {
                end("was cancelled" + (response.getCompactRevision() > 0 ? " as compacted" : "") + ": \"" + response.getCancelReason() + "\"");
            }
            markers.addAndGet((int) response.getEventsList().stream().filter(event -> event.getKv().getKey().equals(MARKER.getKey())).count());
            answered.countDown();
        }

        @Override
        public void onError(Throwable failure) {
            end("has failed: " + String.valueOf(failure.getMessage()).replace('\n', ' '));
        }

        @Override
        public void onCompleted() {
            end("was closed by the server");
        }

        private void end(String reason) {
            end.compareAndSet(null, reason);
            answered.countDown();
        }
    }

    WatchProbe(MemberClient client, WatchRequest request) {
        requests = client.stream(EtcdMethod.WATCH, new Responses());
        requests.onNext(request);
    }

    /** A watch that is never created ends up as a silent one. */
    void awaitCreated() throws InterruptedException {
        var _ = answered.await(RivalCluster.SETUP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    boolean isSettled() {
        return end.get() != null || markers.get() >= MARKERS;
    }

    /** Why the watch is of no use to its client; empty if it works. */
    Optional<String> loss() {
        return Optional.ofNullable(end.get()).or(() -> isSettled() ? Optional.empty() : Optional.of("is silent, without an error"));
    }

    @Override
    public void close() {
        requests.onError(Status.CANCELLED.asException());
    }
}
