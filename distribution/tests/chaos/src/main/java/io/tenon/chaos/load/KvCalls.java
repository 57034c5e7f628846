package io.tenon.chaos.load;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.tenon.chaos.history.ClientAction;
import io.tenon.chaos.history.KeyState;
import io.tenon.chaos.history.Outcome;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.MemberClient;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import io.tenon.wire.mvccpb.KeyValue;
import java.net.ConnectException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Converts actions to calls of the KV service, and its answers to outcomes. */
public final class KvCalls {
    /** The prefix of all keys of this program. */
    public static final ByteString FIRST = ByteString.copyFromUtf8("chaos/");
    static final ByteString LAST = ByteString.copyFromUtf8("chaos0");
    /** Runs with faults need a short deadline to find stalls. Tests in which no call may fail set one above the server's own timeout. */
    private static final long CALL_MILLIS = Long.getLong("chaos.call.millis", 3_000);

    private KvCalls() {
    }

    /** Carries out an action through this member and returns its outcome; refusals of a member are outcomes, not exceptions. */
    public static Outcome act(MemberClient member, ClientAction action) {
        try {
            return switch (action) {
                case ClientAction.Put put -> put(member, putOf(put.key(), put.value()).build());
                case ClientAction.Get get -> range(member, rangeOf(get.key()).build());
                case ClientAction.GetLocal get -> range(member, rangeOf(get.key()).setSerializable(true).build());
                case ClientAction.Delete delete -> delete(member, delete);
                case ClientAction.Swap swap -> swap(member, swap);
            };
        } catch (StatusRuntimeException failure) {
            return failed(action, failure);
        }
    }

    /** A put with a lease. */
    static Outcome putWithLease(MemberClient member, ClientAction.Put put, long lease) {
        try {
            return put(member, putOf(put.key(), put.value()).setLease(lease).build());
        } catch (StatusRuntimeException failure) {
            return failed(put, failure);
        }
    }

    private static Outcome put(MemberClient member, PutRequest request) {
        return new Outcome.Done(member.call(EtcdMethod.PUT, request, CALL_MILLIS).getHeader().getRevision(), Optional.empty());
    }

    private static Outcome range(MemberClient member, RangeRequest request) {
        RangeResponse answer = member.call(EtcdMethod.RANGE, request, CALL_MILLIS);
        return new Outcome.Done(answer.getHeader().getRevision(), first(answer.getKvsList()));
    }

    private static Outcome delete(MemberClient member, ClientAction.Delete delete) {
        DeleteRangeResponse answer = member.call(EtcdMethod.DELETE,
                DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(delete.key())).setPrevKv(true).build(), CALL_MILLIS);
        return new Outcome.Done(answer.getHeader().getRevision(), first(answer.getPrevKvsList()));
    }

    private static Outcome swap(MemberClient member, ClientAction.Swap swap) {
        Compare.Builder same = Compare.newBuilder().setKey(ByteString.copyFromUtf8(swap.key())).setResult(Compare.CompareResult.EQUAL);
        if (swap.expected().isPresent()) {
            same.setTarget(Compare.CompareTarget.VALUE).setValue(ByteString.copyFromUtf8(swap.expected().get()));
        } else {
            same.setTarget(Compare.CompareTarget.VERSION).setVersion(0);
        }
        TxnResponse answer = member.call(EtcdMethod.TXN, TxnRequest.newBuilder().addCompare(same)
                .addSuccess(RequestOp.newBuilder().setRequestPut(putOf(swap.key(), swap.value())))
                .addFailure(RequestOp.newBuilder().setRequestRange(rangeOf(swap.key()))).build(), CALL_MILLIS);
        long revision = answer.getHeader().getRevision();
        return answer.getSucceeded() ? new Outcome.Done(revision, Optional.empty())
                : new Outcome.Refused(revision, first(answer.getResponses(0).getResponseRange().getKvsList()));
    }

    private static PutRequest.Builder putOf(String key, String value) {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFromUtf8(value));
    }

    private static RangeRequest.Builder rangeOf(String key) {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }

    private static Optional<KeyState> first(List<KeyValue> found) {
        return found.stream().findFirst().map(KeyState::of);
    }

    /** Only requests that a member refuses before it proposes them, or that could not be sent, are sure to have no effect. */
    private static Outcome failed(ClientAction action, StatusRuntimeException failure) {
        String reason = reason(failure);
        return switch (action) {
            case ClientAction.Get _, ClientAction.GetLocal _ -> new Outcome.Failed(reason);
            case ClientAction.Put _, ClientAction.Delete _, ClientAction.Swap _ -> ofWrite(failure, reason);
        };
    }

    private static Outcome ofWrite(StatusRuntimeException failure, String reason) {
        boolean refused = switch (failure.getStatus().getCode()) {
            case INVALID_ARGUMENT, FAILED_PRECONDITION, RESOURCE_EXHAUSTED, NOT_FOUND -> true;
            case UNAVAILABLE -> nobodyListened(failure);
            case OK, CANCELLED, UNKNOWN, DEADLINE_EXCEEDED, ALREADY_EXISTS, PERMISSION_DENIED, ABORTED, OUT_OF_RANGE, UNIMPLEMENTED, INTERNAL,
                DATA_LOSS, UNAUTHENTICATED -> false;
        };
        return refused ? new Outcome.Failed(reason) : new Outcome.Unknown(reason);
    }

    private static boolean nobodyListened(StatusRuntimeException failure) {
        return Stream.iterate((Throwable) failure, cause -> cause != null, Throwable::getCause).anyMatch(ConnectException.class::isInstance);
    }

    /** The same text for the same cause, without addresses and times. */
    public static String reason(StatusRuntimeException failure) {
        String text = Optional.ofNullable(failure.getStatus().getDescription()).orElse("");
        return failure.getStatus().getCode() + (text.startsWith("etcdserver: ") || text.startsWith("rpc ") ? " " + text : "");
    }
}
