package io.tenon.runtime.member.seat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.state.StateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MachineSeatTest {
    @TempDir
    Path folder;

    private FakeMember member;
    private StateMachine old;

    @BeforeEach
    void start() throws Exception {
        member = new FakeMember(folder);
        old = member.machine("mvcc");
    }

    @Test
    void newVersionTakesOverHandedOverState() throws Exception {
        member.withdraw(old);
        assertEquals(Set.of("state machine mvcc"), member.missing());
        member.deploy(member.machine("mvcc", 30, 2));
        assertEquals(List.of("mvcc2 took over from 1"), member.happened);
        assertEquals(Set.of(), member.missing());
    }

    @Test
    void newVersionRestoresRowsAfterSnapshot() throws Exception {
        member.withdraw(old);
        member.parts.applyLoop().mustRun(() -> {
            member.parts.applyLoop().replacing(new LogMark(3, 200));
            member.parts.applyLoop().replaced(new LogMark(3, 200));
        });
        member.pause(java.time.Duration.ofMillis(1));
        member.deploy(member.machine("mvcc", 30, 2));
        assertEquals(List.of("mvcc2 restored"), member.happened);
    }

    /** The keyspace only registers its keys with leases when it reads its rows. */
    @Test
    void restoreFromRowsAlsoRestoresLaterMachines() throws Exception {
        member.withdraw(old);
        member.withdraw(member.machine("lease"));
        member.deploy(member.machine("mvcc", 30, 2));
        assertEquals(List.of(), member.happened, "it waits for the machine before it");
        member.deploy(member.machine("lease", 20, FakeStateMachine.FOREIGN));
        assertEquals(List.of("lease9 restored", "auth1 restored", "mvcc2 restored"), member.happened);
    }

    @Test
    void machineLeavesOnlyAfterEntryIsComplete() throws Exception {
        member.parts.applyLoop().mustRun(() -> {
            member.parts.storage().entryIncomplete();
            member.parts.applyLoop().mustRun(() -> {
                member.happened.add("last row, " + member.parts.machines().inOrder().size() + " machines");
                member.parts.storage().entryComplete();
            });
        });
        member.withdraw(old);
        assertEquals(List.of("last row, 5 machines"), member.happened);
        assertEquals(4, member.parts.machines().inOrder().size());
    }

    @Test
    void failedTakeOverKeepsStateForNextVersion() throws Exception {
        member.withdraw(old);
        StateMachine broken = new FakeStateMachine(member.happened, "mvcc", 30, 2) {
            @Override
            public boolean takeOver(io.tenon.spi.state.Handover handover, io.tenon.spi.state.Ports ports) {
                throw new IllegalStateException("broken");
            }
        };
        assertTrue(org.junit.jupiter.api.Assertions.assertThrows(IllegalStateException.class, () -> member.deploy(broken)).getMessage().contains("broken"));
        member.deploy(member.engine("other"));
        assertEquals(Set.of("state machine mvcc"), member.missing(), "it is not tried again");
        member.withdraw(broken);
        member.deploy(member.machine("mvcc", 30, 3));
        assertEquals(List.of("mvcc3 took over from 1"), member.happened);
    }
}
