package io.tenon.runtime.member.snapshot;

import io.tenon.spi.state.Arrival;
import io.tenon.spi.state.Ports;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The new states that machines build from the rows of a snapshot while it is received. Filled by the receiving thread, then owned by the
 * apply loop.
 *
 * <p>The old state stays in use meanwhile. A new state that does not fit beside it is dropped, and its machine later reads the store.
 */
final class MachineArrivals {
    private final IdentityHashMap<StateMachine, Arrival> ofMachine = new IdentityHashMap<>();
    private final Map<Bucket, Arrival> ofBucket = new EnumMap<>(Bucket.class);
    private final LongSupplier freeBytes;

    /** @param freeBytes the heap that the old state leaves for a new one; called on the receiving thread */
    MachineArrivals(List<StateMachine> machines, LongSupplier freeBytes) {
        this.freeBytes = freeBytes;
        for (StateMachine machine : machines) {
            machine.arrival().ifPresent(arrival -> {
                ofMachine.put(machine, arrival);
                machine.buckets().forEach(bucket -> ofBucket.put(bucket, arrival));
            });
        }
    }

    void row(Bucket bucket, byte[] key, byte[] value) {
        Arrival arrival = ofBucket.get(bucket);
        if (arrival != null) {
            arrival.row(bucket, key, value);
            if (arrival.heapBytes() > freeBytes.getAsLong()) {
                ofBucket.values().removeIf(arrival::equals);
                ofMachine.values().removeIf(arrival::equals);
            }
        }
    }

    /** The last row has come. */
    void complete() {
        ofMachine.values().forEach(Arrival::complete);
    }

    /** A machine that arrived after the first row, or does not use the rows, reads them from the store. */
    void restore(StateMachine machine, EngineView view, Ports ports) {
        Arrival arrival = ofMachine.get(machine);
        if (arrival == null) {
            machine.restore(view, ports);
        } else {
            arrival.restore(view, ports);
        }
    }
}
