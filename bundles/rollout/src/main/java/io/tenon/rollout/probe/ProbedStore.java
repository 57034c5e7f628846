package io.tenon.rollout.probe;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.channel.DefaultEventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.grpc.call.NodeCalls;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The member's store for one round of a {@link WriteProbe}. It has its own event loop, so a check that blocks it delays no other call. One thread. */
final class ProbedStore implements WriteProbe.Store, AutoCloseable {
    /** More than the quota adds to the size of a put. */
    private static final long PUT_OVERHEAD_BYTES = 1 << 10;
    private static final Refusal NO_ANSWER = Refusal.of(StatusCode.DEADLINE_EXCEEDED, "no answer in time");

    private final OwnCalls calls;
    private final MemberReadiness member;
    private final Optional<NodeCalls> edge;
    private final Duration timeout;
    private final EventExecutor loop = new DefaultEventLoop(new DefaultThreadFactory("tenon-rollout-write", true));

    /** @param timeout of each call */
    ProbedStore(OwnCalls calls, MemberReadiness member, Optional<NodeCalls> edge, Duration timeout) {
        this.calls = calls;
        this.member = member;
        this.edge = edge;
        this.timeout = timeout;
    }

    @Override
    public Optional<KeyValue> firstFrom(ByteString key) throws InterruptedException {
        return first(RangeRequest.newBuilder().setKey(key));
    }

    @Override
    public Optional<ByteString> firstKeyFrom(ByteString key) throws InterruptedException {
        return first(RangeRequest.newBuilder().setKey(key).setKeysOnly(true)).map(KeyValue::getKey);
    }

    private Optional<KeyValue> first(RangeRequest.Builder range) throws InterruptedException {
        var rows = await(calls.ofRange(range.setRangeEnd(OwnCalls.ALL_KEYS).setLimit(1).setSerializable(true).build(), loop)).kvs();
        try {
            return rows.isEmpty() ? Optional.empty() : Optional.of(KeyValue.parseFrom(rows.getFirst()));
        } catch (InvalidProtocolBufferException damaged) {
            throw Refusal.of(StatusCode.DATA_LOSS, "a stored key cannot be read: " + damaged.getMessage()).asException();
        }
    }

    /** The gRPC API of a learner refuses all writes, so there the write begins behind it. */
    @Override
    public void write(TxnRequest txn) throws InterruptedException {
        // The quota would refuse this put too, and raise an alarm that stops the whole cluster.
        if (txn.getFailure(0).hasRequestPut() && member.freeQuotaBytes() <= txn.getSerializedSize() + PUT_OVERHEAD_BYTES) {
            throw Refusals.NO_SPACE.asException();
        }
        await(edge.isPresent() && !member.isLearner() ? OwnCalls.ofEdgeTxn(txn, edge.get(), loop) : calls.ofTxn(txn, loop));
    }

    private <T> T await(CompletableFuture<T> answer) throws InterruptedException {
        try {
            return answer.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException late) {
            throw NO_ANSWER.asException();
        } catch (ExecutionException failure) {
            throw failure.getCause() instanceof RefusedException refused ? refused : Refusal.unknown(failure.getCause().toString()).asException();
        } finally {
            answer.cancel(false);
        }
    }

    /** The quiet period lets the cancelled calls end. */
    @Override
    public void close() {
        var _ = loop.shutdownGracefully(1, 1 + timeout.toSeconds(), TimeUnit.SECONDS);
    }
}
