package io.tenon.rollout.probe;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangeResult;
import io.tenon.api.lease.Leases;
import io.tenon.api.maintenance.Maintenance;
import io.tenon.api.watch.WatchReply;
import io.tenon.api.watch.WatchSink;
import io.tenon.api.watch.WatchStream;
import io.tenon.api.watch.Watches;
import io.tenon.grpc.call.NodeCalls;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmResponse;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveRequest;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The calls that a member makes to itself. None changes a key, a revision or a hash. They run on an event loop of the probe, so a bundle that blocks its caller
 * does not block the probe's caller.
 */
record OwnCalls(KeyValues keys, Leases leases, Watches watches, Maintenance maintenance, Gate gate) {
    /** Whether it exists does not matter. */
    static final ByteString KEY = ByteString.copyFromUtf8("tenon-rollout-probe");
    static final ByteString ALL_KEYS = ByteString.copyFrom(new byte[1]);
    /** Every member checks the user of a write. This one exists and has all permissions while authentication is on. */
    private static final String WRITER = "root";
    private static final RangeRequest LINEARIZABLE = RangeRequest.newBuilder().setKey(KEY).setKeysOnly(true).build();
    private static final RangeRequest SERIALIZABLE = LINEARIZABLE.toBuilder().setSerializable(true).build();
    private static final LeaseTimeToLiveRequest LEASE = LeaseTimeToLiveRequest.newBuilder().setID(1).build();
    private static final WatchCreateRequest WATCH = WatchCreateRequest.newBuilder().setKey(KEY).build();

    /**
     * A call that has begun. Its caller has to wait for the answer or cancel it.
     *
     * @param name       for the operator, such as "a linearizable read"
     * @param isOfClient the member treats it as a client's call, and so may be right to refuse it
     */
    record Call(String name, CompletableFuture<?> answer, boolean isOfClient) {
        Call(String name, CompletableFuture<?> answer) {
            this(name, answer, false);
        }
    }

    /** Begins the calls of the slots. They need no user, and a learner answers them too. */
    List<Call> ofSlots(Executor loop) {
        var context = new CallContext(loop, "");
        return List.of(
                // Every version of etcd applies this entry.
                begin("a log entry", loop, (Reply<AlarmResponse> reply, CompletableFuture<?> _) ->
                        maintenance.alarm(AlarmRequest.getDefaultInstance(), context, reply)),
                begin("a linearizable read", loop, (Reply<RangeResult> reply, CompletableFuture<?> _) -> keys.range(LINEARIZABLE, context, reply)),
                begin("a serializable read", loop, (Reply<RangeResult> reply, CompletableFuture<?> _) -> keys.range(SERIALIZABLE, context, reply)),
                begin("a read of a lease", loop, (Reply<LeaseTimeToLiveResponse> reply, CompletableFuture<?> _) -> leases.timeToLive(LEASE, context, reply)),
                begin("a watch", loop, (Reply<WatchReply> reply, CompletableFuture<?> answer) -> {
                    WatchStream stream = watches.open(context, new FirstResponse(reply, _ -> true));
                    afterwards(answer, loop, stream::close);
                    stream.create(WATCH);
                }));
    }

    /** Begins a watch of all keys, which is answered by the events of a revision that exists. */
    Call ofEvents(long revision, Executor loop) {
        return begin("a watch of the newest revision", loop, (Reply<WatchReply> reply, CompletableFuture<?> answer) -> {
            // A cancellation is an answer too, because a compaction causes it.
            WatchStream stream = watches.open(new CallContext(loop, ""), new FirstResponse(reply, response -> response.kind() != WatchReply.Kind.CREATED));
            afterwards(answer, loop, stream::close);
            stream.create(WatchCreateRequest.newBuilder().setKey(ALL_KEYS).setRangeEnd(ALL_KEYS).setStartRevision(revision).build());
        });
    }

    /** Begins the calls of the gRPC API. With authentication they are denied, and each denial is audited, so there is only one then. */
    List<Call> ofEdge(NodeCalls methods, Executor loop) {
        List<Call> calls = new ArrayList<>(List.of(ofEdge("KV/Range", SERIALIZABLE, methods, loop)));
        if (gate.isOpen()) {
            calls.add(ofEdge("Lease/LeaseTimeToLive", LEASE, methods, loop));
            calls.add(ofEdge("Watch/Watch", WatchRequest.newBuilder().setCreateRequest(WATCH).build(), methods, loop));
        }
        return calls;
    }

    private static Call ofEdge(String method, MessageLite request, NodeCalls methods, Executor loop) {
        Call begun = begin("the gRPC call " + method, loop, (Reply<Object> reply, CompletableFuture<?> answer) -> {
            var call = new EdgeCall(method, request, loop, reply);
            afterwards(answer, loop, call::cancel);
            call.start(methods);
        });
        return new Call(begun.name, begun.answer, true);
    }

    CompletableFuture<RangeResult> ofRange(RangeRequest range, Executor loop) {
        return begin(loop, (reply, _) -> keys.range(range, new CallContext(loop, ""), reply));
    }

    /** Begins a transaction of the gRPC API. */
    static CompletableFuture<Object> ofEdgeTxn(TxnRequest txn, NodeCalls methods, Executor loop) {
        return begin(loop, (reply, answer) -> {
            var call = new EdgeCall("KV/Txn", txn, loop, reply);
            afterwards(answer, loop, call::cancel);
            call.startAs(WRITER, methods);
        });
    }

    /** Begins a transaction of the slot, which no filter sees. */
    CompletableFuture<Object> ofTxn(TxnRequest txn, Executor loop) {
        return begin(loop, (reply, _) -> gate.admit(new Demand.Identity(), new CallContext(loop, "").certified(WRITER),
                reply.step(admission -> keys.txn(txn, admission.call(), reply.step(reply::accept)))));
    }

    private static <T> Call begin(String name, Executor loop, BiConsumer<Reply<T>, CompletableFuture<?>> start) {
        return new Call(name, begin(loop, start));
    }

    private static <T> CompletableFuture<T> begin(Executor loop, BiConsumer<Reply<T>, CompletableFuture<?>> start) {
        var answer = new CompletableFuture<T>();
        Reply<T> reply = Reply.<T>of(answer::complete, refusal -> answer.completeExceptionally(refusal.asException())).wantedWhile(() -> !answer.isDone());
        loop.execute(() -> {
            try {
                start.accept(reply, answer);
            } catch (RefusedException refused) {
                reply.refuse(refused.refusal());
            } catch (RuntimeException | Error bug) {
                reply.refuse(Refusal.of(StatusCode.INTERNAL, bug.toString()));
            }
        });
        return answer;
    }

    private static void afterwards(CompletableFuture<?> answer, Executor loop, Runnable cleanUp) {
        var _ = answer.whenCompleteAsync((_, _) -> cleanUp.run(), loop);
    }

    /** Begins an empty task on an event loop of the client ports. Empty if the loop has ended, which it does when its bundle is replaced. */
    static Optional<Call> ofEventLoop(Executor clientLoop) {
        try {
            return Optional.of(new Call("a thread of the client ports", CompletableFuture.runAsync(() -> { }, clientLoop)));
        } catch (RejectedExecutionException ended) {
            return Optional.empty();
        }
    }

    private record FirstResponse(Reply<WatchReply> reply, Predicate<WatchReply> counts) implements WatchSink {
        @Override
        public boolean send(WatchReply response) {
            if (counts.test(response)) {
                reply.accept(response);
            }
            return true;
        }

        @Override
        public void end(Refusal refusal) {
            reply.refuse(refusal);
        }
    }
}
