package io.tenon.chaos.history;

import java.util.List;
import java.util.Map;

/**
 * All records of one round, from a moment of rest at one revision to the next one.
 *
 * @param base         revision at the beginning
 * @param start        the rows at that moment, by key
 * @param end          revision at the end
 * @param finish       the rows at that moment
 * @param operations   of all clients in between
 * @param undecided    writes of the previous round that may still take effect
 * @param stalls       of leaders' disks
 */
public record RoundHistory(long base, Map<String, KeyState> start, long end, Map<String, KeyState> finish, List<Operation> operations,
                       List<Operation> undecided, List<WatcherHistory> watchers, List<LeaseHistory> leases, List<LeaderStall> stalls) {
}
