package io.tenon.runtime.member;

import io.tenon.api.consensus.Entry;
import io.tenon.runtime.member.storage.LogFingerprint;
import io.tenon.spi.log.LogException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link LogFingerprint} at a recent entry. The first writes after a start come quickly, because copies of a log differ from the first request after
 * their start on. Later ones only keep the entry within the part that the log retains. An idle member writes nothing. Stepped on the apply loop.
 */
final class FingerprintWriter {
    private static final Logger LOG = LoggerFactory.getLogger(FingerprintWriter.class);
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final int INTERVAL_FACTOR = 4;

    private final NodeParts node;
    private long writtenIndex;
    private long intervalNanos = MIN_INTERVAL_NANOS;
    private long dueNanos;
    /** Cleared by the thread that writes. */
    private volatile boolean writing;

    /** @param writtenIndex the entry in the present file */
    FingerprintWriter(NodeParts node, long writtenIndex) {
        this.node = node;
        this.writtenIndex = writtenIndex;
        dueNanos = node.host().nowNanos();
    }

    void check(long nowNanos) {
        long index = node.applyLoop().applied().index();
        // The entry of a snapshot from the leader is not in the log.
        if (writing || nowNanos - dueNanos < 0 || index <= writtenIndex || index < node.log().firstIndex()) {
            return;
        }
        writing = true;
        writtenIndex = index;
        dueNanos = nowNanos + intervalNanos;
        intervalNanos = Math.min(INTERVAL_FACTOR * intervalNanos, MAX_INTERVAL_NANOS);
        node.host().runBlocking("fingerprint", () -> write(index));
    }

    /** A failure leaves the previous fingerprint, which is still true. */
    private void write(long index) {
        try {
            for (Entry entry : node.log().read(index, index + 1, 0)) {
                node.generations().directory().replaceFingerprint(LogFingerprint.of(node.log().identity(), entry));
            }
        } catch (LogException unreadable) {
            // The log is being replaced, or a snapshot has replaced the entry.
            LOG.info("the fingerprint of the log stays at an earlier entry reason=\"{}\"", unreadable.getMessage());
        } catch (IOException failure) {
            LOG.warn("cannot write the fingerprint of the log error=\"{}\"", failure.toString());
        } finally {
            writing = false;
        }
    }
}
