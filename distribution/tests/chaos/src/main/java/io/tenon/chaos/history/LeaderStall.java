package io.tenon.chaos.history;

import java.util.OptionalLong;

/**
 * A time in which the disk of the initial leader finished no or almost no writes, without any other fault.
 *
 * @param leader         at its beginning
 * @param fromNanos      when its disk stalled
 * @param toNanos        shortly before it continued
 * @param succeededNanos when another member was first seen to lead
 * @param lease          that a client tried to keep alive all the time, through every member in turn; it has no keys
 */
public record LeaderStall(String leader, long fromNanos, long toNanos, OptionalLong succeededNanos, LeaseHistory lease) {
}
