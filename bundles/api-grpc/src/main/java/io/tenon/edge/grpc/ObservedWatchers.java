package io.tenon.edge.grpc;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.ClientCalls;
import io.tenon.api.watch.WatchReply;
import io.tenon.edge.grpc.call.ObservedRequest;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;

/** The watchers of one stream, as the filters of calls see them. Owned by the stream's event loop. */
final class ObservedWatchers {
    private final ClientCalls filters;
    /** The watch engine chooses the ids, and answers the requests to create watchers in their order. */
    private final Queue<ObservedRequest> unanswered = new ArrayDeque<>(1);
    /** The calls that have created the watchers, by id. The engine's limit of watchers bounds it. */
    private final Map<Long, ClientCall> creators = new HashMap<>(2);

    ObservedWatchers(ClientCalls filters) {
        this.filters = filters;
    }

    /** This request is about to be passed to the engine. It pauses, because the engine withholds its answer from a client that does not read. */
    void expect(ObservedRequest creation) {
        creation.pause(0);
        unanswered.add(creation);
    }

    /** A response of the engine is being sent. */
    void onReply(WatchReply reply, int eventCount, long sizeBytes) {
        switch (reply.kind()) {
            case CREATED -> Optional.ofNullable(unanswered.poll()).ifPresent(creation -> {
                creators.put(reply.watchId(), creation.call());
                creation.end(CallOutcome.answered(reply.header().getRevision(), sizeBytes));
            });
            case REFUSED -> Optional.ofNullable(unanswered.poll())
                    .ifPresent(creation -> creation.end(CallOutcome.refused(Refusal.unknown(reply.cancelReason()))));
            case CANCELED -> creators.remove(reply.watchId());
            case EVENTS -> {
                ClientCall creator = filters.hasFilters() ? creators.get(reply.watchId()) : null;
                if (creator != null) {
                    filters.reportEvents(creator, eventCount, sizeBytes);
                }
            }
            case PROGRESS -> { }
        }
    }

    /** The stream has ended. */
    void close() {
        unanswered.forEach(creation -> creation.end(CallOutcome.refused(Refusals.REQUEST_CANCELED)));
        unanswered.clear();
        creators.clear();
    }
}
