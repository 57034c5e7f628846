package io.tenon.mvcc;

import io.tenon.api.CallContext;
import io.tenon.api.LogPace;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.status.BundleFaults;
import io.tenon.mvcc.BundleChecks.Bound;
import io.tenon.spi.kv.DeleteCheck;
import io.tenon.spi.kv.WriteCheck;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the checks of other bundles. A check that throws refuses the request, because a protection must not fail open (ADR 90). Thread-safe. */
final class CheckCalls {
    /** gRPC sends the reason in a header, with up to nine bytes for a character, and clients accept 8 KiB of headers. */
    static final int MAX_REASON_CHARS = 512;
    /** Does not contain the exception, whose message was not written for clients. */
    static final Refusal FAILED = Refusal.of(StatusCode.INTERNAL, "etcdserver: a check of this request has failed; the member's log names its bundle");
    private static final Logger LOG = LoggerFactory.getLogger(CheckCalls.class);

    private final LogPace pace = new LogPace();

    /** The first refusal of any put or delete in the transaction. */
    Optional<Refusal> refusal(List<Bound<WriteCheck>> checks, TxnRequest txn, CallContext context) {
        for (Bound<WriteCheck> bound : checks) {
            try {
                Optional<String> reason = reason(bound.check(), txn, context);
                if (reason.isPresent()) {
                    return reason.map(text -> Refusal.of(StatusCode.INVALID_ARGUMENT,
                            "etcdserver: write refused: " + text.substring(0, Math.min(text.length(), MAX_REASON_CHARS))));
                }
            } catch (Throwable failure) {
                report(bound, BundleFaults.Kind.EXCEPTION, failure);
                return Optional.of(FAILED);
            }
        }
        return Optional.empty();
    }

    private static Optional<String> reason(WriteCheck check, TxnRequest txn, CallContext context) {
        for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
            for (RequestOp operation : branch) {
                Optional<String> reason = switch (operation.getRequestCase()) {
                    case REQUEST_PUT -> check.checkPut(operation.getRequestPut(), context);
                    case REQUEST_DELETE_RANGE -> check.checkDelete(operation.getRequestDeleteRange(), context);
                    case REQUEST_TXN -> reason(check, operation.getRequestTxn(), context);
                    case REQUEST_RANGE, REQUEST_NOT_SET -> Optional.empty();
                };
                if (Objects.requireNonNull(reason, "the check has returned null").isPresent()) {
                    return reason;
                }
            }
        }
        return Optional.empty();
    }

    /** The same check, of which only the first answer counts: a client must not get a refusal for a delete that is proposed. */
    DeleteCheck guarded(Bound<DeleteCheck> bound) {
        return (request, keys, call, refuse) -> {
            AtomicBoolean answered = new AtomicBoolean();
            Consumer<Refusal> once = refusal -> {
                if (isFirstAnswer(bound, answered)) {
                    refuse.accept(Objects.requireNonNullElse(refusal, FAILED));
                }
            };
            try {
                return bound.check().admits(request, keys, call, once) && isFirstAnswer(bound, answered);
            } catch (Throwable failure) {
                report(bound, BundleFaults.Kind.EXCEPTION, failure);
                if (!answered.getAndSet(true)) {
                    refuse.accept(FAILED);
                }
                return false;
            }
        };
    }

    private boolean isFirstAnswer(Bound<?> bound, AtomicBoolean answered) {
        boolean first = !answered.getAndSet(true);
        if (!first) {
            report(bound, BundleFaults.Kind.SECOND_ANSWER, new IllegalStateException("the check has answered twice"));
        }
        return first;
    }

    private void report(Bound<?> bound, BundleFaults.Kind kind, Throwable failure) {
        if (!BundleFaults.report(kind, bound.check(), failure)) {
            pace.pass(System.nanoTime()).ifPresent(leftOut ->
                    LOG.error("a check of a request has failed bundle={} left-out={}", bound.provider().name(), leftOut, failure));
        }
    }
}
