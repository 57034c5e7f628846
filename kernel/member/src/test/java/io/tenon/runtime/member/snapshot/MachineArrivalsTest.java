package io.tenon.runtime.member.snapshot;

import io.tenon.runtime.member.TestMachine;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.runtime.member.apply.StateMachines;
import io.tenon.runtime.member.storage.FakeEngineSession;
import io.tenon.spi.state.Arrival;
import io.tenon.spi.state.Ports;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MachineArrivalsTest {
    private final List<String> happened = new ArrayList<>();
    private final StateMachines machines = new StateMachines();
    private final StateMachine keys = new Machine("keys", Bucket.KEY, true);
    private final StateMachine leases = new Machine("leases", Bucket.LEASE, false);
    private long freeBytes = 100;

    /** Records its calls. */
    private final class Machine extends TestMachine {
        private final Bucket bucket;
        private final boolean takesRows;

        Machine(String id, Bucket bucket, boolean takesRows) {
            super(id, 1);
            this.bucket = bucket;
            this.takesRows = takesRows;
        }

        @Override
        public Set<Bucket> buckets() {
            return Set.of(bucket);
        }

        @Override
        public void restore(EngineView view, Ports ports) {
            happened.add(id() + " reads the store");
        }

        @Override
        public Optional<Arrival> arrival() {
            return takesRows ? Optional.of(new Taking()) : Optional.empty();
        }

        private final class Taking implements Arrival {
            @Override
            public void row(Bucket of, byte[] key, byte[] value) {
                happened.add(id() + " sees " + of + " " + key[0]);
            }

            @Override
            public long heapBytes() {
                return 100;
            }

            @Override
            public void complete() {
                happened.add(id() + " has seen all");
            }

            @Override
            public void restore(EngineView view, Ports ports) {
                happened.add(id() + " has its rows");
            }
        }
    }

    private void arrive() {
        MachineArrivals arrivals = new MachineArrivals(machines.inPlace(), () -> freeBytes);
        arrivals.row(Bucket.KEY, new byte[] {1}, new byte[0]);
        arrivals.row(Bucket.LEASE, new byte[] {2}, new byte[0]);
        arrivals.complete();
        FakeEngineSession view = new FakeEngineSession();
        arrivals.restore(keys, view, machines);
        arrivals.restore(leases, view, machines);
    }

    @Test
    void machineThatTakesArrivingRowsDoesNotReadStore() {
        machines.add(keys);
        machines.add(leases);
        arrive();
        assertEquals(List.of("keys sees KEY 1", "keys has seen all", "keys has its rows", "leases reads the store"), happened);
    }

    @Test
    void stateThatDoesNotFitBesideTheOldOneIsReadLater() {
        machines.add(keys);
        machines.add(leases);
        freeBytes = 99;
        arrive();
        assertEquals(List.of("keys sees KEY 1", "keys reads the store", "leases reads the store"), happened);
    }

    @Test
    void machineDeployedAfterFirstRowReadsStore() {
        machines.add(keys);
        machines.remove(keys);
        machines.add(leases);
        arrive();
        assertEquals(List.of("keys reads the store", "leases reads the store"), happened);
    }
}
