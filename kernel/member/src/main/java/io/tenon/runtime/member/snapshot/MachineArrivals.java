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

/**
 * The new states that machines build from the rows of a snapshot while it is received. Filled by the receiving thread, then owned by the
 * apply loop.
 */
final class MachineArrivals {
    private final IdentityHashMap<StateMachine, Arrival> ofMachine = new IdentityHashMap<>();
    private final Map<Bucket, Arrival> ofBucket = new EnumMap<>(Bucket.class);

    MachineArrivals(List<StateMachine> machines) {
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
