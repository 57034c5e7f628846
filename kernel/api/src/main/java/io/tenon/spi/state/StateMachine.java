package io.tenon.spi.state;

import com.google.protobuf.ByteString;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.util.Optional;
import java.util.Set;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A part of the replicated state. All methods are called on the apply loop (before it starts: on the thread that starts it), never
 * concurrently, and do not block. A machine also offers typed ports by implementing {@link KeyspacePort}, {@link LeasePort},
 * {@link AlarmPort}, {@link MembershipPort}, {@link EventPort}, {@link V2Port} or {@link PermissionPort}.
 */
@ProviderType
public interface StateMachine {

    /** Short name for logs and for parked state; the bundle's folder. */
    String id();

    /** Order of restoring and publishing, ascending: cluster 10, v2store 15, lease 20, auth 25, mvcc 30, watch 40. */
    int order();

    /** The kinds of requests that it applies. No two machines apply the same kind. */
    Set<RequestKind> kinds();

    /** The buckets whose rows it alone writes. */
    Set<Bucket> buckets();

    /**
     * Rebuilds the state from the engine. The view is closed after the last machine was restored. Also called on a machine that has state,
     * when a snapshot of another member replaces the rows: it drops all of it except the replies that are still to be given.
     *
     * @throws io.tenon.api.memory.StateTooLargeException the state does not fit into the heap
     */
    void restore(EngineView view, Ports ports);

    /**
     * A snapshot begins to arrive from another member. Called on any thread, so it must not touch this machine's state. If empty,
     * {@link #restore} reads the state once it is stored.
     */
    default Optional<Arrival> arrival() {
        return Optional.empty();
    }

    /**
     * Gives a restored machine the message of the snapshot that its rows, or older ones, came with. It writes state that etcd keeps only
     * there to rows, through the context. Called again with the same message after a restart. Called on the apply loop.
     *
     * @param data as etcd writes it, JSON of the v2 store
     */
    default void restoreFromSnapshot(ApplyContext context, ByteString data) {
    }

    /**
     * Applies one committed request: changes the state, writes rows through the context, returns the answer.
     *
     * @return the response message of the request, header included ({@link ApplyContext#header}); or a {@link io.tenon.api.Refusal} when the request
     *         had its effect and its answer cannot be given
     * @throws io.tenon.api.RefusedException the request had no effect, on every member alike; any other exception halts the node
     */
    Object apply(ApplyContext context, RequestKind kind, InternalRaftRequest request);

    /** The heap that the state takes. It counts against {@link io.tenon.api.memory.HeapBudget#STATE}. Called after each batch of entries, so it is cheap. */
    default long heapBytes() {
        return 0;
    }

    /** As {@link #heapBytes}, for the heap that the state may need at once in addition, such as that for the tombstones of all keys. */
    default long reservedHeapBytes() {
        return 0;
    }

    /** After each batch of entries, and when the engine saved rows: make this state, over these rows, visible to readers. */
    default void publish(Rows rows) {
    }

    /** Called on the apply loop about every 100 ms, never inside an entry, and before entries and calls that end an idle period. */
    default void tick(ApplyContext context, long nowNanos) {
    }

    /**
     * Whether nothing here waits for time to pass. While this is so for all machines and no requests come, ticks come every second, so that
     * an idle node costs nothing.
     */
    default boolean isAtRest() {
        return false;
    }

    /** This member became leader, or is no longer. */
    default void leadershipChanged(boolean leader, long nowNanos) {
    }

    /**
     * Gives the state to a newer version of this bundle. Afterwards this object is not used again. Empty: the next one restores from
     * the engine.
     */
    default Optional<Handover> handOver() {
        return Optional.empty();
    }

    /** Takes over what an older version gave. False when its format is not known: {@link #restore} follows. */
    default boolean takeOver(Handover handover, Ports ports) {
        return false;
    }
}
