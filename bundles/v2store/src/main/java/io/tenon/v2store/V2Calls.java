package io.tenon.v2store;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.config.Compat;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.proposal.Proposals;
import io.tenon.api.v2.V2Result;
import io.tenon.api.v2.V2Sizes;
import io.tenon.api.v2.V2Tree;
import io.tenon.api.v2.V2Watch;
import io.tenon.api.v2.V2Watcher;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.Request;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The calls of the v2 API. Thread-safe: code that uses the tree runs on the apply loop, between entries. {@link V2StoreMachine} extends this by the
 * state machine: both are one registered object, so that no call arrives once the tree is handed over.
 */
abstract class V2Calls implements V2Tree {
    final Proposals proposals;
    final V2Support support;
    final NodeTree tree = new NodeTree();
    final V2Counts counts = new V2Counts();
    final WatcherHub watcherHub = new WatcherHub(tree::index);
    final V2Applier applier = new V2Applier(tree, counts, watcherHub);
    /** The etcd release whose rules the cluster applies; the strictest until the first tick. */
    volatile Compat release = Compat.V3_7;
    private final V2Tree slot;
    private final RequestLimits limits =
            new RequestLimits(() -> Math.max(tree.bytes(), tree.textBytes(StoreJson.Scope.SHORT_PATHS)), HeapBudget.V2_STORE.bytes());
    /** The tree belongs to another version of this bundle. Owned by the apply loop. */
    private boolean retired;

    /** @param slot receives the calls that arrive after the handover of the tree */
    V2Calls(Proposals proposals, V2Support support, V2Tree slot) {
        this.proposals = proposals;
        this.support = support;
        this.slot = slot;
    }

    @Override
    public void read(String path, Depth depth, long maxBytes, Reply<V2Result> reply) {
        boolean taken = proposals.onApplyLoop(() -> {
            if (retired) {
                slot.read(path, depth, maxBytes, reply);
            } else {
                reply.accept(applier.read(path, depth, maxBytes));
            }
        });
        if (!taken) {
            reply.refuse(Refusals.TOO_MANY_REQUESTS);
        }
    }

    @Override
    public void propose(Request request, Reply<V2Result> reply) {
        Optional<Refusal> complaint = limits.complaint(request);
        if (complaint.isPresent()) {
            reply.refuse(complaint.get());
            return;
        }
        support.check(release, refusal -> {
            if (refusal.isPresent()) {
                reply.refuse(refusal.get());
            } else {
                proposals.propose(InternalRaftRequest.newBuilder().setV2(request).build(), reply);
            }
        });
    }

    @Override
    public void watch(V2Watch watch, V2Watcher watcher) {
        boolean taken = proposals.onApplyLoop(() -> {
            if (retired) {
                slot.watch(watch, watcher);
            } else {
                counts.watched();
                watcherHub.watch(watch, watcher);
            }
        });
        if (!taken) {
            watcher.ended(Refusals.TOO_MANY_REQUESTS, 0);
        }
    }

    @Override
    public Map<String, Long> counts() {
        return counts.byName(watcherHub.watchers());
    }

    /** Hands the tree and its watchers over to another version of this bundle. Called on the apply loop. */
    void retire() {
        retired = true;
        watcherHub.end(Refusals.WATCH_CANCELED);
    }

    /** Limits for requests that this member logs. Every member has the tree and its text for a snapshot in its heap, and walks it recursively. Thread-safe. */
    private record RequestLimits(LongSupplier treeBytes, long mostBytes) {
        static final int MOST_PATH_BYTES = V2Sizes.MAX_KEPT_PATH_BYTES;
        static final int MOST_LEVELS = 100;

        /** The reason to refuse a request, or empty. Reads and deletions have no limit, because members of etcd may have logged longer paths. */
        Optional<Refusal> complaint(Request request) {
            if (!request.getMethod().equals("PUT") && !request.getMethod().equals("POST")) {
                return Optional.empty();
            }
            ByteString path = request.getPathBytes();
            if (path.size() > MOST_PATH_BYTES || request.getPath().chars().filter(letter -> letter == '/').count() > MOST_LEVELS) {
                return Optional.of(Refusal.of(StatusCode.INVALID_ARGUMENT, "a key may have " + MOST_PATH_BYTES + " bytes and " + MOST_LEVELS + " levels"));
            }
            return treeBytes.getAsLong() > mostBytes
                    ? Optional.of(Refusal.of(StatusCode.RESOURCE_EXHAUSTED,
                    "the keys of the v2 API have reached their limit in the heap: delete some, or give the node more (TENON_HEAP)"))
                    : Optional.empty();
        }
    }
}
