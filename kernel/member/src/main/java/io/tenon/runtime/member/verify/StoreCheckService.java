package io.tenon.runtime.member.verify;

import io.tenon.api.maintenance.StoreCheck;
import io.tenon.api.maintenance.StoreChecks;
import io.tenon.runtime.member.NodeParts;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The checks of a booted node's store, one at a time. */
public final class StoreCheckService implements StoreChecks {
    private static final Logger LOG = LoggerFactory.getLogger(StoreCheckService.class);
    /** Time limit to end a check; a step is far shorter. */
    private static final long END_SECONDS = 2;

    private volatile Optional<NodeParts> node = Optional.empty();
    /** Written under the lock. */
    private volatile Optional<StoreVerification> last = Optional.empty();

    /** A node has booted. */
    public void started(NodeParts now) {
        node = Optional.of(now);
    }

    /** Ends the running check, and refuses new ones. Called on the lifecycle thread. */
    public void stopping() {
        node = Optional.empty();
        end("the node stops");
    }

    /** Ends the running check, and waits until it no longer reads the engine. */
    public void end(String why) {
        last.filter(check -> !check.ended().isDone()).ifPresent(check -> cancelAndWait(check, why));
    }

    private static void cancelAndWait(StoreVerification check, String why) {
        check.cancel(why);
        try {
            check.ended().get(END_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException late) {
            // Its view is then closed while it reads; the node does not wait for it.
            LOG.warn("a check of the store does not end within {} s", END_SECONDS);
        }
    }

    @Override
    public synchronized void begin(long bytesPerSecond) {
        if (bytesPerSecond <= 0) {
            throw new IllegalArgumentException("a check reads at least one byte a second, not " + bytesPerSecond);
        }
        NodeParts now = node.orElseThrow(() -> new IllegalStateException("the node has not booted or is about to stop"));
        if (last.filter(check -> !check.isOver()).isPresent()) {
            throw new IllegalStateException("a check of the store is under way");
        }
        StoreVerification check = new StoreVerification(now, bytesPerSecond);
        last = Optional.of(check);
        check.start();
    }

    @Override
    public boolean cancel() {
        Optional<StoreVerification> now = last.filter(check -> !check.isOver());
        now.ifPresent(check -> check.cancel("cancelled"));
        return now.isPresent();
    }

    @Override
    public Optional<StoreCheck> progress() {
        return last.map(StoreVerification::progress);
    }
}
