package io.tenon.blackbox.update;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdException;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.stub.StreamObserver;
import io.tenon.harness.StrictRun;
import io.tenon.servers.Await;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * The most popular Java client with its default settings: a fixed rate of puts and linearizable gets, a watch over all puts, and a lease that it keeps alive.
 * Its library reconnects and reopens streams by itself, so nothing may be lost, duplicated or fail.
 */
public final class JetcdLoad implements AutoCloseable {
    static final String PREFIX = "edge/";
    private static final String RENEWALS = "jetcd keep-alive";
    private static final long TTL_SECONDS = StrictRun.ENABLED ? StrictRun.LEASE_SECONDS : 15;
    /** Renewals wait behind these requests in the client, for seconds if there are thousands. */
    private static final int MOST_UNDER_WAY = StrictRun.ENABLED ? StrictRun.OPEN_CALLS : 100;

    /** Revision of every acknowledged put; each key is used once. */
    final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final AtomicReference<Optional<String>> newest = new AtomicReference<>(Optional.empty());
    private final Semaphore room = new Semaphore(MOST_UNDER_WAY);
    private final LoadFindings findings;
    private final WatchedPuts seen;
    private final Client client;
    private final long gapNanos;
    private final Thread caller;
    private volatile boolean calling = true;
    private volatile boolean stopping;
    private volatile boolean renewed;

    public JetcdLoad(String endpoint, int requestsPerSecond, LoadFindings findings) throws Exception {
        this.findings = findings;
        seen = new WatchedPuts("jetcd's watch", findings);
        findings.add("jetcd put", "jetcd get", "jetcd watch");
        gapNanos = TimeUnit.SECONDS.toNanos(1) / requestsPerSecond;
        client = Client.builder().endpoints("http://" + endpoint).build();
        WatchOption option = WatchOption.builder().isPrefix(true).withRevision(1).build();
        client.getWatchClient().watch(bytes(PREFIX), option,
                Watch.listener(this::events, failure -> interrupted("watch", failure), () -> ended("watch")));
        long lease = client.getLeaseClient().grant(TTL_SECONDS).get().getID();
        // jetcd gives up if its first renewal takes 5 s, so that one meets neither cold code nor the load.
        client.getLeaseClient().keepAliveOnce(lease).get();
        client.getLeaseClient().keepAlive(lease, new Renewals());
        Await.until("the first renewal", () -> renewed);
        caller = Thread.ofPlatform().daemon().name("jetcd-load").start(this::call);
    }

    /** The library reports each stream that ends, and opens another one. The test only checks that the stream ended properly. */
    private void interrupted(String what, Throwable failure) {
        if (!(failure instanceof EtcdException known && known.getErrorCode() == ErrorCode.UNAVAILABLE)) {
            findings.wrong("jetcd's " + what + " failed: " + failure);
        }
    }

    private void ended(String what) {
        if (!stopping) {
            findings.wrong("jetcd's " + what + " ended");
        }
    }

    private final class Renewals implements StreamObserver<LeaseKeepAliveResponse> {
        @Override
        public void onNext(LeaseKeepAliveResponse renewal) {
            if (renewal.getTTL() <= 0) {
                findings.wrong("jetcd's lease is gone");
            }
            renewed = true;
            findings.progressed(RENEWALS);
        }

        @Override
        public void onError(Throwable failure) {
            interrupted("keep-alive", failure);
        }

        @Override
        public void onCompleted() {
            ended("keep-alive");
        }
    }

    /** Starts each request when it is due, however long the earlier ones take. */
    private void call() {
        long dueNanos = System.nanoTime();
        for (long at = 0; calling; at++) {
            room.acquireUninterruptibly();
            if (at % 2 == 0) {
                put(PREFIX + at / 2);
            } else {
                get();
            }
            dueNanos += gapNanos;
            while (System.nanoTime() - dueNanos < 0) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
        }
    }

    private void put(String key) {
        long startNanos = System.nanoTime();
        client.getKVClient().put(bytes(key), bytes(key)).whenComplete((response, failure) -> {
            if (failure == null) {
                acknowledged.put(key, response.getHeader().getRevision());
                newest.set(Optional.of(key));
            }
            finished("jetcd put", startNanos, failure);
        });
    }

    private void get() {
        long startNanos = System.nanoTime();
        String key = newest.get().orElse(PREFIX);
        client.getKVClient().get(bytes(key)).whenComplete((response, failure) -> {
            if (failure == null) {
                compare(key, response);
            }
            finished("jetcd get", startNanos, failure);
        });
    }

    private void compare(String key, GetResponse response) {
        Long expected = acknowledged.get(key);
        List<Long> found = response.getKvs().stream().map(KeyValue::getModRevision).toList();
        if (expected != null && !found.equals(List.of(expected))) {
            findings.wrong(key + " was acknowledged with revision " + expected + ", but read with " + found);
        }
    }

    private void finished(String client, long startNanos, Throwable failure) {
        room.release();
        if (failure == null) {
            findings.answered(client, startNanos);
        } else {
            findings.wrong(client + " failed: " + failure);
        }
    }

    private void events(WatchResponse response) {
        for (WatchEvent event : response.getEvents()) {
            seen.onEvent(event.getKeyValue().getKey().toString(UTF_8), event.getKeyValue().getModRevision());
            findings.progressed("jetcd watch");
        }
    }

    /** Ends the requests and waits until the watch has reported each put; the lease must have been renewed after the last update. */
    public void finish() throws InterruptedException {
        calling = false;
        findings.awaitProgress(List.of(RENEWALS));
        stopping = true;
        caller.join();
        room.acquireUninterruptibly(MOST_UNDER_WAY);
        Await.value("events of jetcd's watch for " + acknowledged.size() + " puts", seen::count, size -> size >= acknowledged.size());
        seen.checkEquals(acknowledged);
    }

    @Override
    public void close() {
        calling = false;
        stopping = true;
        client.close();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
