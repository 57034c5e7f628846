package io.tenon.spi.log;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Snapshot;
import java.util.List;

/**
 * Initial content of a new log.
 *
 * @param entries   the first entries, from index 1 on without a gap; none for a member that joins a cluster
 * @param hardState the state after them; {@link HardState#EMPTY} when there are none
 * @param snapshot  at the last entry, if the member begins with restored data that the entries do not contain; otherwise {@link Snapshot#EMPTY}. The log
 *                  never exists without it
 */
public record LogBeginning(LogIdentity identity, List<Entry> entries, HardState hardState, Snapshot snapshot) {

    /** A log without a snapshot. */
    public LogBeginning(LogIdentity identity, List<Entry> entries, HardState hardState) {
        this(identity, entries, hardState, Snapshot.EMPTY);
    }

    /** A log without entries. */
    public static LogBeginning empty(LogIdentity identity) {
        return new LogBeginning(identity, List.of(), HardState.EMPTY);
    }
}
