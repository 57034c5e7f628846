package io.tenon.fairness.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.config.Flags;
import io.tenon.api.config.LiveFlags;
import io.tenon.spi.call.CallFilter;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;

class LiveLimitFlagsTest {
    private final List<Object> contracts = new ArrayList<>();
    private LimitFilter filter;
    private LiveLimitFlags flags;

    private static <T> T answering(Class<T> type, Function<Object[], Object> answer) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, _, arguments) -> answer.apply(arguments)));
    }

    /** @param changed the values that were set before this version of the bundle started */
    private void start(Map<String, String> changed) {
        UsageCounter.Store store = new ScriptedStore().slots();
        LiveFlags live = answering(LiveFlags.class, arguments -> Optional.ofNullable(changed.get((String) arguments[0])));
        filter = new LimitFilter(Flags.parse(Map.of()), live, store.keys(), store.watches());
        flags = new LiveLimitFlags(answering(BundleContext.class, arguments -> {
            contracts.add(arguments[0]);
            return answering(ServiceRegistration.class, _ -> contracts.remove(arguments[0]));
        }), filter);
    }

    @AfterEach
    void stop() throws InterruptedException {
        flags.stop();
        filter.stop();
        assertEquals(List.of(), contracts);
    }

    private void set(String name, String value) {
        filter.flags().stream().filter(flag -> flag.name().equals(name)).forEach(flag -> flag.set(value));
    }

    private int filters() {
        return Collections.frequency(contracts, CallFilter.class);
    }

    @Test
    void filterIsRegisteredOnceWithTheFirstLimit() {
        start(Map.of());
        set(LimitFlags.MODE, "report");
        assertEquals(0, filters());
        set(LimitFlags.QUOTAS, "a/=1keys");
        assertEquals(1, filters());
        set(LimitFlags.RATES, "a=1/s");
        assertEquals(1, filters());
    }

    @Test
    void limitFromBeforeAnUpdateRegistersTheFilter() {
        start(Map.of(LimitFlags.RATES, "a=1/s"));
        assertEquals(1, filters());
    }

    @Test
    void limitAfterTheStopRegistersNoFilter() {
        start(Map.of());
        flags.stop();
        set(LimitFlags.RATES, "a=1/s");
        assertEquals(0, filters());
    }

    @Test
    void filterIsUnregisteredWithTheLastLimit() {
        start(Map.of(LimitFlags.RATES, "a=1/s", LimitFlags.QUOTAS, "a/=1keys"));
        set(LimitFlags.RATES, "");
        assertEquals(1, filters());
        set(LimitFlags.QUOTAS, "");
        assertEquals(0, filters());
    }
}
