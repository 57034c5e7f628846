package io.tenon.watch;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;

/**
 * Progress requests that wait for their watchers. The response "all events up to revision r were sent" follows these events; if a watcher is late, or
 * waits for a future revision, there is no response at all, as in etcd. Clients resume after r, so r is never below the revision of an earlier response:
 * they would get events twice. Owned by the loop of the shard.
 */
final class ProgressRequests {
    private final WatchReplies replies;
    /** Streams that are not blocked and have unanswered requests. */
    private final Set<ClientStream> waiting = new LinkedHashSet<>();

    private enum Verdict { ANSWER, NO_ANSWER, LATER }

    ProgressRequests(WatchReplies replies) {
        this.replies = replies;
    }

    /** @param current the newest revision that the client may know */
    void add(ClientStream stream, long current) {
        if (stream.progressTargets().size() < WatchLimits.MOST_WAITING_PROGRESS) {
            stream.progressTargets().add(current);
            waiting.add(stream);
        }
    }

    /** The client of the stream reads again. */
    void unblocked(ClientStream stream) {
        if (!stream.progressTargets().isEmpty()) {
            waiting.add(stream);
        }
    }

    void remove(ClientStream stream) {
        waiting.remove(stream);
    }

    /** Answers what can be answered now; called after events were delivered. */
    void step() {
        if (!waiting.isEmpty()) {
            new ArrayList<>(waiting).forEach(this::answer);
        }
    }

    private void answer(ClientStream stream) {
        Queue<Long> targets = stream.progressTargets();
        while (!targets.isEmpty() && !stream.blocked()) {
            long revision = Math.max(targets.element(), stream.sentRevision());
            switch (verdict(stream, revision)) {
                case ANSWER -> stream.send(replies.progressOfAll(revision));
                case NO_ANSWER -> { }
                case LATER -> {
                    return;
                }
            }
            targets.remove();
        }
        waiting.remove(stream);
    }

    private static Verdict verdict(ClientStream stream, long target) {
        Verdict verdict = stream.watchers().isEmpty() ? Verdict.NO_ANSWER : Verdict.ANSWER;
        for (Watcher watcher : stream.watchers()) {
            if (watcher.late() || watcher.spec().startRevision() > target) {
                return Verdict.NO_ANSWER;
            }
            if (watcher.cursor() <= target) {
                verdict = Verdict.LATER;
            }
        }
        return verdict;
    }
}
