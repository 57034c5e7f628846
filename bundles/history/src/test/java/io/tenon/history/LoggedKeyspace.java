package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.auth.Gate;
import io.tenon.api.config.Flags;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangeResult;
import io.tenon.api.lease.Leases;
import io.tenon.api.proposal.Proposals;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import io.tenon.wire.etcdserverpb.LeaseStatus;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import io.tenon.wire.etcdserverpb.ResponseOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import io.tenon.wire.mvccpb.KeyValue;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** A keyspace that applies the transactions of a restore, and lets a test come between them or lose them. Used by one thread. */
final class LoggedKeyspace {
    /** The keys that the restore has written in each revision, with a plus between them. */
    final List<String> revisions = new ArrayList<>();
    /** Gets the first key of each transaction before that is applied. */
    Function<String, Fate> onTransaction = _ -> Fate.ANSWERED;
    /** The leases that exist. */
    final Set<Long> leases = new HashSet<>();
    boolean hasAuthentication;
    private final Map<ByteString, KeyValue> keys = new HashMap<>();
    private long revision = 1;

    enum Fate { ANSWERED, LOST, ANSWER_LOST }

    NodeRequests node() {
        return new NodeRequests(new NodeRequests.Services(slot(KeyValues.class), slot(Leases.class), slot(Proposals.class), slot(Gate.class)),
                Flags.parse(Map.of()));
    }

    @SuppressWarnings("unchecked") // the last parameter of each request is its reply
    private <T> T slot(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
            if (method.getName().equals("isOpen")) {
                return !hasAuthentication;
            }
            Reply<Object> reply = (Reply<Object>) arguments[arguments.length - 1];
            switch (method.getName()) {
                case "range" -> reply.accept(range((RangeRequest) arguments[0]));
                case "txn" -> txn((TxnRequest) arguments[0], reply);
                case "leases" -> reply.accept(LeaseLeasesResponse.newBuilder()
                        .addAllLeases(leases.stream().map(id -> LeaseStatus.newBuilder().setID(id).build()).toList()).build());
                case "awaitLinearizable" -> reply.accept(revision);
                default -> throw new AssertionError(method);
            }
            return null;
        }));
    }

    private RangeResult range(RangeRequest request) {
        List<ByteString> found = Optional.ofNullable(keys.get(request.getKey())).map(KeyValue::toByteString).stream().toList();
        return new RangeResult(ResponseHeader.getDefaultInstance(), found, false, found.size());
    }

    private void txn(TxnRequest request, Reply<Object> reply) {
        TxnRequest first = request.getCompareCount() > 0 ? request : request.getSuccess(0).getRequestTxn();
        Fate fate = onTransaction.apply(first.getCompare(0).getKey().toStringUtf8());
        List<String> written = new ArrayList<>();
        TxnResponse.Builder answer = fate == Fate.LOST ? TxnResponse.newBuilder() : apply(request, written);
        if (!written.isEmpty()) {
            revision++;
            revisions.add(String.join("+", written));
        }
        if (fate == Fate.ANSWERED) {
            reply.accept(answer.setHeader(ResponseHeader.newBuilder().setRevision(revision)).build());
        } else {
            reply.refuse(Refusal.of(StatusCode.UNAVAILABLE, "the leader has changed"));
        }
    }

    private TxnResponse.Builder apply(TxnRequest request, List<String> written) {
        TxnResponse.Builder answer = TxnResponse.newBuilder().setSucceeded(request.getCompareList().stream().allMatch(this::holds));
        for (RequestOp operation : answer.getSucceeded() ? request.getSuccessList() : List.<RequestOp>of()) {
            if (operation.hasRequestTxn()) {
                answer.addResponses(ResponseOp.newBuilder().setResponseTxn(apply(operation.getRequestTxn(), written)));
            } else if (operation.hasRequestPut()) {
                store(operation.getRequestPut().getKey(), operation.getRequestPut().getValue(), operation.getRequestPut().getLease());
                written.add(operation.getRequestPut().getKey().toStringUtf8());
            } else {
                keys.remove(operation.getRequestDeleteRange().getKey());
                written.add("-" + operation.getRequestDeleteRange().getKey().toStringUtf8());
            }
        }
        return answer;
    }

    private boolean holds(Compare compare) {
        KeyValue kv = keys.getOrDefault(compare.getKey(), KeyValue.getDefaultInstance());
        int order = compare.getTarget() == Compare.CompareTarget.MOD ? Long.compare(kv.getModRevision(), compare.getModRevision())
                : Long.compare(kv.getCreateRevision(), compare.getCreateRevision());
        return compare.getResult() == Compare.CompareResult.GREATER ? order > 0 : order == 0;
    }

    private void store(ByteString key, ByteString value, long lease) {
        long created = keys.containsKey(key) ? keys.get(key).getCreateRevision() : revision + 1;
        keys.put(key, KeyValue.newBuilder().setKey(key).setValue(value).setLease(lease).setCreateRevision(created).setModRevision(revision + 1).build());
    }

    /** The write of a client. Returns its revision. */
    long put(String key, String value) {
        return put(key, value, 0);
    }

    long put(String key, String value, long lease) {
        store(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value), lease);
        return ++revision;
    }

    void delete(String key) {
        keys.remove(ByteString.copyFromUtf8(key));
        revision++;
    }

    Optional<String> value(String key) {
        return Optional.ofNullable(keys.get(ByteString.copyFromUtf8(key))).map(kv -> kv.getValue().toStringUtf8());
    }
}
