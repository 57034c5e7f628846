package io.tenon.v2store;

import io.tenon.api.Refusals;
import io.tenon.api.answer.AnswerMemory;
import io.tenon.api.v2.V2Event;
import io.tenon.api.v2.V2Node;
import io.tenon.api.v2.V2Result;
import io.tenon.api.v2.V2Tree.Depth;
import io.tenon.v2store.NodeTree.V2StoreException;
import io.tenon.wire.etcdserverpb.EmptyResponse;
import io.tenon.wire.etcdserverpb.Request;
import java.util.function.Supplier;

/** Applies the requests of the v2 API, counts them and informs watchers. Owned by the apply loop. */
final class V2Applier {
    private final NodeTree tree;
    private final V2Counts counts;
    private final WatcherHub watcherHub;

    V2Applier(NodeTree tree, V2Counts counts, WatcherHub watcherHub) {
        this.tree = tree;
        this.counts = counts;
        this.watcherHub = watcherHub;
    }

    /** Whether a client of this member waits for the answer. */
    enum Answer { WANTED, UNWANTED }

    /** Returns a {@link V2Result}, or an empty message for {@code SYNC}, which no client waits for. */
    Object apply(Request request, NodeTree.Changes changes, Answer answer) {
        if (request.getMethod().equals("SYNC")) {
            tree.expireUpTo(request.getTime(), changes, event -> {
                counts.expired();
                watcherHub.add(event);
            });
            return EmptyResponse.getDefaultInstance();
        }
        Action action = Action.of(request).orElseThrow(Refusals.UNKNOWN_METHOD::asException);
        boolean refreshed = request.getRefresh() && action != Action.CREATE;
        V2Result result = counted(action, () -> run(action, request, changes, answer));
        if (result instanceof V2Event event && action != Action.GET && !refreshed) {
            watcherHub.add(event);
        }
        return result;
    }

    /** A large answer counts when it is read again. */
    private V2Result counted(Action action, Supplier<V2Result> work) {
        try {
            V2Result result = work.get();
            if (result instanceof V2Event) {
                counts.done(action);
            }
            return result;
        } catch (V2StoreException storeException) {
            counts.failed(action);
            return storeException.error();
        }
    }

    private V2Result run(Action action, Request request, NodeTree.Changes changes, Answer answer) {
        String path = request.getPath();
        return switch (action) {
            case GET -> answer == Answer.UNWANTED ? tree.get(path, 0, Long.MAX_VALUE)
                    : tree.get(path, levels(request.getRecursive() ? Depth.EVERYTHING : Depth.CHILDREN), AnswerMemory.FREE_BYTES);
            case CREATE -> request.getMethod().equals("POST") ? tree.createInOrder(path, content(request), changes)
                    : tree.create(path, content(request), changes);
            case SET -> tree.set(path, content(request), changes);
            case UPDATE -> tree.update(path, content(request), changes);
            case COMPARE_AND_SWAP -> tree.compareAndSwap(path, condition(request), content(request), changes);
            case COMPARE_AND_DELETE -> tree.compareAndDelete(path, condition(request), changes);
            case DELETE -> tree.delete(path, reach(request), changes);
        };
    }

    /** Reads this member's tree. */
    V2Result read(String path, Depth depth, long maxBytes) {
        return counted(Action.GET, () -> tree.get(path, levels(depth), maxBytes));
    }

    private static int levels(Depth depth) {
        return switch (depth) {
            case CHILDREN -> 1;
            case EVERYTHING -> Integer.MAX_VALUE;
        };
    }

    private static NodeTree.Condition condition(Request request) {
        return new NodeTree.Condition(request.getPrevValue(), request.getPrevIndex());
    }

    private static NodeTree.Content content(Request request) {
        return new NodeTree.Content(request.getDir() ? V2Node.Kind.DIRECTORY : V2Node.Kind.FILE, request.getVal(), request.getExpiration(),
                request.getRefresh() ? NodeTree.Value.KEPT : NodeTree.Value.GIVEN);
    }

    private static NodeTree.Reach reach(Request request) {
        if (request.getRecursive()) {
            return NodeTree.Reach.EVERYTHING;
        }
        return request.getDir() ? NodeTree.Reach.EMPTY_DIRECTORY : NodeTree.Reach.FILE;
    }
}
