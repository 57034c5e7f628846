package io.tenon.chaos.soak;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Feeds a {@link KeyspaceMirror} from one member after the other. */
final class KeyspaceWatcher {
    static final ByteString ALL_KEYS = ByteString.copyFrom(new byte[1]);

    private static final long STREAM_SECONDS = 10;

    private final ProcessCluster cluster;
    private final KeyspaceMirror mirror;
    private final SplittableRandom random = new SplittableRandom();
    private volatile boolean stopped;

    KeyspaceWatcher(ProcessCluster cluster, KeyspaceMirror mirror) {
        this.cluster = cluster;
        this.mirror = mirror;
    }

    /** Opens no further stream. Any thread. */
    void stop() {
        stopped = true;
    }

    /** Watches at one member, until the stream ends or its time is over. No event arrives after the return. */
    void watchOnce() throws InterruptedException {
        if (stopped) {
            return;
        }
        CountDownLatch ended = new CountDownLatch(1);
        AtomicLong compacted = new AtomicLong();
        StreamObserver<WatchRequest> requests = cluster.anyClient(random).stream(EtcdMethod.WATCH, new StreamObserver<>() {
            @Override
            public void onNext(WatchResponse response) {
                mirror.apply(response.getEventsList());
                if (response.getCanceled()) {
                    compacted.set(response.getCompactRevision());
                    ended.countDown();
                }
            }

            @Override
            public void onError(Throwable failure) {
                // Faults end streams. The round fails if the mirror does not catch up.
                ended.countDown();
            }

            @Override
            public void onCompleted() {
                ended.countDown();
            }
        });
        requests.onNext(WatchRequest.newBuilder().setCreateRequest(
                WatchCreateRequest.newBuilder().setKey(ALL_KEYS).setRangeEnd(ALL_KEYS).setPrevKv(true).setStartRevision(mirror.revision() + 1)).build());
        try {
            ended.await(STREAM_SECONDS, TimeUnit.SECONDS);
        } finally {
            requests.onError(Status.CANCELLED.asRuntimeException());
        }
        ended.await();
        if (compacted.get() > 0) {
            throw new ProcessCluster.StuckException("revision " + compacted + " was compacted while the watcher was at " + mirror.revision());
        }
    }
}
