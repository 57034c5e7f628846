package io.tenon.watch;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.loop.Inbox;
import io.tenon.api.loop.Loop;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.memory.HeapCounter;
import io.tenon.api.watch.WatchReply;
import io.tenon.api.watch.WatchersNow;
import io.tenon.api.watch.WatchersNow.State;
import io.tenon.watch.WaitingCompaction.Revisions;
import io.tenon.wire.etcdserverpb.WatchCancelRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/**
 * The loop that owns streams and their watchers. A stream stays in its shard, so shards share only the {@link EventLog}.
 *
 * <p>Requests wait until the current revision is known, because every response names it.
 */
final class WatchShard implements Loop {
    private final EventLog log;
    private final HistoryAccess past;
    private final WatchReplies replies;
    private final WatcherMemory memory;
    private final WatcherRegistry watchers;
    private final ProgressRequests progress;
    private final ProgressTimer timer;
    private final Inbox<StreamRequest> requests = new Inbox<>(WatchLimits.MOST_WAITING_REQUESTS);
    /** Keys in the requests that wait. */
    private final HeapCounter waitingKeys = new HeapCounter(HeapBudget.CALL_QUEUES, WatchLimits.MOST_WAITING_BYTES);
    /** Streams to end: the queue was full for a request, or too many responses are pending. */
    private final ConcurrentLinkedQueue<ClientStream> overflown = new ConcurrentLinkedQueue<>();
    private final SequencedMap<Long, ClientStream> streams = new LinkedHashMap<>();
    private final WaitingCompaction compaction = new WaitingCompaction();
    private final Predicate<Revisions> needs = this::needs;
    private boolean started;
    private boolean readingRevision;
    /** Readers saw at least this revision when the shard started; 0 before that. */
    private long firstCurrent;
    private long lastPublished;
    private long nowNanos;

    WatchShard(HistoryAccess past, WatchReplies replies, ProgressTimer timer) {
        log = past.log();
        this.past = past;
        this.replies = replies;
        this.timer = timer;
        memory = new WatcherMemory(replies.counts()::watcherBytes);
        watchers = new WatcherRegistry(past, replies, memory, overflown::add);
        progress = new ProgressRequests(replies);
    }

    /** Requests of clients that wait. Thread-safe. */
    int requestsWaiting() {
        return requests.size();
    }

    WatchCounts counts() {
        return replies.counts();
    }

    WaitingCompaction compaction() {
        return compaction;
    }

    void onWork(Runnable wake) {
        requests.onOffer(wake);
        memory.onShortage(wake);
        past.blockingTasks().onResult(wake);
        wake.run();
    }

    /** Thread-safe. If the queue is full the stream is ended, because a request must not be lost. */
    void offer(ClientStream stream, StreamRequest request) {
        long bytes = bytes(request);
        if (bytes == 0 || waitingKeys.tryTake(bytes)) {
            if (requests.offer(request)) {
                return;
            }
            waitingKeys.release(bytes);
        }
        if (!stream.overflown()) {
            stream.overflow();
            overflown.add(stream);
        }
    }

    private static int bytes(StreamRequest request) {
        return request instanceof StreamRequest.Create create
                ? create.request().getKey().size() + create.request().getRangeEnd().size() + Integer.BYTES * create.request().getFiltersCount() : 0;
    }

    private void take(StreamRequest request) {
        waitingKeys.release(bytes(request));
        handle(request);
    }

    /** Lists the watchers. Thread-safe. */
    void describe(int most, Reply<WatchersNow> reply) {
        if (!requests.offer(new StreamRequest.Describe(most, reply))) {
            reply.refuse(Refusals.TOO_MANY_REQUESTS);
        }
    }

    /** Takes watchers over from an older engine. False if a request came before. */
    boolean adopt(List<WatchHandover.ParkedStream> parked) {
        return requests.size() == 0 && requests.offer(new StreamRequest.Adopt(parked));
    }

    @Override
    public int step(long now) {
        nowNanos = now;
        int work = past.blockingTasks().step(now);
        if (!start()) {
            return work;
        }
        checkPublished();
        work += requests.drain(this::take, WatchLimits.REQUESTS_PER_STEP);
        endOverflown();
        endExcess();
        work += watchers.step();
        progress.step();
        compaction.answer(needs);
        return work + timer.step(now);
    }

    /**
     * A compaction waits for the watchers that have yet to get a large revision, because etcd would hold its events in memory. It does not wait for a client
     * that is merely slow, nor for a watcher that has just begun in the past.
     */
    private boolean needs(Revisions revisions) {
        if (watchers.delivered() + 1 < revisions.to()) {
            return true;
        }
        long largeRevision = log.newestLargeRevision();
        return streams.values().stream().anyMatch(stream -> stream.sendingRevision().stream().anyMatch(revisions::contains)
                || stream.late().stream().anyMatch(late -> !late.historic() && late.cursor() <= largeRevision && revisions.contains(late.cursor())));
    }

    @Override
    public long wakeAtNanos() {
        return Loop.earlier(timer.wakeAtNanos(), past.blockingTasks().wakeAtNanos());
    }

    /** Learns the current revision: from the first batch that is published, or from history. */
    private boolean start() {
        if (!started && log.published() > 0) {
            startAt(log.published());
        }
        if (!started && !readingRevision) {
            readingRevision = past.blockingTasks().start(() -> {
                long revision = past.history().revision();
                return () -> startAt(revision);
            }, () -> readingRevision = false);
        }
        return started;
    }

    private void startAt(long revision) {
        if (!started) {
            started = true;
            firstCurrent = revision;
            watchers.skipIdle(revision);
        }
    }

    private void checkPublished() {
        long published = log.published();
        if (published < lastPublished) {
            throw new IllegalStateException("published revision " + published + " after " + lastPublished);
        }
        lastPublished = published;
    }

    /** The newest revision that a client of this member can know of. */
    private long current() {
        return Math.max(firstCurrent, log.published());
    }

    private void handle(StreamRequest request) {
        switch (request) {
            case StreamRequest.Create create -> create(create.stream(), create.request());
            case StreamRequest.Cancel cancel -> cancel(cancel.stream(), cancel.request());
            case StreamRequest.Progress asked -> {
                if (!asked.stream().closed()) {
                    progress.add(asked.stream(), current());
                }
            }
            case StreamRequest.Writable writable -> writable(writable.stream());
            case StreamRequest.Close close -> remove(close.stream());
            case StreamRequest.Adopt adopt -> adopt.streams().forEach(this::adopt);
            case StreamRequest.Describe asked -> asked.reply().accept(WatcherReport.of(streams.values(), current(), asked.most()));
        }
    }

    private void create(ClientStream stream, WatchCreateRequest request) {
        if (stream.closed()) {
            return;
        }
        streams.put(stream.number(), stream);
        watchers.skipIdle(log.published());
        long current = current();
        WatcherRegistry.Created created = watchers.create(stream, request, current);
        answer(stream, created.answer());
        created.watcher().ifPresent(watcher -> {
            watchers.start(watcher, current);
            timer.added(watcher, nowNanos);
        });
    }

    private void cancel(ClientStream stream, WatchCancelRequest request) {
        stream.watcher(request.getWatchId()).ifPresent(watcher -> {
            watchers.remove(watcher);
            answer(stream, replies.canceled(request.getWatchId(), current()));
        });
    }

    private void answer(ClientStream stream, WatchReply reply) {
        if (!stream.answer(reply)) {
            overflown.add(stream);
        }
    }

    private void writable(ClientStream stream) {
        if (stream.blocked() && !stream.closed()) {
            stream.unblock();
            if (!stream.blocked()) {
                watchers.unblocked(stream);
                progress.unblocked(stream);
            }
        }
    }

    private void remove(ClientStream stream) {
        watchers.removeAll(stream);
        progress.remove(stream);
        timer.removed(stream);
        streams.remove(stream.number(), stream);
    }

    private void endOverflown() {
        for (ClientStream stream = overflown.poll(); stream != null; stream = overflown.poll()) {
            stream.end(Refusals.TOO_MANY_REQUESTS);
            remove(stream);
        }
    }

    /** The newest streams end first. Their clients resume them, and the watchers that do not fit are then refused. */
    private void endExcess() {
        while (memory.isExceeded() && !streams.isEmpty()) {
            ClientStream stream = streams.lastEntry().getValue();
            replies.counts().refused();
            stream.end(WatcherMemory.NEEDED_FOR_STATE);
            remove(stream);
        }
    }

    private void adopt(WatchHandover.ParkedStream parked) {
        ClientStream stream = parked.stream();
        streams.put(stream.number(), stream);
        stream.nextId(parked.nextId());
        stream.noteSent(current());
        parked.pending().forEach(reply -> answer(stream, reply));
        for (WatchHandover.ParkedWatcher watcher : parked.watchers()) {
            timer.added(watchers.adopt(stream, watcher), nowNanos);
        }
        parked.progressTargets().forEach(target -> progress.add(stream, target));
        parked.requests().forEach(this::handle);
    }

    /** The state for the next engine. Called after the last step, on any thread. */
    List<WatchHandover.ParkedStream> park() {
        memory.close();
        Map<ClientStream, WatchHandover.ParkedStream> parked = new LinkedHashMap<>();
        streams.values().forEach(stream -> parked.put(stream, park(stream)));
        requests.drain(request -> parkUnseen(request, parked), requests.capacity());
        return parked.values().stream().filter(stream -> !stream.stream().closed()).toList();
    }

    private static void parkUnseen(StreamRequest request, Map<ClientStream, WatchHandover.ParkedStream> parked) {
        switch (request) {
            case StreamRequest.Create create -> parked.computeIfAbsent(create.stream(), WatchShard::park).requests().add(create);
            case StreamRequest.Cancel cancel -> parked.computeIfAbsent(cancel.stream(), WatchShard::park).requests().add(cancel);
            case StreamRequest.Progress asked -> parked.computeIfAbsent(asked.stream(), WatchShard::park).requests().add(asked);
            case StreamRequest.Adopt adopt -> adopt.streams().forEach(stream -> parked.put(stream.stream(), stream));
            // The next engine tries each stream once, and a closed one is not given to it.
            case StreamRequest.Writable _, StreamRequest.Close _ -> { }
            case StreamRequest.Describe asked -> asked.reply().refuse(WatcherReport.REPLACED);
        }
    }

    private static WatchHandover.ParkedStream park(ClientStream stream) {
        List<WatchHandover.ParkedWatcher> watchers = new ArrayList<>();
        for (Watcher watcher : stream.watchers()) {
            watchers.add(new WatchHandover.ParkedWatcher(watcher.spec(), watcher.cursor(), watcher.historic(), watcher.stored()));
        }
        return new WatchHandover.ParkedStream(stream, stream.nextId(), watchers, List.copyOf(stream.pending()), List.copyOf(stream.progressTargets()),
                new ArrayList<>());
    }

    /** Describes watchers for operators. Called on the loop of the shard. */
    static final class WatcherReport {
        static final Refusal REPLACED = Refusal.of(StatusCode.UNAVAILABLE, "etcdserver: the watch engine is being replaced");

        private WatcherReport() {
        }

        static WatchersNow of(Collection<ClientStream> streams, long revision, int most) {
            List<WatchersNow.One> first = new ArrayList<>();
            int count = 0;
            for (ClientStream stream : streams) {
                count += stream.watchers().size();
                stream.watchers().stream().limit(Math.max(0, most - first.size())).forEach(watcher -> first.add(of(stream, watcher)));
            }
            return new WatchersNow(streams.size(), count, revision, first);
        }

        private static WatchersNow.One of(ClientStream stream, Watcher watcher) {
            KeyRange range = watcher.spec().range();
            return new WatchersNow.One(stream.number(), watcher.spec().id(), range.from(), range.to(), watcher.cursor(), state(stream, watcher));
        }

        private static State state(ClientStream stream, Watcher watcher) {
            if (stream.blocked()) {
                return State.CLIENT_SLOW;
            }
            return switch (watcher.place()) {
                case SYNCED -> State.SYNCED;
                case WAITING -> State.WAITING;
                case LATE, IN_PASS, NOWHERE -> State.CATCHING_UP;
            };
        }
    }
}
