package io.tenon.blackbox.update;

import static io.tenon.blackbox.EtcdClient.bytes;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.Status;
import io.tenon.harness.RawCalls;
import io.tenon.harness.StrictRun;
import io.tenon.servers.Await;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantResponse;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveRequest;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import io.tenon.wire.mvccpb.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Clients that never pause {@link LoadFindings#during during a change}: writers that use each key once, a writer that reads back the values that it
 * overwrites, linearizable readers of the last acknowledged write, one watch, and one stream of keep-alives. Every error counts.
 */
final class UpdateLoad implements AutoCloseable {
    private static final Clients USUAL = new Clients("swap/", 4, 2);

    /** Revision of every acknowledged put, for keys that are used once. */
    final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    final LoadFindings findings;
    private final AtomicLong nextKey = new AtomicLong();
    private final AtomicReference<Optional<Put>> newest = new AtomicReference<>(Optional.empty());
    private final List<Thread> threads = new ArrayList<>();
    private final Clients clients;
    private final RawCalls calls;
    private final Streams streams;
    private volatile boolean stopping;

    private record Put(String key, long revision) {
    }

    /**
     * The clients of the load.
     *
     * @param prefix of the keys, which ends in a slash
     */
    record Clients(String prefix, int writers, int readers) {
    }

    /** The work that a client repeats. */
    private interface Turn {
        void run() throws Exception;
    }

    UpdateLoad(String endpoint) throws Exception {
        this(endpoint, USUAL, new LoadFindings());
    }

    UpdateLoad(String endpoint, Clients clients, LoadFindings findings) throws Exception {
        this.clients = clients;
        this.findings = findings;
        calls = new RawCalls(endpoint);
        streams = new Streams();
        for (int writer = 0; writer < clients.writers; writer++) {
            repeat("writer " + writer, this::put);
        }
        for (int reader = 0; reader < clients.readers; reader++) {
            repeat("reader " + reader, this::readNewest);
        }
        long[] counter = {0};
        repeat("counter", () -> count(counter));
    }

    private void repeat(String name, Turn turn) {
        String client = clients.prefix + name;
        findings.addPausing(client);
        threads.add(Thread.ofPlatform().daemon().name(name).start(() -> {
            while (!stopping && !findings.isFull()) {
                try {
                    turn.run();
                    findings.progressed(client);
                    findings.pause();
                } catch (Exception | AssertionError failure) {
                    findings.wrong(client + ": " + failure);
                }
            }
        }));
    }

    private void put() throws Exception {
        String key = clients.prefix + nextKey.getAndIncrement();
        PutResponse response = ask("KV/Put", PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(key)).build(),
                PutResponse.parser());
        Put done = new Put(key, response.getHeader().getRevision());
        acknowledged.put(key, done.revision);
        newest.accumulateAndGet(Optional.of(done), (before, now) ->
                before.isEmpty() || before.get().revision < now.orElseThrow().revision ? now : before);
    }

    /** Reads within the write, so that applying it needs the engine's rows. */
    private void count(long[] counter) throws Exception {
        PutResponse response = ask("KV/Put", PutRequest.newBuilder().setKey(bytes("counter of " + clients.prefix))
                .setValue(bytes(String.valueOf(counter[0] + 1))).setPrevKv(true).build(), PutResponse.parser());
        String before = response.getPrevKv().getValue().toStringUtf8();
        if (!before.equals(counter[0] == 0 ? "" : String.valueOf(counter[0]))) {
            findings.wrong("counter was \"" + before + "\" after " + counter[0]);
        }
        counter[0]++;
    }

    private void readNewest() throws Exception {
        Optional<Put> last = newest.get();
        if (last.isEmpty()) {
            TimeUnit.MILLISECONDS.sleep(1);
            return;
        }
        Put put = last.get();
        RangeResponse response = ask("KV/Range", RangeRequest.newBuilder().setKey(bytes(put.key)).build(),
                RangeResponse.parser());
        if (response.getKvsCount() != 1 || response.getKvs(0).getModRevision() != put.revision
                || response.getHeader().getRevision() < put.revision) {
            findings.wrong("stale read: " + put + " was acknowledged, but read " + response);
        }
    }

    private <T extends Message> T ask(String method, Message request, Parser<T> parser) throws InvalidProtocolBufferException {
        long startNanos = System.nanoTime();
        RawCalls.Reply outcome = calls.unary(method, request.toByteArray());
        findings.answered(startNanos);
        if (outcome.status().getCode() != Status.Code.OK) {
            throw new AssertionError(method + " failed: " + outcome.status());
        }
        return parser.parseFrom(outcome.messages().getFirst());
    }

    long leaseId() {
        return streams.leaseId;
    }

    /** Ends the writers, and waits until the streams have received everything. */
    void finish() throws InterruptedException {
        stopping = true;
        for (Thread thread : threads) {
            thread.join();
        }
        streams.finish(acknowledged);
    }

    @Override
    public void close() {
        stopping = true;
        calls.close();
    }

    /** Two streams: each is opened once, and must never break. */
    private final class Streams {
        private static final long TTL_SECONDS = StrictRun.ENABLED ? StrictRun.LEASE_SECONDS : 60;
        private static final long RENEW_MILLIS = 50;

        private final WatchedPuts seen = new WatchedPuts(clients.prefix + "watch", findings);
        private final AtomicLong renewals = new AtomicLong();
        private final AtomicLong asked = new AtomicLong();
        private final Queue<Long> askedAtNanos = new ConcurrentLinkedQueue<>();
        private final RawCalls.Stream watch = calls.stream("Watch/Watch");
        private final RawCalls.Stream renewing = calls.stream("Lease/LeaseKeepAlive");
        private final long leaseId;
        private volatile boolean isOver;

        Streams() throws Exception {
            leaseId = ask("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build(), LeaseGrantResponse.parser()).getID();
            watch.send(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes(clients.prefix))
                    .setRangeEnd(bytes(clients.prefix.replace('/', '0')))).build().toByteArray());
            WatchResponse created = WatchResponse.parseFrom(watch.next());
            if (!created.getCreated()) {
                findings.wrong("watch was not created: " + created);
            }
            findings.add(clients.prefix + "watch", clients.prefix + "renewals");
            go("watch", this::readEvents);
            go("renewals", this::readRenewals);
            go("renew", this::renew);
        }

        private void go(String name, Turn work) {
            Thread.ofPlatform().daemon().name(name).start(() -> {
                try {
                    while (!isOver) {
                        work.run();
                    }
                } catch (Exception | AssertionError failure) {
                    if (!isOver) {
                        findings.wrong(name + ": " + failure);
                    }
                }
            });
        }

        private void renew() throws InterruptedException {
            askedAtNanos.add(System.nanoTime());
            asked.incrementAndGet();
            renewing.send(LeaseKeepAliveRequest.newBuilder().setID(leaseId).build().toByteArray());
            TimeUnit.MILLISECONDS.sleep(RENEW_MILLIS);
        }

        private void readRenewals() throws Exception {
            LeaseKeepAliveResponse answer = LeaseKeepAliveResponse.parseFrom(renewing.next());
            findings.answered(clients.prefix + "renewals", askedAtNanos.remove());
            if (answer.getTTL() != TTL_SECONDS || answer.getID() != leaseId) {
                findings.wrong("keep-alive answered " + answer);
            }
            renewals.incrementAndGet();
        }

        private void readEvents() throws Exception {
            WatchResponse response = WatchResponse.parseFrom(watch.next());
            if (response.getCanceled() || response.getCreated()) {
                findings.wrong("watch answered " + response);
            }
            for (Event event : response.getEventsList()) {
                seen.onEvent(event.getKv().getKey().toStringUtf8(), event.getKv().getModRevision());
                findings.progressed(clients.prefix + "watch");
            }
        }

        /** Waits until the streams have received everything, and compares. */
        void finish(Map<String, Long> acknowledged) {
            Await.until("the last events and renewals", () -> seen.count() >= acknowledged.size() && askedAtNanos.isEmpty());
            isOver = true;
            if (renewals.get() == 0 || !askedAtNanos.isEmpty() && asked.get() - renewals.get() > 1) {
                findings.wrong(asked + " keep-alives were asked for, " + renewals + " answered");
            }
            seen.checkIncludes(acknowledged);
        }
    }
}
