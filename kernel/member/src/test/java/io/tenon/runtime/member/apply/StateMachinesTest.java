package io.tenon.runtime.member.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.runtime.member.TestMachine;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.KeyspacePort;
import java.util.List;
import org.junit.jupiter.api.Test;

class StateMachinesTest {
    private final StateMachines machines = new StateMachines();

    @Test
    void revisionIsKnownWhileTheKeyspaceIsReplaced() {
        Machine old = new Machine("mvcc", 7);
        machines.add(old);
        machines.remove(old);
        assertEquals(7, machines.keyspace().revision());
        machines.add(new Machine("mvcc", 9));
        assertEquals(9, machines.keyspace().revision());
    }

    @Test
    void nothingIsDeletedWhileTheKeyspaceIsReplaced() {
        Machine old = new Machine("mvcc", 7);
        machines.add(old);
        machines.remove(old);
        assertThrows(IllegalStateException.class, () -> machines.keyspace().delete(null, List.of()));
    }

    @Test
    void requiredMachinesAreRestoredInOrder() {
        Machine mvcc = new Machine("mvcc", 1);
        machines.add(new Machine("cluster", 1));
        machines.add(new Machine("v2store", 1));
        assertFalse(machines.hasAllBefore(mvcc));
        machines.add(new Machine("lease", 1));
        machines.add(new Machine("auth", 1));
        assertTrue(machines.hasAllBefore(mvcc));
        assertTrue(machines.hasAllBefore(new Machine("extra", 1)), "a machine that is not required waits for nobody");
    }

    /** Has a revision and does nothing. */
    private static final class Machine extends TestMachine implements KeyspacePort {
        private final long revision;

        Machine(String id, long revision) {
            super(id, 0);
            this.revision = revision;
        }

        @Override
        public long revision() {
            return revision;
        }

        @Override
        public long delete(ApplyContext context, List<ByteString> keys) {
            throw new IllegalStateException("nothing is deleted here");
        }
    }
}
