package io.tenon.runtime.member.folder;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Snapshot;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.spi.log.LogRecovery;
import org.junit.jupiter.api.Test;

class RecoveryCheckTest {

    private static LogRecovery log(long commit, long first, long last) {
        return new LogRecovery(Snapshot.EMPTY, new HardState(3, 7, commit), first, last, 3, 0);
    }

    @Test
    void commitIsAtLeastWhatTheEngineHasApplied() throws StartRefusedException {
        assertEquals(new HardState(3, 7, 90), RecoveryCheck.check(log(80, 1, 100), new LogMark(3, 90), "mvstore"));
        assertEquals(new HardState(3, 7, 80), RecoveryCheck.check(log(80, 1, 100), new LogMark(2, 10), "mvstore"));
    }

    @Test
    void engineAheadOfLogIsRefused() {
        String message = assertThrows(StartRefusedException.class, () -> RecoveryCheck.check(log(80, 1, 100), new LogMark(3, 101), "mvstore")).getMessage();
        assertTrue(message.contains("101") && message.contains("100"), message);
    }

    @Test
    void engineBehindFirstLogEntryIsRefused() throws StartRefusedException {
        assertThrows(StartRefusedException.class, () -> RecoveryCheck.check(log(80, 51, 100), new LogMark(3, 49), "mvstore"));
        RecoveryCheck.check(log(80, 51, 100), new LogMark(3, 50), "mvstore");
    }

    @Test
    void logEndingBeforeCommitIsRefused() {
        assertThrows(StartRefusedException.class, () -> RecoveryCheck.check(log(80, 1, 79), new LogMark(3, 50), "mvstore"));
    }
}
