package io.tenon.runtime.member.seat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineSeatTest {
    @TempDir
    Path folder;

    private FakeMember member;

    @BeforeEach
    void start() throws Exception {
        member = new FakeMember(folder);
    }

    @Test
    void engineIsReopenedWhenItsBundleReturns() throws Exception {
        member.withdraw(member.engine);
        assertEquals(Set.of("storage engine table"), member.missing());
        member.deploy(member.engine("table"));
        assertEquals(Set.of(), member.missing());
        assertEquals(List.of("engine table leaves", "table opened"), member.happened);
    }

    @Test
    void otherEnginesAreNotOpened() throws Exception {
        var other = member.engine("other");
        member.deploy(other);
        member.withdraw(other);
        assertEquals(Set.of(), member.missing());
        assertEquals(List.of("engine other leaves"), member.happened, "a swap to it ends");
    }

    /** A machine that has to read its rows waits for them. */
    @Test
    void machineDeployedWithoutEngineStartsWithEngine() throws Exception {
        member.withdraw(member.machine("mvcc"));
        member.withdraw(member.engine);
        member.deploy(member.machine("mvcc", 30, FakeStateMachine.FOREIGN));
        assertEquals(Set.of("storage engine table", "state machine mvcc"), member.missing());
        member.deploy(member.engine("table"));
        assertEquals(List.of("engine table leaves", "table opened", "mvcc9 restored"), member.happened);
        assertEquals(Set.of(), member.missing());
    }
}
