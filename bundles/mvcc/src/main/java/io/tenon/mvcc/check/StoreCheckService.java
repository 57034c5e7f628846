package io.tenon.mvcc.check;

import io.tenon.api.Slot;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.maintenance.StoreCheck;
import io.tenon.api.maintenance.StoreChecks;
import io.tenon.api.maintenance.StoreScans;
import io.tenon.api.status.NodeStatus;
import io.tenon.api.status.StatusBoard;
import io.tenon.api.status.StorageStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The checks of a booted node's store, one at a time. The component is created when a caller asks for its slot, so a start does not load it. */
@Component
public final class StoreCheckService implements StoreChecks {
    private static final Logger LOG = LoggerFactory.getLogger(StoreCheckService.class);
    /** A step is far shorter. */
    private static final long END_TIMEOUT_SECONDS = 2;

    private final StoreScans scans;
    private final LoopHost host;
    private final StatusBoard status;
    /** A cancelled check that had not ended when the last one began. Written under the lock. */
    private volatile Optional<StoreCheckLoop> previous = Optional.empty();
    /** Written under the lock. */
    private volatile Optional<StoreCheckLoop> last = Optional.empty();

    @Activate
    public StoreCheckService(@Reference(target = Slot.TARGET) StoreScans scans, @Reference(target = Slot.TARGET) LoopHost host,
                             @Reference(target = Slot.TARGET) StatusBoard status) {
        this.scans = scans;
        this.host = host;
        this.status = status;
    }

    /** Ends all checks, and waits until they no longer run code of this bundle. */
    @Deactivate
    void deactivate() throws InterruptedException {
        running().ifPresent(check -> check.cancel("the bundle mvcc was stopped"));
        // A check that is over may still be in its last step.
        for (StoreCheckLoop check : Stream.concat(previous.stream(), last.stream()).toList()) {
            // The loops of a member that has stopped take no further step.
            if (storage().isPresent() && !check.awaitEnd(END_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("a check of the store does not end within {} s", END_TIMEOUT_SECONDS);
            }
        }
    }

    private Optional<StoreCheckLoop> running() {
        return last.filter(check -> !check.isOver());
    }

    private List<StoreCheckLoop> unfinished() {
        return Stream.concat(previous.stream(), last.stream()).filter(check -> !check.isOver()).toList();
    }

    private Optional<StorageStatus> storage() {
        return status.read().running().map(NodeStatus.Running::storage);
    }

    @Override
    public synchronized void begin(long bytesPerSecond) {
        if (bytesPerSecond <= 0) {
            throw new IllegalArgumentException("a check reads at least one byte a second, not " + bytesPerSecond);
        }
        String engine = storage().orElseThrow(() -> new IllegalStateException("the node has not booted or is about to stop")).engine();
        List<StoreCheckLoop> unfinished = unfinished();
        // A cancelled check ends in its next step. If the disk hangs, there is no such step, so only one of them is tolerated.
        if (unfinished.size() > 1 || !unfinished.stream().allMatch(StoreCheckLoop::isCancelled)) {
            throw new IllegalStateException("a check of the store is under way");
        }
        var check = new StoreCheckLoop(host, engine, bytesPerSecond, () -> storage().filter(now -> now.state() == StorageStatus.State.ATTACHED).isPresent());
        check.start(scans);
        previous = unfinished.stream().findFirst();
        last = Optional.of(check);
    }

    @Override
    public boolean cancel() {
        Optional<StoreCheckLoop> now = running();
        now.ifPresent(check -> check.cancel("cancelled"));
        return now.isPresent();
    }

    @Override
    public Optional<StoreCheck> progress() {
        return last.map(StoreCheckLoop::progress);
    }
}
