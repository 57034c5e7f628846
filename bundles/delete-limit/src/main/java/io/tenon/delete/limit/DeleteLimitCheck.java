package io.tenon.delete.limit;

import com.google.protobuf.MessageLite;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.StatusCode;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.kv.DeleteLimit;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.spi.kv.DeleteCheck;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses requests that would delete more keys than the limit, or more than one key below a protected prefix. The shell's command
 * {@code allow} suspends both for a while. Thread-safe.
 */
@Component(service = {DeleteCheck.class, DeleteLimit.class, MetricSource.class}, immediate = true)
public final class DeleteLimitCheck implements DeleteCheck, DeleteLimit, MetricSource {
    private static final Logger LOG = LoggerFactory.getLogger(DeleteLimitCheck.class);
    /** The limit if the bundle was deployed and no flag names one. */
    private static final long USUAL_MOST_KEYS = 1_000;
    private static final String WAY_OUT = " (tenon shell: allow deletes 5m)";

    private final Gate gate;
    private final LongSupplier clockNanos;
    private final OptionalLong mostKeys;
    private final List<ProtectedPrefix> prefixes;
    private final LongAdder refused = new LongAdder();
    private volatile Suspension suspension = new Suspension(0, 0);

    /** The limit does not hold for this time after this moment. */
    private record Suspension(long sinceNanos, long nanos) {

        long leftNanos(long nowNanos) {
            return Math.max(0, nanos - (nowNanos - sinceNanos));
        }
    }

    @Activate
    public DeleteLimitCheck(@Reference NodeConfig config, @Reference(target = Slot.TARGET) Gate gate) {
        this(config, gate, System::nanoTime);
    }

    DeleteLimitCheck(NodeConfig config, Gate gate, LongSupplier clockNanos) {
        this.gate = gate;
        this.clockNanos = clockNanos;
        prefixes = ProtectFlagCheck.prefixes(config).stream().map(ProtectedPrefix::of).toList();
        long given = config.number("tenon-delete-limit");
        mostKeys = given > 0 ? OptionalLong.of(given) : prefixes.isEmpty() ? OptionalLong.of(USUAL_MOST_KEYS) : OptionalLong.empty();
    }

    @Override
    public boolean admits(MessageLite request, KeyCount keys, CallContext call, Consumer<Refusal> refuse) {
        if (suspension.nanos > 0 && suspension.leftNanos(clockNanos.getAsLong()) > 0) {
            return true;
        }
        TxnRequest deletes = switch (request) {
            case DeleteRangeRequest delete -> TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete)).build();
            case TxnRequest txn -> txn;
            default -> throw new IllegalArgumentException("no delete: " + request.getClass());
        };
        Optional<String> violation = violation(deletes, keys);
        violation.ifPresent(reason -> refuse(deletes, call, refuse, reason));
        return violation.isEmpty();
    }

    /** Returns the reason to refuse a request. Both limits hold for the sum of all its operations. */
    private Optional<String> violation(TxnRequest deletes, KeyCount keys) {
        for (ProtectedPrefix prefix : prefixes) {
            long below = count(deletes, delete -> prefix.count(delete, keys));
            if (below > 1) {
                return Optional.of(String.format(Locale.ROOT, "would delete %,d keys below %s, where this member allows single keys only", below,
                        prefix.text()));
            }
        }
        if (mostKeys.isEmpty()) {
            return Optional.empty();
        }
        long all = count(deletes, delete -> keys.count(delete.getKey(), delete.getRangeEnd()));
        return all <= mostKeys.getAsLong() ? Optional.empty()
                : Optional.of(String.format(Locale.ROOT, "would delete %,d keys, the limit of this member is %,d", all, mostKeys.getAsLong()));
    }

    /** The keys that a transaction deletes at most: the branch that deletes more counts, since what is compared may change until the entry is applied. */
    private static long count(TxnRequest txn, ToLongFunction<DeleteRangeRequest> keys) {
        return Math.max(count(txn.getSuccessList(), keys), count(txn.getFailureList(), keys));
    }

    private static long count(List<RequestOp> operations, ToLongFunction<DeleteRangeRequest> keys) {
        long sum = 0;
        for (RequestOp operation : operations) {
            if (operation.hasRequestTxn()) {
                sum += count(operation.getRequestTxn(), keys);
            } else if (operation.hasRequestDeleteRange()) {
                sum += keys.applyAsLong(operation.getRequestDeleteRange());
            }
        }
        return sum;
    }

    /** Users who may not delete these keys do not learn how many there are: they get the error that they would get without a limit. */
    private void refuse(TxnRequest deletes, CallContext call, Consumer<Refusal> refuse, String reason) {
        refused.increment();
        Refusal refusal = Refusal.of(StatusCode.FAILED_PRECONDITION, "etcdserver: " + reason + WAY_OUT);
        if (gate.isOpen()) {
            refuse.accept(refusal);
        } else {
            gate.admit(new Demand.Transaction(deletes, Demand.Freshness.LOCAL), call, Reply.of(permitted -> refuse.accept(refusal), refuse));
        }
    }

    @Override
    public State state() {
        return new State(mostKeys, prefixes.stream().map(ProtectedPrefix::text).toList(),
                Duration.ofNanos(suspension.leftNanos(clockNanos.getAsLong())), refused.sum());
    }

    @Override
    public void allow(Duration time) {
        if (time.isNegative() || time.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("deletes can be allowed for at most " + LONGEST.toHours() + " hours at once");
        }
        suspension = new Suspension(clockNanos.getAsLong(), time.toNanos());
        LOG.info(time.isZero() ? "the limit on deletes holds again" : "the limit on deletes is suspended for-seconds={}", time.toSeconds());
    }

    @Override
    public void report(MetricSink sink) {
        sink.counter("tenon_deletes_refused_total", "Requests that were refused because they would have deleted too many keys.", refused.sum());
        sink.gauge("tenon_delete_limit_suspended", "Whether the limit on deletes is suspended.", state().allowedFor().isZero() ? 0 : 1);
    }
}
