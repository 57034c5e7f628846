package io.tenon.runtime.member.folder;

import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.LogMark;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.spi.log.LogRecovery;

/** Checks that log and engine are consistent before a node starts. */
public final class RecoveryCheck {
    private static final String REMEDY = "If other members serve, remove this member and add it again with an empty data directory (a learner with "
            + "--learner). Otherwise run \"tenon util recover\" with the data directory and your backups. If the member has a --wal-dir, empty that too "
            + "when you add it again, and give it to recover. See docs/recovery.md";

    private RecoveryCheck() {
    }

    /**
     * @return the hard state to start with: commit is at least what the engine has applied
     * @throws StartRefusedException the engine is ahead of the log, or so far behind that the entries between are gone
     */
    public static HardState check(LogRecovery log, LogMark applied, String engineId) throws StartRefusedException {
        if (applied.index() > log.lastIndex()) {
            throw new StartRefusedException("engine " + engineId + " has applied index " + applied.index() + " but the log ends at "
                    + log.lastIndex() + ": the log lost entries that were durable. " + REMEDY);
        }
        if (applied.index() < log.firstIndex() - 1) {
            throw new StartRefusedException("engine " + engineId + " has applied index " + applied.index() + " but the log begins at "
                    + log.firstIndex() + ": the engine lost what was saved. " + REMEDY);
        }
        HardState state = log.hardState();
        if (state.commit() > log.lastIndex()) {
            throw new StartRefusedException("the log ends at " + log.lastIndex() + " but its hard state has commit " + state.commit()
                    + ": committed entries are missing. " + REMEDY);
        }
        return new HardState(state.term(), state.vote(), Math.max(state.commit(), applied.index()));
    }
}
