package io.tenon.runtime.member.verify;

import io.tenon.api.maintenance.StoreCheck;
import io.tenon.api.maintenance.StoreChecks;
import io.tenon.runtime.member.NodeParts;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The checks of a booted node's store that an operator or a rollout asks for, one at a time. Thread-safe. */
public final class StoreCheckService implements StoreChecks {
    private final Supplier<Optional<NodeParts>> node;
    /** A cancelled check that had not ended when the last one began. Used under the lock. */
    private Optional<StoreCheckLoop> previous = Optional.empty();
    /** Written under the lock. */
    private volatile Optional<StoreCheckLoop> last = Optional.empty();

    /** @param node empty while no member runs */
    public StoreCheckService(Supplier<Optional<NodeParts>> node) {
        this.node = node;
    }

    @Override
    public synchronized void begin(long bytesPerSecond) {
        if (bytesPerSecond <= 0) {
            throw new IllegalArgumentException("a check reads at least one byte a second, not " + bytesPerSecond);
        }
        NodeParts parts = node.get().orElseThrow(() -> new IllegalStateException("the node has not booted or is about to stop"));
        List<StoreCheckLoop> unfinished = Stream.concat(previous.stream(), last.stream()).filter(check -> !check.isOver()).toList();
        // A cancelled check ends in its next step. If the disk hangs, there is no such step, so only one of them is tolerated.
        if (unfinished.size() > 1 || !unfinished.stream().allMatch(StoreCheckLoop::isCancelled)) {
            throw new IllegalStateException("a check of the store is under way");
        }
        var check = new StoreCheckLoop(parts, bytesPerSecond);
        check.start();
        previous = unfinished.stream().findFirst();
        last = Optional.of(check);
    }

    @Override
    public boolean cancel() {
        Optional<StoreCheckLoop> running = last.filter(check -> !check.isOver());
        running.ifPresent(StoreCheckLoop::cancel);
        return running.isPresent();
    }

    @Override
    public Optional<StoreCheck> progress() {
        return last.map(StoreCheckLoop::progress);
    }
}
