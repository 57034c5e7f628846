package io.tenon.chaos.history;

import java.util.List;
import java.util.OptionalLong;

/**
 * A lease from its grant until its client stopped renewing it or learned that it is gone.
 *
 * @param key       the only key attached to it
 * @param granted   when the client requested it
 * @param renewals  when the client requested the renewals that were granted, in order
 * @param lostNanos when a renewal was answered with "not found"
 */
public record LeaseHistory(long id, String key, long ttlNanos, long granted, List<Long> renewals, OptionalLong lostNanos) {

    /** The last successful request for it before this time. */
    public long lastBefore(long nanos) {
        return renewals.stream().filter(renewal -> renewal - nanos < 0).reduce((one, later) -> later).orElse(granted);
    }
}
