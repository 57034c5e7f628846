package io.tenon.warm.up;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.tenon.api.Reply;
import io.tenon.api.auth.Gate;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangeResult;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * The calls of a warm-up, in the forms that kube-apiserver sends. None of them changes data or is logged by Raft. The code that applies writes needs none,
 * because the entries of the busy cluster run through it.
 *
 * <p>With authentication the warm-up has no user. It then sends health checks through the port, and reads the keys as the node's owner. One thread.
 */
final class WarmUpCalls {
    /** Enough for linearizable reads to a distant leader, and so few that most calls are read and answered alone, as under an ordinary load. */
    private static final int MAX_OPEN_CALLS = 8;
    /** Odd, so that each key gets every kind of call. */
    private static final int MAX_KEYS = 255;
    /** A request has three keys and the padding, and has to fit into one frame. */
    private static final int MAX_KEY_BYTES = 1_024;
    /** A key with a larger value is read only once. The first keys of Kubernetes are definitions of resources, which may have a megabyte. */
    private static final int MAX_ANSWER_BYTES = 32 << 10;
    /** The watcher begins so far back, as those of clients that resume after the restart. */
    private static final int PAST_REVISIONS = 300;
    private static final ByteString ALL_KEYS = ByteString.copyFrom(new byte[1]);
    /** About the size of a pod. */
    private static final ByteString PADDING = ByteString.copyFrom(new byte[8_000]);
    /** No message of gRPC's health service has this field. */
    private static final int PADDING_FIELD = 15;

    private final GrpcConnection connection;
    private final Keyspace keyspace;
    private final AtomicInteger openReads = new AtomicInteger();
    /** The node answers direct reads on any thread. */
    private final List<ByteString> keys = new CopyOnWriteArrayList<>();
    private long sent;

    /** The slots through which the node's keys are read. */
    record Keyspace(KeyValues values, KeyHistory history, Gate gate) {
    }

    WarmUpCalls(GrpcConnection connection, Keyspace keyspace) {
        this.connection = connection;
        this.keyspace = keyspace;
    }

    /** Looks for keys to read, and opens a watcher. It gets no deletions, because one revision may delete more than the heap holds. */
    void begin() throws IOException {
        read(RangeRequest.newBuilder().setKey(ALL_KEYS).setRangeEnd(ALL_KEYS).setKeysOnly(true).setSerializable(true).setLimit(MAX_KEYS).build(),
                found -> keys.addAll(found.kvs().stream().map(WarmUpCalls::keyOf).filter(key -> key.size() <= MAX_KEY_BYTES).toList()));
        if (keyspace.gate.isOpen()) {
            long startRevision = Math.max(keyspace.history.compactRevision() + 1, keyspace.history.revision() - PAST_REVISIONS);
            connection.stream("/etcdserverpb.Watch/Watch", WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(ALL_KEYS)
                    .setRangeEnd(ALL_KEYS).setPrevKv(true).addFilters(WatchCreateRequest.FilterType.NODELETE).setStartRevision(startRevision)).build());
        }
    }

    private static ByteString keyOf(ByteString encoded) {
        try {
            return KeyValue.parseFrom(encoded).getKey();
        } catch (InvalidProtocolBufferException malformed) {
            // The warm-up works with any key. Damage is for the check of the store to report.
            return ALL_KEYS;
        }
    }

    /** Sends calls for those that have ended, and waits a short time for an answer. */
    void step() throws IOException {
        while (connection.openCalls() < MAX_OPEN_CALLS) {
            send(sent++);
        }
        connection.exchange();
    }

    private void send(long number) throws IOException {
        List<ByteString> known = List.copyOf(keys);
        ByteString key = known.isEmpty() ? ALL_KEYS : known.get((int) (number % known.size()));
        RangeRequest get = RangeRequest.newBuilder().setKey(key).setLimit(1).setSerializable(number % 8 > 1).build();
        boolean isLarge = number % 4 == 1;
        IntConsumer onAnswer = bytes -> {
            if (bytes > MAX_ANSWER_BYTES) {
                keys.remove(key);
            }
        };
        if (!keyspace.gate.isOpen()) {
            connection.call("/grpc.health.v1.Health/Check", UnknownFieldSet.newBuilder()
                    .addField(PADDING_FIELD, UnknownFieldSet.Field.newBuilder().addLengthDelimited(isLarge ? PADDING : key).build()).build(), _ -> { });
            read(get, found -> found.kvs().forEach(value -> onAnswer.accept(value.size())));
        } else if (number % 2 == 0) {
            connection.call("/etcdserverpb.KV/Range", get, onAnswer);
        } else {
            TxnRequest.Builder txn = TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.MOD).setModRevision(0))
                    .addFailure(RequestOp.newBuilder().setRequestRange(get));
            if (isLarge) {
                txn.addCompare(Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.VALUE).setValue(PADDING));
            }
            connection.call("/etcdserverpb.KV/Txn", txn.build(), onAnswer);
        }
    }

    /** A read that is skipped or refused only leaves some code cold. */
    private void read(RangeRequest request, Consumer<RangeResult> onAnswer) {
        if (openReads.get() < MAX_OPEN_CALLS) {
            openReads.incrementAndGet();
            keyspace.values.range(request, NodeOwner.READER, Reply.of(onAnswer.andThen(_ -> openReads.decrementAndGet()), _ -> openReads.decrementAndGet()));
        }
    }
}
