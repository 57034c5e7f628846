package io.tenon.history;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.RetentionWait;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** The limits of the recycle bin, from its flags, their former values and the quota. Thread-safe. */
final class BinLimits {
    private static final long USUAL_QUOTA_BYTES = 2L << 30;
    private static final int BIN_PART_OF_QUOTA = 20;

    private final NodeConfig config;
    private final RetentionWait retentions;
    /** A quota that is lowered by mistake must not empty the bin. */
    private final AtomicLong highestQuotaBytes;
    /** The limits are read for each saved value, and reading a flag is slow. */
    private volatile Asked asked;

    /** @param bytes the highest size that a flag names, or 0 */
    private record Asked(List<RetentionWait.Former> former, Duration age, long bytes, boolean followsQuota) {
    }

    /** Blocks on the disk. */
    BinLimits(NodeConfig config, InstantSource clock) {
        this.config = config;
        retentions = new RetentionWait(config, clock);
        highestQuotaBytes = new AtomicLong(quotaBytes());
        asked = read();
    }

    private Asked read() {
        List<RetentionWait.Former> former = retentions.former();
        List<Long> sizes = retentions.configs().filter(each -> ageNanos(each) > 0).map(each -> each.number("tenon-recycle-bin-bytes")).toList();
        return new Asked(former, Duration.ofNanos(retentions.highest(BinLimits::ageNanos)), sizes.stream().reduce(0L, Math::max),
                sizes.stream().anyMatch(bytes -> bytes <= 0));
    }

    private static long ageNanos(NodeConfig config) {
        return config.duration("tenon-recycle-bin-age").toNanos();
    }

    private long quotaBytes() {
        long quota = config.storage().quotaBytes();
        return quota == Long.MAX_VALUE ? USUAL_QUOTA_BYTES : quota;
    }

    /** The limits of a bin with this fraction of the size. */
    RecycleBin.Limits part(int divisor) {
        Asked now = asked;
        if (!now.former.isEmpty() && !now.former.equals(retentions.former())) {
            now = read();
            asked = now;
        }
        long ofQuota = now.followsQuota ? highestQuotaBytes.accumulateAndGet(quotaBytes(), Math::max) / BIN_PART_OF_QUOTA : 0;
        return new RecycleBin.Limits(Math.max(now.bytes, ofQuota) / divisor, now.age);
    }
}
