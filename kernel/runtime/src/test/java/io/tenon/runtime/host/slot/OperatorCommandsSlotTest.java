package io.tenon.runtime.host.slot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.api.command.OperatorCommands;
import java.lang.reflect.Proxy;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class OperatorCommandsSlotTest {
    private final OperatorCommandsSlot slot = new OperatorCommandsSlot();
    private final AtomicInteger calls = new AtomicInteger();

    /** @param answer gets the provider itself, for each command */
    private OperatorCommands provider(Function<OperatorCommands, String> answer) {
        return (OperatorCommands) Proxy.newProxyInstance(OperatorCommands.class.getClassLoader(), new Class<?>[] {OperatorCommands.class},
                (proxy, method, arguments) -> {
            if (method.getName().equals("equals")) {
                return proxy == arguments[0];
            }
            calls.incrementAndGet();
            return answer.apply((OperatorCommands) proxy);
        });
    }

    private String replaceDuringCall(OperatorCommands old, OperatorCommands next) {
        slot.withdraw(old);
        slot.provide(next);
        throw new NoClassDefFoundError("a class of the stopped bundle");
    }

    @Test
    void nodeWithoutShellRefusesAndNamesTheBundle() {
        RefusedException refused = assertThrows(RefusedException.class, slot::bundles);
        assertEquals(StatusCode.UNAVAILABLE, refused.refusal().code());
        assertTrue(refused.getMessage().contains("the bundle shell"), refused::getMessage);
    }

    @Test
    void callBetweenTwoVersionsWaitsForTheSecond() throws Exception {
        OperatorCommands old = provider(_ -> "old");
        slot.provide(old);
        slot.withdraw(old);
        FutureTask<String> answer = new FutureTask<>(slot::storage);
        Thread caller = Thread.ofPlatform().daemon().start(answer);
        while (caller.getState() != Thread.State.TIMED_WAITING && !answer.isDone()) {
            Thread.onSpinWait();
        }
        slot.provide(provider(_ -> "new"));
        assertEquals("new", answer.get());
    }

    @Test
    void callThatAnUpdateBreaksIsRepeated() throws InterruptedException {
        slot.provide(provider(old -> replaceDuringCall(old, provider(_ -> "new"))));
        assertEquals("new", slot.compareNow());
    }

    @Test
    void repetitionsAreLimited() {
        slot.provide(alwaysReplaced());
        assertThrows(RefusedException.class, slot::compareNow);
        assertEquals(OperatorCommandsSlot.MAX_ATTEMPTS, calls.get());
    }

    private OperatorCommands alwaysReplaced() {
        return provider(old -> replaceDuringCall(old, alwaysReplaced()));
    }

    @Test
    void bugOfTheRunningProviderReachesTheCallerAtOnce() {
        var bug = new IllegalStateException("a bug");
        slot.provide(provider(_ -> {
            throw bug;
        }));
        assertSame(bug, assertThrows(IllegalStateException.class, slot::deleted));
        assertEquals(1, calls.get());
    }
}
