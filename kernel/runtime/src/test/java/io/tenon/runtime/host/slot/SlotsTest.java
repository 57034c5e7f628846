package io.tenon.runtime.host.slot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.CallContext;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.lease.Leases;
import io.tenon.api.status.Lack;
import io.tenon.runtime.member.seat.DeployedProviders;
import io.tenon.runtime.member.seat.Seats;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The seats behind the permanent services. */
class SlotsTest {
    private final Slots slots = new Slots();
    private final List<Object> deployed = new ArrayList<>();
    private boolean machineInUse;
    private final Seats seats = new Seats(slots.seats(new DeployedProviders() {
        @Override
        public <P> List<P> all(Class<P> contract) {
            return deployed.stream().filter(contract::isInstance).map(contract::cast).toList();
        }
    }, provider -> machineInUse));

    /** Answers every question for leases. */
    @SuppressWarnings("unchecked") // The type of the reply is that of the method.
    private static Leases leases() {
        return (Leases) Proxy.newProxyInstance(Leases.class.getClassLoader(), new Class<?>[] {Leases.class},
                (proxy, method, arguments) -> switch (method.getName()) {
            case "leases" -> {
                ((Reply<LeaseLeasesResponse>) arguments[1]).accept(LeaseLeasesResponse.getDefaultInstance());
                yield null;
            }
            case "equals" -> proxy == arguments[0];
            default -> throw new AssertionError(method);
        });
    }

    private RecordedReply<LeaseLeasesResponse> ask() {
        RecordedReply<LeaseLeasesResponse> reply = new RecordedReply<>();
        ((Leases) slots.services().get(Leases.class)).leases(new CallContext(Runnable::run, ""), reply);
        return reply;
    }

    private boolean lacksLeases() {
        return seats.lacks().stream().map(Lack::missing).anyMatch("the lease service"::equals);
    }

    @Test
    void callsWaitUntilStateMachineIsInUse() throws Exception {
        Leases provider = leases();
        deployed.add(provider);
        seats.arrive(provider);
        RecordedReply<LeaseLeasesResponse> early = ask();
        assertTrue(lacksLeases() && !early.done());
        machineInUse = true;
        seats.settle();
        assertTrue(early.done() && ask().done() && !lacksLeases());
    }

    @Test
    void callsWithoutProviderTimeOut() {
        for (int round = 0; round < 2; round++) {
            long beforeNanos = System.nanoTime();
            RecordedReply<LeaseLeasesResponse> reply = ask();
            slots.expire(beforeNanos + SlotQueue.LONGEST_WAIT_NANOS - 1);
            assertFalse(reply.done());
            slots.expire(System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
            assertEquals(StatusCode.UNAVAILABLE, reply.refusal().code());
        }
    }

    @Test
    void serviceOutlivesItsProvider() throws Exception {
        machineInUse = true;
        Leases first = leases();
        deployed.add(first);
        seats.arrive(first);
        deployed.remove(first);
        seats.leave(first);
        RecordedReply<LeaseLeasesResponse> between = ask();
        assertTrue(lacksLeases() && !between.done());
        Leases next = leases();
        deployed.add(next);
        seats.arrive(next);
        assertTrue(between.done());
    }

    @Test
    void everyServiceHasOneSlot() {
        assertEquals(slots.contracts().size(), slots.contracts().stream().distinct().count());
        slots.services().forEach((contract, service) -> assertTrue(contract.isInstance(service), contract.getName()));
    }
}
