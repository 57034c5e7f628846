package io.tenon.edge.v2;

import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.answer.AnswerMemory;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.memory.HeapCounter;
import io.tenon.api.v2.V2Event;
import io.tenon.api.v2.V2Node;
import java.util.IdentityHashMap;
import org.eclipse.jetty.server.Response;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Makes large answers wait for memory, whose limit all answers of the node share, and limits unsent events. Only for this bundle. Thread-safe. */
@Component(service = LargeAnswerLimiter.class)
public final class LargeAnswerLimiter {
    /** Size of a node's field names, indexes and escapes. */
    private static final int NODE_BYTES = 150;

    private final AnswerMemory memory;
    private final HeapCounter events = new HeapCounter(HeapBudget.V2_STORE, HeapBudget.V2_STORE.bytes() / 4);
    /** Guarded by this. */
    private final IdentityHashMap<V2Event, Integer> watchersByEvent = new IdentityHashMap<>();

    @Activate
    public LargeAnswerLimiter(@Reference(target = Slot.TARGET) AnswerMemory memory) {
        this.memory = memory;
    }

    /**
     * Takes the memory for an answer. The client's connection is closed if it does not read while others wait.
     *
     * @param taker perhaps called later and on another thread
     */
    void take(long bytes, Response response, Reply<AnswerMemory.Share> taker) {
        memory.take(bytes, () -> response.getRequest().getConnectionMetaData().getConnection().getEndPoint().close(), taker);
    }

    /** Takes memory for an event that a watcher has not written yet; false if there is none. All watchers share one event, so it counts once. */
    synchronized boolean takeEvent(V2Event event) {
        if (!watchersByEvent.containsKey(event) && !events.tryTake(sizeBytes(event))) {
            return false;
        }
        watchersByEvent.merge(event, 1, Integer::sum);
        return true;
    }

    synchronized void giveBackEvent(V2Event event) {
        if (watchersByEvent.compute(event, (_, watchers) -> watchers == 1 ? null : watchers - 1) == null) {
            events.release(sizeBytes(event));
        }
    }

    /** Estimates the memory that an event keeps until it is written. */
    static long sizeBytes(V2Event event) {
        return encodedBytes(event.node()) + event.previous().map(LargeAnswerLimiter::encodedBytes).orElse(0L);
    }

    /** Estimates the size of a node and its children in an answer. */
    static long encodedBytes(V2Node node) {
        long own = (long) NODE_BYTES + node.key().length() + node.value().map(String::length).orElse(0);
        return own + node.nodes().stream().mapToLong(LargeAnswerLimiter::encodedBytes).sum();
    }
}
