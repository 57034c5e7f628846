package io.tenon.listener.login;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.lease.Leases;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.wiring.BundleWiring;

class RequiredLoginTest {

    private record WithKeys(KeyValues keys) {
    }

    private record WithLeases(Leases leases) {
    }

    private record WithHistory(KeyRecovery history) {
    }

    private record WithGate(Gate gate) {
    }

    private record Harmless() {
    }

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Demand demandOfBundle(Class<?>... classes) {
        List<String> files = Stream.of(classes).map(type -> type.getName().replace('.', '/') + ".class").toList();
        BundleWiring wiring = fake(BundleWiring.class, (_, method, _) -> method.getName().equals("listResources") ? files : Harmless.class.getClassLoader());
        return RequiredLogin.of(fake(Gate.class, (_, _, _) -> false), fake(Bundle.class, (_, method, _) -> method.getName().equals("adapt") ? wiring : "mine")).demand();
    }

    @ParameterizedTest
    @ValueSource(classes = {WithKeys.class, WithLeases.class, WithHistory.class})
    void bundleThatReachesKeysNeedsGateToServeAllUsers(Class<?> type) {
        assertEquals(new Demand.Admin(), demandOfBundle(type, Harmless.class));
        assertEquals(new Demand.User(), demandOfBundle(type, WithGate.class));
    }

    @Test
    void otherBundleServesAllUsers() {
        assertEquals(new Demand.User(), demandOfBundle(Harmless.class));
    }
}
