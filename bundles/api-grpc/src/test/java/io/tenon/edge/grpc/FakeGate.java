package io.tenon.edge.grpc;

import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.wire.etcdserverpb.RequestHeader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A gate that is open until a test shuts it; then the test decides. */
final class FakeGate implements Gate {
    static final RequestHeader BOB = RequestHeader.newBuilder().setUsername("bob").setAuthRevision(7).build();

    private volatile boolean open = true;
    volatile Optional<Refusal> refusal = Optional.empty();
    /** Counts changes of the permissions; an admission is valid until the next one. */
    final AtomicInteger steps = new AtomicInteger();
    final List<Demand> demands = new CopyOnWriteArrayList<>();
    final List<String> tokens = new CopyOnWriteArrayList<>();
    /** Calls that wait while the gate's provider is replaced. */
    private final List<Runnable> parked = new CopyOnWriteArrayList<>();
    private final Semaphore parkedCalls = new Semaphore(0);
    private final Semaphore askedCalls = new Semaphore(0);
    private volatile boolean parking;

    void shut() {
        open = false;
    }

    void park() {
        open = false;
        parking = true;
    }

    void awaitParked(int calls) throws InterruptedException {
        await(parkedCalls, calls);
    }

    void awaitAsked(int calls) throws InterruptedException {
        await(askedCalls, calls);
    }

    private static void await(Semaphore come, int calls) throws InterruptedException {
        if (!come.tryAcquire(calls, 30, TimeUnit.SECONDS)) {
            throw new AssertionError("calls did not come");
        }
    }

    void unpark() {
        parking = false;
        parked.forEach(Runnable::run);
        parked.clear();
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public void admit(Demand demand, CallContext call, Reply<Admission> reply) {
        if (parking) {
            parked.add(() -> admit(demand, call, reply));
            parkedCalls.release();
            return;
        }
        demands.add(demand);
        tokens.add(call.token());
        if (refusal.isPresent()) {
            reply.refuse(refusal.get());
            return;
        }
        int seen = steps.get();
        askedCalls.release();
        reply.accept(new Admission() {

            @Override
            public CallContext call() {
                return call.by(BOB);
            }

            @Override
            public boolean holds() {
                return steps.get() == seen;
            }
        });
    }
}
