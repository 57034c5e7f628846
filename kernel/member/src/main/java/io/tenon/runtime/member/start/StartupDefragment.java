package io.tenon.runtime.member.start;

import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.spi.storage.EngineSize;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Defragments the store once after a start, if that frees enough. Clients are served meanwhile, as during every defragmentation. Called on
 * the apply loop.
 */
public final class StartupDefragment {
    private static final Logger LOG = LoggerFactory.getLogger(StartupDefragment.class);

    private final NodeParts parts;
    private final long leastFreeBytes;
    private boolean over;

    /** @param leastFreeBytes 0 for never */
    public StartupDefragment(NodeParts parts, long leastFreeBytes) {
        this.parts = parts;
        this.leastFreeBytes = leastFreeBytes;
        over = leastFreeBytes == 0;
    }

    /** Called at each tick, until it is done. */
    public void look(long nowNanos) {
        if (over || !parts.machines().complete() || !parts.storage().attached() || !parts.storage().takesCalls()) {
            return;
        }
        over = true;
        EngineSize before = parts.storage().size();
        long freeBytes = before.allocatedBytes() - before.inUseBytes();
        if (freeBytes < leastFreeBytes) {
            LOG.info("the store is not defragmented at this start free-bytes={} threshold-bytes={}", freeBytes, leastFreeBytes);
            return;
        }
        LOG.info("defragmenting the store free-bytes={} threshold-bytes={}", freeBytes, leastFreeBytes);
        parts.storage().defragment(parts.applyLoop().applied(), nowNanos, new StorageCoordinator.Outcome<>(failure -> failure.ifPresentOrElse(
                e -> LOG.warn("the store was not defragmented error=\"{}\"", e.getMessage()),
                () -> LOG.info("defragmented the store before-bytes={}", before.allocatedBytes())),
                () -> LOG.warn("the store was not defragmented error=\"its engine has left\"")));
    }
}
