package io.tenon.fairness.limit;

import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.ClientLimits;
import io.tenon.api.config.LiveFlag;
import io.tenon.api.config.LiveFlags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.watch.Watches;
import io.tenon.spi.call.CallFilter;
import io.tenon.spi.call.CallPermit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Applies the rate limits, and then the quotas: in the other order, a delayed write would hold its part of a quota. A new version of the bundle counts the
 * rates and the usage of the prefixes again. Thread-safe.
 */
@Component(service = {ClientLimits.class, MetricSource.class, LimitFilter.class}, immediate = true)
public final class LimitFilter implements CallFilter, ClientLimits, MetricSource {
    private final LimitThread thread = new LimitThread();
    private final RateLimiter rates = new RateLimiter(thread, this::mode, HeapBudget.OPEN_CALLS.bytes() / 4);
    private final QuotaGuard quotas;
    private final List<LiveFlag> flags;
    /** The names of the flags that have a limit now. */
    private final Set<String> limiting = ConcurrentHashMap.newKeySet();
    private volatile Runnable onChange = () -> { };
    private volatile Mode mode = Mode.ENFORCE;

    @Activate
    public LimitFilter(@Reference NodeConfig config, @Reference(target = Slot.TARGET) LiveFlags live, @Reference(target = Slot.TARGET) KeyValues keys,
                       @Reference(target = Slot.TARGET) Watches watches) {
        quotas = new QuotaGuard(new UsageCounter.Store(keys, watches), thread, this::mode);
        flags = List.of(new LimitFlag(LimitFlags.MODE, value -> mode = LimitFlags.mode(value)),
                new LimitFlag(LimitFlags.RATES, value -> configure(LimitFlags.RATES, rates::configure, LimitFlags.rates(value))),
                new LimitFlag(LimitFlags.QUOTAS, value -> configure(LimitFlags.QUOTAS, quotas::configure, LimitFlags.quotas(value))));
        for (LiveFlag flag : flags) {
            flag.set(live.changed(flag.name()).orElseGet(() -> config.text(flag.name())));
        }
    }

    private void configure(String flag, Consumer<List<Limit>> target, List<Limit> limits) {
        target.accept(limits);
        if (limits.isEmpty()) {
            limiting.remove(flag);
        } else {
            limiting.add(flag);
        }
        onChange.run();
    }

    boolean hasLimits() {
        return !limiting.isEmpty();
    }

    /** Runs the action now, and after each change of the limits on the thread that makes it. */
    void followLimits(Runnable action) {
        onChange = action;
        action.run();
    }

    /** The kernel passes the calls that still wait here to the next version, or lets them go on if this is no update. */
    @Deactivate
    public void stop() throws InterruptedException {
        quotas.configure(List.of());
        thread.stop();
    }

    List<LiveFlag> flags() {
        return flags;
    }

    @Override
    public String name() {
        return "limits";
    }

    @Override
    public Stage stage() {
        return Stage.LIMIT;
    }

    @Override
    public boolean isMandatory() {
        return true;
    }

    @Override
    public void admit(ClientCall call, Reply<CallPermit> reply) {
        rates.admit(call, quotas.concerns(call) ? reply.step(first -> admitByQuotas(call, first, reply)) : reply);
    }

    private void admitByQuotas(ClientCall call, CallPermit first, Reply<CallPermit> reply) {
        quotas.admit(call, reply.step(second -> reply.accept(outcome -> {
            first.release(outcome);
            second.release(outcome);
        }), refusal -> {
            first.release(CallOutcome.refused(refusal));
            reply.refuse(refusal);
        }));
    }

    @Override
    public Mode mode() {
        return mode;
    }

    @Override
    public List<Rate> rates() {
        return rates.state();
    }

    @Override
    public List<Quota> quotas() {
        return quotas.state();
    }

    @Override
    public void report(MetricSink sink) {
        sink.gauge("tenon_limits_enforced", "Whether rate limits and quotas are enforced (1) or only reported (0).", mode == Mode.ENFORCE ? 1 : 0);
        sink.gauge("tenon_rate_limit_clients", "Clients whose rates are tracked.", rates.clients());
        sink.gauge("tenon_rate_limit_waiting_bytes", "Memory of the calls that rate limits delay now.", rates.waitingBytes());
        sink.gauge("tenon_quota_waiting", "Writes near a quota that wait for their decision.", quotas.waiting());
        for (Rate rate : rates()) {
            sink.counter("tenon_rate_limit_delayed_total", "Calls that a rate limit has delayed, or would have.", rate.delayed(), "client", rate.client());
            sink.counter("tenon_rate_limit_refused_total", "Calls that a rate limit has refused.", rate.refused(), "client", rate.client());
        }
        for (Quota quota : quotas()) {
            String[] label = {"prefix", quota.prefix()};
            sink.counter("tenon_quota_exceeded_total", "Writes that a quota has refused, or would have.", quota.exceeded(), label);
            quota.keys().ifPresent(keys -> sink.gauge("tenon_quota_keys", "Keys below a prefix with a quota.", keys, label));
            quota.maxKeys().ifPresent(keys -> sink.gauge("tenon_quota_limit_keys", "The quota of keys of a prefix.", keys, label));
            quota.bytes().ifPresent(bytes -> sink.gauge("tenon_quota_bytes", "Bytes of the keys and values below a prefix with a quota.", bytes, label));
            quota.maxBytes().ifPresent(bytes -> sink.gauge("tenon_quota_limit_bytes", "The quota of bytes of a prefix.", bytes, label));
        }
    }

    /** A flag that keeps its value if the new one is refused. */
    private static final class LimitFlag implements LiveFlag {
        private final String name;
        private final Consumer<String> apply;
        private volatile String value = "";

        LimitFlag(String name, Consumer<String> apply) {
            this.name = name;
            this.apply = apply;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public String value() {
            return value;
        }

        @Override
        public synchronized void set(String next) {
            apply.accept(next);
            value = next;
        }
    }
}
