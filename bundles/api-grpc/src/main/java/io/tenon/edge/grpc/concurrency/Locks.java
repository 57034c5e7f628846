package io.tenon.edge.grpc.concurrency;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.v3lockpb.LockRequest;
import io.tenon.wire.v3lockpb.LockResponse;
import io.tenon.wire.v3lockpb.UnlockRequest;
import io.tenon.wire.v3lockpb.UnlockResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The methods of the Lock service: the first client in the {@link LockQueue} of a name holds its lock. Runs on the call's event loop. */
final class Locks {

    private Locks() {
    }

    static ConcurrencyMethod<?> method(String name) {
        return switch (name) {
            case "Lock" -> new ConcurrencyMethod<>(LockRequest.parser(), Locks::lock);
            case "Unlock" -> new ConcurrencyMethod<>(UnlockRequest.parser(), Locks::unlock);
            default -> throw new IllegalArgumentException("no method " + name);
        };
    }

    private static CompletableFuture<?> lock(NodeClient node, LockRequest request, Consumer<MessageLite> answers) {
        var lockQueue = LockQueue.of(node, request.getName());
        return Session.open(node, request.getLease()).thenCompose(session -> {
            ByteString key = lockQueue.key(session.lease());
            return lockQueue.enter(PutRequest.newBuilder().setKey(key).setLease(session.lease()).build())
                    .thenCompose(place -> (place.isFirst() ? node.unlessLeft(place.entered().getHeader())
                            : session.during(lockQueue.awaitTurn(key, place.revision(), "mutex: session is expired")))
                            .whenComplete((header, failure) -> {
                                if (failure != null && place.isToBeGivenUp()) {
                                    lockQueue.leave(key, place.revision());
                                }
                            }))
                    .thenAccept(header -> answers.accept(LockResponse.newBuilder().setHeader(header).setKey(key).build()));
        });
    }

    private static CompletableFuture<?> unlock(NodeClient node, UnlockRequest request, Consumer<MessageLite> answers) {
        return node.callUntilLeft("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(request.getKey()).build(), DeleteRangeResponse.parser())
                .thenAccept(deleted -> answers.accept(UnlockResponse.newBuilder().setHeader(deleted.getHeader()).build()));
    }
}
