package io.tenon.chaos.load;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.tenon.chaos.history.KeyState;
import io.tenon.chaos.history.WatcherEvent;
import io.tenon.chaos.history.WatcherHistory;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.MemberClient;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchProgressRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import io.tenon.wire.mvccpb.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Watches one key or all, and continues at another member with the next revision when its stream ends, as etcd's clients do. Its thread opens
 * streams and asks for progress; events are recorded under the watcher's lock.
 */
final class RecordingWatcher implements Runnable {
    private static final long LOOK_MILLIS = 250;
    /** A stream without an answer to this many progress requests is given up. */
    private static final int MOST_SILENT_LOOKS = 40;

    private final String name;
    private final Optional<String> key;
    private final Function<SplittableRandom, MemberClient> connections;
    private final SplittableRandom random;
    private List<WatcherEvent> notes = new ArrayList<>();
    private long first;
    private long next;
    private Optional<Session> session = Optional.empty();
    private int silentLooks;
    private volatile boolean closed;

    /**
     * @param first revision to begin with
     * @param connections chooses the connection of each stream
     */
    RecordingWatcher(String name, Optional<String> key, long first, Function<SplittableRandom, MemberClient> connections) {
        this.name = name;
        this.key = key;
        this.first = first;
        this.connections = connections;
        next = first;
        random = new SplittableRandom(name.hashCode());
    }

    @Override
    public void run() {
        try {
            while (!closed) {
                look();
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        } finally {
            giveUp();
        }
    }

    private synchronized void look() {
        if (session.isPresent() && ++silentLooks > MOST_SILENT_LOOKS) {
            giveUp();
        }
        if (session.isEmpty()) {
            open();
        } else {
            session.get().askForProgress();
        }
    }

    private void open() {
        silentLooks = 0;
        WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder().setStartRevision(next)
                .setKey(key.map(ByteString::copyFromUtf8).orElse(KvCalls.FIRST));
        if (key.isEmpty()) {
            create.setRangeEnd(KvCalls.LAST);
        }
        Session opened = new Session();
        session = Optional.of(opened);
        opened.requests = Optional.of(connections.apply(random).stream(EtcdMethod.WATCH, opened));
        opened.requests.get().onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
    }

    private synchronized void giveUp() {
        Optional<Session> old = session;
        session = Optional.empty();
        old.ifPresent(Session::end);
    }

    /** One stream. Messages of a stream that was given up are ignored. */
    private final class Session implements StreamObserver<WatchResponse> {
        private Optional<StreamObserver<WatchRequest>> requests = Optional.empty();

        @Override
        public void onNext(WatchResponse response) {
            synchronized (RecordingWatcher.this) {
                if (isCurrent()) {
                    silentLooks = 0;
                    took(response);
                }
            }
        }

        @Override
        public void onError(Throwable failure) {
            synchronized (RecordingWatcher.this) {
                if (isCurrent()) {
                    session = Optional.empty();
                }
            }
        }

        @Override
        public void onCompleted() {
            onError(new IllegalStateException("stream ended"));
        }

        private boolean isCurrent() {
            return session.filter(this::equals).isPresent();
        }

        private void askForProgress() {
            requests.ifPresent(stream -> stream.onNext(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()).build()));
        }

        private void end() {
            requests.ifPresent(stream -> stream.onError(io.grpc.Status.CANCELLED.asRuntimeException()));
        }
    }

    private void took(WatchResponse response) {
        if (response.getCanceled()) {
            if (response.getCompactRevision() > 0) {
                notes.add(new WatcherEvent.Compacted(response.getCompactRevision()));
                next = Math.max(next, response.getCompactRevision());
            }
            giveUp();
            return;
        }
        for (Event event : response.getEventsList()) {
            boolean deleted = event.getType() == Event.EventType.DELETE;
            notes.add(new WatcherEvent.Change(System.nanoTime(), event.getKv().getModRevision(), event.getKv().getKey().toStringUtf8(),
                    deleted ? Optional.empty() : Optional.of(KeyState.of(event.getKv()))));
            next = Math.max(next, event.getKv().getModRevision() + 1);
        }
        if (response.getEventsCount() == 0 && !response.getCreated() && response.getHeader().getRevision() >= next) {
            notes.add(new WatcherEvent.Progress(response.getHeader().getRevision()));
            next = response.getHeader().getRevision() + 1;
        }
    }

    /** The revision it waits for. */
    synchronized long next() {
        return next;
    }

    /** Its events in the round that ends here. */
    synchronized WatcherHistory take() {
        WatcherHistory watcherHistory = new WatcherHistory(name, key, first, notes);
        notes = new ArrayList<>();
        first = next;
        return watcherHistory;
    }

    void close() {
        closed = true;
    }
}
