package io.tenon.watch;

import io.tenon.api.watch.WatchReply;
import io.tenon.watch.Watcher.Place;
import io.tenon.watch.WatcherSpec.Trait;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** All watchers of a shard: creates them, moves them between their group and the catch-up, and removes them. Owned by the loop of the shard. */
final class WatcherRegistry {
    private final EventLog log;
    private final WatchReplies replies;
    private final Consumer<ClientStream> onOverflow;
    private final CatchUp catchUp;
    private final SyncedWatchers plain;
    private final PrevKvWatchers previous;
    private final WatcherMemory memory;
    private int count;

    /** @param onOverflow takes a stream with too many pending responses */
    WatcherRegistry(HistoryAccess past, WatchReplies replies, WatcherMemory memory, Consumer<ClientStream> onOverflow) {
        this.memory = memory;
        log = past.log();
        this.onOverflow = onOverflow;
        this.replies = replies;
        catchUp = new CatchUp(past, replies, this);
        plain = new SyncedWatchers(log, replies, catchUp::add);
        previous = new PrevKvWatchers(log, replies, catchUp::add, past);
    }

    /** The response to a request, and the watcher if there is one now. It gets no events before {@link #start}. */
    record Created(WatchReply answer, Optional<Watcher> watcher) {
    }

    /** Creates a watcher, or refuses with the text of etcd. */
    Created create(ClientStream stream, WatchCreateRequest request, long current) {
        WatcherSpec asked = WatcherSpec.of(request.getWatchId(), request);
        if (asked.startRevision() < 0) {
            return refused(WatchReplies.COMPACTED, current);
        }
        if (asked.range().empty()) {
            return refused(WatchReplies.EMPTY_RANGE, current);
        }
        if (count >= WatchLimits.MOST_WATCHERS || !memory.admits(asked.heapBytes())) {
            replies.counts().refused();
            return refused(WatchLimits.TOO_MANY_WATCHERS, current);
        }
        Optional<Long> id = stream.claimId(asked.id());
        if (id.isEmpty()) {
            return refused(WatchReplies.DUPLICATE_ID, current);
        }
        WatcherSpec spec = new WatcherSpec(id.get(), asked.range(), asked.startRevision(), asked.traits());
        return new Created(replies.created(id.get(), current), Optional.of(add(stream, spec)));
    }

    private Created refused(String reason, long current) {
        return new Created(replies.refused(reason, current), Optional.empty());
    }

    private Watcher add(ClientStream stream, WatcherSpec spec) {
        Watcher watcher = new Watcher(stream, spec, spec.has(Trait.PREVIOUS) ? previous : plain);
        stream.add(watcher);
        replies.counts().watcherAdded(spec.heapBytes());
        if (count++ == 0) {
            log.join();
        }
        return watcher;
    }

    /** Starts a new watcher at its start revision. */
    void start(Watcher watcher, long current) {
        long asked = watcher.spec().startRevision();
        watcher.historic(asked != 0 && asked <= current);
        settle(watcher, asked == 0 ? current + 1 : asked);
    }

    /** Takes over a watcher that another engine served. */
    Watcher adopt(ClientStream stream, WatchHandover.ParkedWatcher parked) {
        Watcher watcher = add(stream, parked.spec());
        watcher.historic(parked.historic());
        watcher.stored(parked.stored());
        settle(watcher, parked.cursor());
        return watcher;
    }

    /** Ends a watcher; it gets no more events. */
    void remove(Watcher watcher) {
        switch (watcher.place()) {
            case SYNCED, WAITING -> watcher.group().remove(watcher);
            case LATE, IN_PASS -> catchUp.remove(watcher);
            case NOWHERE -> { }
        }
        watcher.stream().remove(watcher);
        replies.counts().watcherRemoved(watcher.spec().heapBytes());
        if (--count == 0) {
            log.leave();
        }
    }

    void removeAll(ClientStream stream) {
        List<Watcher> watchers = new ArrayList<>(stream.watchers());
        watchers.forEach(this::remove);
    }

    void unblocked(ClientStream stream) {
        catchUp.unblocked(stream);
    }

    /** Delivers published events to synced watchers, and reads history for late ones. Returns the work done. */
    int step() {
        long published = log.published();
        int work = plain.deliver(published) + previous.deliver(published) + catchUp.step();
        if (catchUp.isEmpty()) {
            log.release(delivered());
        }
        return work;
    }

    /** All synced watchers have the events up to this revision. */
    long delivered() {
        return Math.min(plain.delivered(), previous.delivered());
    }

    /** Advances groups without watchers to a revision. */
    void skipIdle(long upTo) {
        plain.skipIdle(upTo);
        previous.skipIdle(upTo);
    }

    /** Puts a watcher that is nowhere and has all events below this revision into its group, or behind it. */
    void settle(Watcher watcher, long nextRevision) {
        watcher.stored().ifPresent(events -> log.noteLarge(events.from().revision()));
        if (watcher.stored().isPresent() || !watcher.group().admit(watcher, nextRevision)) {
            watcher.place(Place.NOWHERE, nextRevision);
            catchUp.add(watcher);
        }
    }

    /** Cancels a watcher that cannot get its next revision. */
    void cancel(Watcher watcher, WatchReply reply) {
        remove(watcher);
        if (!watcher.stream().answer(reply)) {
            onOverflow.accept(watcher.stream());
        }
    }
}
