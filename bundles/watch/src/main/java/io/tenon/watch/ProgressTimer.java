package io.tenon.watch;

import io.tenon.api.loop.Loop;
import io.tenon.watch.Watcher.Place;
import io.tenon.watch.WatcherSpec.Trait;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;

/**
 * Sends progress notifications to watchers that requested them and got no events for an interval. One clock per stream, as in etcd; each
 * round is up to 10 % longer or shorter, so that streams that were opened together spread. Owned by the loop of the shard.
 */
final class ProgressTimer {
    private static final Duration SHORTEST = Duration.ofMillis(100);
    /** With its jitter, the interval has to fit into a difference of times in nanoseconds. */
    private static final Duration MAX_INTERVAL = Duration.ofDays(100 * 365);
    private final WatchReplies replies;
    private final long intervalNanos;
    private final SplittableRandom random;
    /** The host's clock may be anywhere, so times are compared by difference. */
    private final PriorityQueue<Due> rounds = new PriorityQueue<>(Comparator.comparing(Due::atNanos, (a, b) -> Long.signum(a - b)));

    /** A round of a stream. It stays here until it is due, and must not keep a stream alive that has ended. */
    static final class Due {
        private final long atNanos;
        private Optional<ClientStream> stream;

        private Due(ClientStream stream, long atNanos) {
            this.stream = Optional.of(stream);
            this.atNanos = atNanos;
        }

        private long atNanos() {
            return atNanos;
        }
    }

    ProgressTimer(WatchReplies replies, Duration interval, long seed) {
        this.replies = replies;
        intervalNanos = Math.clamp(interval.toNanos(), SHORTEST.toNanos(), MAX_INTERVAL.toNanos());
        random = new SplittableRandom(seed);
    }

    /** Starts the stream's clock if this is its first watcher that wants notifications. */
    void added(Watcher watcher, long nowNanos) {
        if (watcher.spec().has(Trait.PROGRESS_NOTIFY) && watcher.stream().clock().isEmpty()) {
            next(watcher.stream(), nowNanos);
        }
    }

    long wakeAtNanos() {
        return rounds.isEmpty() ? Loop.NEVER : rounds.element().atNanos;
    }

    /** Runs the rounds that are due and returns how many. */
    int step(long nowNanos) {
        int count = 0;
        while (!rounds.isEmpty() && rounds.element().atNanos - nowNanos <= 0) {
            rounds.remove().stream.ifPresent(stream -> {
                stream.clock(Optional.empty());
                if (notifyWatchers(stream)) {
                    next(stream, nowNanos);
                }
            });
            count++;
        }
        return count;
    }

    private void next(ClientStream stream, long nowNanos) {
        long jitterNanos = random.nextLong(-intervalNanos / 10, intervalNanos / 10 + 1);
        Due due = new Due(stream, nowNanos + intervalNanos + jitterNanos);
        stream.clock(Optional.of(due));
        rounds.add(due);
    }

    /** The stream has ended. */
    void removed(ClientStream stream) {
        stream.clock().ifPresent(due -> due.stream = Optional.empty());
        stream.clock(Optional.empty());
    }

    /** False if no watcher of the stream wants notifications any more. */
    private boolean notifyWatchers(ClientStream stream) {
        boolean wanted = false;
        for (Watcher watcher : stream.watchers()) {
            if (watcher.spec().has(Trait.PROGRESS_NOTIFY)) {
                wanted = true;
                boolean quiet = !watcher.takeEventsSent();
                if (quiet && !stream.blocked() && isSynced(watcher)) {
                    stream.send(replies.progress(watcher.spec().id(), watcher.group().delivered()));
                }
            }
        }
        return wanted;
    }

    private static boolean isSynced(Watcher watcher) {
        return watcher.place() == Place.SYNCED && watcher.spec().startRevision() <= watcher.group().delivered();
    }
}
