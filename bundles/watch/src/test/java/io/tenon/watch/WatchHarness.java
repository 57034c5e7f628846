package io.tenon.watch;

import com.google.protobuf.ByteString;
import io.tenon.api.proposal.Proposals;
import io.tenon.api.watch.WatchReply;
import io.tenon.api.watch.WatchSink;
import io.tenon.spi.state.Change;
import io.tenon.testkit.ManualLoopHost;
import io.tenon.testkit.state.ImmediateProposals;
import io.tenon.testkit.state.ManualWorkerPool;
import io.tenon.watch.FakeKeyspace.Op;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import io.tenon.wire.etcdserverpb.WatchCancelRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/** A watch engine over a keyspace, both stepped by hand. */
final class WatchHarness {
    static final Duration PROGRESS_INTERVAL = Duration.ofMinutes(10);
    final FakeKeyspace keyspace = new FakeKeyspace();
    final ManualLoopHost loops = new ManualLoopHost();
    final ManualWorkerPool workers = new ManualWorkerPool();
    private final Proposals proposals;
    private final int mostLogged;
    private final Limits limits;
    private WatchComponent engine;
    private EventLog log;
    private long lastStream;

    /** @param maxListedChanges a revision with more is announced without them */
    record Limits(int maxListedChanges, long maxEventBytes) {
        static final Limits USUAL = new Limits(Integer.MAX_VALUE, WatchLimits.MAX_EVENT_BYTES);
    }

    WatchHarness() {
        this(Limits.USUAL);
    }

    WatchHarness(Limits limits) {
        this(ResponseHeader.newBuilder().setClusterId(1).setMemberId(2).setRaftTerm(3).build(), 1 << 10, limits);
    }

    /** @param mostLogged revisions the event log keeps */
    WatchHarness(ResponseHeader ids, int mostLogged) {
        this(ids, mostLogged, Limits.USUAL);
    }

    WatchHarness(ResponseHeader ids, int mostLogged, Limits limits) {
        this.limits = limits;
        proposals = headers(ids);
        this.mostLogged = mostLogged;
        // The test decides when previous values arrive.
        workers.slowDisk(true);
        engine = newEngine();
    }

    /** Proposals that give headers, with the ids and the term of this one, and nothing else. */
    static Proposals headers(ResponseHeader ids) {
        return new ImmediateProposals() {
            @Override
            public ResponseHeader header(long revision) {
                return ids.toBuilder().setRevision(revision).build();
            }
        };
    }

    WatchComponent newEngine() {
        log = new EventLog(mostLogged, 1 << 24);
        WatchReplies replies = new WatchReplies(proposals);
        ProgressTimer timer = new ProgressTimer(replies, PROGRESS_INTERVAL, 7);
        HistoryAccess past = new HistoryAccess(log, keyspace, new BlockingTasks(workers), limits.maxEventBytes);
        return new WatchComponent(log, new WatchShard(past, replies, timer), loops);
    }

    /** The log of the newest engine. */
    EventLog log() {
        return log;
    }

    WatchComponent engine() {
        return engine;
    }

    void engine(WatchComponent next) {
        engine = next;
    }

    long open(WatchSink sink) {
        engine.open(++lastStream, sink);
        return lastStream;
    }

    void create(long stream, String key, UnaryOperator<WatchCreateRequest.Builder> more) {
        engine.create(stream, more.apply(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))).build());
    }

    void cancel(long stream, long id) {
        engine.cancel(stream, WatchCancelRequest.newBuilder().setWatchId(id).build());
    }

    /** Applies one revision that readers do not see yet. */
    void commit(Op... ops) {
        keyspace.commit(List.of(ops)).ifPresent(revision -> {
            if (revision.changes().size() <= limits.maxListedChanges) {
                engine.changed(revision.revision(), revision.changes());
            } else {
                List<ByteString> keys = revision.changes().stream().map(Change::key).sorted(ByteString.unsignedLexicographicalComparator()).toList();
                engine.changedMany(revision.revision(), keys.getFirst(), keys.getLast());
            }
        });
    }

    void publish() {
        keyspace.publish();
        engine.published(keyspace.visible());
    }

    void put(String key, String value) {
        commit(Op.put(key, value));
        publish();
    }

    void delete(String key) {
        commit(Op.delete(key));
        publish();
    }

    /** Loops and workers work until there is nothing to do. */
    void settle() {
        do {
            loops.stepUntilIdle();
            workers.runAll();
        } while (loops.step() > 0 || workers.waiting() > 0);
    }

    /** The message an edge makes of a reply. */
    static WatchResponse response(WatchReply reply) {
        WatchResponse.Builder response = WatchResponse.newBuilder().setHeader(reply.header()).setWatchId(reply.watchId())
                .setCompactRevision(reply.compactRevision()).setCancelReason(reply.cancelReason());
        switch (reply.kind()) {
            case CREATED -> response.setCreated(true);
            case REFUSED -> response.setCreated(true).setCanceled(true);
            case CANCELED -> response.setCanceled(true);
            case EVENTS, PROGRESS -> { }
        }
        for (ByteString event : reply.events()) {
            try {
                response.addEvents(io.tenon.wire.mvccpb.Event.parseFrom(event));
            } catch (com.google.protobuf.InvalidProtocolBufferException e) {
                throw new AssertionError("event " + event, e);
            }
        }
        return response.build();
    }
}
