package io.tenon.mvcc;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.Reply;
import io.tenon.api.auth.Gate;
import io.tenon.api.config.Flags;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangeResult;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowKeys;
import io.tenon.testkit.state.FailingNodeControl;
import io.tenon.testkit.state.FakeAnswerMemory;
import io.tenon.testkit.state.ImmediateProposals;
import io.tenon.testkit.state.ManualWorkerPool;
import io.tenon.testkit.state.MemoryTables;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.testkit.state.StateNode;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.CompactionResponse;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashKVResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Gatherers;

/** A keyspace with everything around it driven by hand. Calls return when the answer is there. */
final class MvccNode {
    static final CallContext CALLER = new CallContext(Runnable::run, "");
    static final long TICK_NANOS = Duration.ofMillis(100).toNanos();
    final ImmediateProposals proposals = new ImmediateProposals();
    final ManualWorkerPool workers = new ManualWorkerPool();
    final FakeAnswerMemory memory = new FakeAnswerMemory(64 << 20);
    /** The keyspace that gets the calls after the handover. */
    final AtomicReference<KeyValues> successor = new AtomicReference<>();
    final Mvcc mvcc;
    final MvccHistory past;
    final StateNode state;

    MvccNode(MemoryTables tables, Map<String, String> flags) {
        this(tables, flags, Optional.empty());
    }

    MvccNode(MemoryTables tables, Map<String, String> flags, Optional<Gate> gate) {
        KeyValues slot = (KeyValues) Proxy.newProxyInstance(KeyValues.class.getClassLoader(), new Class<?>[] {KeyValues.class},
                (self, method, arguments) -> method.invoke(successor.get(), arguments));
        mvcc = new Mvcc(proposals, workers, memory, slot, FailingNodeControl.INSTANCE, Flags.parse(new HashMap<>(flags)), Optional.empty(),
                _ -> false, gate);
        past = new MvccHistory(mvcc);
        state = StateNode.prepare(tables, mvcc);
        proposals.connect(state);
    }

    static MvccNode start() {
        return start(new MemoryTables(), Map.of());
    }

    static MvccNode start(MemoryTables tables, Map<String, String> flags) {
        MvccNode node = new MvccNode(tables, flags);
        node.state.restore();
        return node;
    }

    /** Another node over a copy of the rows of this one, as after a restart. */
    MvccNode restarted() {
        return start(state.saved(), Map.of());
    }

    /** The rows after "etcdutl snapshot restore --bump-revision": the newest is one without content. */
    static MemoryTables bumped(MemoryTables rows, long revision) {
        rows.put(Bucket.KEY, RowKeys.put(revision, 0), new byte[0]);
        return rows;
    }

    /** Ticks until no more work waits, so that a compaction is over. */
    void settle() {
        for (int i = 0; i < 200; i++) {
            workers.runAll();
            state.tick(TICK_NANOS);
        }
    }

    <T> RecordedReply<T> ask(Consumer<Reply<T>> call) {
        RecordedReply<T> reply = new RecordedReply<>();
        call.accept(reply);
        workers.runAll();
        return reply;
    }

    RecordedReply<RangeResult> range(RangeRequest request) {
        return ask(reply -> mvcc.range(request, CALLER, reply));
    }

    RecordedReply<PutResponse> put(PutRequest request) {
        return ask(reply -> mvcc.put(request, CALLER, reply));
    }

    RecordedReply<DeleteRangeResponse> delete(DeleteRangeRequest request) {
        return ask(reply -> mvcc.deleteRange(request, CALLER, reply));
    }

    RecordedReply<TxnResponse> txn(TxnRequest request) {
        return ask(reply -> mvcc.txn(request, CALLER, reply));
    }

    RecordedReply<CompactionResponse> compact(CompactionRequest request) {
        return ask(reply -> mvcc.compact(request, CALLER, reply));
    }

    RecordedReply<HashKVResponse> hashKv(long revision) {
        return ask(reply -> mvcc.hashKv(HashKVRequest.newBuilder().setRevision(revision).build(), CALLER, reply));
    }

    void put(String key, String value) {
        put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build()).answer();
    }

    /** Puts up to 4,096 different keys in one revision. */
    void putAll(List<String> keys, UnaryOperator<String> values) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (List<String> some : keys.stream().gather(Gatherers.windowFixed(64)).toList()) {
            TxnRequest.Builder nested = txn.addSuccessBuilder().getRequestTxnBuilder();
            some.forEach(key -> nested.addSuccessBuilder().getRequestPutBuilder().setKey(bytes(key)).setValue(bytes(values.apply(key))));
        }
        txn(txn.build()).answer();
    }

    void delete(String key) {
        delete(DeleteRangeRequest.newBuilder().setKey(bytes(key)).build()).answer();
    }

    /** Compacts and waits until the rows are gone. */
    void compactNow(long revision) {
        compact(CompactionRequest.newBuilder().setRevision(revision).build()).answer();
        settle();
    }

    static ByteString bytes(String text) {
        return ByteString.copyFrom(text, java.nio.charset.StandardCharsets.ISO_8859_1);
    }

    /** The message that an API bundle makes of a result. */
    static RangeResponse message(RangeResult result) {
        RangeResponse.Builder response = RangeResponse.newBuilder().setHeader(result.header()).setMore(result.more()).setCount(result.count());
        result.kvs().forEach(kv -> response.addKvs(StoredKeyValue.message(kv)));
        return response.build();
    }
}
