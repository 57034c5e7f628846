package io.tenon.edge.v2;

import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.answer.AnswerMemory;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.memory.HeapCounter;
import io.tenon.api.v2.V2Event;
import io.tenon.api.v2.V2Node;
import java.util.function.Consumer;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Makes the answers for large directories wait for memory, whose limit all answers of the node share. Only for this bundle. */
@Component(service = LargeAnswerLimiter.class)
public final class LargeAnswerLimiter {
    /** Size of a node's field names, indexes and escapes. */
    private static final int NODE_BYTES = 150;

    private final AnswerMemory memory;
    private final HeapCounter events = new HeapCounter(HeapBudget.V2_STORE, HeapBudget.V2_STORE.bytes() / 4);

    @Activate
    public LargeAnswerLimiter(@Reference(target = Slot.TARGET) AnswerMemory memory) {
        this.memory = memory;
    }

    /**
     * Writes an answer when there is memory for it.
     *
     * @param then    gets the callback that must complete at the end of the answer; perhaps called later and on another thread
     * @param refused called if no memory is free in time
     */
    void whenMemoryIsFree(V2Event event, Response response, Callback callback, Consumer<Callback> then, Consumer<Refusal> refused) {
        // The text, and its encoded bytes.
        long bytes = 2 * encodedBytes(event.node());
        if (bytes <= AnswerMemory.FREE_BYTES) {
            then.accept(callback);
            return;
        }
        Runnable cutOff = () -> response.getRequest().getConnectionMetaData().getConnection().getEndPoint().close();
        memory.take(bytes, cutOff, Reply.of(share -> then.accept(Callback.from(callback, share::release)), refused));
    }

    /** Takes memory for an event that a client has not read yet; false if there is none. Thread-safe. */
    boolean takeEvent(long chars) {
        return events.tryTake(chars);
    }

    void giveBackEvents(long chars) {
        events.release(chars);
    }

    /** Estimates the size of a node and its children in an answer. */
    static long encodedBytes(V2Node node) {
        long own = (long) NODE_BYTES + node.key().length() + node.value().map(String::length).orElse(0);
        return own + node.nodes().stream().mapToLong(LargeAnswerLimiter::encodedBytes).sum();
    }
}
