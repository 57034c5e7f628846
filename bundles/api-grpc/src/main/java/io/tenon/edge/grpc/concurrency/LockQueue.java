package io.tenon.edge.grpc.concurrency;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeRequest.SortOrder;
import io.tenon.wire.etcdserverpb.RangeRequest.SortTarget;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import io.tenon.wire.mvccpb.Event.EventType;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The queue of clients for a lock or an election: the keys with a prefix, in the order of their creation. The first client holds the lock, or leads. Clients
 * of etcd's own libraries use the same queues.
 */
record LockQueue(NodeClient node, ByteString prefix) {

    /**
     * A place in the queue.
     *
     * @param entered the node's response
     * @param own     the client's key, if it existed before
     */
    record Place(TxnResponse entered, Optional<KeyValue> own) {

        /** The revision at which the key was created. */
        long revision() {
            return own.map(KeyValue::getCreateRevision).orElse(entered.getHeader().getRevision());
        }

        /**
         * Other clients must not wait for one that has left. But a lock or leadership from before this call stays: perhaps the client has only aborted this
         * call.
         */
        boolean isToBeGivenUp() {
            return own.isEmpty() || !isFirst();
        }

        boolean isFirst() {
            RangeResponse oldest = entered.getResponses(1).getResponseRange();
            return oldest.getKvsCount() == 0 || oldest.getKvs(0).getCreateRevision() == revision();
        }
    }

    static LockQueue of(NodeClient node, ByteString name) {
        return new LockQueue(node, name.concat(ByteString.copyFromUtf8("/")));
    }

    /** The key of a client with this lease, in hexadecimal as Go prints the number. */
    ByteString key(long lease) {
        String number = lease < 0 ? "-" + Long.toHexString(-lease) : Long.toHexString(lease);
        return prefix.concat(ByteString.copyFromUtf8(number));
    }

    /** Joins the queue with the client's own key; an existing key keeps its position and its value. */
    CompletableFuture<Place> enter(PutRequest key) {
        RequestOp oldest = RequestOp.newBuilder().setRequestRange(everyone(SortOrder.ASCEND)).build();
        var txn = TxnRequest.newBuilder().addCompare(isCreatedAt(key.getKey(), 0))
                .addSuccess(RequestOp.newBuilder().setRequestPut(key)).addSuccess(oldest)
                .addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key.getKey()))).addFailure(oldest);
        // A late entry would be followed by its removal, which could delete the lock that the client has got with its next attempt.
        return node.callUnlessLeft("KV/Txn", txn.build(), TxnResponse.parser()).thenApply(entered ->
                new Place(entered, entered.getSucceeded() ? Optional.empty() : Optional.of(entered.getResponses(0).getResponseRange().getKvs(0))));
    }

    static Compare isCreatedAt(ByteString key, long revision) {
        return Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.CREATE).setCreateRevision(revision).build();
    }

    /** Selects the oldest or the newest key. */
    private RangeRequest everyone(SortOrder order) {
        return RangeRequest.newBuilder().setKey(prefix).setRangeEnd(end()).setSortTarget(SortTarget.CREATE).setSortOrder(order).setLimit(1).build();
    }

    /** The end of the key range with the prefix, which ends in a slash. */
    ByteString end() {
        return prefix.substring(0, prefix.size() - 1).concat(ByteString.copyFromUtf8("0"));
    }

    /** The first client in the queue. */
    CompletableFuture<RangeResponse> first() {
        return node.call("KV/Range", everyone(SortOrder.ASCEND), RangeResponse.parser());
    }

    /**
     * Waits until a place is the first, and returns the header of the read that shows it. Fails if the place is gone by then, because its lease has ended or
     * its key was deleted: the next client is first in that case. A key with the same name that was created later is another place.
     *
     * @param revision    at which the key was created
     * @param expiredText the text of that failure
     */
    CompletableFuture<ResponseHeader> awaitTurn(ByteString key, long revision, String expiredText) {
        return awaitPredecessors(revision)
                .thenCompose(none -> node.call("KV/Range", RangeRequest.newBuilder().setKey(key).setKeysOnly(true).build(), RangeResponse.parser()))
                .thenApply(found -> {
                    if (found.getKvsCount() == 0 || found.getKvs(0).getCreateRevision() != revision) {
                        throw Status.UNKNOWN.withDescription(expiredText).asRuntimeException();
                    }
                    return found.getHeader();
                });
    }

    /**
     * Deletes a key after its call has failed, if it is still the one that was created at this revision. No client repeats this request, so a refusal would
     * block the queue. A delay could delete a lock that the same lease has got by a later call.
     */
    void leave(ByteString key, long revision) {
        var delete = RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key));
        node.cleanUp("KV/Txn", TxnRequest.newBuilder().addCompare(isCreatedAt(key, revision)).addSuccess(delete).build(), TxnResponse.parser());
    }

    /** Waits until all older keys are gone. Watches only the newest of them, so that a released lock wakes a single client. */
    private CompletableFuture<Void> awaitPredecessors(long revision) {
        RangeRequest before = everyone(SortOrder.DESCEND).toBuilder().setMaxCreateRevision(revision - 1).setKeysOnly(true).build();
        return node.call("KV/Range", before, RangeResponse.parser()).thenCompose(found -> {
            if (found.getKvsCount() == 0) {
                return CompletableFuture.completedFuture(null);
            }
            var watch = WatchCreateRequest.newBuilder().setKey(found.getKvs(0).getKey()).setStartRevision(found.getHeader().getRevision() + 1);
            return node.watch(watch.build(), LockQueue::gone).thenCompose(gone -> awaitPredecessors(revision));
        });
    }

    /** Present if a key may have been deleted: also if the watch has ended because history was compacted. */
    static Optional<WatchResponse> gone(WatchResponse response) {
        return response.getCanceled() || response.getEventsList().stream().anyMatch(event -> event.getType() == EventType.DELETE)
                ? Optional.of(response) : Optional.empty();
    }
}
